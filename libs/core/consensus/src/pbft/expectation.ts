import type { Envelope } from '@concordat/protocol';
import { volumeOf } from '../batch-share';
import { isExecuted } from '../ledger';
import type { Context } from '../member/context';
import { FAIR_SHARE_MIN } from '../pool';

/** An envelope waits for the batch that is in flight when it arrives, and then for its own. */
const BATCHES_OF_ANY_SIZE = 2;
/** Envelopes cannot be split, so the batches of an honest leader with a backlog may be only half full on average. */
const FULL_SHARE = 1 / 2;
/** Beyond the batches in flight, an envelope can miss this many full batches before its member's turn begins. */
const BATCHES_BEFORE_TURN = 3;

/** Envelopes that the leader has received, and the number of batches in which an honest leader orders them. */
export class Expectation {
  private readonly startedAt: number;
  private anySizeLeft = BATCHES_OF_ANY_SIZE;
  /** The remaining volumes, in full batches: of the proposals that were in flight at the start, and of later ones. */
  private inFlightLeft: number;
  private laterLeft: number;
  private surplusBatches = 0;
  private wasPassedOver = false;

  constructor(
    private readonly context: Context,
    private readonly waiting: Envelope[],
    /** The number of full batches that the leader must take from this member's backlog. */
    volume: number,
  ) {
    this.startedAt = context.at;
    this.inFlightLeft = context.config.pipelineDepth;
    this.laterLeft = BATCHES_BEFORE_TURN + (context.committee.n * volume) / FAIR_SHARE_MIN;
  }

  /** True if the leader has ordered far more batches than an honest leader needs, or has just left room unused. */
  get isExceeded(): boolean {
    return this.wasPassedOver || this.laterLeft <= 0 || this.surplusBatches > this.context.config.pipelineDepth;
  }

  /** Returns true once no envelope waits. Removes those whose nonces another envelope has used. */
  isMet(): boolean {
    const { pool, ledger } = this.context;
    for (let last = this.waiting.at(-1); last !== undefined; last = this.waiting.at(-1)) {
      if (pool.get(last.id) !== undefined && !isExecuted(ledger, last)) return false;
      pool.remove(last.id);
      this.waiting.pop();
    }
    return true;
  }

  /**
   * Counts an executed batch that the leader proposed at `proposedAt`. Returns the time that an honest leader would
   * have spent on it before the waiting envelopes, given its times for a single batch and for one in a full pipeline.
   */
  onBatch(envelopes: readonly Envelope[], proposedAt: number, singleMs: number, pipelinedMs: number): number {
    const volume = Math.min(1, volumeOf(envelopes, this.context.batchSize));
    const wasInFlight = proposedAt <= this.startedAt && this.inFlightLeft > 0;
    const needed = wasInFlight || this.laterLeft > 0 ? Math.min(1, volume / FULL_SHARE) : 0;
    if (wasInFlight) this.inFlightLeft -= volume;
    else this.laterLeft -= volume;
    if (this.anySizeLeft-- > 0) return singleMs;
    this.surplusBatches += 1 - needed;
    this.wasPassedOver = !wasInFlight && volume < FULL_SHARE && !this.isServedBy(envelopes);
    return needed * pipelinedMs;
  }

  private isServedBy(envelopes: readonly Envelope[]): boolean {
    const ids = new Set(envelopes.map(({ id }) => id));
    return this.waiting.some(({ id }) => ids.has(id));
  }
}
