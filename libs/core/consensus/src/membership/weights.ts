import { faultsTolerated, faultyWeightMax, REPUTATION_ONE, sumOf } from '@concordat/protocol';

/** The weight of a member with reputation 1, before the cap is applied. */
const WEIGHT_ONE = 100;

/**
 * Computes voting weights from reputations in millionths, using integers only (Spec §7.4).
 *
 * Each weight starts as `max(1, floor(reputation * 100))`. All weights are then capped, so that the f heaviest members
 * together have less than a third of the total weight. The highest such cap is used. A cap of 1 always works, because n
 * >= 3f + 1.
 *
 * Throws a RangeError if n members cannot tolerate f faults.
 */
export function weightsByReputation(reputations: readonly number[], f: number): number[] {
  if (!Number.isSafeInteger(f) || f < 0 || f > faultsTolerated(reputations.length))
    throw new RangeError(`${String(reputations.length)} members cannot tolerate f = ${String(f)}`);
  const raw = reputations.map((reputation) => Math.max(1, Math.floor((reputation * WEIGHT_ONE) / REPUTATION_ONE)));
  let cap = raw.reduce((greatest, weight) => Math.max(greatest, weight), 1);
  let weights = raw;
  while (cap > 1 && !toleratesFaults(weights, f)) {
    cap--;
    const limit = cap;
    weights = raw.map((weight) => Math.min(weight, limit));
  }
  return weights;
}

const toleratesFaults = (weights: readonly number[], f: number): boolean =>
  3 * faultyWeightMax(weights, f) < sumOf(weights);

/** Clamps a number to the range 0 to 1 and converts it to millionths, rounding half up. */
export const millionths = (value: number): number => Math.floor(Math.min(1, Math.max(0, value)) * REPUTATION_ONE + 0.5);

/** Returns the new reputation: 70 % of the old reputation plus 30 % of the score, in millionths and rounded half up. */
export const reputationAfter = (reputation: number, score: number): number =>
  Math.floor((7 * reputation + 3 * score + 5) / 10);
