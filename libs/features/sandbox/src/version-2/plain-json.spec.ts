import * as fc from 'fast-check';
import { quickJsSandbox } from '../quickjs-sandbox';
import { CALL, emptyStore, inVersion2, run2, withCall } from '../testing/programs';

/** The host converts the stored value, and the engine converts the result. */
function expectSameJson(value: string, input = '{}'): void {
  const store = emptyStore();
  const program = inVersion2(withCall(`const value = (${value}); store.put('k', value); return value`));
  const { outcome } = quickJsSandbox.run(program, { ...CALL, input }, store);
  expect(outcome).toEqual({ output: store.get('k') });
}

describe("the host's conversion to JSON", () => {
  it('equals that of the engine for random data', async () => {
    const texts = await fc.sample(fc.json({ stringUnit: 'binary' }), { seed: 67, numRuns: 500 });
    const numbers = await fc.sample(fc.double({ min: -1e15, max: 1e15, noNaN: true }), { seed: 67, numRuns: 200 });
    for (const input of [...texts.filter((text) => !/(?<![.\d])\d{16}/.test(text)), JSON.stringify(numbers)])
      expectSameJson('input', input);
  });

  it.each([
    "[-0, -1, 2 ** 31, 0.1, true, false, null, '\\0\\ud800\\xff', 'é', [], {}]",
    '{ a: undefined, b: 1 }',
    '{ b: 1, 2: 1 }',
    '{ b: 1, 4000000000: 1 }',
    "{ [Symbol('a')]: 1 }",
    '{ get a() { return 1 } }',
    "Object.defineProperty({}, 'a', { value: 1 })",
    'input.a = input.b = 1, delete input.a, input',
    'Object.freeze([1, Object.freeze({ a: 1 })])',
    'Object.assign([1], { toJSON: () => 2 })',
    'new (class { toJSON() { return 1 } })()',
    'new (class extends Array { toJSON() { return 1 } })()',
    'Object.prototype.toJSON = () => 1, {}',
    'new Proxy({}, {})',
    "'a'.repeat(9000) + '€'.repeat(9000)",
    "JSON.parse('['.repeat(40) + ']'.repeat(40))",
  ])('equals that of the engine for %s', (value) => expectSameJson(value));

  it.each([
    'NaN',
    '[1, , 2]',
    'Array(2)',
    '[undefined]',
    'undefined',
    '1n',
    '{ f() {} }',
    'new Map()',
    'new Date(NaN)',
    'input.a = input',
  ])('does not store %s', (value) => {
    expect(run2(`try { store.put('k', ${value}) } catch {}`).outcome).toMatchObject({
      reason: 'app_not_json',
      line: 2,
    });
  });

  it('stops at the limit if a value repeats its parts', () => {
    const body =
      "let a = 'x'.repeat(500); for (let i = 0; i < 4; i++) a = Array.from({ length: 10 }, () => a); store.put('k', a)";
    expect(run2(body).instructions).toBeLessThan(60e6);
  });

  it('stops when the instructions of the call are used up', () => {
    const { instructions } = run2("store.put('k', all)", 'const all = Array.from({ length: 60_000 }, () => 0.5)');
    expect(instructions).toBeLessThan(51e6);
  });

  it('charges for escapes, also if the engine then converts the value', () => {
    const costOf = (unit: string): number =>
      run2("store.put('k', { text, toJSON: () => 1 })", `const text = '${unit}'.repeat(60_000)`).instructions;
    expect(costOf('\\ud800')).toBeGreaterThan(5 * costOf('€'));
  });

  it('lets a call write 1,000 objects', () => {
    const job = "{ id: 'job-' + i, state: 'open', owner: caller, tries: 0, due: time * 1e4, tags: ['a', 'b'] }";
    expect(run2(`for (let i = 0; i < 1000; i++) store.put('job/' + i, ${job})`).outcome).toEqual({ output: 'null' });
  });
});
