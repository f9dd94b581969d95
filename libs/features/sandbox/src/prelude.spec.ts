import { quickJsSandbox } from './quickjs-sandbox';
import { appError, CALL, emptyStore, programOf, run, withCall } from './testing/programs';

const outcomeOf = (body: string, topLevel?: string): object => run(withCall(body, topLevel)).outcome;
const inspect = (code: string): object => quickJsSandbox.inspect(programOf(code)).outcome;
const matching = (pattern: RegExp): object => ({ message: expect.stringMatching(pattern) as unknown });

describe('a call', () => {
  it.each<[string, unknown]>([
    ['return [input, caller, time]', [{}, 'alice', 86_400_000]],
    ['console.log(1)', null],
    ['return Object.keys(this)', ['f']],
    ['return { a: undefined, b: { toJSON: () => 1e21 }, c: new (class { d = 1 })() }', { b: 1e21, c: { d: 1 } }],
    ['return [new Date(time), new Date(1970, 0, 2).getTime()]', ['1970-01-02T00:00:00.000Z', 86_400_000]],
    ['return String(new (class extends Date {})(time))', 'Fri Jan 02 1970 00:00:00 GMT+0000'],
    ['return typeof process + typeof performance + typeof host', 'undefined'.repeat(3)],
    [
      "store.put('é', null); return [store.get('é'), store.delete('é'), store.delete('é'), typeof store.get('é')]",
      [null, true, false, 'undefined'],
    ],
    [
      "for (const k of 'cab') store.put(k, [k]); return store.list('', { after: 'a', limit: 1 })",
      [{ key: 'b', value: ['b'] }],
    ],
    ["store.put('\"', 1); return [store.list(), store.list('x')]", [[{ key: '"', value: 1 }], []]],
  ])('runs %s', (body, result) => {
    expect(outcomeOf(body)).toEqual({ output: JSON.stringify(result) });
  });

  it('keeps every character of its input and of a stored value', () => {
    const input = '\n{"__proto__": "\\u0000\\n\\ud800 \udc00 \ufeff\u2028😀"}';
    const program = withCall("store.put('k', input); return store.get('k')");
    const { outcome } = quickJsSandbox.run(program, { ...CALL, input }, emptyStore());
    expect(outcome).toEqual({ output: JSON.stringify(JSON.parse(input)) });
  });

  it('has no time if it is a query', () => {
    const program = programOf('export const queries = { f: (_, { store, ...rest }) => rest }');
    const query = { kind: 'queries', name: 'f', input: '1', caller: null } as const;
    expect(quickJsSandbox.run(program, query, emptyStore()).outcome).toEqual({ output: '{"caller":null}' });
  });

  it.each([
    ["throw new Error('x')", /^x$/],
    ["throw new (class extends Error { name = 'Own' })('x')", /^x$/],
    ['throw null', /^null$/],
    ['throw { code: 7 }', /^{"code":7}$/],
    ['throw { get message() { throw 1 } }', /has no text/],
    ["throw 'x'.repeat(1e5)", /^x{1000}\.{3}$/],
    ["throw 'a\\0\\ud800'", /^a \ufffd$/],
    ['input.a.b', /^TypeError: .*'b' of undefined \(line 2\)$/],
    ['missing()', /^ReferenceError: .*\(line 2\)$/],
    ['Date.now()', /no clock.*\(line 2\)$/],
    ['Date(1)', /no clock/],
    ['new Date()', /no clock/],
    ['new (new Date(0).constructor)()', /no clock/],
    ['Math.random()', /no randomness/],
    ['store.get(1)', /the key must be a string \(line 2\)/],
    ["store.list('', 5)", /the options must be an object/],
    ["store.list('', { limit: NaN })", /limit must be an integer/],
  ])('reports the error of %s', (body, pattern) => {
    expect(outcomeOf(body)).toEqual(appError('app_threw', matching(pattern)));
  });

  it.each([
    ['NaN', 'NaN'],
    ['{ a: -Infinity }', '-Infinity at "a"'],
    ['1n', 'a bigint'],
    ['{ a() {} }', 'a function at "a"'],
    ['Symbol()', 'a symbol'],
    ['[1, , 2]', 'undefined in an array at "1"'],
    ['{ toJSON() {} }', 'undefined'],
    ['input.a = input', 'a circular reference'],
    ['Promise.resolve()', 'an object of type Promise'],
    ['new Map()', 'an object of type Map'],
    ['new Set()', 'an object of type Set'],
  ])('neither returns nor stores %s', (value, message) => {
    const failure = appError('app_not_json', { message });
    expect(outcomeOf(`return ${value}`)).toEqual(failure);
    expect(outcomeOf(`try { store.put('k', ${value}) } catch {}`)).toEqual(failure);
  });

  it.each(["''", "'a\\0b'", "'\\ud800'", "'k'.repeat(5000)"])('cannot catch the refusal of the key %s', (key) => {
    expect(outcomeOf(`try { store.put(${key}, 1) } catch {}`)).toMatchObject({ reason: 'invalid_app_key' });
  });

  it.each(['(async () => { await 1 })()', "import('fs')"])('fails if it leaves %s pending', (body) => {
    expect(outcomeOf(body)).toEqual(appError('app_not_synchronous'));
  });

  it('is checked in the same way after the module has replaced the built-in functions', () => {
    const sabotage = `const { ownKeys, set } = Reflect;
      const all = [JSON, Reflect, Number, Array, Object, ...[String, Array, Function, Object].map((type) => type.prototype), globalThis];
      for (let i = 0; i < all.length; i++)
        for (let names = ownKeys(all[i]), j = 0; j < names.length; j++)
          if (names[j] !== '__proto__') try { set(all[i], names[j], () => '{') } catch {}`;
    expect(outcomeOf("store.put('k', [1]); return store.list()", sabotage)).toEqual({
      output: '[{"key":"k","value":[1]}]',
    });
    expect(outcomeOf('return [NaN]', sabotage)).toMatchObject({ reason: 'app_not_json' });
    expect(outcomeOf('input.a.b', sabotage)).toEqual(appError('app_threw', matching(/^TypeError/)));
  });
});

