import { compareKey } from '@concordat/page-tree';
import { utf8Bytes, utf8Length } from '@concordat/protocol';
import { APP_BOUNDS, CallStore, type CommittedData, fail, StoreRefusal } from '@concordat/shared-state';
import { checkOptions } from '../options/check-options';
import { inputText } from './app-json';
import { jsonOf, withJsonStore } from './json-store';
import type { AppOutput, AppStore, CallContext, QueryContext } from './types';

function outputOf(result: unknown): unknown {
  const json = jsonOf(result ?? null);
  const max = APP_BOUNDS.jsonBytes;
  if (utf8Length(json) <= max) return JSON.parse(json);
  throw new StoreRefusal(fail('APP_LIMIT', 'app_limit_reached', { limit: 'output_bytes', max }));
}

/**
 * An application's data in memory, for unit tests. Pass it as `store`, or run a function with `call` or `query`.
 *
 * It has the members' key order, key rules and store limits, and throws a `StateError` with the members' code.
 * Functions run in your process, so the sandbox's restrictions and the quota do not apply. If a function uses `this`,
 * bind it first.
 *
 * Prefer `testApp` of `@concordat/client/testing`, which runs the real sandbox. Code that passes here can fail there.
 */
export class MemoryAppStore<Value = unknown> implements AppStore<Value> {
  private readonly texts = new Map<string, string>();

  // These four are properties, so that a function can destructure its store as in the sandbox.
  /** Returns the key's value, or undefined if the key does not exist. */
  readonly get: AppStore<Value>['get'] = (...args) => this.run(false, (store) => store.get(...args));
  /** Writes a key. */
  readonly put: AppStore<Value>['put'] = (...args) => this.run(true, (store) => store.put(...args));
  /** Deletes a key, and returns true if it existed. */
  readonly delete: AppStore<Value>['delete'] = (...args) => this.run(true, (store) => store.delete(...args));
  /** Returns the entries with a prefix, sorted by their UTF-8 bytes. */
  readonly list: AppStore<Value>['list'] = (...args) => this.run(false, (store) => store.list(...args));

  /** Runs a call, and keeps its writes only if it succeeds. By default, `caller` is null and `time` is 0. */
  call<Input, Result>(
    call: (input: Input, context: CallContext<Value>) => Result,
    input?: Input,
    context: Partial<Omit<CallContext, 'store'>> = {},
    ...surplus: []
  ): AppOutput<Result> {
    checkOptions('MemoryAppStore.call', context, surplus);
    const { caller = null, time = 0 } = context;
    const copy = JSON.parse(inputText(input)) as Input;
    return this.run(true, (store) => outputOf(call(copy, { store, caller, time }))) as AppOutput<Result>;
  }

  /** Runs a query, which fails if it writes. By default, `caller` is null. */
  query<Input, Result>(
    query: (input: Input, context: QueryContext<Value>) => Result,
    input?: Input,
    context: Partial<Omit<QueryContext, 'store'>> = {},
    ...surplus: []
  ): AppOutput<Result> {
    checkOptions('MemoryAppStore.query', context, surplus);
    const { caller = null } = context;
    const copy = JSON.parse(inputText(input)) as Input;
    return this.run(false, (store) => outputOf(query(copy, { store, caller }))) as AppOutput<Result>;
  }

  private run<T>(isWritable: boolean, work: (store: AppStore<Value>) => T): T {
    const callStore = new CallStore(this.committed(), isWritable);
    const result = withJsonStore(callStore, work);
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
