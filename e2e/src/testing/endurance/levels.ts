/** How the level of a quantity is computed, and by how much it may rise. */
interface Rule {
  readonly unit: string;
  /** The quantile of a quarter's samples that counts as its level. */
  readonly quantile: number;
  /** The allowed rise is this share of the earlier level, or `riseMin` if that is more. */
  readonly riseShare: number;
  readonly riseMin: number;
}

/**
 * Files grow until they are pruned, so the peaks of disk use are compared. Other programs on the machine can
 * only add latency, so its low values are compared.
 */
export const RULES = {
  'live heap': { unit: 'MiB', quantile: 0.5, riseShare: 0.05, riseMin: 2 },
  'resident memory': { unit: 'MiB', quantile: 0.75, riseShare: 0.1, riseMin: 8 },
  disk: { unit: 'MiB', quantile: 0.95, riseShare: 0.05, riseMin: 0.5 },
  'open files': { unit: 'descriptors', quantile: 0.5, riseShare: 0.05, riseMin: 3 },
  latency: { unit: 'ms', quantile: 0.1, riseShare: 0.5, riseMin: 2 },
} as const satisfies Record<string, Rule>;

export type Quantity = keyof typeof RULES;
export const QUANTITIES = Object.keys(RULES) as readonly Quantity[];

/** The value of each quantity at one time, by process or by kind of call. A stopped process has no value. */
export type Sample = { readonly atMs: number } & Readonly<Record<Quantity, Readonly<Record<string, number>>>>;

export interface Point {
  readonly atMs: number;
  readonly value: number;
}

/** A level is NaN if its quarter has too few samples. */
export interface Judgement {
  readonly earlier: number;
  readonly last: number;
  readonly allowed: number;
  readonly verdict: 'levels off' | 'grows' | 'too few samples';
}

const QUARTER_SAMPLES_MIN = 5;

/** Returns the points of each series of a quantity. */
export function seriesOf(samples: readonly Sample[], quantity: Quantity): Map<string, Point[]> {
  const series = new Map<string, Point[]>();
  for (const sample of samples)
    for (const [name, value] of Object.entries(sample[quantity])) {
      const points = series.get(name) ?? [];
      points.push({ atMs: sample.atMs, value });
      series.set(name, points);
    }
  return series;
}

/** Compares the level in the last quarter of a run with the higher of the levels in the second and third quarters. */
export function judge(quantity: Quantity, points: readonly Point[], durationMs: number): Judgement {
  const { quantile, riseShare, riseMin } = RULES[quantity];
  const levelIn = (quarter: number): number => {
    const values = points
      .filter(({ atMs }) => Math.min(4, Math.ceil((4 * atMs) / durationMs)) === quarter)
      .map(({ value }) => value)
      .sort((a, b) => a - b);
    return values.length < QUARTER_SAMPLES_MIN ? NaN : (values[Math.floor(quantile * values.length)] ?? NaN);
  };
  const earlier = Math.max(levelIn(2), levelIn(3));
  const last = levelIn(4);
  const allowed = earlier + Math.max(riseShare * earlier, riseMin);
  if (Number.isNaN(earlier + last)) return { earlier, last, allowed, verdict: 'too few samples' };
  return { earlier, last, allowed, verdict: last <= allowed ? 'levels off' : 'grows' };
}
