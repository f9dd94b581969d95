import { InvariantError, invariant, isRejection, reject, REJECTION_CODES } from './rejection';

it('the reason codes for rejected messages are unique and valid as metric labels', () => {
  expect(new Set(REJECTION_CODES).size).toBe(REJECTION_CODES.length);
  for (const code of REJECTION_CODES) expect(code).toMatch(/^[a-z]+(_[a-z]+)*$/);
});

it('the type check isRejection distinguishes a rejected-message result from other values', () => {
  const rejection = reject('malformed', 'too short');
  expect(rejection).toEqual({ rejected: true, code: 'malformed', reason: 'too short' });
  expect(isRejection(rejection)).toBe(true);
  for (const value of [undefined, null, 0, '', true, {}, [], { rejected: false }, { rejected: 'true' }, 'rejected'])
    expect(isRejection(value)).toBe(false);
});

it('the assertion helper invariant() throws only when its condition is false', () => {
  expect(() => invariant(true, 'holds')).not.toThrow();
  expect(() => invariant(false, 'one vote per slot')).toThrow(InvariantError);
  expect(() => invariant(false, 'one vote per slot')).toThrow('invariant broken: one vote per slot');
});
