import { fail, failureMessage, type SandboxStore, StoreRefusal } from '@concordat/shared-state';
import { checkSurplus } from '../options/check-options';
import { StateError } from '../state/state-error';
import { appJson } from './app-json';
import type { AppStore } from './types';

export const jsonOf = (value: unknown): string =>
  appJson(value, (message) => new StoreRefusal(fail('APP_ERROR', 'app_not_json', { message })));

function checkedText(text: unknown, name = 'the key'): string {
  if (typeof text !== 'string') throw new TypeError(`${name} must be a string`);
  return text;
}

function listed(texts: SandboxStore, prefix: unknown = '', options: unknown = {}): ReturnType<SandboxStore['list']> {
  if (typeof options !== 'object' || options === null)
    throw new TypeError('the options must be an object: { after, limit }');
  const { after = '', limit, ...others } = options as { readonly after?: unknown; readonly limit?: number };
  const [unknown] = Object.entries(others).find(([, value]) => value !== undefined) ?? [];
  if (unknown !== undefined) throw new TypeError(`store.list has no option "${unknown}": use after and limit`);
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
function storeOf<Value>(texts: SandboxStore, refusals: StoreRefusal[]): AppStore<Value> {
  function recorded<T>(surplus: readonly unknown[], operation: () => T): T {
    checkSurplus('store', surplus);
    try {
      return operation();
    } catch (thrown) {
      if (thrown instanceof StoreRefusal) refusals.push(thrown);
      throw thrown;
    }
  }
  return {
    get(key, ...surplus: []) {
      const json = recorded(surplus, () => texts.get(checkedText(key)));
      return json === undefined ? undefined : (JSON.parse(json) as Value);
    },
    put: (key, value, ...surplus: []) => recorded(surplus, () => texts.put(checkedText(key), jsonOf(value))),
    delete: (key, ...surplus: []) => recorded(surplus, () => texts.delete(checkedText(key))),
    list(prefix, options, ...surplus: []) {
      const entries = recorded(surplus, () => listed(texts, prefix, options));
      return entries.map(([key, json]) => ({ key, value: JSON.parse(json) as Value }));
    },
  };
}

/** Runs `work` with a store of JSON values. Throws a StateError if `work` throws, or if the store refused anything. */
export function withJsonStore<Value, T>(texts: SandboxStore, work: (store: AppStore<Value>) => T): T {
  const refusals: StoreRefusal[] = [];
  let result: T;
  try {
    result = work(storeOf(texts, refusals));
  } catch (thrown) {
    throw errorOf(refusals[0] ?? thrown);
  }
  if (refusals.length > 0) throw errorOf(refusals[0]);
  return result;
}
