import { compareKey } from '@concordat/page-tree';
import { utf8Bytes, utf8Length } from '@concordat/protocol';
import { APP_BOUNDS, CallStore, type CommittedData, fail, failureMessage, StoreRefusal } from '@concordat/shared-state';
import { StateError } from '../state/state-error';
import { inputText, strictJson } from './app-json';
import type { AppOutput, AppStore, CallContext, QueryContext } from './types';

const jsonOf = (value: unknown): string =>
  strictJson(value, (message) => new StoreRefusal(fail('APP_ERROR', 'app_not_json', { message })));

function outputOf(result: unknown): unknown {
  const json = jsonOf(result ?? null);
  const max = APP_BOUNDS.jsonBytes;
  if (utf8Length(json) <= max) return JSON.parse(json);
  throw new StoreRefusal(fail('APP_LIMIT', 'app_limit_reached', { limit: 'output_bytes', max }));
}

function checkedText(text: unknown, name = 'the key'): string {
  if (typeof text !== 'string') throw new TypeError(`${name} must be a string`);
  return text;
}

function listed(texts: CallStore, prefix: unknown = '', options: unknown = {}): ReturnType<CallStore['list']> {
  if (typeof options !== 'object' || options === null)
    throw new TypeError('the options must be an object: { after, limit }');
  const { after = '', limit } = options as { readonly after?: unknown; readonly limit?: number };
  if (limit !== undefined && !(Number.isSafeInteger(limit) && limit >= 0))
    throw new TypeError('limit must be an integer of at least 0');
  return texts.list(checkedText(prefix, 'the prefix'), checkedText(after, 'after'), limit);
}

function errorOf(cause: unknown): StateError {
  // `instanceof Error` is false for an error from another realm, which test frameworks create.
  const { message = String(cause) } = Object(cause) as Partial<Error>;
  const failure = cause instanceof StoreRefusal ? cause.failure : fail('APP_ERROR', 'app_threw', { message });
  return new StateError(failure.error, failureMessage(failure), { ...failure, cause });
}

/** Returns the store that a function sees. Its refusals are also added to `refusals`, because it may catch them. */
function storeOf<Value>(texts: CallStore, refusals: StoreRefusal[]): AppStore<Value> {
  function recorded<T>(operation: () => T): T {
    try {
      return operation();
    } catch (thrown) {
      if (thrown instanceof StoreRefusal) refusals.push(thrown);
      throw thrown;
    }
  }
  return {
    get(key) {
      const json = recorded(() => texts.get(checkedText(key)));
      return json === undefined ? undefined : (JSON.parse(json) as Value);
    },
    put: (key, value) => recorded(() => texts.put(checkedText(key), jsonOf(value))),
    delete: (key) => recorded(() => texts.delete(checkedText(key))),
    list(prefix, options) {
      const entries = recorded(() => listed(texts, prefix, options));
      return entries.map(([key, json]) => ({ key, value: JSON.parse(json) as Value }));
    },
  };
}

/**
 * An application's data in memory, for unit tests. Pass it as `store`, or run a function with `call` or `query`.
 *
 * It has the members' key order, key rules and store limits, and throws a {@link StateError} with the members' code.
 * Functions run in your process, so the sandbox's restrictions and the quota do not apply. If a function uses `this`,
 * bind it first.
 *
 * @example
 * const store = new MemoryAppStore();
 * store.call(calls.add, { by: 2 }, { caller: 'alice' });
 * console.log(store.get('n'));
 */
export class MemoryAppStore<Value = unknown> implements AppStore<Value> {
  private readonly texts = new Map<string, string>();

  // These four are properties, so that a function can destructure its store as in the sandbox.
  /** Returns the key's value, or undefined if the key does not exist. */
  readonly get: AppStore<Value>['get'] = (key) => this.run(false, (store) => store.get(key));
  /** Writes a key. */
  readonly put: AppStore<Value>['put'] = (key, value) => this.run(true, (store) => store.put(key, value));
  /** Deletes a key, and returns true if it existed. */
  readonly delete: AppStore<Value>['delete'] = (key) => this.run(true, (store) => store.delete(key));
  /** Returns the entries with a prefix, sorted by their UTF-8 bytes. */
  readonly list: AppStore<Value>['list'] = (prefix, options) => this.run(false, (store) => store.list(prefix, options));

  /** Runs a call, and keeps its writes only if it succeeds. By default, `caller` is null and `time` is 0. */
  call<Input, Result>(
    call: (input: Input, context: CallContext<Value>) => Result,
    input?: Input,
    { caller = null, time = 0 }: Partial<Omit<CallContext, 'store'>> = {},
  ): AppOutput<Result> {
    const copy = JSON.parse(inputText(input)) as Input;
    return this.run(true, (store) => outputOf(call(copy, { store, caller, time }))) as AppOutput<Result>;
  }

  /** Runs a query, which fails if it writes. By default, `caller` is null. */
  query<Input, Result>(
    query: (input: Input, context: QueryContext<Value>) => Result,
    input?: Input,
    { caller = null }: Partial<Omit<QueryContext, 'store'>> = {},
  ): AppOutput<Result> {
    const copy = JSON.parse(inputText(input)) as Input;
    return this.run(false, (store) => outputOf(query(copy, { store, caller }))) as AppOutput<Result>;
  }

  private run<T>(isWritable: boolean, work: (store: AppStore<Value>) => T): T {
    const callStore = new CallStore(this.committed(), isWritable);
    const refusals: StoreRefusal[] = [];
    let result: T;
    try {
      result = work(storeOf(callStore, refusals));
    } catch (thrown) {
      throw errorOf(refusals[0] ?? thrown);
    }
    if (refusals.length > 0) throw errorOf(refusals[0]);
    for (const [key, { json }] of callStore.writes) {
      if (json === undefined) this.texts.delete(key);
      else this.texts.set(key, json);
    }
    return result;
  }

  private committed(): CommittedData {
    const compare = (a: string, b: string): number => compareKey(utf8Bytes(a), utf8Bytes(b));
    return {
      get: (key) => this.texts.get(key),
      entries: (prefix, after) =>
        [...this.texts]
          .filter(([key]) => key.startsWith(prefix) && compare(key, after) > 0)
          .sort(([a], [b]) => compare(a, b)),
    };
  }
}
