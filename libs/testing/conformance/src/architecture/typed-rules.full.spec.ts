import { spawnSync } from 'node:child_process';
import { copyFileSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';

const ROOT = resolve(__dirname, '../../../../..');

const DECLARATIONS = `
/** @deprecated */
declare function old(): void;
declare function take<T = number>(value: T): void;
declare const anything: any, numbers: number[], flag: boolean, text: string, choice: 'a' | 'b', promise: Promise<void>;
class Point { x = 1; }
enum Colour { Red }
`;

/** For each rule, code that breaks it. */
const VIOLATIONS = {
  'await-thenable': 'await 1;',
  'no-array-delete': 'delete numbers[0];',
  'no-base-to-string': 'String({});',
  'no-confusing-void-expression': 'const result = take(1);',
  'no-deprecated': 'old();',
  'no-duplicate-type-constituents': 'type Twice = string | string;',
  'no-floating-promises': 'Promise.resolve();',
  'no-for-in-array': 'for (const key in numbers) take(key);',
  'no-generated-empty-object-type': "type Empty = Omit<null | { a: 1 }, 'a'>;",
  'no-implied-eval': "setTimeout('old()', 1);",
  'no-meaningless-void-operator': 'void take(1);',
  'no-misused-promises': 'if (promise) take(1);',
  'no-misused-spread': 'take({ ...promise });',
  'no-mixed-enums': "enum Mixed { A = 0, B = 'b' }",
  'no-redundant-type-constituents': "type Redundant = string | 'a';",
  'no-unnecessary-boolean-literal-compare': 'take(flag === true);',
  'no-unnecessary-condition': 'take(numbers ? 1 : 2);',
  'no-unnecessary-template-expression': "take(`${'a'}`);",
  'no-unnecessary-type-arguments': 'take<number>(1);',
  'no-unnecessary-type-assertion': 'take(text as string);',
  'no-unnecessary-type-conversion': 'String(text);',
  'no-unsafe-argument': 'numbers.push(anything);',
  'no-unsafe-assignment': 'const assigned: number = anything;',
  'no-unsafe-call': 'anything();',
  'no-unsafe-class-instance-assignment': 'const point: Point = { x: 1 };',
  'no-unsafe-enum-comparison': '(colour: Colour) => colour === 0;',
  'no-unsafe-member-access': 'anything.field;',
  'no-unsafe-return': '(): number => anything;',
  'no-unsafe-unary-minus': '-text;',
  'no-useless-default-assignment': 'numbers.map((value = 1) => value);',
  'only-throw-error': "() => { throw 'text'; };",
  'prefer-promise-reject-errors': "await Promise.reject('text');",
  'prefer-reduce-type-parameter': 'numbers.reduce((all, one) => [...all, one], [] as number[]);',
  'prefer-return-this-type': 'class Chain { next(): Chain { return this; } }',
  'related-getter-setter-pairs': 'interface Pair { get value(): string; set value(to: number); }',
  'require-await': 'async () => { return 1; };',
  'restrict-plus-operands': 'text + 1;',
  'restrict-template-expressions': '`a${numbers}`;',
  'return-await': 'async () => { try { return promise; } catch { await promise; } };',
  'switch-exhaustiveness-check': "switch (choice) { case 'a': }",
  'unbound-method': 'class Owner { method(): void {} } take(new Owner().method);',
  'use-unknown-in-catch-callback-variable': 'await promise.catch((error: Error) => error);',
};

interface Output {
  readonly diagnostics: readonly { readonly code: string; readonly filename: string }[];
}

describe('the lint rules that need types', () => {
  const folder = mkdtempSync(join(tmpdir(), 'concordat-lint-'));
  let output: Output;
  let status: number | null;
  const codesIn = (name: string): string[] =>
    output.diagnostics.filter(({ filename }) => filename === `${name}.ts`).map(({ code }) => code);

  beforeAll(() => {
    const compilerOptions = { types: ['node'], typeRoots: [join(ROOT, 'node_modules/@types')] };
    const tsconfig = { extends: join(ROOT, 'tsconfig.base.json'), compilerOptions };
    writeFileSync(join(folder, 'tsconfig.json'), JSON.stringify(tsconfig));
    copyFileSync(join(ROOT, '.oxlintrc.json'), join(folder, '.oxlintrc.json'));
    const disabled = '/* eslint-disable */\nPromise.resolve();';
    for (const [name, code] of Object.entries({ ...VIOLATIONS, disabled, valid: '' }))
      writeFileSync(join(folder, `${name}.ts`), DECLARATIONS + code);
    const run = spawnSync(process.execPath, [join(ROOT, 'node_modules/oxlint/bin/oxlint'), '--format=json'], {
      cwd: folder,
      env: { PATH: [join(ROOT, 'node_modules/.bin'), process.env['PATH']].join(':') },
      encoding: 'utf8',
    });
    status = run.status;
    output = JSON.parse(run.stdout) as Output;
  });
  afterAll(() => rmSync(folder, { recursive: true }));

  it.each(Object.keys(VIOLATIONS))('report a violation of %s', (rule) => {
    expect(codesIn(rule)).toContain(`typescript(${rule})`);
  });

  it('fail the run, ignore an eslint-disable comment, and report nothing in valid code', () => {
    expect(status).toBe(1);
    expect(codesIn('disabled')).toEqual(['typescript(no-floating-promises)']);
    expect(codesIn('valid')).toEqual([]);
  });
});
