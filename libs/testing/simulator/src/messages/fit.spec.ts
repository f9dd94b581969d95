import { fitPolynomial, type Point } from './fit';

const SIZES = [4, 7, 16, 31, 64, 100];
const pointsOf = (y: (n: number) => number): Point[] => SIZES.map((n) => [n, y(n)]);

describe('fitPolynomial', () => {
  it.each([
    { name: 'a constant', degree: 0, y: () => 7, coefficients: [7] },
    { name: 'a line', degree: 1, y: (n: number) => 2.5 + 6 * n, coefficients: [2.5, 6] },
    { name: 'a parabola', degree: 2, y: (n: number) => 1 - 3 * n + 2 * n * n, coefficients: [1, -3, 2] },
    { name: 'a line fitted with degree 2', degree: 2, y: (n: number) => 4 * n, coefficients: [0, 4, 0] },
  ])('recovers the coefficients of $name', ({ degree, y, coefficients }) => {
    const fit = fitPolynomial(pointsOf(y), degree);
    fit.coefficients.forEach((found, index) => expect(found).toBeCloseTo(coefficients[index] ?? NaN, 6));
    expect(fit.coefficients).toHaveLength(degree + 1);
    expect(fit.r2).toBeCloseTo(1, 9);
  });

  it('returns the least-squares line and its R squared for scattered points', () => {
    // Computed by hand: the means are 2 and 3, the sum of (x-2)(y-3) is 2, and the sum of (x-2)^2 is 2, so the slope is
    // 1.
    const fit = fitPolynomial(
      [
        [1, 2],
        [2, 3],
        [2, 3],
        [3, 4],
        [2, 5],
        [2, 1],
      ],
      1,
    );
    expect(fit.coefficients[0]).toBeCloseTo(1, 9);
    expect(fit.coefficients[1]).toBeCloseTo(1, 9);
    // The residuals are 2 and -2, so their sum of squares is 8. The total sum of squares is 2 + 8 = 10.
    expect(fit.r2).toBeCloseTo(1 - 8 / 10, 9);
  });

  it('gives quadratic data a lower R squared with degree 1 than with degree 2', () => {
    const points = pointsOf((n) => n * n);
    expect(fitPolynomial(points, 1).r2).toBeLessThan(0.97);
    expect(fitPolynomial(points, 2).r2).toBeGreaterThan(0.999_999);
  });

  it('refuses too few points', () => {
    expect(() => fitPolynomial([[4, 1]], 1)).toThrow(/needs 2 points/);
    expect(() =>
      fitPolynomial(
        [
          [4, 1],
          [4, 2],
          [7, 1],
        ],
        2,
      ),
    ).toThrow(/needs 3 points/);
  });
});
