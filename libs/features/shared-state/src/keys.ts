import { compareKey } from '@concordat/page-tree';
import { utf8Bytes, utf8Text } from '@concordat/protocol';
import { POOL_ACCOUNT, type Account } from './clients/accounts';
import { accountOf } from './clients/quotas';
import {
  accountOfEntry,
  accountSuffix,
  decodeEntry,
  decodeEntryHead,
  encodeEntryHead,
  ENTRY_HEAD_BYTES,
  entryLength,
  later,
  storageKeyOf,
  type EntryHead,
} from './layout';
import { attachmentBytes } from './leases';
import { BOUNDS } from './limits';
import type { Caller } from './namespaces';
import type { Parts } from './parts';
import type { Delete, List, Put } from './requests';
import { ANSWER_ITEM_BYTES, fail, full, isFailure, type Entry, type Failure, type Outcomes } from './results';
import { storageRange } from './scopes/key-ranges';
import type { Scope } from './scopes/scope';

/** The work that one key lookup counts toward the work limits, in tree steps (see `Store.steps`). */
const LOOK_UP_STEPS = 8;

/** A planned put or delete, together with the key's previous entry. */
export interface Write {
  readonly key: string;
  readonly storageKey: Uint8Array;
  readonly stored: Uint8Array | undefined;
  readonly before: EntryHead | undefined;
  /** Undefined for a delete. */
  readonly value: Uint8Array | undefined;
  readonly lease: number | null;
  /** A key counts against the account of its last writer. */
  readonly account: Account;
  readonly accountBefore: Account;
}

/** Returns true if the write changes the state. Only a delete of an absent key changes nothing. */
export const changes = ({ value, stored }: Write): boolean => value !== undefined || stored !== undefined;

/** The key-value operations on users' keys (Spec §14.3). */
export class Keys {
  /** No key was deleted after this revision. It is not part of the agreed state. */
  lastDeletion = 0;

  constructor(private readonly parts: Parts) {}

  get(key: string): Entry | null {
    const stored = this.parts.store.tree.get(storageKeyOf('key', key));
    return stored === undefined ? null : decodeEntry(key, stored);
  }

  /** Lists the keys in the scope that have a prefix, sorted by their UTF-8 bytes. */
  list(
    { prefix, after = '', limit = BOUNDS.keysAtOnce, keys_only: keysOnly = false }: Omit<List, 'op'>,
    scope: Scope,
  ): Outcomes['list'] {
    const entries: Entry[] = [];
    let bytes = 0;
    for (const [storageKey, stored] of this.entriesIn(scope, prefix, after)) {
      if (entries.length === limit || bytes > BOUNDS.answerBytes) return { entries, more: true };
      const shown = keysOnly ? stored.subarray(0, ENTRY_HEAD_BYTES) : stored;
      entries.push(decodeEntry(utf8Text(storageKey.subarray(1)), shown));
      bytes += ANSWER_ITEM_BYTES + storageKey.length - 1 + entryLength(shown) - ENTRY_HEAD_BYTES;
    }
    return { entries, more: false };
  }

  /** Plans and checks a single put or delete outside a transaction. */
  checkOne(caller: Caller, request: Put | Delete): Write | Failure {
    const write = this.plan(request, caller);
    const { key, if_revision: wanted } = request;
    const found = write.before?.revision ?? 0;
    if (wanted !== undefined && wanted !== found) {
      const conflict =
        found === 0
          ? fail('CONFLICT', 'key_absent', { key })
          : fail('CONFLICT', 'revision_differs', { key, revision: found });
      return { ...conflict, entry: this.get(key) };
    }
    return this.refusal(caller, [write]) ?? write;
  }

  /** Executes a single put or delete outside a transaction. Returns the number of keys changed. */
  writeOne(caller: Caller, request: Put | Delete): number | Failure {
    const write = this.checkOne(caller, request);
    if (isFailure(write)) return write;
    if (!changes(write)) return 0;
    this.parts.store.revision++;
    this.apply(write);
    return 1;
  }

  /** Deletes up to `BOUNDS.keysAtOnce` keys in the scope that have the prefix, all at one revision. */
  deletePrefix(caller: Caller, prefix: string, scope: Scope): Outcomes['delete_prefix'] | Failure {
    const checked = this.checkPrefix(caller, prefix, scope);
    if (isFailure(checked)) return checked;
    const { writes, more } = checked;
    if (writes.length > 0) this.parts.store.revision++;
    for (const write of writes) this.apply(write);
    return { deleted: writes.length, more };
  }

  /** Plans and checks the deletes of `deletePrefix`. */
  checkPrefix(caller: Caller, prefix: string, scope: Scope): { writes: Write[]; more: boolean } | Failure {
    const { entries, more } = this.list({ prefix, keys_only: true }, scope);
    const writes = entries.map(({ key }) => this.plan({ key }));
    return this.refusal(caller, writes) ?? { writes, more };
  }

  /** Prepares a write without changing the state. A write without a value is a delete. */
  plan(
    { key, value, lease }: { readonly key: string; readonly value?: string; readonly lease?: number },
    writer?: Caller,
  ): Write {
    const storageKey = storageKeyOf('key', key);
    const stored = this.parts.store.tree.get(storageKey);
    this.parts.store.steps += LOOK_UP_STEPS;
    const before = stored && decodeEntryHead(stored);
    return {
      key,
      storageKey,
      stored,
      before,
      value: value === undefined ? undefined : utf8Bytes(value),
      lease: lease ?? null,
      account: writer === undefined ? POOL_ACCOUNT : accountOf(writer),
      accountBefore: stored === undefined ? POOL_ACCOUNT : accountOfEntry(stored),
    };
  }

