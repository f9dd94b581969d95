import { invariant, ROOT_VIEW, type Block, type BlockReference, type Digest, type View } from '@concordat/protocol';
import type { BlockTree } from './block-tree';

/** The state on which safety depends. Each change is durable before a vote that relies on it is sent (Spec §4.7). */
export interface SafetyState {
  /** The highest view in which this member has voted or timed out. */
  readonly votedView: View;
  /**
   * The locked block: the parent of the highest certified block that this member has (lockedQC in the HotStuff paper).
   */
  readonly locked: BlockReference;
}

/** The reason why this member does not vote for a block. */
export type Refusal = 'voted-already' | 'against-the-lock' | 'unknown-block';

/**
 * The voting rules of HotStuff (Spec §4.5; safeNode in the paper). Safety depends on these rules alone: views, clocks
 * and the choice of leader affect only progress.
 */
export class Safety {
  private votedView: View = ROOT_VIEW;
  private locked: BlockReference;

  constructor(
    private readonly tree: BlockTree,
    /** The parent of the epoch's first block. */
    root: BlockReference,
  ) {
    this.locked = root;
  }

  /** Restores the durable state after a restart. */
  restore({ votedView, locked }: SafetyState): void {
    this.votedView = votedView;
    this.locked = locked;
  }

  /**
   * The current safety state. The reported locked block is never older than the committed block, even if this member
   * learned of the decision only from a commit certificate.
   */
  get state(): SafetyState {
    const { votedView, locked } = this;
    return { votedView, locked: this.notBelowCommitted(locked) };
  }

  private notBelowCommitted(reference: BlockReference): BlockReference {
    const { view, digest } = this.tree.committed;
    return digest !== undefined && reference.view < view ? { view, digest } : reference;
  }

  /**
   * Locks the parent of a certified block, if that parent is newer than the currently locked block. This protects
   * decisions: a block is decided only when its grandchild is certified, and every honest member locks the block before
   * it votes for the grandchild.
   */
  certified(digest: Digest): void {
    const block = this.tree.get(digest);
    if (block === undefined) return;
    if (block.parent.view > this.locked.view) this.locked = block.parent;
  }

  /**
   * Returns the reason why this member must not vote for a block, or undefined if it may vote. The caller must have
   * processed the parent's certificate first.
   */
  refusalOf({ view, digest, parent }: Block): Refusal | undefined {
    if (this.tree.get(digest) === undefined) return 'unknown-block';
    if (this.hasVoted(view)) return 'voted-already';
    // The block must extend the locked block, unless the block's parent was certified in a later view than the locked
    // block. The exception is safe: if the locked block were decided, no quorum would have certified a conflicting
    // block in a later view.
    const { locked } = this.state;
    const free = parent.view > locked.view || this.tree.extends(parent.digest, locked.digest);
    return free ? undefined : 'against-the-lock';
  }

  /**
   * Throws an InvariantError unless the logged lock has reached the block's grandparent. A vote for the block may
   * decide that grandparent, so this member must defend it even after a restart.
   */
  assertLocked({ parent }: Block, loggedLock: View): void {
    const grandparent = this.tree.get(parent.digest)?.parent;
    invariant(
      grandparent === undefined || grandparent.view <= loggedLock,
      "the lock on a block's grandparent must be logged before a vote for the block",
    );
  }

  /** Returns true if this member may no longer vote in the view. */
  hasVoted(view: View): boolean {
    return view <= this.votedView;
  }

  /** Records that this member has voted in a view. */
  voted(view: View): void {
    if (view > this.votedView) this.votedView = view;
  }

  /**
   * Records that this member has timed out in a view. It never votes in that view or an earlier one again (Spec §4.7).
   */
  timedOut(view: View): void {
    this.voted(view);
  }
}
