import { APP_BOUNDS } from '@concordat/shared-state';
import type { LimitName } from './limits';
import { quickJsSandbox } from './quickjs-sandbox';
import { COUNTER, overLimit, run, withCall } from './testing/programs';

describe('the limits', () => {
  it.each<[string, LimitName, string]>([
    ['a loop', 'instructions', 'for (;;);'],
    ['a regular expression', 'instructions', "/(a+)+b/.test('a'.repeat(50))"],
    ['a built-in function', 'instructions', 'new Array(1e9).join()'],
    ['many allocations', 'memory_bytes', 'for (const all = []; ; ) all.push(new ArrayBuffer(1e6))'],
    ['an allocation of 4 GiB', 'memory_bytes', '[].toReversed.call({ length: 2 ** 29 - 1000 })'],
    ['recursion', 'stack_bytes', 'const f = (n) => n && f(n - 1); f(260)'],
    ['nested JSON', 'stack_bytes', "JSON.parse('['.repeat(1e4))"],
    ['nested code', 'stack_bytes', "eval('{'.repeat(1e4))"],
    ['a cyclic array', 'stack_bytes', 'const a = []; a[0] = a; a.flat(Infinity)'],
    ['large frames', 'variable_bytes', 'let n = 0; const f = (() => n++ < 80 && f()).bind(0, ...Array(5000)); f()'],
    ['a large result', 'output_bytes', "return 'é'.repeat(32_768)"],
  ])('stop %s, and leave no trace', (_, limit, body) => {
    const before = run(COUNTER);
    expect(run(withCall(`try { ${body} } catch {}`)).outcome).toMatchObject(overLimit(limit));
    expect(run(COUNTER)).toEqual(before);
  });

  it.each([
    'for (let i = 0; i < 100_000; i++);',
    'new ArrayBuffer(10 * 1024 * 1024)',
    'const f = (n) => n && f(n - 1); f(240)',
    "return 'é'.repeat(32_767)",
    "for (let i = 0; i < 1000; i++) store.put('k' + i, i)",
  ])('permit %s', (body) => {
    expect(run(withCall(body)).outcome).toHaveProperty('output');
  });

  it("stop recursion when 200 KiB of the host's stack are already in use", () => {
    const recurse = (): object => run(withCall('const f = () => f(); f()')).outcome;
    expect(Reflect.apply(recurse, undefined, new Array(25_600))).toMatchObject(overLimit('stack_bytes'));
  });

  it.each<[LimitName, string]>([
    ['module_instructions', 'for (;;) new ArrayBuffer(1e6)'],
    ['module_bytes', 'const table = new Uint8Array(2 ** 21).fill(1)'],
  ])('reject a module over %s', (limit, topLevel) => {
    expect(quickJsSandbox.inspect(withCall('', topLevel)).outcome).toMatchObject(overLimit(limit));
  });

  it('permit a module of the maximum size', () => {
    let code = '';
    for (let index = 0; code.length < APP_BOUNDS.codeBytes - 400; index++)
      code += `function step${index}(task, { store }) {
        if (task.state !== 'open') throw new Error('the task is ' + task.state);
        store.put('task/' + task.id, { ...task, step: ${index} });
      }`;
    expect(run(withCall('return typeof step9', code)).outcome).toEqual({ output: '"function"' });
  });
});
