import * as fc from 'fast-check';
import { canonicalJson } from './canonical-json';
import { utf8Bytes } from '../utf8';

fc.configureGlobal({ ...fc.readConfigureGlobal(), numRuns: 300 });

const numberOf = (ieee: string): number => Buffer.from(ieee, 'hex').readDoubleBE();

describe('canonical JSON (RFC 8785)', () => {
  it('serializes literals, strings and numbers as in §3.2.2 and §3.2.4', () => {
    const text = String.raw`{
      "numbers": [333333333.33333329, 1E30, 4.50, 2e-3, 0.000000000000000000000000001],
      "string": "\u20ac$\u000F\u000aA'\u0042\u0022\u005c\\\"\/",
      "literals": [null, true, false]
    }`;
    const canonical = canonicalJson(JSON.parse(text));
    expect(canonical).toBe(
      String.raw`{"literals":[null,true,false],"numbers":[333333333.3333333,1e+30,4.5,0.002,1e-27],` +
        String.raw`"string":"€$\u000f\nA'B\"\\\\\"/"}`,
    );
    expect(utf8Bytes(canonical).toHex()).toBe(
      '7b226c69746572616c73223a5b6e756c6c2c747275652c66616c73655d2c226e756d62657273223a5b3333333333333333332e33333333' +
        '3333332c31652b33302c342e352c302e3030322c31652d32375d2c22737472696e67223a22e282ac245c75303030665c6e412742' +
        '5c225c5c5c5c5c222f227d',
    );
  });

  it('sorts keys by UTF-16 code units (§3.2.3)', () => {
    const text = String.raw`{
      "\u20ac": "Euro Sign", "\r": "Carriage Return", "\ufb33": "Hebrew Letter Dalet With Dagesh", "1": "One",
      "\ud83d\ude00": "Emoji: Grinning Face", "\u0080": "Control", "\u00f6": "Latin Small Letter O With Diaeresis"
    }`;
    expect([...canonicalJson(JSON.parse(text)).matchAll(/:"([^"]*)"/g)].map(([, value]) => value)).toEqual([
      'Carriage Return',
      'One',
      'Control',
      'Latin Small Letter O With Diaeresis',
      'Euro Sign',
      'Emoji: Grinning Face',
      'Hebrew Letter Dalet With Dagesh',
    ]);
  });

  it.each([
    ['0000000000000000', '0'],
    ['8000000000000000', '0'],
    ['0000000000000001', '5e-324'],
    ['8000000000000001', '-5e-324'],
    ['7fefffffffffffff', '1.7976931348623157e+308'],
    ['ffefffffffffffff', '-1.7976931348623157e+308'],
    ['4340000000000000', '9007199254740992'],
    ['c340000000000000', '-9007199254740992'],
    ['4430000000000000', '295147905179352830000'],
    ['44b52d02c7e14af5', '9.999999999999997e+22'],
    ['44b52d02c7e14af6', '1e+23'],
    ['44b52d02c7e14af7', '1.0000000000000001e+23'],
    ['444b1ae4d6e2ef4e', '999999999999999700000'],
    ['444b1ae4d6e2ef4f', '999999999999999900000'],
    ['444b1ae4d6e2ef50', '1e+21'],
    ['3eb0c6f7a0b5ed8c', '9.999999999999997e-7'],
    ['3eb0c6f7a0b5ed8d', '0.000001'],
    ['41b3de4355555553', '333333333.3333332'],
    ['41b3de4355555554', '333333333.33333325'],
    ['41b3de4355555555', '333333333.3333333'],
    ['41b3de4355555556', '333333333.3333334'],
    ['41b3de4355555557', '333333333.33333343'],
    ['becbf647612f3696', '-0.0000033333333333333333'],
    ['43143ff3c1cb0959', '1424953923781206.2'],
  ])('serializes the double %s as %s (appendix B)', (ieee, text) => expect(canonicalJson(numberOf(ieee))).toBe(text));

  it.each(['7fffffffffffffff', '7ff0000000000000', 'fff0000000000000'])('rejects the non-finite double %s', (ieee) =>
    expect(() => canonicalJson(numberOf(ieee))).toThrow(RangeError),
  );
});

it.each([
  ['undefined', undefined],
  ['an undefined field', { a: undefined }],
  ['a bigint', 1n],
  ['a function', () => 1],
  ['an unpaired surrogate', ['\ud83d']],
  ['an unpaired surrogate in a key', { '\ude00': 1 }],
])('canonicalJson rejects %s', (_, value) => expect(() => canonicalJson(value)).toThrow(RangeError));

it('canonicalJson writes all fields of each list item when the items have different keys', () => {
  const items = [{ b: 1, a: 2 }, { b: 3, a: 4 }, { b: 5 }, { b: 6, c: 7 }, { b: 8, d: 9 }, {}, [], null];
  expect(canonicalJson(items)).toBe('[{"a":2,"b":1},{"a":4,"b":3},{"b":5},{"b":6,"c":7},{"b":8,"d":9},{},[],null]');
});

it('canonicalJson treats empty and numeric keys, __proto__ and toJSON as ordinary keys', () => {
  const item = '{"":0,"10":1,"9":2,"__proto__":3,"toJSON":4}';
  expect(canonicalJson(JSON.parse(`[${item},${item}]`))).toBe(`[${item},${item}]`);
});

it('canonicalJson round-trips, and returns the same text for any key order', async () => {
  const json = fc.jsonValue({ stringUnit: 'binary' });
  await fc.assert(
    fc.property(json, (value) => {
      const canonical = canonicalJson(value);
      const again: unknown = JSON.parse(canonical);
      // JSON has no negative zero.
      expect(again).toEqual(JSON.parse(JSON.stringify(value)));
      expect(canonicalJson(again)).toBe(canonical);
      expect(canonicalJson(shuffled(again))).toBe(canonical);
    }),
  );
});

it.each([
  ['many first keys', (index: number) => [`z${index}`, 'a']],
  ['one first key', (index: number) => ['z', `a${index}`]],
  ['long keys', (index: number) => ['z', `${'a'.repeat(400)}${index}`]],
])('canonicalJson keeps objects apart that have more shapes than it caches (%s)', (_, keysOf) => {
  for (let index = 0; index < 400; index++) {
    const [last = '', first = ''] = keysOf((index >> 1) % 100);
    expect(canonicalJson({ [last]: { [last]: 0 }, [first]: index })).toBe(
      `{"${first}":${index},"${last}":{"${last}":0}}`,
    );
  }
});

/** Returns the same value with the field order of every object reversed. */
function shuffled(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(shuffled);
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(
    Object.entries(value)
      .reverse()
      .map(([key, item]) => [key, shuffled(item)]),
  );
}
