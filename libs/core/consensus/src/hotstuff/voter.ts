import {
  NULL_DIGEST,
  reject,
  type Block,
  type Digest,
  type BlockProposal,
  type Rejection,
  type Sequence,
  type Signed,
  type View,
} from '@concordat/protocol';
import type { Context } from '../member/context';
import { KnownVotes } from '../member/stale-log-check';
import type { Safety } from './safety';

/**
 * Votes for blocks (Spec §4.5). Each vote is sent to the leader of the next view, after the proposal and the locked
 * block are durable (Spec §4.7).
 */
export class Voter {
  /** The view of the last locked block that was written to the vote log. */
  private durableLock: View;
  /** The views in which this member has voted for a block. */
  private readonly known = new KnownVotes();
  /** The greatest height of a block with a batch for which this member may have voted. */
  highestBatch = 0 as Sequence;

  constructor(
    private readonly context: Context,
    private readonly safety: Safety,
    /** Returns true for the block that this member proposed last. */
    private readonly isOwnProposal: (digest: Digest) => boolean,
  ) {
    this.durableLock = safety.state.locked.view;
  }

  /** Marks the locked block that was restored from the vote log as durable. */
  restore(): void {
    this.durableLock = this.safety.state.locked.view;
  }

  /** Starts tracking votes, once all votes from before the restart have been restored. */
  resume(): void {
    this.known.start(this.safety.state.votedView);
  }

  /** Returns true if this member may have voted for a block in the view. */
  recalls(view: View): boolean {
    return this.known.has(view);
  }

  /**
   * Votes for a block in the tree. Returns a rejection if the block breaks a voting rule. Otherwise returns
   * undefined: either the vote was cast now, or this member had already voted or cannot vote in the block's view.
   */
  vote(proposal: Signed<BlockProposal>, block: Block): Rejection | undefined {
    const { context, safety } = this;
    const { view, sequence, digest } = proposal;
    if (!context.active || view !== context.view || safety.refusalOf(block) === 'voted-already') return undefined;
    const refused = this.refuse(proposal, block);
    if (refused !== undefined) return refused;
    // This member's own proposal is already in the vote log ahead of this vote, so it need not be written again.
    if (!this.isOwnProposal(digest)) context.emit({ kind: 'persist', record: { kind: 'proposal', message: proposal } });
    this.persistLock();
    safety.voted(view);
    safety.assertLocked(block, this.durableLock);
    this.known.add(view);
    this.raiseHighestBatch(proposal);
    context.vote({ kind: 'vote', view, sequence, digest }, context.committee.leaderOf((view + 1) as View));
    return undefined;
  }

  /**
   * Counts a block toward the read barrier (Spec §14.11). Empty blocks do not count: they change nothing that a read
   * returns, and the last ones stay undecided for as long as the swarm is idle.
   */
  raiseHighestBatch({ sequence, batchDigest }: BlockProposal): void {
    if (batchDigest !== NULL_DIGEST && sequence > this.highestBatch) this.highestBatch = sequence;
  }

  private refuse(proposal: BlockProposal, block: Block): Rejection | undefined {
    const { context } = this;
    const { sequence, batch } = proposal;
    if (this.safety.refusalOf(block) !== undefined)
      return reject('conflicting_proposal', "the block does not extend this member's locked block");
    // A block whose sequence is beyond the window or the end of the epoch may carry certificates, but no batch (Spec
    // §4.5, rule 4).
    if (block.batch !== NULL_DIGEST && sequence > context.windowTop)
      return reject(
        'outside_window',
        `sequence ${String(sequence)} exceeds the window's limit of ${String(context.windowTop)}`,
      );
    return batch && context.refuseTime(proposal.sender, batch.time);
  }

  private persistLock(): void {
    const { locked } = this.safety.state;
    if (locked.view <= this.durableLock) return;
    this.durableLock = locked.view;
    this.context.emit({ kind: 'persist', record: { kind: 'lock', epoch: this.context.committee.epoch, locked } });
  }
}
