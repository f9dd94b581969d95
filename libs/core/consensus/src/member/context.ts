import { evidenceEpoch, type Evidence, type SignedStatement } from '@concordat/evidence';
import {
  equalBytes,
  invariant,
  OBSERVER,
  reject,
  type Committee,
  type DraftOf,
  type Epochs,
  type Hash,
  type MemberIndex,
  type Millis,
  type NodeId,
  type QuorumSignatures,
  type Rejection,
  type Sequence,
  type ShareAdder,
  type Statement,
  type Verified,
  type View,
  type Digest,
} from '@concordat/protocol';
import type { BatchSize } from '../batch-selection';
import { type Ledger, isExecuted } from '../ledger';
import type { Pool } from '../pool';
import { Certifier, spoiledShare, type CertifiableVote } from './certifier';
import type { Address, BindingKind, Effect } from '../replica';
import type { ReplicaConfig } from '../replica-config';
import type { ReplayFilter } from './replay-filter';
import { SignedVotes } from './signed-votes';
import { Timeouts } from './timeouts';
import { Transit } from './transit';

/**
 * The state that all components of a member share: its identity, view and window, and the effects of the current step.
 */
export class Context {
  /** The time of the current event on the monotonic clock. See `Moment`. */
  at = 0 as Millis;
  /** The time of the current event on the wall clock, which may jump. */
  clock = 0 as Millis;
  /** The view that this member entered last. */
  view = 0 as View;
  /** The highest view that this member has requested or entered. The member votes only while this equals `view`. */
  promisedView = 0 as View;
  /**
   * The sequence of the last stable checkpoint (PBFT's low water mark). Before the epoch's first stable checkpoint, it
   * is the epoch's base sequence.
   */
  stable: Sequence;
  /**
   * The epoch's last sequence according to the stable checkpoint. A lagging member can learn it before it executes the
   * membership change that ends the epoch.
   */
  certifiedBoundary = 0 as Sequence;
  /**
   * The oldest sequence from which this member can supply all decisions. Earlier decisions were pruned, or skipped by a
   * state transfer.
   */
  oldest = 1 as Sequence;
  readonly certifier: Certifier;
  readonly transit: Transit = new Transit(this);
  /** Compares the signatures of other members to detect equivocation. */
  readonly signedVotes = new SignedVotes(this);
  /** True if this member's votes count. An observer or an isolated member only follows the log. */
  readonly votes: boolean;
  /** The evidence against each node, by message kind. One piece of evidence per kind is enough. */
  private readonly proven = new Map<NodeId, Map<string, Evidence>>();
  private effects: Effect[] = [];

  constructor(
    readonly committee: Committee,
    readonly self: MemberIndex,
    readonly hash: Hash,
    readonly config: ReplicaConfig,
    readonly pool: Pool,
    /** The replicated state. A state transfer replaces the whole object. */
    public ledger: Ledger,
    readonly epochs: Epochs,
    readonly nodeId: NodeId,
    private readonly replayFilter: ReplayFilter,
    addShares?: ShareAdder,
    readonly timeouts: Timeouts = new Timeouts(config),
  ) {
    this.certifier = new Certifier(committee, addShares);
    this.stable = committee.table.baseSequence;
    this.votes = committee.isVoter(self);
  }

  /** The size at which a batch is full now. A single envelope may exceed it. */
  get batchSize(): BatchSize {
    const requestsMax = Math.min(this.config.batchSize, this.committee.table.batchRequestsMax);
    return { requestsMax, bytesMax: this.transit.messageBytesMax };
  }

  /** The current time on a clock that runs only while this member is idle or serves callers. */
  get idleMs(): number {
    return this.timeouts.idleMs?.() ?? this.at;
  }

  /** True if this member's votes count and it has no view change in progress. */
  get active(): boolean {
    return this.votes && this.view === this.promisedView;
  }

