import { execFileSync } from 'node:child_process';
import * as fc from 'fast-check';
import { run2 } from '../testing/programs';

const REFUSED = 'refused';
/** Resolves with generated inputs, followed by the given ones. */
const sample = async <T>(arbitrary: fc.Arbitrary<T>, ...more: T[]): Promise<T[]> => [
  ...(await fc.sample(arbitrary, { seed: 67, numRuns: 500 })),
  ...more,
];
const textOf = (...units: string[]): fc.Arbitrary<string> => fc.string({ unit: fc.constantFrom(...units) });
const joined = (...parts: string[][]): fc.Arbitrary<string> =>
  fc.tuple(...parts.map((part) => fc.constantFrom(...part))).map((each) => each.join(''));

/** Evaluates an expression for each input in the sandbox and in Node.js. Returns the number of refused inputs. */
function compare(expression: string, inputs: readonly unknown[]): number {
  const body = `try { return [${expression}] } catch (error) { return error.name }`;
  const script = `JSON.stringify(JSON.parse(fs.readFileSync(0)).map((input) => { ${body} }))`;
  const options = { input: JSON.stringify(inputs), env: { TZ: 'UTC' }, encoding: 'utf8' } as const;
  const expected = JSON.parse(execFileSync(process.execPath, ['-p', script], options)) as unknown[];
  const rows = inputs.map((input, index) => {
    const { outcome } = run2(body, '', JSON.stringify(input));
    const found: unknown =
      'output' in outcome ? JSON.parse(outcome.output) : outcome.reason === 'app_unsupported' ? REFUSED : outcome;
    return { input, found, expected: expected[index] };
  });
  const answered = rows.filter(({ found }) => found !== REFUSED);
  expect(answered.filter((row) => JSON.stringify(row.found) !== JSON.stringify(row.expected))).toEqual([]);
  return rows.length - answered.length;
}

const TEXTS = textOf('a', '%', '\0', 'é', '€', '😀', '\ud800', '\udc00', '\ufeff');
const BYTE_GROUPS = [
  '00',
  '25',
  '80',
  '8f',
  '90',
  '9f',
  'a0',
  'bf',
  'c0',
  'c2',
  'e0',
  'ed',
  'ef',
  'f0',
  'f4',
  'f5',
  'efbbbf',
  'efbfbd',
  'f09080',
];
const BYTES = textOf(...BYTE_GROUPS).map((hex) => [...Buffer.from(hex, 'hex')]);
const BIG_INTEGERS = fc
  .tuple(fc.bigInt(-5n, 5n), fc.constantFrom(0n, 31n, 32n, 63n, 127n))
  .map(([factor, shift]) => String(factor << shift));

