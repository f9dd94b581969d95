import * as fc from 'fast-check';
import { fromHex } from './bytes';
import { utf8Bytes, utf8Length, utf8Text } from './utf8';

describe('the UTF-8 codec', () => {
  it('matches the Node.js encoding for any text, and round-trips', async () => {
    await fc.assert(
      fc.property(fc.string({ unit: 'binary' }), (text) => {
        const bytes = utf8Bytes(text);
        expect(bytes.toHex()).toBe(Buffer.from(text, 'utf8').toString('hex'));
        expect(utf8Text(bytes)).toBe(text);
      }),
    );
  });

  it.each([0, 1, 70_000])('encodes and measures texts of %i characters of each width', (count) => {
    for (const character of ['a', 'é', '€', '😀']) {
      const text = character.repeat(count);
      expect(Buffer.from(text).equals(utf8Bytes(text))).toBe(true);
      expect(utf8Length(text)).toBe(Buffer.byteLength(text));
    }
  });

  it('returns bytes that a later call does not change', () =>
    expect(['ab', 'cd'].map(utf8Bytes).map((each) => each.toHex())).toEqual(['6162', '6364']));

  it('keeps a byte order mark at the start of a text', () => expect(utf8Text(fromHex('efbbbf61'))).toBe('\ufeffa'));

  it('counts an unpaired surrogate as two bytes in a text of any length', () => {
    for (const count of [0, 100, 70_000]) expect(utf8Length(`${'a'.repeat(count)}\ud800`)).toBe(count + 2);
  });

  it.each(['c080', 'e080af', 'eda080', 'f4908080', 'e282', 'ff'])('rejects the malformed byte sequence %s', (hex) =>
    expect(() => utf8Text(fromHex(hex))).toThrow('not UTF-8'),
  );

  it('rejects an unpaired surrogate', () => expect(() => utf8Bytes('a\ud800')).toThrow(RangeError));
});

describe('the UTF-8 codec on boundary values', () => {
  /** Buffer replaces invalid sequences, so only valid bytes are the same after decoding and encoding. */
  const textIfValid = (bytes: Uint8Array): string | undefined => {
    const text = Buffer.from(bytes).toString();
    return Buffer.from(text).equals(bytes) ? text : undefined;
  };
  const outcomeOf = (read: () => string): string | undefined => {
    try {
      return read();
    } catch {
      return undefined;
    }
  };

  it('round-trips the first and last code point of every block of 128', () => {
    const codes = Array.from({ length: 0x11_0000 / 64 }, (_, n) => 64 * n + (n % 2) * 63).filter(
      (code) => code >> 11 !== 0x1b,
    );
    const text = codes.map((code) => String.fromCodePoint(code)).join('');
    const bytes = utf8Bytes(text);
    expect([Buffer.from(text).equals(bytes), utf8Text(bytes) === text]).toEqual([true, true]);
  });

  it('accepts exactly the valid sequences at the boundaries of each multi-byte form', () => {
    const firsts = [0x7f, 0x80, 0xbf, 0xc0, 0xc1, 0xc2, 0xdf, 0xe0, 0xed, 0xef, 0xf0, 0xf4, 0xf5, 0xf8, 0xfc, 0xff];
    const seconds = [0x7f, 0x80, 0x8f, 0x90, 0x9f, 0xa0, 0xbf, 0xc0];
    const tails = [[], [0x7f], [0x80], [0xbf], [0xc0], [0x80, 0x7f], [0x80, 0x80], [0xbf, 0xbf], [0x80, 0x80, 0x80]];
    const all = firsts.flatMap((first) => [
      [first],
      ...seconds.flatMap((second) => tails.map((tail) => [first, second, ...tail])),
    ]);
    const differing = all
      .map((bytes) => Uint8Array.from(bytes))
      .filter((bytes) => outcomeOf(() => utf8Text(bytes)) !== textIfValid(bytes));
    expect(differing).toEqual([]);
  });
});
