import { signedStatement } from '@concordat/evidence';
import {
  checkpointDigest,
  dropOldest,
  type Checkpoint,
  type CheckpointCertificate,
  type CheckpointContent,
  type DraftOf,
  type MemberIndex,
  type Sequence,
  type Signed,
  type Verified,
  type View,
} from '@concordat/protocol';
import type { Context } from './context';
import type { Snapshots, WholeState } from './transfer/snapshots';

/**
 * The number of CHECKPOINTs kept per sender: two within the window, and two later ones in case this member is lagging.
 */
const KEPT_PER_MEMBER = 4;

/**
 * The checkpoint protocol (Spec §3.6; PBFT §4.3). Sends this member's CHECKPOINTs, makes a checkpoint stable when a
 * quorum agrees on it, and then moves the window.
 */
export class Checkpoints {
  /** The checkpoint contents that this member computed, from the stable checkpoint on. */
  private readonly own = new Map<Sequence, CheckpointContent>();
  /** This member's signed CHECKPOINTs. An entry is undefined while the host is still signing the message. */
  private readonly sent = new Map<Sequence, Signed | undefined>();
  private readonly received = new Map<MemberIndex, Map<Sequence, Verified<Checkpoint>>>();
  /** The certificate of the stable checkpoint. Undefined at the start of an epoch. */
  certificate: CheckpointCertificate | undefined;
  /** True once a quorum has certified a state that differs from this member's state. */
  hasDiverged = false;

  constructor(
    private readonly context: Context,
    private readonly snapshots: Snapshots,
  ) {}

  /**
   * Runs after each executed sequence, and takes a checkpoint at each interval. The state is persisted before its
   * CHECKPOINT is sent.
   */
  onExecuted(sequence: Sequence): void {
    const { context } = this;
    if (sequence % context.committee.table.checkpointInterval !== 0) return;
    const { content, tree } = context.ledger.checkpoint();
    const certified = this.certificate?.sequence === sequence ? this.certificate : undefined;
    if (certified !== undefined) this.compare(certified, content);
    const pages = context.ledger.pages();
    context.emit({ kind: 'persist', record: { kind: 'state', sequence, state: tree.state, pages } });
    this.snapshots.keep(sequence, { tree, pages }, certified);
    if (sequence >= context.stable) this.takeCheckpoint(sequence, content);
    this.stabilise(sequence);
  }

  /** Keeps the content to compare it with its certificate, and sends the CHECKPOINT if this member votes. */
  private takeCheckpoint(sequence: Sequence, content: CheckpointContent): void {
    const { context } = this;
    this.own.set(sequence, content);
    // An observer may receive no certificate until the epoch ends.
    if (!context.votes) dropOldest(this.own, KEPT_PER_MEMBER);
    // After a restart, another build may compute another digest. The CHECKPOINT in the vote log remains the only one.
    if (!context.votes || this.sent.has(sequence)) return;
    this.sent.set(sequence, undefined);
    context.vote({ kind: 'checkpoint', sequence, content }, this.collectorOf(sequence));
  }

  /**
   * Returns the member that collects the CHECKPOINTs for a sequence in HotStuff (Spec §4.6). Returns undefined in PBFT,
   * where CHECKPOINTs are broadcast.
   */
  private collectorOf(sequence: Sequence): MemberIndex | undefined {
    const { table } = this.context.committee;
    if (table.engine === 'pbft') return undefined;
    // Rotate the collector, so that a crashed member delays one checkpoint but does not block the window.
    return ((sequence / table.checkpointInterval) % this.context.committee.n) as MemberIndex;
  }

  /** Stores a CHECKPOINT that the host has signed, so that it can be resent. */
  keepOwn(message: Signed): void {
    if (message.sequence >= this.context.stable) this.sent.set(message.sequence, message);
  }

  /** Returns this member's signed CHECKPOINT for a sequence. */
  ownAt(sequence: Sequence): Signed | undefined {
    return this.sent.get(sequence);
  }

  /** Returns the CHECKPOINTs of all members above the stable checkpoint. */
  pending(): Verified<Checkpoint>[] {
    return [...this.received.values()].flatMap((ofSender) => [...ofSender.values()]);
  }

  /** Handles a CHECKPOINT. Returns the certificate if the message made a checkpoint stable. */
  onCheckpoint(message: Verified<Checkpoint>): CheckpointCertificate | undefined {
    if (message.sequence <= this.context.stable) return undefined;
    const ofSender = this.received.get(message.sender) ?? new Map<Sequence, Verified<Checkpoint>>();
    const earlier = ofSender.get(message.sequence);
    if (earlier !== undefined) {
      if (earlier.digest !== message.digest)
        this.context.accuseOfEquivocation(signedStatement(earlier), signedStatement(message));
      return undefined;
    }
    ofSender.set(message.sequence, message);
    if (ofSender.size > KEPT_PER_MEMBER) ofSender.delete(Math.min(...ofSender.keys()) as Sequence);
    this.received.set(message.sender, ofSender);
    return this.stabilise(message.sequence);
  }

