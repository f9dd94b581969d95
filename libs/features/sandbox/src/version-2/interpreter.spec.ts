import { createHash } from 'node:crypto';
import { failureMessage, type Failure } from '@concordat/shared-state';
import { readEngineFile } from '../engine-file';
import { SANDBOX_2_LIMITS } from '../limits';
import { quickJsSandbox } from '../quickjs-sandbox';
import { CALL, COUNTER, emptyStore, inVersion2, run, run2, withCall } from '../testing/programs';
import { Interpreter2 } from './interpreter';

const inspect = (topLevel: string): object => quickJsSandbox.inspect(inVersion2(withCall('', topLevel))).outcome;

describe('version 2', () => {
  // After the release of protocol 5, a change of these values needs a new version.
  it('fixes the base image and the charges', () => {
    const { bytes } = new Interpreter2(readEngineFile()).machine.memory;
    const bodies = ["store.put('k', { a: [0.5] })", 'input.a.b', 'return NaN', 'console.log(input)'];
    const runs = [quickJsSandbox.inspect(inVersion2(COUNTER)), ...bodies.map((body) => run2(body))];
    expect(createHash('sha256').update(bytes).digest('hex')).toBe(
      '7d2ce45e43a432b52bfbd9c5dcc51dc71634371c1b8e6bf686a33e749f7fe55d',
    );
    expect(runs.map(({ instructions }) => instructions)).toEqual([245_720, 85_521, 174_842, 280_710, 162_090]);
  });

  it('does not share a cached module with version 1', () => {
    const program = withCall('return typeof btoa');
    const outcomes = [program, inVersion2(program), program].map((each) => run(each).outcome);
    expect(outcomes).toEqual(['"undefined"', '"function"', '"undefined"'].map((output) => ({ output })));
  });

  it.each([
    ['new Date(0).toLocaleDateString()', 'use toISOString'],
    ['[1000].toLocaleString()', 'use toFixed'],
    ['1000n.toLocaleString()', 'use toFixed'],
    ["'a'.localeCompare('B')", 'compare with <'],
    ["'I'.toLocaleLowerCase('tr')", 'use toLowerCase'],
    ['new Intl.NumberFormat()', 'in the client'],
    ["new URL('a:b')", 'regular expression'],
    ["URL.canParse('a:b')", 'regular expression'],
    ["new Date('1/2/2026')", 'use ISO 8601'],
    ['new Date()', 'no clock'],
    ['Date.now()', 'no clock'],
    ['Math.random()', 'no randomness'],
    ["new TextDecoder('latin1')", 'use utf-8'],
    ['new TextDecoder().decode(undefined, { stream: true })', 'at once'],
    ['structuredClone(1, { transfer: [new ArrayBuffer(1)] })', 'omit it'],
    ["store.list('', { reverse: true })", 'no option "reverse"'],
    ["store.list('', {}, 1)", 'no further arguments'],
    ["store.put('k', 1, { ttl: 5 })", 'no further arguments'],
    ["store.get('k', 0)", 'no further arguments'],
    ["store.delete('a', 'b')", 'no further arguments'],
    ["store.put('k', [2 ** 53])", 'compute with BigInt'],
    ["store.put('k'.repeat(5000), 1)", 'invalid key'],
    ["store.put('k', 'x'.repeat(70_000))", 'value_bytes'],
  ])('does not let a call catch the refusal of %s', (expression, advice) => {
    const { outcome } = run2(`try { ${expression} } catch {}`);
    expect(outcome).toMatchObject({ line: 2 });
    expect(failureMessage(outcome as Failure)).toContain(advice);
  });

  it("accepts a store function as an array's callback", () => {
    expect(run2("store.put('a', 1, undefined); return ['a'].map(store.get)").outcome).toEqual({ output: '[1]' });
  });

  it('lets a module detect and supply features while it loads', () => {
    const topLevel =
      "const found = [typeof Intl]; try { new URL('a:b') } catch { found.push(0) } globalThis.Intl ??= 1";
    expect(run2('return [...found, Intl]', topLevel).outcome).toEqual({ output: '["undefined",0,1]' });
  });

  it.each([
    '1234567890123456789',
    '1234567890123456800',
    '9007199254740993',
    '-1e400',
    '1e-400',
    '0.1234567890123456789',
  ])('refuses the input %s', (number) => {
    expect(run2('', '', `["\\\\",${number}]`).outcome).toMatchObject({
      reason: 'app_input_rounded',
      params: { number },
    });
  });

  it('charges as much for refusing the last of many numbers as for accepting it', () => {
    const endingWith = (last: string) => run2('', '', `[${'1e100,'.repeat(10_921)}${last}]`);
    const refused = endingWith('1e400');
    expect(refused.outcome).toMatchObject({ reason: 'app_input_rounded' });
    expect(refused.instructions).toBeGreaterThan(0.9 * endingWith('1').instructions);
  });

  it('leaves the faults of BigInt in version 1', () => {
    const program = withCall('return [-1n < -2.5, String(BigInt.asUintN(32, -1n))]');
    const outcomes = [inVersion2(program), program].map((each) => run(each).outcome);
    expect(outcomes).toEqual([{ output: '[false,"4294967295"]' }, { output: '[true,"-1"]' }]);
  });

  it('accepts the texts of doubles, and digits in strings', () => {
    const input =
      '[9007199254740991,0.1,1.0,1e21,1e-07,-0.0,5e-324,0.10000000000000001,0.30000000000000004,"\\"1234567890123456789"]';
    expect(run2('return input', '', input).outcome).toEqual({ output: JSON.stringify(JSON.parse(input)) });
  });

  it('passes the console to a listener, at the same cost as without one', () => {
    const program = inVersion2(withCall("console.warn('%s!', 'a', { b: [1n, new Set('c')] })", "console.log('top')"));
    const unheard = [quickJsSandbox.inspect(program), run(program)];
    const onLog = jest.fn();
    expect([quickJsSandbox.inspect(program, onLog), quickJsSandbox.run(program, CALL, emptyStore(), onLog)]).toEqual(
      unheard,
    );
    expect(onLog.mock.calls).toEqual([
      ['log', 'top'],
      ['warn', 'a! { b: [1n, Set ["c"]] }'],
    ]);
  });

  it.each([
    ['module_instructions', 'for (;;) new ArrayBuffer(1e6)'],
    ['module_bytes', 'const table = new Uint8Array(5 * 2 ** 20).fill(1)'],
  ] as const)('rejects a module over %s', (limit, topLevel) => {
    expect(inspect(topLevel)).toMatchObject({ params: { limit, max: SANDBOX_2_LIMITS[limit] } });
  });

  it("does not make a small call collect the garbage of the module's heap", () => {
    const objects = (count: number): string => `const all = []; for (let i = 0; i < ${count}; i++) all.push({})`;
    const costs = [12_000, 13_000, 14_000, 15_000].map((count) => run2(objects(1200), objects(count)).instructions);
    expect(Math.max(...costs) / Math.min(...costs)).toBeLessThan(1.2);
  });
});

