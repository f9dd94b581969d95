import { dropOldest, utf8Bytes, utf8Text } from '@concordat/protocol';
import { encodeJson, inSpace, later, storageKeyOf } from '../layout';
import type { Store } from '../store';
import { admissionsAccount } from './accounts';
import { fullName, readClient } from './client-record';
import { CLIENT_BOUNDS, type AdmittedClient, type ClientOutcomes } from './types';

/** The number of decoded records that are kept in memory. */
const CACHED_MAX = 4096;
/** The work that one listed record counts toward the work limits, in tree steps. */
export const RECORD_STEPS = 8;
const NOTHING = new Uint8Array(0);

const nameKey = (name: string): Uint8Array => storageKeyOf('clientName', name);
/** A space sorts before all characters of a name, so the index is in the order of the names. */
const positionOf = (client: AdmittedClient): string => `${fullName(client)} ${client.id}`;
const listKey = (position: string): Uint8Array => storageKeyOf('clientList', position);

/** Returns the number of bytes that a new record and its index entries add to the state. */
export const recordBytes = (client: AdmittedClient): number =>
  encodeJson(client).length + 3 * (1 + client.id.length) + 2 * fullName(client).length + 1;

/** Stores and indexes the records of admitted clients (Spec §17.1). A record is never deleted. */
export class ClientRegistry {
  private readonly cache = new Map<string, AdmittedClient>();
  /** False while no key was ever replaced. Most swarms then need no second lookup for each request. */
  hasReplacedKeys: boolean;

  constructor(private readonly store: Store) {
    const [first] = store.below(inSpace('clientKey').bytes());
    this.hasReplacedKeys = first !== undefined;
  }

  byId(id: string): AdmittedClient | undefined {
    const cached = this.cache.get(id);
    if (cached !== undefined) return cached;
    const client = readClient(this.store.tree, id);
    if (client === undefined) return undefined;
    this.cache.set(id, client);
    dropOldest(this.cache, CACHED_MAX);
    return client;
  }

  /** Returns the client that has or had the key with this id. */
  byKey(keyId: string): AdmittedClient | undefined {
    const client = this.byId(keyId);
    if (client !== undefined || !this.hasReplacedKeys) return client;
    const id = this.store.tree.get(storageKeyOf('clientKey', keyId));
    return id && this.byId(utf8Text(id));
  }

  /** Stores a client's record with a new key. The entry for that key is never deleted, so no key is used twice. */
  replaceKey(client: AdmittedClient, key: string, keyId: string): AdmittedClient {
    const { store } = this;
    store.set(storageKeyOf('clientKey', keyId), utf8Bytes(client.id), admissionsAccount(client.party));
    this.hasReplacedKeys = true;
    return this.write({ ...client, key, key_id: keyId, replaced_at: store.revision + 1, state: 'admitted' });
  }

  /** Returns the client that took this full name last. */
  byName(name: string): AdmittedClient | undefined {
    const id = this.store.tree.get(nameKey(name));
    return id && this.byId(utf8Text(id));
  }

  list({ party, after = '' }: { readonly party?: string; readonly after?: string }): ClientOutcomes['list_clients'] {
    const first = listKey(party === undefined ? '' : `${party}/`);
    const clients: AdmittedClient[] = [];
    let next = after;
    for (const [storageKey] of this.store.below(first, later(first, listKey(`${after}\0`)))) {
      if (clients.length === CLIENT_BOUNDS.listed) return { clients, next };
      next = utf8Text(storageKey.subarray(1));
      clients.push(readClient(this.store.tree, next.slice(next.indexOf(' ') + 1)) as AdmittedClient);
      this.store.steps += RECORD_STEPS;
    }
    return { clients, next: null };
  }

  /** Stores a record at a new revision. */
  write(changed: AdmittedClient): AdmittedClient {
    const { store } = this;
    const client = { ...changed, revision: ++store.revision };
    const { id, party, state } = client;
    const before = this.byId(id);
    if (before !== undefined) this.remove(before);
    const account = admissionsAccount(party);
    store.set(storageKeyOf('client', id), encodeJson(client), account);
    if (state === 'admitted') store.set(nameKey(fullName(client)), utf8Bytes(id), account);
    if (state !== 'freed') {
      store.set(listKey(positionOf(client)), NOTHING, account);
      store.accounts.add(account, 'clients', 1);
    }
    if (before !== undefined && before.party !== party) {
      store.remove(nameKey(fullName(before)), admissionsAccount(before.party));
      store.accounts.move(id, party);
    }
    return client;
  }

  private remove(client: AdmittedClient): void {
    const { store } = this;
    const account = admissionsAccount(client.party);
    this.cache.delete(client.id);
    store.remove(storageKeyOf('client', client.id), account);
    store.remove(listKey(positionOf(client)), account);
    store.accounts.add(account, 'clients', -1);
  }
}
