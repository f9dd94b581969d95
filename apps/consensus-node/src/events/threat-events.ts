import { nativeHash } from '@concordat/crypto';
import { encodeEvidence, type Evidence, evidenceId } from '@concordat/evidence';
import { isNoteRefusal, type NoteReader, SenderRateLimit } from '@concordat/guards';
import { type Bus } from '@concordat/nats';
import { type Committee, subjectsOf, tryParseJson } from '@concordat/protocol';
import { type ClockPort } from '@concordat/replica-host';
import { type LiveEvents } from './live-events';

/** The dependencies of ThreatEvents. */
export interface ThreatPorts {
  readonly live: LiveEvents;
  readonly nodeId: string;
  readonly swarm: string;
  readonly notes: Pick<NoteReader, 'read'>;
  readonly clock: Pick<ClockPort, 'now' | 'monotonicMs'>;
}

/**
 * The maximum number of guards' notes that are verified per second. Each note costs two signature checks, which take
 * CPU time away from consensus messages.
 */
const LOOKS_PER_SECOND = 50;

const text = new TextDecoder();

/**
 * Emits `threat` events for the guards' reports and for this member's own evidence, while any watcher subscribes to
 * them.
 */
export class ThreatEvents {
  private readonly rateLimit: SenderRateLimit;
  /** The number of notes received in the current second. */
  private looks = 0;
  private second = -1;

  constructor(private readonly ports: ThreatPorts) {
    this.rateLimit = new SenderRateLimit(() => ports.clock.monotonicMs());
  }

  /** Subscribes to the guards' threat reports and responses. */
  listen(bus: Pick<Bus, 'subscribe'>): void {
    const { live, swarm } = this.ports;
    bus.subscribe(subjectsOf(swarm).allThreats, (bytes, subject) => {
      if (!live.wants('threat')) return;
      if (subject.endsWith('.report')) this.onNote('threat', bytes);
      else if (subject.endsWith('.response')) this.onNote('response', bytes);
    });
  }

  /** Emits this member's evidence in the same format as a guard's threat report. */
  onProof(evidence: Evidence, committee: Committee): void {
    const { live, nodeId, clock } = this.ports;
    live.emit('threat', () => {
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

  /**
   * Verifies a guard's signed note and emits it as a `threat` event, subject to rate limits. The limits protect
   * watchers from a flood of notes. A flood is possible because any broker client may publish on the guards' subjects,
   * and a guard's signing key may be stolen.
   */
  private onNote(kind: 'threat' | 'response', bytes: Uint8Array): void {
    const second = Math.floor(this.ports.clock.monotonicMs() / 1_000);
    if (second !== this.second) [this.second, this.looks] = [second, 0];
    if (++this.looks > LOOKS_PER_SECOND) return;
    const received = this.ports.notes.read(kind, tryParseJson(text.decode(bytes)));
    if (isNoteRefusal(received) || !this.rateLimit.allows(received.sender, bytes.length)) return;
    const { content, sender } = received;
    const report = kind === 'threat' ? content : { ...content, certainty: 'answered' };
    this.ports.live.emit('threat', () => ({ ...report, type: 'threat', reported_by: sender }));
  }
}
