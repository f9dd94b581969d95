import {
  blockDigest,
  createBatch,
  NULL_DIGEST,
  ROOT_VIEW,
  UNDECIDED_MAX,
  type Batch,
  type Digest,
  type Sequence,
  type View,
} from '@concordat/protocol';
import type { Context } from '../member/context';
import type { DurableRecord } from '../replica';
import type { Chain } from './chain';
import type { Views } from './views';

/**
 * One reservation in the vote log covers at most this many terms' worth of additional views, if this member also leads
 * those views. In the rare case that a member has two terms in a row, they are reserved together.
 */
const TERMS_RESERVED = 2;
/**
 * Limits the search for the next view that this member leads to `TERMS_SOUGHT` * n terms, where n is the number of
 * members. The factor allows for members with a high reputation that lead several times per cycle.
 */
const TERMS_SOUGHT = 4;

/**
 * The leader's role (Spec §4.6): proposes one block in each view that this member leads, as long as requests wait or a
 * decision is incomplete.
 */
export class Proposer {
  /** The view of the last block that this member proposed. */
  private proposed: View = ROOT_VIEW;
  /** The digest of the last block that this member has proposed since it started. */
  private lastProposed: Digest | undefined;
  /** The highest view that this member has reserved for proposals in its vote log (Spec §4.7). */
  private reserved: View = ROOT_VIEW;
  /**
   * The last view in which this member must not propose. Before a restart, the member may have sent proposals up to
   * this view that never reached its disk.
   */
  private barred: View = ROOT_VIEW;

  constructor(
    private readonly context: Context,
    private readonly chain: Chain,
    private readonly views: Views,
  ) {}

  /** Proposes a block in the current view, unless this member has already done so or no block is needed. */
  propose(): void {
    const { context, views } = this;
    const { view } = context;
    if (!context.leads || view <= this.proposed) return;
    if (view <= this.barred) {
      views.pass();
      return;
    }
    const sequence = this.nextSequence();
    if (sequence === undefined) return;
    const batch = this.batchFor(sequence);
    if (batch === undefined && !this.needsEmptyBlock()) return;
    this.proposed = view;
    const { view: below, digest } = views.newest;
    const parent = { view: below, digest };
    const batchDigest = batch?.digest ?? NULL_DIGEST;
    this.lastProposed = blockDigest(context.hash, { view, sequence, parent, batch: batchDigest });
    this.reserve(view);
    context.vote({
      kind: 'proposal',
      view,
      sequence,
      digest: this.lastProposed,
      parent,
      batchDigest,
      ...views.proof,
      batch,
    });
    // Make the reservation for this member's next views as leader early. The reservation then becomes durable with the
    // next write, and needs no separate fsync.
    this.reserve(this.nextTurnAfter(view));
  }

  /**
   * Reserves `view`, and the directly following views that this member also leads, by writing a record to the vote log
   * (Spec §4.7). After a restart, a member never proposes in a view that it reserved earlier, so it cannot equivocate.
   * A proposal can therefore be sent before it is durable, which saves one fsync per block. Votes must still be durable
   * before they are sent, because safety requires the member to remember its votes and its locked block.
   */
  private reserve(view: View): void {
    if (view <= this.reserved) return;
    const { committee } = this.context;
    const last = view + TERMS_RESERVED * committee.viewsPerTerm;
    this.reserved = view;
    while (committee.leaderOf((this.reserved + 1) as View) === this.context.self && this.reserved < last)
      this.reserved = (this.reserved + 1) as View;
    this.context.emit({
      kind: 'persist',
      record: { kind: 'reservation', epoch: committee.epoch, through: this.reserved },
    });
  }

  /**
   * Returns the next view in which this member becomes leader again after another member has led. Returns `view` if
   * there is no such view within the search range.
   */
  private nextTurnAfter(view: View): View {
    const { committee, self } = this.context;
    let isOver = false;
    const last = view + TERMS_SOUGHT * committee.n * committee.viewsPerTerm;
    for (let next = (view + 1) as View; next <= last; next = committee.nextTermAfter(next)) {
      const leads = committee.leaderOf(next) === self;
      if (leads && isOver) return next;
      isOver ||= !leads;
    }
    return view;
  }

  /**
   * Returns true if this is the last block that this member has proposed since it started. That block is already in the
   * vote log or queued for it.
   */
  hasProposed(digest: Digest): boolean {
    return this.lastProposed === digest;
  }

  /** The reservation record to copy into a new log file, or undefined if there is no reservation. */
  get reservation(): DurableRecord | undefined {
    const { epoch } = this.context.committee;
    return this.reserved === ROOT_VIEW ? undefined : { kind: 'reservation', epoch, through: this.reserved };
  }

  /**
   * Restores the state after a restart. This member proposed in the view `proposed`, and may have proposed in any view
   * up to `barred`.
   */
  restore(proposed: View, barred: View): void {
    if (proposed > this.proposed) this.proposed = proposed;
    if (barred > this.barred) this.barred = barred;
    if (barred > this.reserved) this.reserved = barred;
  }

  /**
   * Prevents proposals after an incomplete write to the vote log. The lost records may include proposals up to the view
   * `through`. They may also include the reservation of the next views that this member leads, so the member must not
   * propose in those views either.
   */
  abstain(through: View): void {
    this.reserve(this.nextTurnAfter(through));
    this.barred = this.reserved;
  }

  /**
   * Returns the height for a new block on top of the newest certified block. Returns undefined if that block is missing
   * or too many blocks are undecided.
   */
  private nextSequence(): Sequence | undefined {
    const { tree } = this.chain;
    const { digest } = this.views.newest;
    const below = tree.get(digest) ?? (tree.committed.digest === digest ? tree.committed : undefined);
    return below === undefined || tree.size >= UNDECIDED_MAX ? undefined : ((below.sequence + 1) as Sequence);
  }

  private batchFor(sequence: Sequence): Batch | undefined {
    const { context } = this;
    const { pool, ledger, batchSize, stable, windowTop, clock } = context;
    // Propose no batch while this leader's execution is behind the stable checkpoint. Such a leader cannot know which
    // requests are already executed.
    if (!pool.hasUnproposed || sequence > windowTop || ledger.executed < stable) return undefined;
    const envelopes = pool.take(sequence, batchSize.requestsMax, batchSize.bytesMax);
    return createBatch(context.hash, clock, envelopes);
  }

  /**
   * Returns true if an empty block is needed, either to extend an undecided chain or to deliver a certificate to the
   * other members.
   */
  private needsEmptyBlock(): boolean {
    const { boundary, ledger, pool, stable, committee } = this.context;
    const endsEpoch = boundary > 0 && ledger.executed < boundary;
    // Requests are waiting, but the window is full. The window moves only once the next checkpoint sequence is decided,
    // and deciding it takes more blocks.
    const isFull = pool.hasUnproposed && ledger.executed < stable + committee.table.checkpointInterval;
    return this.views.owesProposal || endsEpoch || isFull || this.chain.hasUndecided(this.views.newest.digest);
  }
}