  /**
   * Checks permissions, leases and limits for writes to distinct keys. Returns a failure unless all of the writes can
   * be applied.
   */
  refusal(caller: Caller, writes: readonly Write[]): Failure | undefined {
    const { store, leases, namespaces, quotas, apps } = this.parts;
    const attached = new Map<number, number>();
    for (const write of writes) {
      const { key, value, lease, before } = write;
      const owner = apps.ownerOf(key);
      if (owner !== undefined) return fail('NOT_PERMITTED', 'app_key', { key, app: owner.name });
      const refusal = namespaces.refusal(caller, key);
      if (refusal !== undefined) return refusal;
      if ((value?.length ?? 0) > store.limits.value_bytes) return full('value_bytes', store.limits.value_bytes);
      if (lease !== null) attached.set(lease, (attached.get(lease) ?? 0) + Number(before?.lease !== lease));
    }
    for (const [id, more] of attached) {
      const lease = leases.own(caller, id);
      const refusal = isFailure(lease) ? lease : leases.lackOfRoom(lease, more);
      if (refusal !== undefined) return refusal;
    }
    const { bytes, keys } = growthBy(writes);
    return store.lackOfRoom(bytes, keys) ?? quotas.refusal(caller, growthBy(writes, accountOf(caller)));
  }

  /** Applies a write at the current revision. */
  apply(write: Write): void {
    if (!changes(write)) return;
    const { store, leases, history } = this.parts;
    const { storageKey, stored, before, value, lease } = write;
    const leaseBefore = before?.lease ?? null;
    if (leaseBefore !== null && leaseBefore !== lease) leases.detach(leaseBefore, storageKey);
    if (lease !== null && leaseBefore !== lease) leases.attach(lease, storageKey);
    store.keys += Number(value !== undefined) - Number(before !== undefined);
    store.accounts.add(write.accountBefore, 'keys', -Number(before !== undefined));
    store.accounts.add(write.accountBefore, 'bytes', -bytesBefore(write));
    store.accounts.add(write.account, 'keys', Number(value !== undefined));
    store.accounts.add(write.account, 'bytes', bytesAfter(write));
    if (value === undefined) {
      this.lastDeletion = store.revision;
      store.remove(storageKey);
      history.record('delete', storageKey.slice(1));
      return;
    }
    const { revision } = store;
    const head = encodeEntryHead({
      revision,
      created: before?.created ?? revision,
      version: (before?.version ?? 0) + 1,
      lease,
    });
    store.setParts(storageKey, [head, value, accountSuffix(write.account)], stored);
    // A view would move a short key out of V8's heap, which costs more than the copy.
    history.record('put', storageKey.slice(1), head, value);
  }

  /** Counts a stored key against another account. Its value and revisions stay, so watchers see no change. */
  reassign(storageKey: Uint8Array, stored: Uint8Array, account: Account): void {
    const { store } = this.parts;
    const { lease } = decodeEntryHead(stored);
    const before = accountOfEntry(stored);
    const entry = stored.slice(0, entryLength(stored));
    const suffix = accountSuffix(account);
    store.accounts.add(before, 'keys', -1);
    store.accounts.add(before, 'bytes', -keyBytes(storageKey, stored.length, lease));
    store.accounts.add(account, 'keys', 1);
    store.accounts.add(account, 'bytes', keyBytes(storageKey, entry.length + suffix.length, lease));
    store.setParts(storageKey, [entry, suffix], stored);
  }

  /** Seeks to each range of the scope, so the work does not depend on the number of hidden keys. */
  private *entriesIn(scope: Scope, prefix: string, after: string): Generator<readonly [Uint8Array, Uint8Array]> {
    const all = storageKeyOf('key', prefix);
    const next = storageKeyOf('key', `${after}\0`);
    for (const range of scope.ranges(prefix)) {
      const { from, to } = storageRange('key', range);
      for (const entry of this.parts.store.below(all, later(from, next))) {
        if (compareKey(entry[0], to) >= 0) break;
        yield entry;
      }
    }
  }
}

/** Returns the bytes that a key uses, including its attachment to a lease. `length` is that of its stored entry. */
export const keyBytes = (storageKey: Uint8Array, length: number, lease: number | null): number =>
  storageKey.length + length + (lease === null ? 0 : attachmentBytes(storageKey));

const bytesBefore = ({ storageKey, stored, before }: Write): number =>
  stored === undefined ? 0 : keyBytes(storageKey, stored.length, before?.lease ?? null);

function bytesAfter({ storageKey, value, lease, account }: Write): number {
  if (value === undefined) return 0;
  const suffixBytes = account === POOL_ACCOUNT ? 0 : 1 + account.length;
  return keyBytes(storageKey, ENTRY_HEAD_BYTES + value.length + suffixBytes, lease);
}

/** Returns what one caller's writes add to the state, or to that caller's account. */
export function growthBy(writes: readonly Write[], account?: Account): { bytes: number; keys: number } {
  const growth = { bytes: 0, keys: 0 };
  for (const write of writes) {
    const isReplaced = write.stored !== undefined && (account === undefined || write.accountBefore === account);
    growth.bytes += bytesAfter(write) - (isReplaced ? bytesBefore(write) : 0);
    growth.keys += Number(write.value !== undefined) - Number(isReplaced);
  }
  return growth;
}
