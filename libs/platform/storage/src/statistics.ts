import { countOutcomes, noOutcomes, OUTCOME_NAMES, sumOf, type OutcomeName } from '@concordat/protocol';
import { DURATION_UNKNOWN, type DecisionRecord } from '@concordat/records';

/**
 * The number of views for which the statistics keep a separate count of decided requests. Only the most recent views
 * that decided a request are kept.
 */
const VIEWS_MAX = 1000;

/** One block's contribution to the statistics. */
export interface BlockCounts {
  readonly view: number;
  readonly requests: Readonly<Record<OutcomeName, number>>;
  /** The sum and count of the known durations of the block's envelopes. */
  readonly durations: { readonly sumMs: number; readonly count: number };
}

/** The statistics over all blocks of a store. */
export interface DecisionStatistics {
  /** The number of requests per outcome. */
  readonly requests: Readonly<Record<OutcomeName, number>>;
  /** The sum and count of the times from an envelope's arrival at this member to its decision, where known. */
  readonly durations: { readonly sumMs: number; readonly count: number };
  /**
   * The number of decided requests per view, for the last VIEWS_MAX views that decided a request. Views with the same
   * number in different epochs share one count.
   */
  readonly decidedByView: ReadonlyMap<number, number>;
}

/** Returns a block's contribution to the statistics. */
export function countBlock({ view, outcomes, durationsMs }: DecisionRecord): BlockCounts {
  const requests = countOutcomes(outcomes);
  const known = durationsMs.filter((duration) => duration !== DURATION_UNKNOWN);
  return {
    view,
    requests,
    durations: { sumMs: sumOf(known), count: known.length },
  };
}

/** Accumulates statistics block by block. */
export class StatisticsCounter implements DecisionStatistics {
  readonly requests: Record<OutcomeName, number>;
  readonly durations: { sumMs: number; count: number };
  /** The decided requests per view, ordered by each view's first decision. */
  readonly decidedByView: Map<number, number>;

  constructor(from?: DecisionStatistics) {
    this.requests = { ...(from?.requests ?? noOutcomes()) };
    this.durations = { ...(from?.durations ?? { sumMs: 0, count: 0 }) };
    this.decidedByView = new Map(from?.decidedByView);
  }

  /** Adds a block. Returns the view that was evicted to stay within VIEWS_MAX, if any. */
  add({ view, requests, durations }: BlockCounts): number | undefined {
    for (const name of OUTCOME_NAMES) this.requests[name] += requests[name];
    this.durations.sumMs += durations.sumMs;
    this.durations.count += durations.count;
    if (requests.decided === 0) return undefined;
    this.decidedByView.set(view, (this.decidedByView.get(view) ?? 0) + requests.decided);
    if (this.decidedByView.size <= VIEWS_MAX) return undefined;
    const [eldest] = this.decidedByView.keys();
    if (eldest !== undefined) this.decidedByView.delete(eldest);
    return eldest;
  }

  /** Subtracts a block that was added earlier. */
  remove({ view, requests, durations }: BlockCounts): void {
    for (const name of OUTCOME_NAMES) this.requests[name] -= requests[name];
    this.durations.sumMs -= durations.sumMs;
    this.durations.count -= durations.count;
    const left = (this.decidedByView.get(view) ?? 0) - requests.decided;
    if (left > 0) this.decidedByView.set(view, left);
    else this.decidedByView.delete(view);
  }

  /** Returns a copy that later blocks do not change. */
  snapshot(): DecisionStatistics {
    return new StatisticsCounter(this);
  }
}
