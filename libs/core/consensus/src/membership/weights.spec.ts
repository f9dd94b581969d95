import * as fc from 'fast-check';
import { faultsTolerated, faultyWeightMax, quorumByWeight, REPUTATION_ONE } from '@concordat/protocol';
import { millionths, reputationAfter, weightsByReputation } from './weights';

fc.configureGlobal({ ...fc.readConfigureGlobal(), numRuns: 500 });

describe("voting weights derived from members' reputation scores", () => {
  it.each([
    ['are equal for equal reputations', [1, 1, 1, 1], 1, [100, 100, 100, 100]],
    ['are computed for a single member', [0.5], 0, [50]],
    ['are not capped when f = 0', [1, 0.01, 0, 0], 0, [100, 1, 1, 1]],
    ['are at least 1', [0, 0, 0, 0], 1, [1, 1, 1, 1]],
    ['are rounded down', [0.999999, 0.5, 0.509999, 0.019999], 0, [99, 50, 50, 1]],
    // The heaviest member must have less than a third of the total weight. Its capped weight c must satisfy 3c < c + 50
    // + 30 + 20, so c = 49.
    ['are capped below a third of the total', [1, 0.5, 0.3, 0.2], 1, [49, 49, 30, 20]],
    ['are all 1 when only one member has any reputation', [1, 0, 0, 0], 1, [1, 1, 1, 1]],
    // The heaviest member must have less than a third of the total weight. Its capped weight c must satisfy 3c < c + 3
    // * 10, so c = 14.
    ['have a low cap when the other reputations are low', [0.4, 0.1, 0.1, 0.1], 1, [14, 10, 10, 10]],
    // The two heaviest members together must have less than a third of the total weight. Their capped weight c must
    // satisfy 3 * 2c < 2c + 5 * 20, so c = 24.
    [
      'keep the two heaviest below a third of the total when f = 2',
      [1, 0.9, 0.2, 0.2, 0.2, 0.2, 0.2],
      2,
      [24, 24, 20, 20, 20, 20, 20],
    ],
  ])('%s', (_, reputations, f, weights) =>
    expect(weightsByReputation(reputations.map(millionths), f)).toEqual(weights),
  );

  it.each([
    [3, 1],
    [4, 2],
    [4, -1],
    [4, 0.5],
    [0, 0],
  ])('cannot be computed unless f is a non-negative integer and n >= 3f + 1 (n = %d, f = %d)', (n, f) =>
    expect(() =>
      weightsByReputation(
        Array.from({ length: n }, () => REPUTATION_ONE),
        f,
      ),
    ).toThrow(RangeError),
  );

  const committee = fc
    .array(fc.integer({ min: 0, max: REPUTATION_ONE }), { minLength: 1, maxLength: 40 })
    .chain((reputations) =>
      fc.record({ reputations: fc.constant(reputations), f: fc.nat(faultsTolerated(reputations.length)) }),
    );

  it('always allow a quorum, and never give a member less weight than one with a lower score', async () => {
    await fc.assert(
      fc.property(committee, ({ reputations, f }) => {
        const weights = weightsByReputation(reputations, f);
        expect(quorumByWeight(weights, f)).toBeGreaterThan(0);
        weights.forEach((weight, index) => {
          expect(Number.isSafeInteger(weight) && weight >= 1 && weight <= 100).toBe(true);
          weights.forEach((other, at) => {
            if (reputations[index]! >= reputations[at]!) expect(weight).toBeGreaterThanOrEqual(other);
          });
        });
      }),
    );
  });

  it('are capped no more than needed to keep the f heaviest members below a third of the total weight', async () => {
    await fc.assert(
      fc.property(committee, ({ reputations, f }) => {
        const raw = reputations.map((reputation) => Math.max(1, Math.floor(reputation / 10_000)));
        const weights = weightsByReputation(reputations, f);
        const cap = Math.max(...weights);
        for (let greater = cap + 1; greater <= Math.max(...raw); greater++) {
          const capped = raw.map((weight) => Math.min(weight, greater));
          const total = capped.reduce((sum, weight) => sum + weight, 0);
          expect(3 * faultyWeightMax(capped, f)).toBeGreaterThanOrEqual(total);
        }
        expect(weights).toEqual(raw.map((weight) => Math.min(weight, cap)));
      }),
    );
  });
});

describe("a member's reputation (a moving average of behaviour scores, stored in millionths)", () => {
  it.each([
    ['stays at 1 after a score of 1', 1_000_000, 1_000_000, 1_000_000],
    ['falls from 1 to 0.7 after a score of 0', 1_000_000, 0, 700_000],
    ['rises from 0 to 0.3 after a score of 1', 0, 1_000_000, 300_000],
    ['is rounded down if the remainder is below half a millionth', 1, 2, 1],
    ['is rounded up if the remainder is half a millionth', 5, 0, 4],
    ['is rounded up if the remainder is above half a millionth', 8, 0, 6],
    ['does not fall from one millionth to 0', 1, 0, 1],
  ])('%s', (_, old, score, after) => expect(reputationAfter(old, score)).toBe(after));

  it('stays between its old value and the new score', async () => {
    const value = fc.integer({ min: 0, max: REPUTATION_ONE });
    await fc.assert(
      fc.property(value, value, (old, score) => {
        const after = reputationAfter(old, score);
        expect(Number.isSafeInteger(after)).toBe(true);
        expect(after).toBeGreaterThanOrEqual(Math.min(old, score));
        expect(after).toBeLessThanOrEqual(Math.max(old, score));
      }),
    );
  });

  it.each([
    [0.5, 500_000],
    [0.0000005, 1],
    [0.00000049, 0],
    [1, 1_000_000],
    [1.5, 1_000_000],
    [-3, 0],
    [1e308, 1_000_000],
  ])('is converted from a decimal by clamping to 0..1 and rounding (%d becomes %d millionths)', (value, expected) =>
    expect(millionths(value)).toBe(expected),
  );
});