  /**
   * Moves the window to a certified checkpoint, even if this member does not have that checkpoint's state. The member
   * can then vote on later sequences, but it neither executes them nor signs CHECKPOINTs until it has caught up.
   */
  adopt(certificate: CheckpointCertificate): void {
    const { context } = this;
    if (certificate.sequence <= context.stable) return;
    const own = this.own.get(certificate.sequence);
    if (own !== undefined) this.compare(certificate, own);
    this.setStable(certificate);
    this.snapshots.onStable(certificate);
    // A member that fetches a state votes without executing. Its pool would otherwise keep every batch of that time.
    const lagging = certificate.sequence - context.committee.table.windowSize;
    if (lagging > context.ledger.executed) context.pool.dropProposedThrough(lagging, context.self);
    context.emit({ kind: 'persist', record: { kind: 'stable', certificate } });
    for (const own of [this.own, this.sent])
      for (const sequence of own.keys()) if (sequence < certificate.sequence) own.delete(sequence);
    for (const ofSender of this.received.values()) {
      for (const sequence of ofSender.keys()) if (sequence <= certificate.sequence) ofSender.delete(sequence);
    }
  }

  /** Adopts a certified state that this member received by state transfer. */
  install(certificate: CheckpointCertificate, state: WholeState): void {
    this.snapshots.keep(certificate.sequence, state, certificate);
    this.adopt(certificate);
  }

  /** Restores the stable checkpoint after a restart. */
  restore(certificate: CheckpointCertificate | undefined): void {
    if (certificate === undefined || certificate.sequence <= this.context.stable) return;
    this.setStable(certificate);
  }

  private setStable(certificate: CheckpointCertificate): void {
    this.certificate = certificate;
    this.context.stable = certificate.sequence;
    this.context.certifiedBoundary = certificate.content.boundary;
    this.context.signedVotes.dropStable();
  }

  /**
   * Sends the CHECKPOINT for the restored state if it is still missing: the member may have crashed after it wrote the
   * state and before it signed the CHECKPOINT.
   */
  resume(): void {
    const { ledger, committee, stable } = this.context;
    const sequence = ledger.executed;
    const { baseSequence, checkpointInterval } = committee.table;
    if (sequence <= baseSequence || sequence < stable || sequence % checkpointInterval !== 0) return;
    const { content, tree } = ledger.checkpoint();
    this.snapshots.keep(
      sequence,
      { tree, pages: ledger.pages() },
      this.certificate?.sequence === sequence ? this.certificate : undefined,
    );
    this.takeCheckpoint(sequence, content);
  }

  private stabilise(sequence: Sequence): CheckpointCertificate | undefined {
    const groups = new Map<string, Verified<Checkpoint>[]>();
    for (const ofSender of this.received.values()) {
      const message = ofSender.get(sequence);
      if (message === undefined) continue;
      const group = groups.get(message.digest) ?? [];
      group.push(message);
      groups.set(message.digest, group);
    }
    for (const group of groups.values()) {
      const [first] = group;
      const ascending = group.toSorted((a, b) => a.sender - b.sender);
      const signatures = this.context.certify(ascending, (member) => this.received.get(member)?.delete(sequence));
      if (first === undefined || signatures === undefined) continue;
      const certificate = { sequence, content: first.content, signatures };
      this.adopt(certificate);
      if (this.collectorOf(sequence) === this.context.self) this.share(certificate);
      return certificate;
    }
    return undefined;
  }

  private share(certificate: CheckpointCertificate): void {
    this.context.emit({ kind: 'broadcast', draft: stableDraft(certificate) });
  }

  /**
   * Sends the certificate of the stable checkpoint to a member that lacks it. `known` is the sequence of that member's
   * stable checkpoint.
   */
  send(to: MemberIndex, known: Sequence): void {
    const { certificate, context } = this;
    if (certificate !== undefined && certificate.sequence > known)
      context.emit({ kind: 'send', to, draft: stableDraft(certificate) });
  }

  /**
   * Fail-stops if a quorum certified a state that differs from this member's state. Such a difference means that
   * execution was not deterministic.
   */
  private compare(certificate: CheckpointCertificate, own: CheckpointContent): void {
    const { hash } = this.context;
    const { sequence, content } = certificate;
    if (checkpointDigest(hash, sequence, content) === checkpointDigest(hash, sequence, own)) return;
    this.hasDiverged = true;
    this.context.emit({
      kind: 'halt',
      reason: `the state has diverged: its digest after sequence ${String(sequence)} is ${own.stateDigest} on this member, but a quorum certified ${content.stateDigest}`,
    });
  }
}

const stableDraft = (certificate: CheckpointCertificate): DraftOf<'stable'> => ({
  kind: 'stable',
  view: 0 as View,
  sequence: certificate.sequence,
  certificate,
});