describe('the globals of version 2', () => {
  it.each<[string, fc.Arbitrary<unknown>, ...unknown[]]>([
    ['btoa(input)', textOf('a', '\0', '\xff', '~'), '€', null, 12],
    ['atob(input)', textOf('A', 'z', '9', '+', '/', 'QQ', '=', ' '), 'YQ-_', 'é', null],
    ['...new TextEncoder().encode(input)', TEXTS, '\ud800\ud800', null, 1],
    ['new TextEncoder().encodeInto(input, input = new Uint8Array(7)), ...input', TEXTS],
    ['new TextDecoder().decode(Uint8Array.from(input).subarray(1))', BYTES],
    ["new TextDecoder('UTF8', { fatal: true, ignoreBOM: true }).decode(Uint8Array.from(input).buffer)", BYTES],
    ['JSON.stringify(structuredClone(JSON.parse(input)))', fc.json(), '{"__proto__":{"a":1}}'],
    ["input.normalize('NFKD'), input.normalize(), input.toLocaleUpperCase()", textOf('ǆ', 'e', '\u0301', 'ß', '한')],
    [
      "...['toString', 'toUTCString', 'toDateString', 'toJSON'].map((f) => new Date(input)[f]()).map((text) => [text, Date.parse(text)])",
      fc.integer({ min: -3e13, max: 3e14 }),
    ],
  ])('compute %s as Node.js does', async (expression, arbitrary, ...more) => {
    expect(compare(expression, await sample(arbitrary, ...more))).toBe(0);
  });

  it('wrap a BigInt as Node.js does', async () => {
    const inputs = await sample(fc.tuple(fc.constantFrom(0, 1, 31, 32, 33, 64, 64.5, 128, 256), BIG_INTEGERS));
    expect(compare('String(BigInt.asUintN(input[0], BigInt(input[1])))', inputs)).toBe(0);
  });

  it('compare a BigInt with a number as Node.js does', async () => {
    const numbers = fc.constantFrom(0, 0.5, -0.5, 2.5, -2.5, -100, -(2 ** 32), Number.MIN_SAFE_INTEGER, 1e30, -1e30);
    const expression = '((big, number) => [big < number, number < big, big == number])(BigInt(input[0]), input[1])';
    expect(compare(expression, await sample(fc.tuple(BIG_INTEGERS, numbers)))).toBe(0);
  });

  it('clone each type as Node.js does', () => {
    const sources = [
      '{ const a = { m: new Map() }; a.m.set(a, new Set([a])); const b = structuredClone(a); [b !== a, b.m.get(b).has(b)] }',
      'structuredClone([new Date(5), /a/gi, Object(1n), 2n, undefined, NaN, Object("ab")]).map((each) => typeof each + each)',
      '{ const b = structuredClone(Object.assign([1, , 2, ,], { x: 1 })); [b.length, Object.keys(b)] }',
      '{ const b = structuredClone(new (class { a = 1; get b() {} })()); [b, b.constructor.name] }',
      "{ const b = structuredClone(Object.assign(new RangeError('m', { cause: [1] }), { x: 1 })); [String(b), b.cause, 'x' in b] }",
      '{ const a = Int16Array.of(1, 2, 3); const [b, c] = structuredClone([a.subarray(1), new DataView(a.buffer, 1)]); a.fill(0); [...b, c.byteLength, b.buffer === c.buffer] }',
      ...['', '{ f() {} }', 'Symbol()', 'new WeakMap()', 'Promise.resolve()', '[].keys()'].map(
        (value) => `structuredClone(${value})`,
      ),
      'new WeakRef({ a: 1 }).deref()',
    ];
    expect(compare('eval(input)', sources)).toBe(0);
  });

  it('parse a date as Node.js does, or refuse it', async () => {
    const years = ['2024', '2025', '1969', '0000', '0012', '+012026', '-000001', '-000000'];
    const days = [
      '',
      '-02',
      '-13',
      '-01-31',
      '-02-29',
      '-04-31',
      '-12-01',
      '-13-01',
      '-00-10',
      '-01-32',
      '-01-00',
      '-1-2',
    ];
    const times = [
      '00:00',
      '23:59:59',
      '24:00',
      '24:00:01',
      '25:00',
      '12:60',
      '12:00:60',
      '01:02:03.4',
      '01:02:03.045678',
    ];
    const texts = [
      ...(await sample(joined(years, days))),
      ...(await sample(
        joined(years, days, ['T', ' '], times, ['', 'Z', '+05:30', '-0800', '-00:30', '+24:00', ' CET']),
      )),
      ...['', 'soon', 'May', '1065873600', '1/2/26', 'item 1', '2020-04-20T18:30:0000:0000'],
    ];
    const expression = 'String([Date.parse(input), +new Date(input), +new Date([input])])';
    expect(compare(expression, texts)).toBeGreaterThan(0);
    const usual = await sample(
      joined(
        ['2024', '1969'],
        ['-02-29', '-12-31', '-13-01'],
        ['T', ' '],
        ['00:00', '12:60', '01:02:03.4'],
        ['', 'Z', '-05:30'],
      ),
    );
    expect(compare(expression, usual)).toBe(0);
  });
});
