import { BATCH_OVERHEAD_BYTES, type Envelope, type MemberIndex } from '@concordat/protocol';
import { FairOrder } from './fair-order';

/** The size of a full batch. */
export interface BatchSize {
  readonly requestsMax: number;
  readonly bytesMax: number;
}

/** Identifies a backlog: that of a member, or the envelopes from a FETCH or a failed proposal. */
export type Backlog = MemberIndex | 'unrelayed';
type Queue = Backlog | 'oldest';

/**
 * The fraction of the full batches that is reserved for the oldest envelopes. Progress timers run for those, and urgent
 * envelopes must not starve the others.
 */
const OLDEST_SHARE = 1 / 4;

const bytesOf = ({ bytes }: Envelope): number => bytes.length + BATCH_OVERHEAD_BYTES.envelope;

/** Returns the fraction of a full batch that an envelope takes, at most 1. */
const shareOf = (envelope: Envelope, { requestsMax, bytesMax }: BatchSize): number =>
  Math.min(1, Math.max(envelope.summary.count / requestsMax, bytesOf(envelope) / bytesMax));

/** The envelopes of one batch. The first one may exceed the size. */
class BatchDraft {
  readonly envelopes = new Set<Envelope>();
  /** The first envelope that did not fit. */
  refused: Envelope | undefined;
  private requests = 0;
  private bytes: number = BATCH_OVERHEAD_BYTES.batch;

  constructor(readonly size: BatchSize) {}

  /** Returns false if the envelope does not fit. */
  tryAdd(envelope: Envelope): boolean {
    if (this.envelopes.has(envelope)) return true;
    const requests = this.requests + envelope.summary.count;
    const bytes = this.bytes + bytesOf(envelope);
    if (this.envelopes.size > 0 && (requests > this.size.requestsMax || bytes > this.size.bytesMax)) {
      this.refused ??= envelope;
      return false;
    }
    this.envelopes.add(envelope);
    this.requests = requests;
    this.bytes = bytes;
    return true;
  }
}

/** Chooses the envelopes of a leader's batches (Spec §3.8, ADR 55). */
export class BatchSelection {
  private readonly fairOrder = new FairOrder<Queue>();
  /** The first envelope that did not fit into an earlier batch. */
  private refused: { readonly envelope: Envelope; wasOvertaken: boolean } | undefined;

  /**
   * Returns the next batch. `waiting` has the unproposed envelopes, oldest first. `backlogsOf` divides them into
   * backlogs, and is called only if they do not all fit.
   */
  next(
    waiting: readonly Envelope[],
    size: BatchSize,
    backlogsOf: () => ReadonlyMap<Backlog, readonly Envelope[]>,
  ): Envelope[] {
    const whole = new BatchDraft(size);
    if (waiting.every((envelope) => whole.tryAdd(envelope))) {
      this.refused = undefined;
      return [...waiting];
    }
    const batch = new BatchDraft(size);
    this.retryRefused(waiting, batch);
    this.fillInTurn(waiting, backlogsOf(), batch);
    this.refused ??= batch.refused && { envelope: batch.refused, wasOvertaken: false };
    return [...batch.envelopes];
  }

  /**
   * Lets smaller envelopes overtake a refused one for only one batch. An envelope that needs a whole batch would otherwise
   * wait for as long as a small one arrives before each batch.
   */
  private retryRefused(waiting: readonly Envelope[], batch: BatchDraft): void {
    const { refused } = this;
    if (refused === undefined || !waiting.includes(refused.envelope)) this.refused = undefined;
    else if (!refused.wasOvertaken) refused.wasOvertaken = true;
    else {
      this.refused = undefined;
      batch.tryAdd(refused.envelope);
    }
  }

  /** Gives the oldest envelopes their share, and the backlogs equal parts of the rest. */
  private fillInTurn(
    oldest: readonly Envelope[],
    backlogs: ReadonlyMap<Backlog, readonly Envelope[]>,
    batch: BatchDraft,
  ): void {
    const oldestCost = (1 / OLDEST_SHARE - 1) / backlogs.size;
    // An envelope is in several queues. It counts only for the one that serves it first.
    const costOf = (envelope: Envelope, queue: Queue): number =>
      batch.envelopes.has(envelope) ? 0 : shareOf(envelope, batch.size) * (queue === 'oldest' ? oldestCost : 1);
    const queues = new Map<Queue, readonly Envelope[]>([['oldest', oldest], ...backlogs]);
    this.fairOrder.serve(queues, costOf, (envelope) => batch.tryAdd(envelope));
  }
}
