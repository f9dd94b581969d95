import type { Version } from '@concordat/page-tree';
import { asciiText, Reader, utf8Text } from '@concordat/protocol';
import { POOL, type Holdings, type Ticket } from '@concordat/shared-state';
import { isOpen } from '../tickets';

export const HELD = ['keys', 'leases', 'tickets', 'clients', 'bytes'] as const;
export type Held = (typeof HELD)[number];

export const ENTRY_HEAD_BYTES = 32;
/** The entries that always belong to the pool: namespaces, the terms and periods of tickets, and the index of ended arguments. */
const OF_POOL = 'nrpvbxfRm';
/** The size of a key record without a caller's id, and of its entry in the index of expiries. */
const KEY_RECORD_BYTES = 78;
const CANCELLED_CALLS = 'X'.charCodeAt(0);

const numberAt = (bytes: Uint8Array, offset: number): number => new Reader(bytes.subarray(offset)).u64();
const ticketIdIn = (name: Uint8Array): number => Number.MAX_SAFE_INTEGER - numberAt(name, 0);
const claimOf = (lease: Uint8Array, lock: Uint8Array): string => `${numberAt(lease, 0)} ${utf8Text(lock)}`;
const jsonOf = (value: Uint8Array): unknown => JSON.parse(utf8Text(value));

/** Skips the cancelled lock calls, which can be many and count against no account. */
function* entriesOf(version: Version | undefined): Generator<readonly [Uint8Array, Uint8Array]> {
  if (version === undefined) return;
  for (const entry of version.entries()) {
    if ((entry[0][0] ?? 0) >= CANCELLED_CALLS) break;
    yield entry;
  }
  yield* version.entries(Uint8Array.of(CANCELLED_CALLS + 1));
}

/** Returns the id of the ticket that an entry belongs to, if only a whole ticket has that entry. */
function wholeTicketOf(space: string, name: Uint8Array, value: Uint8Array): number | undefined {
  if ('toT'.includes(space)) return ticketIdIn(name);
  if (space === 'z') return ticketIdIn(name.subarray(-8));
  if (space === 'Z') return numberAt(name, name.length - 8);
  // In `S`, the first byte of the id says whether the ticket has votes.
  if ('dS'.includes(space)) return numberAt(Uint8Array.of(0, ...name.subarray(9)), 0);
  return space === 'i' ? numberAt(value, 0) : undefined;
}

interface StoredLease {
  readonly owner: string;
  readonly renewer: string | undefined;
  readonly account: string;
  readonly party: string | undefined;
}

function readLease(value: Uint8Array): StoredLease {
  const reader = new Reader(value);
  const owner = reader.text();
  const flags = reader.u32() >>> 29;
  // The renewals, the number of attachments, and the epoch.
  reader.raw(8 + 2 + 8);
  const renewer = flags & 4 ? reader.text() : undefined;
  const account = flags & 2 ? reader.text() : POOL;
  return { owner, renewer, account, party: flags & 1 ? reader.text() : undefined };
}

/**
 * Counts what each account holds, from the entries of the tree alone (Spec §14.2, §15.7, §15.9, §15.11, §17.3). It ignores the
 * balances that members keep.
 */
export class Census {
  readonly keys = new Map<string, { readonly account: string; readonly lease: number; readonly bytes: number }>();
  readonly leases = new Map<number, StoredLease>();
  /** The entries of lock queues, by lease and name. */
  readonly claims = new Map<string, { readonly account: string }>();
  readonly tickets = new Map<number, Ticket & { readonly account: string }>();
  /** The requester of each uploaded part. */
  readonly uploads = new Map<string, string>();
  /** The ids of the tickets that have a key record, and of those in the index of actions. */
  readonly records = new Set<number>();
  readonly indexed = new Set<number>();
  /** The account of each ticket and of each later key of a client, when a census first saw it. */
  private readonly firstAccounts: Map<number | string, string>;
  private readonly recordIds = new Map<string, number>();
  private readonly parties = new Map<string, string>();
  private readonly ticketAccounts = new Map<number, string>();
  private readonly ticketBytes = new Map<number, number>();
  /** The size of the entry that finds a ticket by its key, if the ticket is its key's newest. */
  private readonly keyEntryBytes = new Map<number, number>();
  private readonly uploadAccounts = new Map<string, string>();
  private readonly balances = new Map<string, Record<Held, number>>();

  /** A key record names no account, so it counts against the one that its ticket had in an `earlier` census. */
  constructor(
    readonly version: Version | undefined,
    earlier?: Census,
  ) {
    this.firstAccounts = earlier?.firstAccounts ?? new Map<number | string, string>();
    const entries = [...entriesOf(version)].map(([key, value]) => ({
      space: String.fromCharCode(key[0] ?? 0),
      name: key.subarray(1),
      value,
    }));
    for (const { space, name, value } of entries) this.readItem(space, name, value);
    for (const { space, name, value } of entries) {
      const id = wholeTicketOf(space, name, value);
      if (id !== undefined) this.ticketBytes.set(id, (this.ticketBytes.get(id) ?? 0) + 1 + name.length + value.length);
      if (id !== undefined && space === 'i') this.keyEntryBytes.set(id, 1 + name.length + value.length);
      const account = id === undefined ? this.accountOf(space, name, value) : this.tickets.get(id)?.account;
      // The keys of large arguments always count against the pool.
      const ofKey = space === 'L' ? POOL : account;
      if (ofKey !== undefined) this.add(ofKey, 'bytes', 1 + name.length);
      if (account === undefined) continue;
      this.add(account, 'bytes', value.length);
      if (space === 'J') this.add(account, 'clients', 1);
    }
    for (const { account } of this.keys.values()) this.add(account, 'keys', 1);
    for (const { account } of this.leases.values()) this.add(account, 'leases', 1);
    for (const { account, state } of this.tickets.values()) this.add(account, 'tickets', Number(isOpen(state)));
  }

