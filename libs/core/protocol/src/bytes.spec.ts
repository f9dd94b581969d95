import * as fc from 'fast-check';
import { asciiBytes, asciiText, concatBytes, equalBytes, fromBase64Url, fromHex, toBase64Url } from './bytes';

fc.configureGlobal({ ...fc.readConfigureGlobal(), numRuns: 300 });

const anyBytes = fc.uint8Array({ maxLength: 70 });
const plain = (bytes: Uint8Array): number[] => Array.from(bytes);

describe('the hexadecimal codec', () => {
  it('matches the Node.js encoding, and round-trips', async () => {
    await fc.assert(
      fc.property(anyBytes, (bytes) => {
        expect(bytes.toHex()).toBe(Buffer.from(bytes).toString('hex'));
        expect(plain(fromHex(bytes.toHex()))).toEqual(plain(bytes));
        expect(plain(fromHex(bytes.toHex().toUpperCase()))).toEqual(plain(bytes));
      }),
    );
  });

  it.each(['0', '0g', 'g0', '0x', ' 00', '00\n', '000', 'é0', '００'])('rejects the malformed input %j', (text) =>
    expect(() => fromHex(text)).toThrow(RangeError),
  );
});

it('the byte encoders write 10,000 bytes as hex and base64url exactly as Node.js does', () => {
  const bytes = Uint8Array.from({ length: 10_000 }, (_, n) => (n * 31) >> 3);
  expect(bytes.toHex()).toBe(Buffer.from(bytes).toString('hex'));
  expect(toBase64Url(bytes)).toBe(Buffer.from(bytes).toString('base64url'));
});

describe('the base64url codec', () => {
  /**
   * The test vectors of RFC 4648 §10 without padding, plus cases for `-` and `_`, the two characters in which base64url
   * differs from base64.
   */
  const rows: [text: string, encoded: string][] = [
    ['', ''],
    ['f', 'Zg'],
    ['fo', 'Zm8'],
    ['foo', 'Zm9v'],
    ['foob', 'Zm9vYg'],
    ['fooba', 'Zm9vYmE'],
    ['foobar', 'Zm9vYmFy'],
  ];
  it.each(rows)('encodes %j as %j, and decodes it again', (text, encoded) => {
    expect(toBase64Url(asciiBytes(text))).toBe(encoded);
    expect(asciiText(fromBase64Url(encoded))).toBe(text);
  });

  it('uses - and _ for the values 62 and 63', () => expect(toBase64Url(Uint8Array.of(0xfb, 0xff))).toBe('-_8'));

  it('matches the Node.js encoding, and round-trips', async () => {
    await fc.assert(
      fc.property(anyBytes, (bytes) => {
        const text = toBase64Url(bytes);
        expect(text).toBe(Buffer.from(bytes).toString('base64url'));
        expect(plain(fromBase64Url(text))).toEqual(plain(bytes));
      }),
    );
  });

  it('accepts only the canonical encoding', async () => {
    const alphabet = fc.constantFrom(
      ...'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_+/= \n'.split(''),
    );
    await fc.assert(
      fc.property(fc.string({ unit: alphabet, maxLength: 9 }), (text) => {
        let bytes: Uint8Array;
        try {
          bytes = fromBase64Url(text);
        } catch (error) {
          expect(error).toBeInstanceOf(RangeError);
          return;
        }
        expect(toBase64Url(bytes)).toBe(text);
      }),
      { numRuns: 2000 },
    );
  });

  it.each(['Zm9=', 'Zg==', 'Zg=', 'Zm 9', ' Zg', 'Zg\n', 'Zg\r', 'Z\tg', 'Zg\f', 'Zm+v', 'Zm/v', 'é', '😀', '\u212aA'])(
    'rejects %j, which has a character outside the alphabet',
    (text) => expect(() => fromBase64Url(text)).toThrow(new RangeError('not base64url text')),
  );

  it.each(['A', 'AAAAA', 'Zh', 'QR', 'AB', 'AAB', 'Zm9vYh'])('rejects %j, which has unused bits', (text) =>
    expect(() => fromBase64Url(text)).toThrow(new RangeError('not canonical base64url text')),
  );
});

describe('the ASCII codec', () => {
  it('round-trips text through bytes', async () => {
    await fc.assert(
      fc.property(fc.array(fc.nat(0x7f), { maxLength: 40 }), (codes) => {
        const text = String.fromCharCode(...codes);
        expect(plain(asciiBytes(text))).toEqual(codes);
        expect(asciiText(Uint8Array.from(codes))).toBe(text);
      }),
    );
  });

  it.each(['\u0080', 'ü', 'a😀'])('rejects the non-ASCII input %j', (text) =>
    expect(() => asciiBytes(text)).toThrow(RangeError),
  );

  it('rejects every byte above 0x7f', () => {
    for (let byte = 0x80; byte <= 0xff; byte++) expect(() => asciiText(Uint8Array.of(0x61, byte))).toThrow(RangeError);
  });
});

it('concatBytes copies its arguments into a new array', async () => {
  await fc.assert(
    fc.property(fc.array(anyBytes, { maxLength: 5 }), (parts) => {
      const whole = concatBytes(...parts);
      expect(plain(whole)).toEqual(parts.flatMap(plain));
      expect(parts.some((part) => part.length > 0 && part.buffer === whole.buffer)).toBe(false);
    }),
  );
});

it('equalBytes detects any difference in content or length', async () => {
  await fc.assert(
    fc.property(anyBytes, anyBytes, fc.nat(), (a, b, place) => {
      expect(equalBytes(a, b)).toBe(Buffer.compare(a, b) === 0);
      expect(equalBytes(a, a.slice())).toBe(true);
      if (a.length === 0) return;
      const at = place % a.length;
      expect(equalBytes(a, a.with(at, a[at]! ^ 0x10))).toBe(false);
      expect(equalBytes(a, a.subarray(1))).toBe(false);
    }),
  );
});
