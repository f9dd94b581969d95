import { runInNewContext } from 'node:vm';
import { isFailure } from '@concordat/shared-state';
import { type StateError, stateErrorOf } from '../state/state-error';
import { linkWithApp } from '../testing/app-scene';
import { MemoryAppStore } from './memory-app-store';
import type { AppStore } from './types';

type Kind = 'call' | 'query';
/** A function's outcome, and the data afterwards. */
type Observed = readonly [outcome: unknown, data: unknown];

const SEED = `for (const key of ['\u{1d655}', '\uff3a', 'b', 'a', ', ', '!']) store.put(key, [1]);`;
const functionOf = (body: string): string => `(input, { store, caller, time }) => { ${body} }`;

function described({ reason, params, message }: StateError): unknown {
  if (reason !== 'app_threw') return params?.['limit'] ?? reason;
  // Only the sandbox adds the type and line to a message. In memory, the error's `cause` has them.
  return `threw ${message.replace(/^TypeError: | \(line \d+\)$/g, '')}`;
}

function inSandbox(kind: Kind, body: string): Observed {
  const link = linkWithApp(`
    export const calls = { seed: ${functionOf(SEED)}, run: ${functionOf(body)} };
    export const queries = { run: calls.run, data: ${functionOf('return store.list()')} };`);
  const run = (op: `${Kind}_app`, name: string): unknown => {
    const result = link.run({ op, app: 'test', function: name });
    return isFailure(result) ? described(stateErrorOf(result)) : JSON.parse(Reflect.get(result, 'output') as string);
  };
  run('call_app', 'seed');
  return [run(`${kind}_app`, 'run'), run('query_app', 'data')];
}

function inMemory(kind: Kind, body: string): Observed {
  const compiled = (text: string): (() => unknown) => runInNewContext(functionOf(text)) as () => unknown;
  const store = new MemoryAppStore();
  store.call(compiled(SEED));
  try {
    return [kind === 'call' ? store.call(compiled(body)) : store.query(compiled(body)), store.list()];
  } catch (thrown) {
    return [described(thrown as StateError), store.list()];
  }
}

const NOT_JSON = ['NaN', '1n', '() => 1', 'Symbol()', '[undefined]', '{ a: new Map() }', 'Promise.resolve()'];

const CASES: readonly (readonly [Kind, string, unknown])[] = [
  ['query', 'return store.list().map(({ key }) => key)', ['!', ', ', 'a', 'b', '\uff3a', '\u{1d655}']],
  ['query', 'return [input, caller, typeof time, typeof store.get("x")]', [{}, null, 'undefined', 'undefined']],
  ['query', 'return store.list("", { after: "a", limit: 1 })', [{ key: 'b', value: [1] }]],
  ['call', 'store.put("ab", null); store.delete("a"); return store.list("a")', [{ key: 'ab', value: null }]],
  ['call', 'return [store.delete("a"), store.delete("a")]', [true, false]],
  ['call', 'const { get } = store; get("a").push(2); return get("a")', [1]],
  ['call', 'store.put("__proto__", { a: undefined, b: { toJSON: () => 1 } })', null],
  ['call', 'store.put("a", 2); store.delete("b"); throw new Error("no")', 'threw no'],
  ['call', 'throw "no"', 'threw no'],
  ['query', 'store.put("a", 2)', 'query_writes'],
  ['call', 'store.put("a", 2); try { store.get("") } catch {}', 'invalid_app_key'],
  ['call', 'store.put("\\n", 1)', 'invalid_app_key'],
  ['call', 'store.put("\\ud800", 1)', 'invalid_app_key'],
  ['call', 'store.get(1)', 'threw the key must be a string'],
  ['call', 'store.list("", 5)', 'threw the options must be an object: { after, limit }'],
  ['call', 'store.list("", { limit: 1.5 })', 'threw limit must be an integer of at least 0'],
  ['call', 'store.put("k".repeat(400), 1)', null],
  ['call', 'store.put("k".repeat(401), 1)', 'invalid_app_key'],
  ['call', 'store.put("a", "x".repeat(65535))', 'value_bytes'],
  ['call', 'store.put("a", 2); return "x".repeat(65535)', 'output_bytes'],
  ['call', 'for (let n = 0; n <= 1000; n++) store.put("k" + n, 1)', 'written_keys'],
  ['call', 'store.put("a", undefined)', 'app_not_json'],
  ['call', 'try { store.put("a", NaN) } catch {}', 'app_not_json'],
  ['call', 'const a = []; a.push(a); return a', 'app_not_json'],
  ...NOT_JSON.map((value) => ['call', `store.put("a", 2); return ${value}`, 'app_not_json'] as const),
];

describe('MemoryAppStore', () => {
  it.each(CASES)('matches the sandbox in the %s `%s`', (kind, body, outcome) => {
    const observed = inMemory(kind, body);
    expect(observed).toEqual(inSandbox(kind, body));
    expect(observed[0]).toEqual(outcome);
  });

  it('serves as the store of a function that a test calls directly', () => {
    const store: AppStore<number> = new MemoryAppStore();
    store.put('n', 1);
    expect([store.get('n'), store.delete('n'), store.list()]).toEqual([1, true, []]);
    expect(() => store.put('', 1)).toThrow('invalid key');
  });

  it('rejects an unknown option of a list, as version 2 of the sandbox does', () => {
    const options = { limit: 1, unset: undefined, reverse: true };
    expect(() => new MemoryAppStore().list('', options)).toThrow('store.list has no option "reverse"');
  });

  it('passes a copy of the input, the caller and the time', () => {
    const input = [1];
    const output = new MemoryAppStore().call((list, { caller, time }) => [list.pop(), caller, time], input, {
      caller: 'alice',
      time: 7,
    });
    expect([input, output]).toEqual([[1], [1, 'alice', 7]]);
  });
});
