import { CallStore, type SandboxStore, type SharedState, StoreRefusal } from '@concordat/shared-state';
import { withJsonStore } from '../apps/json-store';
import type { AppStore } from '../apps/types';

/** Returns a store with which a test seeds and inspects an application's data. Each write is checked like a call's. */
export function directStore(state: SharedState, app: string, quotaBytes: () => number): AppStore {
  const data = state.appData(app);

  function committed<T>(operation: (store: CallStore) => T): T {
    const store = new CallStore(data, true);
    const result = operation(store);
    const refusal = data.commit(store.writes, quotaBytes());
    state.endBatch();
    if (refusal !== undefined) throw new StoreRefusal(refusal);
    return result;
  }

  const texts: SandboxStore = {
    get: (key) => new CallStore(data, false).get(key),
    put: (key, json) => committed((store) => store.put(key, json)),
    delete: (key) => committed((store) => store.delete(key)),
    list: (prefix, after = '', limit) => [...data.entries(prefix, after)].slice(0, limit),
  };
  return {
    get: (key) => withJsonStore(texts, (store) => store.get(key)),
    put: (key, value) => withJsonStore(texts, (store) => store.put(key, value)),
    delete: (key) => withJsonStore(texts, (store) => store.delete(key)),
    list: (prefix, options) => withJsonStore(texts, (store) => store.list(prefix, options)),
  };
}
