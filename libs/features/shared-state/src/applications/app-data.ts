import { utf8Text } from '@concordat/protocol';
import { changes, growthBy, type Keys, type Write } from '../keys';
import { later, storageKeyOf, valueOfEntry } from '../layout';
import { fail, full, type Failure } from '../results';
import { UNRESTRICTED } from '../scopes/scope';
import type { Store } from '../store';
import type { AppRegistry } from './app-registry';
import type { CallStore, CommittedData } from './call-store';
import { appPrefix } from './types';

/** The components that hold applications and their data. */
export interface AppParts {
  readonly store: Store;
  readonly keys: Keys;
  readonly apps: AppRegistry;
}

/** The keys of one application. They are ordinary keys, so reads, watches, proofs and snapshots cover them. */
export class AppData implements CommittedData {
  private readonly prefix: string;

  constructor(
    private readonly parts: AppParts,
    private readonly app: string,
  ) {
    this.prefix = appPrefix(app);
  }

  get isEmpty(): boolean {
    return this.parts.store.below(this.storageKey('')).next().done === true;
  }

  get(key: string): string | undefined {
    const stored = this.parts.store.tree.get(this.storageKey(key));
    return stored && utf8Text(valueOfEntry(stored));
  }

  *entries(prefix: string, after: string): Generator<readonly [string, string]> {
    const all = this.storageKey(prefix);
    for (const [storageKey, stored] of this.parts.store.below(all, later(all, this.storageKey(`${after}\0`))))
      yield [utf8Text(storageKey.subarray(1 + this.prefix.length)), utf8Text(valueOfEntry(stored))];
  }

  /** Applies all writes of a call at one revision, or returns a failure and applies none. */
  commit(written: CallStore['writes'], quotaBytes: number): Failure | undefined {
    const { store, keys, apps } = this.parts;
    const writes = [...written].map(([name, { json }]) => {
      const key = this.prefix + name;
      return keys.plan(json === undefined ? { key } : { key, value: json });
    });
    const valueMax = store.limits.value_bytes;
    if (writes.some(({ value }) => (value?.length ?? 0) > valueMax)) return full('value_bytes', valueMax);
    const growth = growthBy(writes);
    if (growth.bytes > 0 && apps.usedBytes(this.app) + growth.bytes > quotaBytes) {
      const failure = fail('STATE_FULL', 'app_quota_reached', { app: this.app, max: quotaBytes });
      return { ...failure, limit: 'quota_bytes', max: quotaBytes };
    }
    const refusal = store.lackOfRoom(growth.bytes, growth.keys);
    if (refusal !== undefined || !writes.some(changes)) return refusal;
    this.apply(writes);
    return undefined;
  }

  /** Yields the keys that follow the key `after`, without decoding their values. */
  *keysAfter(after: string): Generator<string> {
    for (const [storageKey] of this.parts.store.below(this.storageKey(''), this.storageKey(`${after}\0`)))
      yield utf8Text(storageKey).slice(1 + this.prefix.length);
  }

  /** Writes or deletes distinct keys at a new revision, without checking any limit. */
  overwrite(entries: readonly (readonly [key: string, json: string | undefined])[]): void {
    const { keys } = this.parts;
    this.apply(
      entries.map(([key, value]) => keys.plan({ key: this.prefix + key, ...(value !== undefined && { value }) })),
    );
  }

  /** Deletes one page of keys at a new revision. Returns true if keys remain. */
  deletePage(): boolean {
    const { keys } = this.parts;
    const { entries, more } = keys.list({ prefix: this.prefix, keys_only: true }, UNRESTRICTED);
    this.apply(entries.map(({ key }) => keys.plan({ key })));
    return more;
  }

  private apply(writes: readonly Write[]): void {
    const { store, keys, apps } = this.parts;
    store.revision++;
    for (const write of writes) keys.apply(write);
    apps.addUsage(this.app, growthBy(writes).bytes);
  }

  private storageKey(key: string): Uint8Array {
    return storageKeyOf('key', this.prefix + key);
  }
}
