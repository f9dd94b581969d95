import { quantile } from './quantile';

/** Named results of one round of a benchmark. */
export type Figures = Readonly<Record<string, number>>;

/** Returns the duration of a call in milliseconds. */
export async function timeOf(call: () => Promise<unknown>): Promise<number> {
  const startMs = performance.now();
  await call();
  return performance.now() - startMs;
}

/** Makes `calls` calls one at a time, and returns their median duration. */
export async function medianMs(calls: number, call: (count: number) => Promise<unknown>): Promise<number> {
  const times: number[] = [];
  while (times.length < calls) times.push(await timeOf(() => call(times.length)));
  return quantile(times, 0.5);
}

/** Rounds to three significant digits. */
export const rounded = (value: number): number => Number(value.toPrecision(3));

/** Returns the median of each figure over all rounds. */
export function mediansOf(rounds: readonly Figures[]): Figures {
  const valuesOf = (name: string): number[] => rounds.map((round) => round[name] ?? NaN);
  return Object.fromEntries(Object.keys(rounds[0] ?? {}).map((name) => [name, rounded(quantile(valuesOf(name), 0.5))]));
}

/** Returns the median and the range of a ratio that was taken once in each round. */
export const spreadOf = (ratios: readonly number[]): Figures => ({
  ratio: rounded(quantile(ratios, 0.5)),
  least: rounded(Math.min(...ratios)),
  most: rounded(Math.max(...ratios)),
});

/** Returns a ratio of latencies. Both sides of the ratio are from the same round. */
export const ratioOf = (own: readonly Figures[], call: string, base: readonly Figures[], baseCall = call): Figures =>
  spreadOf(own.map((each, index) => (each[`${call}, ms`] ?? NaN) / (base[index]?.[`${baseCall}, ms`] ?? NaN)));
