import { setTimeout as pause } from 'node:timers/promises';
import { type ApiEndpoint } from '@concordat/api';
import { verifyEvidenceBytes } from '@concordat/client/verify';
import { nativeHash, signatureSuite } from '@concordat/crypto';
import { evidenceId } from '@concordat/evidence';
import { isNoteRefusal, NoteReader, type NoteContent, type NoteKind, type ThreatKind } from '@concordat/guards';
import { BusRequestError } from '@concordat/nats';
import { tryParseJson } from '@concordat/protocol';
import { type AttackedSwarm } from './attacked-swarm';

/** A reaction to the attack (evidence, a threat report, a response or a new leader), with the time since the attack started. */
export interface Observation {
  readonly kind: 'proof' | 'report' | 'response' | 'replacement';
  readonly by: string;
  readonly after_ms: number;
  /** A human-readable description. */
  readonly text: string;
}

const ASK_TIMEOUT_MS = 1_000;
/** The maximum number of threat and evidence ids to remember. One attack normally causes only a few. */
const THREATS_MAX = 1_024;
/** The guards that can detect an attack, each with a NATS endpoint that shows whether the guard is running. */
const WATCHERS: Readonly<Record<string, ApiEndpoint>> = {
  'security-monitor': 'threats.status',
  validator: 'validate.evidence',
};

/** Returns the names of the running guards that can detect attacks. */
export async function watchersOf({ bus, subjects }: AttackedSwarm): Promise<string[]> {
  const answers = Object.entries(WATCHERS).map(async ([name, endpoint]) => {
    try {
      await bus.request(subjects.api(endpoint), Buffer.from('{}'), { timeoutMs: ASK_TIMEOUT_MS });
      return [name];
    } catch (thrown) {
      // Only `no_responders` means that the guard is not running. After a timeout, assume that the guard is running but
      // slow.
      return thrown instanceof BusRequestError && thrown.code === 'no_responders' ? [] : [name];
    }
  });
  return (await Promise.all(answers)).flat();
}

const NO_THREATS_TIMEOUT_MS = 10_000;
const STEP_MS = 100;

/**
 * Waits until the security monitor suspects no threat of these kinds. Otherwise the monitor would count a new attack as
 * part of the ongoing threat, and would not report it. Stops waiting after a timeout, because a threat with another
 * cause may never end.
 */
export async function waitForNoThreats(
  { bus, subjects }: AttackedSwarm,
  kinds: readonly ThreatKind[],
  signal: AbortSignal,
): Promise<void> {
  const deadlineMs = performance.now() + NO_THREATS_TIMEOUT_MS;
  while (!signal.aborted && performance.now() < deadlineMs) {
    const answer = await bus
      .request(subjects.api('threats.list'), Buffer.from('{}'), { timeoutMs: ASK_TIMEOUT_MS })
      .catch(() => undefined);
    if (answer === undefined || answer.error !== undefined) return;
    const { suspected = [] } = JSON.parse(Buffer.from(answer.bytes).toString()) as {
      readonly suspected?: readonly { readonly kind: ThreatKind }[];
    };
    if (!suspected.some(({ kind }) => kinds.includes(kind))) return;
    await pause(STEP_MS, undefined, { signal }).catch(() => undefined);
  }
}

/** Subscribes to evidence, threat reports and responses, and selects those that concern one attack. */
export class AttackObserver {
  /** The first observation of each kind. */
  readonly first = new Map<Observation['kind'], Observation>();
  private readonly startMs = performance.now();
  private readonly startedAt = Date.now();
  private readonly notes: NoteReader;
  private readonly threats = new Set<string>();
  private readonly stopListening: () => void;