  /** The ids of the tickets that readers can find: whole, by a key record, and by their action. */
  get found(): number[][] {
    return [[...this.tickets.keys()], [...this.records], [...this.indexed]];
  }

  /** Returns what the matching accounts hold together. */
  sum(matches: (account: string) => boolean): Holdings {
    const total = { bytes: 0, keys: 0, leases: 0, tickets: 0, clients: 0 };
    for (const [account, balance] of this.balances)
      if (matches(account)) for (const resource of HELD) total[resource] += balance[resource];
    return total;
  }

  /** Returns the bytes that count as free after these tickets shrink. The key of a lapsed ticket does not count. */
  reclaimableBytes(ids: readonly number[]): number {
    const remaining = (id: number): number =>
      this.tickets.get(id)?.state === 'lapsed' ? (this.keyEntryBytes.get(id) ?? 0) : KEY_RECORD_BYTES;
    return ids.reduce((sum, id) => sum + (this.ticketBytes.get(id) ?? 0) - remaining(id), 0);
  }

  private add(account: string, resource: Held, amount: number): void {
    const balance = this.balances.get(account) ?? { bytes: 0, keys: 0, leases: 0, tickets: 0, clients: 0 };
    balance[resource] += amount;
    this.balances.set(account, balance);
  }

  private readItem(space: string, name: Uint8Array, value: Uint8Array): void {
    if (space === 'k') {
      const mark = value.indexOf(0xff, ENTRY_HEAD_BYTES);
      const account = mark < 0 ? POOL : asciiText(value.subarray(mark + 1));
      this.keys.set(utf8Text(name), { account, lease: numberAt(value, 24), bytes: 1 + name.length + value.length });
    } else if (space === 't') {
      const ticket = jsonOf(value) as Ticket;
      const account = this.ticketAccounts.get(ticket.id) ?? POOL;
      this.tickets.set(ticket.id, { ...ticket, account });
      this.noteAccount(ticket.id, account);
    } else if (space === 'j') {
      this.records.add(numberAt(value, 0));
      this.recordIds.set(name.toHex(), numberAt(value, 0));
    } else if (space === 'q') {
      const hasAccount = (new Reader(value.subarray(8)).u16() & 0x4000) !== 0;
      const account = hasAccount ? new Reader(value.subarray(18)).text() : POOL;
      this.claims.set(claimOf(value, name.subarray(0, -9)), { account });
    } else if (space === 'l') this.leases.set(numberAt(name, 0), readLease(value));
    else if (space === 'Q') this.indexed.add(ticketIdIn(name.subarray(-8)));
    else if (space === 'I') this.parties.set(asciiText(name), (jsonOf(value) as { party: string }).party);
    else if (space === 'K') this.noteAccount(asciiText(name), `#${this.parties.get(asciiText(value)) ?? ''}`);
    else if (space === 'T') this.ticketAccounts.set(ticketIdIn(name), asciiText(value));
    else if (space === 'E') {
      const [requester, , account = POOL] = jsonOf(value) as [string, number, string?];
      this.uploads.set(name.toHex(), requester);
      this.uploadAccounts.set(name.subarray(8).toHex(), account);
    }
  }

  private noteAccount(item: number | string, account: string): void {
    if (!this.firstAccounts.has(item)) this.firstAccounts.set(item, account);
  }

  private accountOf(space: string, name: Uint8Array, value: Uint8Array): string | undefined {
    const { keys, leases, claims, tickets, firstAccounts } = this;
    switch (space) {
      case 'k':
        return keys.get(utf8Text(name))?.account;
      case 'a':
        if (name[8] === 'k'.charCodeAt(0)) return keys.get(utf8Text(name.subarray(9)))?.account;
        return claims.get(claimOf(name, name.subarray(9)))?.account;
      case 'q':
        return claims.get(claimOf(value, name.subarray(0, -9)))?.account;
      case 'l':
        return leases.get(numberAt(name, 0))?.account;
      case 'g':
        return new Reader(value).text() || POOL;
      case 'Q':
        return firstAccounts.get(ticketIdIn(name.subarray(-8)));
      case 'j':
        return firstAccounts.get(numberAt(value, 0));
      case 'e':
        return firstAccounts.get(this.recordIds.get(name.subarray(8).toHex()) ?? 0);
      case 'K':
        return firstAccounts.get(asciiText(name));
      case 'L': {
        const ticket = tickets.get(numberAt(name, 0));
        return ticket !== undefined && isOpen(ticket.state) ? ticket.account : undefined;
      }
      case 'U':
      case 'E':
        return this.uploadAccounts.get(name.subarray(-32).toHex());
      case 'I':
        return `#${this.parties.get(asciiText(name)) ?? ''}`;
      case 'N':
      case 'J':
        return `#${asciiText(name).replace(/\/.*/, '')}`;
      default:
        return OF_POOL.includes(space) ? POOL : undefined;
    }
  }
}
