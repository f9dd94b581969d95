import { unlessError } from './unless-thrown';

it('unlessError ignores only errors of the expected class', () => {
  expect(unlessError(SyntaxError, () => BigInt('1'))).toBe(1n);
  expect(unlessError(SyntaxError, () => BigInt('one'))).toBeUndefined();
  expect(() => unlessError(RangeError, () => BigInt('one'))).toThrow(SyntaxError);
});