  constructor(
    private readonly swarm: AttackedSwarm,
    private readonly attack: { readonly members: readonly string[]; readonly threats: readonly ThreatKind[] },
    private readonly onRemark: (remark: Observation) => void,
  ) {
    const { genesis, swarmId, subjects, bus } = swarm;
    const suite = signatureSuite(genesis.table.signatureScheme);
    this.notes = new NoteReader({
      swarmId,
      table: () => swarm.committee.table,
      verify: (key, bytes, signature) => suite.verify(key, bytes, signature),
      now: () => Date.now(),
    });
    const subscription = bus.subscribe(subjects.allThreats, (bytes, subject) => this.onMessage(bytes, subject));
    this.stopListening = () => subscription.unsubscribe();
  }

  stop(): void {
    this.stopListening();
  }

  /** Records that the members have replaced the attacking leader. */
  onNewLeader(leader: string): void {
    this.remark('replacement', 'members', `replaced the leader ${this.attack.members.join()} with ${leader}`);
  }

  private onMessage(bytes: Uint8Array, subject: string): void {
    const [kind, by = ''] = subject.split('.').toReversed();
    if (kind === 'evidence') this.onProof(new Uint8Array(bytes), by);
    else if (kind === 'report') this.onNote('threat', bytes, (threat, sender) => this.onThreat(threat, sender));
    else if (kind === 'response')
      this.onNote('response', bytes, (response, sender) => this.onResponse(response, sender));
  }

  private onNote<K extends NoteKind>(
    kind: K,
    bytes: Uint8Array,
    listener: (content: NoteContent<K>, sender: string) => void,
  ): void {
    const json = tryParseJson(Buffer.from(bytes).toString('utf8'));
    if (json === undefined) return;
    const received = this.notes.read(kind, json);
    if (!isNoteRefusal(received)) listener(received.content, received.sender);
  }

  /**
   * Handles published evidence. The publisher needs no authentication, because the signatures inside the evidence prove
   * the misbehaviour.
   */
  private onProof(proof: Uint8Array, by: string): void {
    const { genesis, primitives, epochs } = this.swarm;
    const verdict = verifyEvidenceBytes(proof, genesis, primitives, { epochs });
    if (!verdict.holds || !this.attack.members.includes(verdict.node_id)) return;
    this.isNew(evidenceId(nativeHash, proof));
    this.remark('proof', by, `evidence against ${verdict.node_id}, of the kind "${verdict.kind}" (${verdict.message})`);
  }

  private onThreat(threat: NoteContent<'threat'>, sender: string): void {
    const { id, kind, members, seen, over, certainty, level, reasons } = threat;
    const isOurs = members.length === 0 || members.some((member) => this.attack.members.includes(member));
    if (!this.attack.threats.includes(kind) || !isOurs || over || seen < this.startedAt) return;
    // The monitor repeats its report while the threat lasts.
    if (!this.isNew(id)) return;
    const who = members.length === 0 ? '' : ` by ${members.join(', ')}`;
    this.remark('report', sender, `${certainty} ${kind}${who}, ${level}: ${reasons.join('; ')}`);
  }

  private onResponse(response: NoteContent<'response'>, sender: string): void {
    const { threat, proof, action, members, done, detail, took_ms: tookMs } = response;
    const about = threat ?? proof;
    if (about === undefined || !this.threats.has(about)) return;
    const what = [action, ...members].join(' ');
    this.remark('response', sender, `${what}, ${done ? 'done' : 'failed'} after ${String(tookMs)} ms: ${detail}`);
  }

  /**
   * Remembers the id of a threat or of evidence, so that responses can be matched to it. Returns false if the id is
   * known or the set is full.
   */
  private isNew(id: string): boolean {
    if (this.threats.has(id) || this.threats.size >= THREATS_MAX) return false;
    this.threats.add(id);
    return true;
  }

  private remark(kind: Observation['kind'], by: string, text: string): void {
    const remark = { kind, by, after_ms: Math.round(performance.now() - this.startMs), text };
    if (!this.first.has(kind)) this.first.set(kind, remark);
    this.onRemark(remark);
  }
}