  /** The leader of the view that this member entered last. */
  get leader(): MemberIndex {
    return this.committee.leaderOf(this.view);
  }

  /** True if this member is active and leads the current view. */
  get leads(): boolean {
    return this.active && this.leader === this.self;
  }

  /** The last sequence of the epoch, or 0 if it is not known yet. */
  get boundary(): Sequence {
    return this.ledger.boundary > 0 ? this.ledger.boundary : this.certifiedBoundary;
  }

  /**
   * Returns a rejection if the timestamp of a new proposal is too far from this member's clock (Spec §3.1, §6.3). The
   * member's own proposals are exempt, because they use that clock.
   */
  refuseTime(sender: MemberIndex, time: Millis): Rejection | undefined {
    const distance = Math.abs(time - this.clock);
    if (sender === this.self || distance <= this.committee.table.logTimeBoundMs) return undefined;
    return reject(
      'time_out_of_bounds',
      `the batch's timestamp differs from this member's clock by ${String(distance)} ms, which exceeds the limit`,
    );
  }

  /**
   * The highest sequence on which this member may vote (PBFT's high water mark). It is the stable checkpoint plus the
   * window size, but at most the epoch's last sequence (Spec §7.5).
   *
   * Even a member that does not know the epoch's last sequence yet cannot vote beyond that sequence. That member's
   * stable checkpoint precedes the membership change, and the epoch ends at least one window after the change. So no
   * sequence after the end of the epoch can gather a quorum.
   */
  get windowTop(): Sequence {
    const top = (this.stable + this.committee.table.windowSize) as Sequence;
    return this.boundary > 0 && this.boundary < top ? this.boundary : top;
  }

  /**
   * The members of this epoch against which there is evidence from any epoch. A member is included only if it still
   * uses the signing key that appears in the evidence.
   */
  get provenMembers(): MemberIndex[] {
    const members = [...this.proven.keys()].map((node) => this.committee.indexOf(node));
    return members.filter((member) => member !== undefined).sort((a, b) => a - b);
  }

  emit(effect: Effect): void {
    this.effects.push(effect);
  }

  /** Returns the effects emitted since the last call, and clears them. */
  drain(): Effect[] {
    const { effects } = this;
    this.effects = [];
    return effects;
  }

  /**
   * Emits a vote, addressed to one member or to all. Every message that this member must never contradict has to go
   * through this method. The caller has already checked that the vote is allowed.
   */
  vote(draft: DraftOf<BindingKind>, to?: MemberIndex): void {
    invariant(this.votes, `an observer or isolated member must not send ${draft.kind}`);
    this.emit(to === undefined ? { kind: 'vote', draft } : { kind: 'vote', draft, to });
  }

  /** Returns the address of a node: its member index, or its node id if it is not a member of this epoch. */
  addressOf(node: NodeId): Address {
    return this.committee.indexOf(node) ?? node;
  }

  /**
   * Returns the sender's member index in this epoch, even if the message is from another epoch. Returns OBSERVER if the
   * sender is not a member now.
   */
  senderHere({ epoch, sender }: Statement): MemberIndex {
    if (epoch === this.committee.epoch) return sender;
    const node = this.epochs.of(epoch)?.member(sender)?.nodeId;
    return (node === undefined ? undefined : this.committee.indexOf(node)) ?? OBSERVER;
  }

  /**
   * Combines matching votes into a quorum's signatures, or returns undefined if there are too few. Calls `forget` for
   * each member whose BLS share is invalid. The caller must then discard that member's vote and accept it if it is
   * resent, because the share may have been corrupted in transit.
   */
  certify(votes: readonly CertifiableVote[], forget: (member: MemberIndex) => void): QuorumSignatures | undefined {
    const { signatures, spoiled } = this.certifier.certify(votes);
    for (const vote of votes) {
      if (!spoiled.includes(vote.sender)) continue;
      forget(vote.sender);
      this.signedVotes.onForgotten(vote);
      this.reject(vote.sender, spoiledShare(vote.kind));
    }
    return signatures;
  }

