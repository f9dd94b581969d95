import { invariant } from '@concordat/protocol';
import type { Group } from './group';

/** Evaluates a polynomial at `x`. The coefficients are given lowest degree first. */
export function evaluate(order: bigint, coefficients: readonly bigint[], x: bigint): bigint {
  let value = 0n;
  for (const coefficient of coefficients.toReversed()) value = (value * x + coefficient) % order;
  return value;
}

/**
 * Evaluates a polynomial at `x` from the commitments to its coefficients. The result is `evaluate` multiplied by the
 * base.
 */
export function evaluateCommitments<P>(group: Group<P>, commitments: readonly P[], x: bigint): P {
  let value = group.zero;
  for (const commitment of commitments.toReversed()) value = group.add(group.scalePublic(value, x), commitment);
  return value;
}

function inverse(order: bigint, value: bigint): bigint {
  let [r, nextR, s, nextS] = [order, ((value % order) + order) % order, 0n, 1n];
  while (nextR !== 0n) {
    const quotient = r / nextR;
    [r, nextR] = [nextR, r - quotient * nextR];
    [s, nextS] = [nextS, s - quotient * nextS];
  }
  invariant(r === 1n, 'the value must be coprime to the group order');
  return ((s % order) + order) % order;
}

/** Returns the Lagrange coefficients for interpolating at 0. The indices must be distinct and nonzero. */
function lagrangeAtZero(order: bigint, indices: readonly number[]): readonly bigint[] {
  invariant(new Set([0, ...indices]).size === indices.length + 1, 'the indices must be distinct and nonzero');
  return indices.map((own) => {
    let [above, below] = [1n, 1n];
    for (const other of indices) {
      if (other === own) continue;
      above = (above * BigInt(other)) % order;
      below = (below * BigInt(other - own)) % order;
    }
    return (above * inverse(order, below)) % order;
  });
}

/**
 * Interpolates the polynomial through the given values at 0. `weighted` and `sum` are the scalar multiplication and the
 * addition of the values' type.
 */
export function interpolateAtZero<V>(
  order: bigint,
  values: readonly { readonly index: number; readonly value: V }[],
  zero: V,
  weighted: (value: V, weight: bigint) => V,
  sum: (a: V, b: V) => V,
): V {
  const weights = lagrangeAtZero(
    order,
    values.map(({ index }) => index),
  );
  return values.reduce((total, { value }, at) => sum(total, weighted(value, weights[at] ?? 0n)), zero);
}
