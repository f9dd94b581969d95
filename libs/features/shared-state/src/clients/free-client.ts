import { Reader, toBase64Url, utf8Text } from '@concordat/protocol';
import type { Keys } from '../keys';
import { accountOfEntry, inSpace, later, SPACES, startsWith, storageKeyOf } from '../layout';
import type { Lease } from '../leases';
import type { Caller } from '../namespaces';
import type { Parts } from '../parts';
import type { TicketHandler } from '../tickets/ticket-handler';
import type { Account } from './accounts';
import { CLIENT_BOUNDS, type ClientOutcomes, type Freed } from './types';

/** The components that hold a client's items. */
export interface HoldingParts extends Pick<Parts, 'store' | 'leases' | 'namespaces'> {
  readonly keys: Keys;
  readonly tickets: TicketHandler;
  readonly endLease: (lease: Lease) => void;
}

/** What happens to the keys that a client wrote last outside its own prefix. */
export interface SharedKeys {
  readonly areDeleted: boolean;
  /** The account that takes over the keys that stay. Before protocol 7, they stay in the client's account. */
  readonly heir: Account | undefined;
}

/** The key spaces that are searched, in order. A ticket that is revoked in `open` is then deleted in `dropping`. */
const SEARCHED = ['uploadExpiry', 'lease', 'open', 'dropping', 'key'] as const;
type Searched = (typeof SEARCHED)[number];
/** The number of entries that are read from the tree at once. The tree must not change while it is read. */
const ENTRIES_AT_ONCE = 256;

/** One request's part of removing what a revoked client holds (Spec §17.5). */
export class ClientCleanup {
  private readonly counts = { keys: 0, leases: 0, tickets: 0, kept_keys: 0, kept_tickets: 0 };
  private readonly client: Caller;
  private readonly ownPrefix: Uint8Array;

  constructor(
    private readonly parts: HoldingParts,
    id: string,
    private readonly shared: SharedKeys,
    private readonly time: number,
  ) {
    this.client = { id, isOperator: false };
    this.ownPrefix = storageKeyOf('key', `~${id}/`);
  }

  /** Continues at the storage key `from`, until the work limit is reached. */
  run(from: Uint8Array | undefined): ClientOutcomes['free_client'] {
    const { store } = this.parts;
    const lastStep = store.steps + CLIENT_BOUNDS.freeSteps;
    const first = SEARCHED.findIndex((space) => SPACES[space] === from?.[0]);
    for (const space of SEARCHED.slice(Math.max(first, 0))) {
      for (const [storageKey, stored] of this.entries(space, space === SEARCHED[first] ? from : undefined)) {
        if (store.steps >= lastStep) return { ...this.counts, next: toBase64Url(storageKey) };
        const counter = this.free(space, storageKey, stored);
        if (counter !== undefined) this.counts[counter]++;
      }
    }
    return { ...this.counts, next: null };
  }

  private *entries(space: Searched, from: Uint8Array | undefined): Generator<readonly [Uint8Array, Uint8Array]> {
    const prefix = inSpace(space).bytes();
    for (let next: Uint8Array | undefined = later(prefix, from ?? prefix); next !== undefined;) {
      const entries: (readonly [Uint8Array, Uint8Array])[] = [];
      for (const entry of this.parts.store.below(prefix, next)) if (entries.push(entry) > ENTRIES_AT_ONCE) break;
      next = entries[ENTRIES_AT_ONCE]?.[0];
      yield* entries.slice(0, ENTRIES_AT_ONCE);
    }
  }

  private free(space: Searched, storageKey: Uint8Array, stored: Uint8Array): keyof Freed | undefined {
    const { leases, tickets, endLease } = this.parts;
    if (space === 'uploadExpiry') {
      tickets.large.uploads.free(this.client.id, storageKey, stored);
      return undefined;
    }
    if (space === 'key') return this.freeKey(storageKey, stored);
    if (space !== 'lease') return tickets.free(this.client, storageKey, this.time);
    const lease = leases.all.get(new Reader(storageKey.subarray(1)).u64());
    if (lease?.owner !== this.client.id) return undefined;
    endLease(lease);
    return 'leases';
  }

  private freeKey(storageKey: Uint8Array, stored: Uint8Array): keyof Freed | undefined {
    const isPrivate = startsWith(storageKey, this.ownPrefix);
    if (accountOfEntry(stored) !== this.client.id && !isPrivate) return undefined;
    const { store, keys, namespaces } = this.parts;
    const { areDeleted, heir } = this.shared;
    const key = utf8Text(storageKey.subarray(1));
    // A party must not delete a key that the operators have since protected from this client.
    if (isPrivate || (areDeleted && namespaces.refusal(this.client, key) === undefined)) {
      store.revision++;
      keys.apply(keys.plan({ key }));
      return 'keys';
    }
    if (heir !== undefined) {
      store.revision++;
      keys.reassign(storageKey, stored, heir);
    }
    return 'kept_keys';
  }
}