describe('an error in version 2', () => {
  it.each<[string, object]>([
    ["throw new Error('x')", { params: { message: 'x' }, line: 2, column: 16, stack: 'at f (app.mjs:2:16)' }],
    ["throw new Own('x')", { params: { message: 'x' }, app_code: 'OWN', line: 2 }],
    ["throw new AggregateError([], 'x')", { line: 2 }],
    ["throw { message: 'x', code: 7 }", { params: { message: 'x' }, app_code: 7 }],
    ["throw { code: '\\n'.repeat(500) }", { app_code: `${' '.repeat(100)}...` }],
    ["JSON.parse('{')", { line: 2 }],
    ["Buffer.from('')", { params: { message: expect.stringContaining('(line 2): use Uint8Array') as string } }],
    [
      'const g = (n) => n ? [g(n - 1)] : n.a.b; g(200)',
      { stack: expect.stringMatching(/^(at g \S+\n?){10}$/) as string },
    ],
  ])('describes %s', (body, details) => {
    const own =
      "class Own extends RangeError { code = 'OWN'; constructor(text) { super(text); Error.captureStackTrace(this, Own) } }";
    expect(run2(body, own).outcome).toMatchObject({ reason: 'app_threw', ...details });
  });

  it.each(['\n\nlet = ;', "\n\nthrow new Error('x')"])('has its position while the module %j loads', (topLevel) => {
    expect(inspect(topLevel)).toMatchObject({ reason: 'invalid_app_module', line: 3 });
  });
});
