import { nativeHash } from '@concordat/crypto';
import { encodeEvidence, type Evidence, evidenceId } from '@concordat/evidence';
import { isNoteRefusal, type NoteReader, SpeakingBudget } from '@concordat/guards';
import { type Bus } from '@concordat/nats';
import { type Committee, subjectsOf } from '@concordat/protocol';
import { type ClockPort } from '@concordat/replica-host';
import { type LiveEvents } from './live-events';

/** What hearing of threats needs. */
export interface ThreatPorts {
  readonly live: LiveEvents;
  readonly nodeId: string;
  readonly swarm: string;
  readonly notes: Pick<NoteReader, 'read'>;
  readonly clock: Pick<ClockPort, 'now' | 'monotonicMs'>;
}

/** Each look costs two checks of signatures, in the middle of what members say to each other. */
const LOOKS_PER_SECOND = 50;

const text = new TextDecoder();

/** Passes on what guards report, as long as somebody listens, and what this member can prove itself. */
export class ThreatEvents {
  private readonly budget: SpeakingBudget;
  /** Notes that were looked at in this second. */
  private looks = 0;
  private second = -1;

  constructor(private readonly ports: ThreatPorts) {
    this.budget = new SpeakingBudget(() => ports.clock.monotonicMs());
  }

  /** Hears the guards from now on. */
  listen(bus: Pick<Bus, 'subscribe'>): void {
    const { live, swarm } = this.ports;
    bus.subscribe(subjectsOf(swarm).allThreats, (bytes, subject) => {
      if (!live.wants('threat')) return;
      if (subject.endsWith('.report')) this.onNote('threat', bytes);
      else if (subject.endsWith('.response')) this.onNote('response', bytes);
    });
  }

  /** This member has a proof, in the form in which guards report theirs. */
  onProof(evidence: Evidence, committee: Committee): void {
    const { live, nodeId, clock } = this.ports;
    live.tell('threat', () => {
      const proof = evidenceId(nativeHash, encodeEvidence(evidence));
      const accused = committee.member(evidence.accused)?.nodeId;
      const at = clock.now();
      return {
        ...{ type: 'threat', certainty: 'proven', id: `proof-${proof.slice(0, 32)}`, kind: 'equivocation' },
        ...{ level: 'critical', members: accused === undefined ? [] : [accused], reasons: [evidence.kind] },
        ...{ since: at, seen: at, over: false, proofs: [proof], reported_by: nodeId },
      };
    });
  }

  /** Anybody may write to the guards' subjects, and a guard's key may be stolen: neither floods who listens here. */
  private onNote(kind: 'threat' | 'response', bytes: Uint8Array): void {
    const second = Math.floor(this.ports.clock.monotonicMs() / 1_000);
    if (second !== this.second) [this.second, this.looks] = [second, 0];
    if (++this.looks > LOOKS_PER_SECOND) return;
    const heard = this.ports.notes.read(kind, jsonIn(bytes));
    if (isNoteRefusal(heard) || !this.budget.allows(heard.speaker, bytes.length)) return;
    const { content, speaker } = heard;
    const said = kind === 'threat' ? content : { ...content, certainty: 'answered' };
    this.ports.live.tell('threat', () => ({ ...said, type: 'threat', reported_by: speaker }));
  }
}

function jsonIn(bytes: Uint8Array): unknown {
  try {
    return JSON.parse(text.decode(bytes)) as unknown;
  } catch {
    return undefined;
  }
}