describe('a module', () => {
  const invalid = (pattern: RegExp): object => appError('invalid_app_module', matching(pattern));
  const withQueries = (count: number): string =>
    `export const queries = {}; for (let i = 0; i < ${count}; i++) queries['q' + i] = () => {}`;

  it('lists its functions', () => {
    const code = 'export const calls = { b() {}, constructor() {} }, queries = { b: () => "\0" }, other = 1';
    expect(inspect(code)).toEqual({ calls: ['b', 'constructor'], queries: ['b'] });
  });

  it('has at most 64 functions of a kind', () => {
    expect(inspect(withQueries(65))).toMatchObject({ reason: 'too_many_app_functions' });
    expect(inspect(withQueries(64))).toHaveProperty('queries.length', 64);
  });

  it.each([
    ['no code', '', appError('no_app_functions')],
    ['a syntax error', '\n\nlet = ;', invalid(/^SyntaxError: .*\(line 3\)$/)],
    ['an exception', '\nDate.now()', invalid(/no clock.*\(line 2\)$/)],
    ['an import', "import 'fs'", appError('app_imports')],
    ['a top-level await', 'await new Promise(() => {})', appError('app_not_synchronous')],
    ['an array of calls', 'export const calls = []', invalid(/calls must be an object/)],
    ['a number as a call', 'export const calls = { a: 1 }', invalid(/calls.a must be a function/)],
    ['an async call', 'export const calls = { async a() {} }', invalid(/calls.a must not be async/)],
    ['an invalid name', "export const calls = { 'a-b'() {} }", appError('invalid_app_function_name', { name: 'a-b' })],
  ])('is rejected with %s', (_, code, failure) => {
    expect(inspect(code)).toEqual(failure);
  });
});
