import {
  NULL_DIGEST,
  type Batch,
  type Commit,
  type CommitCertificate,
  type Committee,
  type Digest,
  type MemberIndex,
  type Millis,
  type Prepare,
  type PreparedCertificate,
  type Sequence,
  type Verified,
  type View,
  type VoteSignature,
} from '@concordat/protocol';
import type { Context } from '../member/context';

/** The leader's proposal for a slot in `view`, from a PRE-PREPARE or a NEW-VIEW entry. */
export interface PrePrepared {
  readonly view: View;
  readonly digest: Digest;
  /** The leader's signature on the PRE-PREPARE statement. */
  readonly signature: Uint8Array;
  /** True for a NEW-VIEW entry that is based only on reported votes, without a prepared certificate (Spec §3.7). */
  readonly isUncertified?: boolean;
}

/** The result of recording a vote. */
export type Recorded<M> =
  { readonly kind: 'new' } | { readonly kind: 'known' } | { readonly kind: 'conflict'; readonly earlier: M };

/**
 * The messages and the state of one sequence. Keeps at most one vote per member and phase, from that member's highest
 * view, which bounds memory (Spec §3.2).
 */
export class Slot {
  proposal: PrePrepared | undefined;
  /**
   * The prepared certificate from the highest view in which this member prepared. It is persisted before the COMMIT is
   * sent.
   */
  prepared: PreparedCertificate | undefined;
  decision: CommitCertificate | undefined;
  /**
   * `votedAt` is the time at which this member voted for the proposal, and `quorumAt` the time at which it had a quorum
   * of votes. Both are used only for timing.
   */
  votedAt: Millis | undefined;
  quorumAt: Millis | undefined;
  private readonly prepares = new Map<MemberIndex, Verified<Prepare>>();
  private readonly commits = new Map<MemberIndex, Verified<Commit>>();
  private readonly batches = new Map<Digest, Batch>();
  private readonly durable = new Set<Digest>();

  constructor(readonly sequence: Sequence) {}

  recordPrepare(vote: Verified<Prepare>): Recorded<Verified<Prepare>> {
    return record(this.prepares, vote);
  }

  recordCommit(vote: Verified<Commit>): Recorded<Verified<Commit>> {
    return record(this.commits, vote);
  }

  /** Returns the PREPAREs for (view, digest), sorted by sender. */
  preparesFor(view: View, digest: Digest): VoteSignature[] {
    return votesFor(this.prepares, view, digest).map(({ sender, signature }) => ({ sender, signature }));
  }

  /** Returns the COMMITs for (view, digest), sorted by sender. */
  commitsFor(view: View, digest: Digest): Verified<Commit>[] {
    return votesFor(this.commits, view, digest);
  }

  /**
   * Returns a commit certificate if a quorum has sent matching COMMITs (Spec §3.2). The COMMITs need not match the
   * proposal that this member accepted.
   */
  commitQuorum({ view, digest }: Commit, certify: Context['certify']): CommitCertificate | undefined {
    const signatures = certify(this.commitsFor(view, digest), (member) => this.commits.delete(member));
    return signatures === undefined ? undefined : { view, sequence: this.sequence, digest, signatures };
  }

  /**
   * Returns a prepared certificate if the current proposal and its PREPAREs together form a quorum (Spec §3.2; PBFT
   * §4.2).
   */
  prepareQuorum(committee: Committee): PreparedCertificate | undefined {
    if (this.proposal === undefined) return undefined;
    const { view, digest, signature } = this.proposal;
    const leader = committee.leaderOf(view);
    const signatures = this.preparesFor(view, digest).filter((vote) => vote.sender !== leader);
    if (!committee.isQuorum([leader, ...signatures.map((vote) => vote.sender)])) return undefined;
    return { view, sequence: this.sequence, digest, leaderSignature: signature, signatures };
  }

  /**
   * Returns a fast-path commit certificate if every member that is not isolated has voted for the current proposal
   * (Spec §3.7).
   */
  unanimity(committee: Committee): CommitCertificate | undefined {
    if (this.prepares.size < committee.voters.length - 1) return undefined;
    const quorum = this.prepareQuorum(committee);
    if (quorum === undefined) return undefined;
    const { view, sequence, digest, leaderSignature } = quorum;
    const signatures = [{ sender: committee.leaderOf(view), signature: leaderSignature }, ...quorum.signatures]
      .filter(({ sender }) => committee.isVoter(sender))
      .sort((a, b) => a.sender - b.sender);
    return signatures.length < committee.voters.length
      ? undefined
      : { view, sequence, digest, signatures, unanimous: true };
  }

  /** Returns true if this member has a prepared certificate for exactly this proposal. */
  isPrepared(proposal: PrePrepared): boolean {
    return this.prepared?.view === proposal.view && this.prepared.digest === proposal.digest;
  }

  /** Returns the batch with this digest, 'null' for the null digest, or undefined if the batch is missing. */
  batchOf(digest: Digest): Batch | 'null' | undefined {
    return digest === NULL_DIGEST ? 'null' : this.batches.get(digest);
  }

  holds(digest: Digest): boolean {
    return this.batchOf(digest) !== undefined;
  }

  hold(batch: Batch): void {
    this.batches.set(batch.digest, batch);
  }

  /** Returns true if the batch is in the vote log, or queued for it. */
  isLogged(digest: Digest): boolean {
    return this.durable.has(digest);
  }

  /** Returns true only on the first call for a digest. The caller must then persist the batch. */
  needsDurableBatch(digest: Digest): boolean {
    if (digest === NULL_DIGEST || this.durable.has(digest)) return false;
    this.durable.add(digest);
    return true;
  }

  /** Returns the digests of the proposed, prepared or decided batches that this slot is missing. */
  wantedDigests(): Digest[] {
    const named = [this.proposal?.digest, this.prepared?.digest, this.decision?.digest];
    return [...new Set(named.filter((digest) => digest !== undefined))].filter((digest) => !this.holds(digest));
  }

  /**
   * Drops the batches that the slot no longer refers to after a view change. `voted` is the digest of this member's
   * last vote; that batch is kept because the next VIEW-CHANGE would report it.
   */
  dropUnnamedBatches(voted: Digest | undefined): void {
    const named = new Set([this.proposal?.digest, this.prepared?.digest, this.decision?.digest, voted]);
    for (const digest of this.batches.keys()) {
      if (named.has(digest)) continue;
      this.batches.delete(digest);
      this.durable.delete(digest);
    }
  }
}

function record<M extends Prepare | Commit>(
  votes: Map<MemberIndex, Verified<M>>,
  vote: Verified<M>,
): Recorded<Verified<M>> {
  const earlier = votes.get(vote.sender);
  if (earlier === undefined || earlier.view < vote.view) {
    votes.set(vote.sender, vote);
    return { kind: 'new' };
  }
  if (earlier.view === vote.view && earlier.digest !== vote.digest) return { kind: 'conflict', earlier };
  return { kind: 'known' };
}

function votesFor<M extends Prepare | Commit>(
  votes: ReadonlyMap<MemberIndex, Verified<M>>,
  view: View,
  digest: Digest,
): Verified<M>[] {
  const found: Verified<M>[] = [];
  for (const vote of votes.values()) if (vote.view === view && vote.digest === digest) found.push(vote);
  return found.sort((a, b) => a.sender - b.sender);
}
