/** A value, and the position before which it applies. */
type Step = readonly [until: number, value: number];

/** The largest value that was added after each position. The positions ascend, and the values descend. */
export type Maxima = readonly Step[];

const STEPS_MAX = 16;

/** Returns the largest value that was added at a position above `position`, or 0. */
export const maximumAfter = (maxima: Maxima, position: number): number =>
  maxima.find(([until]) => until > position)?.[1] ?? 0;

/** Adds a value at the newest position. A full list extends its last step instead, which lowers no result. */
export function withValue(maxima: Maxima, position: number, value: number): Maxima {
  const larger = maxima.filter((step) => step[1] > value);
  const replaced = larger.length === STEPS_MAX ? larger.pop() : undefined;
  return [...larger, [position, replaced?.[1] ?? value]];
}