  /** Returns true, and emits a rejection, if the message is a replayed STATUS or FETCH (Spec §10.4). */
  isReplay(message: Verified): boolean {
    if (message.kind !== 'status' && message.kind !== 'fetch') return false;
    const publicKey = this.epochs.of(message.epoch)?.member(message.sender)?.publicKey;
    const refusal = publicKey === undefined ? undefined : this.replayFilter.take(publicKey, message);
    if (refusal !== undefined) this.reject(this.senderHere(message), refusal);
    return refusal !== undefined;
  }

  /** Reports that a message from another member was rejected. */
  reject(sender: MemberIndex, rejection: Rejection): void {
    if (sender === this.self) return;
    this.emit({ kind: 'rejected', sender, rejection });
  }

  /** The stored evidence: at most one piece per member and message kind, from the latest epoch. */
  get evidence(): Evidence[] {
    return [...this.proven.values()].flatMap((kinds) => [...kinds.values()]);
  }

  /**
   * Returns true if there is already evidence from this epoch that the member equivocated in this kind of message.
   * Further conflicting messages need not be verified then.
   */
  isProven(member: MemberIndex, kind: Statement['kind']): boolean {
    const node = this.committee.member(member)?.nodeId;
    const proof = node === undefined ? undefined : this.proven.get(node)?.get(kind);
    return proof !== undefined && evidenceEpoch(proof) === this.committee.epoch;
  }

  /** Persists and publishes evidence, at most once per member, message kind and epoch. */
  accuse(evidence: Evidence): void {
    if (!this.record(evidence)) return;
    this.emit({ kind: 'persist', record: { kind: 'evidence', evidence } });
    this.emit({ kind: 'accuse', evidence });
  }

  /**
   * Stores evidence. Returns false if equivalent evidence is already stored, or if the accused key no longer belongs to
   * a member. Evidence from a later epoch replaces earlier evidence, because a member can be isolated only for evidence
   * from the current or the previous epoch (Spec §8).
   */
  record(evidence: Evidence): boolean {
    const node = this.accusedNow(evidence);
    if (node === undefined) return false;
    const sort = evidence.kind === 'equivocation' ? evidence.first.statement.kind : evidence.kind;
    const kinds = this.proven.get(node) ?? new Map<string, Evidence>();
    const earlier = kinds.get(sort);
    if (earlier !== undefined && evidenceEpoch(earlier) >= evidenceEpoch(evidence)) return false;
    kinds.set(sort, evidence);
    this.proven.set(node, kinds);
    return true;
  }

  /** Returns the accused node, if it is still a member of this epoch with the same key. */
  private accusedNow(evidence: Evidence): NodeId | undefined {
    const then = this.epochs.of(evidenceEpoch(evidence))?.member(evidence.accused);
    const index = then === undefined ? undefined : this.committee.indexOf(then.nodeId);
    const now = index === undefined ? undefined : this.committee.member(index);
    return then !== undefined && now !== undefined && equalBytes(then.publicKey, now.publicKey)
      ? now.nodeId
      : undefined;
  }

  /** Reports two conflicting statements that one member signed for the same slot (Spec §8). */
  accuseOfEquivocation(first: SignedStatement, second: SignedStatement): void {
    this.accuse({ kind: 'equivocation', accused: first.statement.sender, first, second });
  }
}

/**
 * Returns the id of the oldest envelope that still waits for execution. On the way, removes older envelopes from the
 * pool if their nonces were already executed as part of another envelope.
 */
export function oldestWaiting({ pool, ledger }: Context): Digest | undefined {
  for (let oldest = pool.oldest(); oldest !== undefined; oldest = pool.oldest()) {
    const envelope = pool.get(oldest);
    if (envelope === undefined || !isExecuted(ledger, envelope)) return oldest;
    pool.remove(oldest);
  }
  return undefined;
}
