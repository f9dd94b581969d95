import { asciiBytes, concatBytes } from '@concordat/protocol';
import { ristrettoGroup as group } from '@concordat/threshold';
import { checkChoices } from './check-choice';
import { choiceBytes } from './choice-codec';
import { encryptChoice } from './encrypt-choice';
import { filled, good } from './testing/ballot';

const SECRET = 77777n;
const key = group.scale(group.base, SECRET);
const context = asciiBytes('lunch on friday');
const statement = { key, context };

const check = (bytes: Uint8Array, choices = 2, said = context) =>
  checkChoices(key, choices, [{ context: said, bytes }])[0]!;
const decrypted = (bytes: Uint8Array, choices: number): boolean[] =>
  good(check(bytes, choices)).map(({ ephemeral, body }) => {
    const hidden = group.subtract(body, group.scale(ephemeral, SECRET));
    expect(group.isIdentity(hidden) || group.equal(hidden, group.base)).toBe(true);
    return !group.isIdentity(hidden);
  });

const [yes, no] = [1, 0].map((chosen) => encryptChoice(statement, 2, chosen, filled(9)));

describe('an encrypted vote', () => {
  it.each([2, 5, 16])('with %i choices has a valid proof and decrypts to the selected choice', (choices) => {
    const chosen = choices - 2;
    const bytes = encryptChoice(statement, choices, chosen, filled(choices));
    expect(bytes).toHaveLength(choiceBytes(choices));
    expect(decrypted(bytes, choices)).toEqual(Array.from({ length: choices }, (_, at) => at === chosen));
  });

  it('is identical for the same seed and choice, but has no curve point in common with a vote for another choice', () => {
    expect(encryptChoice(statement, 2, 1, filled(9))).toEqual(yes);
    const pointsOf = (bytes: Uint8Array): string[] =>
      Array.from({ length: 14 }, (_, at) => bytes.slice(2 + 32 * at, 34 + 32 * at).join());
    expect(new Set([...pointsOf(yes!), ...pointsOf(no!)]).size).toBe(28);
  });

  it('that is invalid is identified by batch verification, with the same error as when it is verified alone', () => {
    const claims = Array.from({ length: 20 }, (_, at) => ({
      context: at === 17 ? new Uint8Array(0) : context,
      bytes: at === 3 ? yes!.with(-1, yes!.at(-1)! ^ 1) : yes!,
    }));
    const verdicts = checkChoices(key, 2, claims);
    const codes = verdicts.map((verdict) => ('code' in verdict ? verdict.code : 'counts'));
    expect(codes).toEqual(claims.map((_, at) => ({ 3: 'bad_sum', 17: 'bad_choice' })[at] ?? 'counts'));
    expect(verdicts[3]).toEqual(check(claims[3]!.bytes));
  });

  it.each([
    ['a short seed', 2, 0, 31],
    ['a choice index out of range', 2, 2, 32],
    ['only one choice', 1, 0, 32],
    ['17 choices', 17, 0, 32],
  ])('cannot be created with %s', (_, choices, chosen, seedBytes) => {
    expect(() => encryptChoice(statement, choices, chosen, new Uint8Array(seedBytes))).toThrow(RangeError);
  });
});

describe('verification of an encrypted vote', () => {
  it('rejects a vote that was encrypted for another context or key', () => {
    expect(check(yes!, 2, asciiBytes('lunch on monday'))).toMatchObject({ code: 'bad_choice' });
    expect(checkChoices(group.base, 2, [{ context, bytes: yes! }])).toMatchObject([{ code: 'bad_choice' }]);
  });

  it.each([
    ['another version', yes!.with(0, 2), 'wrong_version'],
    ['another number of choices', yes!.with(1, 3), 'wrong_choices'],
    ['a missing byte', yes!.slice(0, -1), 'malformed'],
    ['an extra byte', concatBytes(yes!, Uint8Array.of(0)), 'malformed'],
    ['no bytes', new Uint8Array(0), 'malformed'],
  ])('rejects a vote with %s', (_, bytes, code) => {
    expect(check(bytes)).toMatchObject({ code });
  });

  const POINTS = 14;
  const ORDER = Uint8Array.of(0xed, ...new Uint8Array(30).fill(0xff), 0x7f);
  it.each([
    ['the identity element', new Uint8Array(32), 'identity_point'],
    ['an invalid odd encoding', filled(1), 'not_a_point'],
    ['a non-canonical encoding of 0', ORDER, 'not_a_point'],
    ['a number above the field order', ORDER.with(0, 0xee), 'not_a_point'],
    ['an even number that encodes no point', new Uint8Array(32).with(0, 2), 'not_a_point'],
  ])('rejects %s in place of any curve point', (_, point, code) => {
    for (let at = 0; at < POINTS; at++) {
      const bytes = Uint8Array.from(yes!);
      bytes.set(point, 2 + 32 * at);
      expect(check(bytes)).toMatchObject({ code });
    }
  });

  it('rejects a scalar that is not reduced modulo the group order', () => {
    for (let at = 2 + 32 * POINTS; at < yes!.length; at += 32) {
      const value = BigInt(`0x${Buffer.from(yes!.slice(at, at + 32)).toString('hex')}`) + group.order;
      const bytes = Uint8Array.from(yes!);
      bytes.set(Buffer.from(value.toString(16).padStart(64, '0'), 'hex'), at);
      expect(check(bytes)).toMatchObject({ code: 'not_a_scalar' });
    }
  });

  it('rejects a vote with a changed byte', () => {
    for (let at = 0; at < yes!.length; at += 31)
      expect(check(yes!.with(at, yes![at]! ^ 4))).toMatchObject({ refused: true });
  });
});
