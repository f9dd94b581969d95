import { DAY_MS, invariant, Reader, Writer } from '@concordat/protocol';
import type { Account } from '../clients/accounts';
import { inSpace } from '../layout';
import type { Store } from '../store';

/**
 * The tickets of one account and kind that have run, and from protocol 6 on the lapsed ones that may shrink early. Records
 * name the group, which is much shorter.
 */
export interface Group {
  /** The id of the ticket with which the group began. */
  readonly id: number;
  readonly account: Account;
  readonly kind: string;
  /** The number of whole tickets that have run. */
  tickets: number;
  /** The bytes that the group's tickets would free by shrinking early. */
  shrinkableBytes: number;
  records: number;
  /** The tickets that have ended since the age clock had the value `countedSince`. */
  counted: number;
  countedSince: number;
}

/** When a count covers more than this time, it is scaled down to half of it, so that the rate follows recent use. */
const COUNTED_MS_MAX = 14 * DAY_MS;

const groupKey = (id: number): Uint8Array => inSpace('ticketGroup', 8).u64(id).bytes();

/** Returns how many tickets of a group end in a day. A shorter count is not extrapolated, because use comes in bursts. */
export const ticketsPerDay = ({ counted, countedSince }: Group, clock: number): number =>
  (counted * DAY_MS) / Math.max(DAY_MS, clock - countedSince);

/** Counts a ticket that ends now. */
export function countTicket(group: Group, clock: number): void {
  const countedMs = clock - group.countedSince;
  if (group.counted === 0) group.countedSince = clock;
  else if (countedMs > COUNTED_MS_MAX) {
    group.counted = Math.round((group.counted * COUNTED_MS_MAX) / 2 / countedMs);
    group.countedSince = clock - COUNTED_MS_MAX / 2;
  }
  group.counted++;
}

/** Stores the groups (Spec §15.11), and caches all of them in memory. */
export class Groups {
  private readonly byId = new Map<number, Group>();
  private readonly byAccount = new Map<Account, Map<string, Group>>();
  private readonly changed = new Set<Group>();

  constructor(private readonly store: Store) {
    for (const [storageKey, stored] of store.below(inSpace('ticketGroup').bytes())) {
      const reader = new Reader(stored);
      this.add({
        id: new Reader(storageKey.subarray(1)).u64(),
        account: reader.text(),
        kind: reader.text(),
        tickets: reader.u64(),
        shrinkableBytes: reader.u64(),
        records: reader.u64(),
        counted: reader.u64(),
        countedSince: reader.u64(),
      });
    }
  }

  /** The accounts that have groups, in an order that differs between members. */
  get accounts(): Iterable<Account> {
    return this.byAccount.keys();
  }

  get(id: number): Group {
    const group = this.byId.get(id);
    invariant(group !== undefined, 'the group that a key record names must exist');
    return group;
  }

  /** Returns an account's groups, in an order that differs between members. */
  of(account: Account): Iterable<Group> {
    return this.byAccount.get(account)?.values() ?? [];
  }

  find(account: Account, kind: string): Group | undefined {
    return this.byAccount.get(account)?.get(kind);
  }

  /** Returns the group of a ticket, and creates it if necessary. */
  groupOf(account: Account, { id, kind }: { readonly id: number; readonly kind: string }): Group {
    const counters = { tickets: 0, shrinkableBytes: 0, records: 0, counted: 0, countedSince: 0 };
    return this.find(account, kind) ?? this.add({ id, account, kind, ...counters });
  }

  /** Adds to a group's counters. */
  change(group: Group, { tickets = 0, shrinkableBytes = 0, records = 0 }: Partial<Group>): void {
    group.tickets += tickets;
    group.shrinkableBytes += shrinkableBytes;
    group.records += records;
    this.changed.add(group);
  }

  /** Writes the changed groups to the tree, and deletes the empty ones. Called after each batch. */
  flush(): void {
    if (this.changed.size === 0) return;
    for (const group of [...this.changed].sort((a, b) => a.id - b.id)) {
      if (group.tickets + group.records + group.shrinkableBytes === 0) this.delete(group);
      else this.write(group);
    }
    this.changed.clear();
  }

  private add(group: Group): Group {
    const ofAccount = this.byAccount.get(group.account) ?? new Map<string, Group>();
    this.byAccount.set(group.account, ofAccount.set(group.kind, group));
    this.byId.set(group.id, group);
    return group;
  }

  private write({ id, account, kind, tickets, shrinkableBytes, records, counted, countedSince }: Group): void {
    const writer = new Writer(176).text(account).text(kind);
    for (const counter of [tickets, shrinkableBytes, records, counted, countedSince]) writer.u64(counter);
    this.store.set(groupKey(id), writer.bytes(), account);
  }

  private delete({ id, account, kind }: Group): void {
    const ofAccount = this.byAccount.get(account);
    ofAccount?.delete(kind);
    if (ofAccount?.size === 0) this.byAccount.delete(account);
    this.byId.delete(id);
    this.store.remove(groupKey(id), account);
  }
}
