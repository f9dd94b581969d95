import type { PageAnswer } from './answers';

/** What one look at the swarm adds to the charts. */
export interface Sample {
  /** Milliseconds since 1970. */
  readonly at: number;
  /** Decisions per second since the sample before; null where that is not known. */
  readonly rate: number | null;
  /** Median of the newest decisions' durations, of those that are new since the sample before; null for none. */
  readonly latencyMs: number | null;
  /** Leaders that were given up in this epoch until then. */
  readonly givenUp?: number | undefined;
}

/** Samples and what the next one is measured from. */
export interface History {
  readonly samples: readonly Sample[];
  readonly last?: { readonly at: number; readonly total: number; readonly newest: string | undefined };
}

/** How far back the charts go. */
export const HISTORY_MS = 120_000;
/** As many are kept: nothing is asked more often. */
export const SAMPLES_MAX = 240;
/** Beyond it nobody looked, and nothing is said about the time between. */
const GAP_MS = 5_000;

/** The middle one; null for none. */
export function median(values: readonly number[]): number | null {
  const sorted = values.toSorted((a, b) => a - b);
  const middle = sorted.length >> 1;
  const upper = sorted[middle];
  if (upper === undefined) return null;
  return sorted.length % 2 === 1 ? upper : ((sorted[middle - 1] ?? upper) + upper) / 2;
}

/** The history with one look more. */
export function withSample(
  { samples: all, last }: History,
  { decisions, status }: Pick<PageAnswer, 'decisions' | 'status'>,
  at: number,
): History {
  // After the clock was set back, samples from before would count as the newest until it has caught up.
  const samples = all.filter((sample) => sample.at <= at);
  if (decisions === null) return { samples: samples.filter((sample) => at - sample.at <= HISTORY_MS) };
  const { total_decisions: total, recent } = decisions;
  const newest = recent[0]?.proposal_id;
  const next = { at, total, newest };
  const seconds = last === undefined ? 0 : (at - last.at) / 1_000;
  if (last === undefined || seconds <= 0 || at - last.at > GAP_MS || total < last.total) return { samples, last: next };
  const known = recent.findIndex(({ proposal_id: id }) => id === last.newest);
  const fresh = (known < 0 ? recent : recent.slice(0, known)).flatMap((each) => each.duration_ms ?? []);
  const sample = {
    at,
    rate: (total - last.total) / seconds,
    latencyMs: median(fresh),
    givenUp: status?.view_changes_count,
  };
  const kept = [...samples, sample].filter((each) => at - each.at <= HISTORY_MS).slice(-SAMPLES_MAX);
  return { samples: kept, last: next };
}

/** Decisions per second over the last `windowMs`; null before there is anything to say. */
export function recentRate({ samples }: History, now: number, windowMs = 5_000): number | null {
  const rates = samples.flatMap(({ at, rate }) => (rate === null || now - at > windowMs ? [] : [rate]));
  return rates.length === 0 ? null : rates.reduce((sum, rate) => sum + rate, 0) / rates.length;
}

/** The latest duration that is known. */
export const latestLatency = ({ samples }: History): number | null =>
  samples.findLast(({ latencyMs }) => latencyMs !== null)?.latencyMs ?? null;
