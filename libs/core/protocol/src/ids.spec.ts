import { digest, epoch, idBytes, isId, memberIndex, millis, nodeId, sequence, view } from './ids';

describe('the constructor of a range-checked integer type', () => {
  const makers = { view, sequence, epoch, millis, memberIndex };
  const names = Object.keys(makers) as (keyof typeof makers)[];

  it.each(names)("accepts 0 and the type's maximum, and rejects a higher value (type: %s)", (name) => {
    const highest = name === 'memberIndex' ? 0xffff : Number.MAX_SAFE_INTEGER;
    expect(makers[name](0)).toBe(0);
    expect(makers[name](highest)).toBe(highest);
    expect(() => makers[name](highest + 1)).toThrow(RangeError);
  });

  it.each(names)('rejects negative, fractional and non-finite numbers (type: %s)', (name) => {
    for (const value of [-1, 0.5, Number.NaN, Number.POSITIVE_INFINITY, Number.NEGATIVE_INFINITY])
      expect(() => makers[name](value)).toThrow(RangeError);
  });
});

describe('node id validation', () => {
  it.each(['a', 'n0', 'A-b_9', '-', '_', 'x'.repeat(63)])(
    'accepts 1 to 63 ASCII letters, digits, hyphens or underscores: %j',
    (text) => {
      expect(isId(text)).toBe(true);
      expect(nodeId(text)).toBe(text);
      expect(Buffer.from(idBytes(text)).toString()).toBe(text);
    },
  );

  it.each(['', 'x'.repeat(64), 'a.b', 'a b', 'a*', '>', 'ä', 'a\n', '\na', 'a\0', 'a:b'])(
    'rejects an id that is empty, too long or contains a forbidden character: %j',
    (text) => {
      expect(isId(text)).toBe(false);
      expect(() => nodeId(text)).toThrow(RangeError);
    },
  );
});

describe('validation of a hexadecimal SHA-256 digest', () => {
  it('accepts 64 lower-case hexadecimal characters', () => expect(digest('0a'.repeat(32))).toBe('0a'.repeat(32)));

  it.each(['', '0a'.repeat(31), '0a'.repeat(33), '0A'.repeat(32), '0g'.repeat(32), `${'0a'.repeat(32)}\n`])(
    'rejects anything but exactly 64 lower-case hexadecimal characters: %j',
    (text) => expect(() => digest(text)).toThrow(RangeError),
  );

  it('truncates a long invalid input in the error message', () => {
    expect(() => digest('x'.repeat(10_000))).toThrow(/^.{0,160}$/);
  });
});
