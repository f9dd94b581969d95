import { classOf, type LogEvent, Repetitions } from '@concordat/audit-log';
import type { EpochFollower } from '@concordat/client/internal';
import { nativeHash } from '@concordat/crypto';
import {
  accusedStatement,
  evidenceId,
  type EvidenceVerdict,
  evaluateProof,
  type EvidenceBasis,
} from '@concordat/evidence';
import { isNoteRefusal, NoteReader, SenderRateLimit } from '@concordat/guards';
import { unlessThrown, utf8Text } from '@concordat/protocol';

/** The dependencies of a ThreatFeed. */
export interface ThreatFeedOptions {
  readonly basis: EvidenceBasis;
  readonly follower: Pick<EpochFollower, 'epochs' | 'catchUp'>;
  readonly now: () => number;
  readonly monotonicMs: () => number;
  /** The ids of the proofs that the log already contains. */
  readonly logged: ReadonlySet<string>;
  readonly record: (event: LogEvent, critical: boolean) => void;
  /** Called when a note or proof is rejected. */
  readonly onRefused: (reason: string) => void;
}

/** The misbehaviour that a proof shows, in the form in which members list it (Spec §8.1). */
export interface Fault {
  readonly node_id: string;
  readonly kind: string;
  readonly message: string;
  readonly epoch: number;
}
const keyOf = ({ node_id, kind, message, epoch }: Fault): string => `${node_id} ${kind} ${message} ${epoch}`;

/** The maximum number of distinct faults to track. Proofs of further faults are ignored. */
const FAULTS_MAX = 1_024;
/** The maximum number of unverified proofs that may wait while the logger checks for a new epoch. */
const WAITING_MAX = 16;

/**
 * Logs the guards' threat reports and responses, and proofs of misbehaviour. Only messages that pass verification are
 * logged (Spec §12.2, §8).
 */
export class ThreatFeed {
  private readonly reader: NoteReader;
  private readonly rateLimit: SenderRateLimit;
  private readonly known = new Set<string>();
  private readonly repetitions = new Repetitions();
  private waiting = 0;

  constructor(private readonly options: ThreatFeedOptions) {
    const { basis, follower, now, monotonicMs } = options;
    this.reader = new NoteReader({
      swarmId: basis.swarmId,
      verify: basis.verify,
      table: () => follower.epochs.newest.table,
      now,
    });
    this.rateLimit = new SenderRateLimit(monotonicMs);
  }

  /** Handles a message received on `bft.<swarm>.threat.>`. */
  onMessage(bytes: Uint8Array, subject: string): void {
    const kind = subject.slice(subject.lastIndexOf('.') + 1);
    if (kind === 'evidence') void this.onProof(new Uint8Array(bytes));
    else if (kind === 'report') this.onNote('threat', bytes);
    else if (kind === 'response') this.onNote('response', bytes);
  }

  private onNote(subject: 'threat' | 'response', bytes: Uint8Array): void {
    const { onRefused, record } = this.options;
    const note = parse(bytes);
    const verified = this.reader.read(subject, note);
    if (isNoteRefusal(verified)) {
      onRefused(verified.refused);
      return;
    }
    const { sender: speaker, content, isOperator } = verified;
    // An operator is identified by a public key, which is too long for the `speaker` field.
    const sender = isOperator ? 'operator' : speaker;
    const event: LogEvent = { kind: 'note', subject, speaker: sender, note: note as Readonly<Record<string, unknown>> };
    const isOverride = classOf(event) === 'change';
    // Overrides have their own limit, so that the orchestrator's other notes cannot keep them out of the log.
    if (!this.rateLimit.allows(isOverride ? `${sender} overrides` : sender, bytes.length)) {
      onRefused(`${sender} exceeded the rate limit for logged notes`);
      return;
    }
    const isNew = this.repetitions.classify(event, this.options.now()) !== 'routine';
    record(event, isOverride || (isNew && 'level' in content && content.level === 'critical'));
  }

  /** Returns whether a valid proof of this fault has already been received. */
  knows(fault: Fault): boolean {
    return this.known.has(keyOf(fault));
  }

  /** Verifies a proof, and logs it if it is valid and new. Never rejects. */
  async onProof(proof: Uint8Array): Promise<void> {
    const { follower, logged, onRefused, record } = this.options;
    let verdict = this.verifyProof(proof);
    if (!verdict.holds && this.waiting < WAITING_MAX) {
      const { epoch } = follower.epochs.newest;
      this.waiting++;
      await follower.catchUp().finally(() => this.waiting--);
      if (follower.epochs.newest.epoch > epoch) verdict = this.verifyProof(proof);
    }
    if (!verdict.holds) {
      onRefused(verdict.reason);
      return;
    }
    const { accused: member, evidence } = verdict;
    const { kind: message, epoch } = accusedStatement(evidence);
    const about = keyOf({ node_id: member, kind: evidence.kind, message, epoch });
    if (this.known.has(about) || this.known.size >= FAULTS_MAX) return;
    this.known.add(about);
    const id = evidenceId(nativeHash, proof);
    if (!logged.has(id)) record({ kind: 'proof', proof: id, member, fault: evidence.kind, epoch }, true);
  }

  private verifyProof(proof: Uint8Array): EvidenceVerdict {
    return evaluateProof(this.options.basis, (epoch) => this.options.follower.epochs.of(epoch), proof);
  }
}

const parse = (bytes: Uint8Array): unknown => unlessThrown(() => JSON.parse(utf8Text(bytes)) as unknown);
