import type { PageTree } from '@concordat/page-tree';
import { invariant, utf8Text } from '@concordat/protocol';
import { decodeJson, encodeJson, inSpace, SPACES, storageKeyOf } from '../layout';
import { readClient } from './client-record';
import type { Holdings } from './types';

/**
 * The name under which items count towards a quota: the id of an admitted client, `@party` for a party's callers without
 * a key, `#party` for its client records and the keys of its freed clients, or `POOL_ACCOUNT`.
 */
export type Account = string;
/** The pool has no stored balance. It holds whatever no other account holds, including all data of older protocols. */
export const POOL_ACCOUNT: Account = '';
export const keylessAccount = (party: string): Account => `@${party}`;
export const admissionsAccount = (party: string): Account => `#${party}`;

/** `transient` is the part of `bytes` that a successor does not inherit. */
const COUNTERS = ['bytes', 'keys', 'leases', 'tickets', 'clients', 'transient'] as const;
type Counter = (typeof COUNTERS)[number];
type Counters = Record<Counter, number>;
type StoredBalance = readonly [party: string, ...counters: number[]];

const TRANSIENT: ReadonlySet<number | undefined> = new Set([
  SPACES.lease,
  SPACES.attachment,
  SPACES.queue,
  SPACES.upload,
  SPACES.uploadExpiry,
  SPACES.invitation,
]);

const zero = (): Counters => ({ bytes: 0, keys: 0, leases: 0, tickets: 0, clients: 0, transient: 0 });
const NOTHING: Holdings = zero();

/** Counts what each account holds, and the sums for each party (Spec §17.3). The balances count towards no limit. */
export class Accounts {
  private readonly balances = new Map<Account, Counters & { party: string }>();
  private readonly byParty = new Map<string, Counters>();
  private readonly sum = zero();
  private readonly changed = new Set<Account>();

  constructor(private readonly tree: PageTree) {
    for (const [storageKey, stored] of tree.entries(inSpace('account').bytes())) {
      if (storageKey[0] !== SPACES.account) break;
      const account = utf8Text(storageKey.subarray(1));
      const [party, ...counters] = decodeJson(stored) as StoredBalance;
      this.balances.set(account, { party, ...zero() });
      COUNTERS.forEach((counter, index) => this.add(account, counter, counters[index] ?? 0));
    }
    this.changed.clear();
  }

  /** The holdings of all parties together. */
  get total(): Holdings {
    return this.sum;
  }

  /** The parties that hold something, including those that have left, sorted by name. */
  get parties(): string[] {
    return [...this.byParty].flatMap(([party, { bytes }]) => (bytes > 0 ? party : [])).sort();
  }

  of(account: Account): Holdings {
    return this.balances.get(account) ?? NOTHING;
  }

  ofParty(party: string): Holdings {
    return this.byParty.get(party) ?? NOTHING;
  }

  partyOf(account: Account): string {
    if (account.startsWith('@') || account.startsWith('#')) return account.slice(1);
    const party = (this.balances.get(account) ?? readClient(this.tree, account))?.party;
    invariant(party !== undefined, "a client's account must have a client record");
    return party;
  }

  add(account: Account, counter: Counter, amount: number): void {
    if (account === POOL_ACCOUNT || amount === 0) return;
    const balance = this.balances.get(account) ?? { party: this.partyOf(account), ...zero() };
    const ofParty = this.byParty.get(balance.party) ?? zero();
    this.balances.set(account, balance);
    this.byParty.set(balance.party, ofParty);
    balance[counter] += amount;
    ofParty[counter] += amount;
    this.sum[counter] += amount;
    this.changed.add(account);
  }

  /** Counts the growth of one entry of the tree. */
  addBytes(account: Account, storageKey: Uint8Array, bytes: number): void {
    this.add(account, 'bytes', bytes);
    if (TRANSIENT.has(storageKey[0])) this.add(account, 'transient', bytes);
  }

  /** Counts a client's holdings against another party from now on. */
  move(account: Account, party: string): void {
    const balance = this.balances.get(account);
    if (balance === undefined) return;
    const held = { ...balance };
    for (const counter of COUNTERS) this.add(account, counter, -held[counter]);
    balance.party = party;
    for (const counter of COUNTERS) this.add(account, counter, held[counter]);
  }

  /** Stops counting the leases, locks and uploads, which a successor does not inherit. */
  dropTransient(): void {
    for (const [account, { transient, leases }] of this.balances) {
      this.add(account, 'bytes', -transient);
      this.add(account, 'transient', -transient);
      this.add(account, 'leases', -leases);
    }
  }

  /** Writes the changed balances to the tree. Called after each batch. */
  flush(): void {
    if (this.changed.size === 0) return;
    for (const account of [...this.changed].sort()) {
      const [storageKey, balance] = [storageKeyOf('account', account), this.balances.get(account)];
      if (balance !== undefined && COUNTERS.some((counter) => balance[counter] !== 0))
        this.tree.put(storageKey, encodeJson([balance.party, ...COUNTERS.map((counter) => balance[counter])]));
      else {
        this.balances.delete(account);
        if (this.tree.get(storageKey) !== undefined) this.tree.delete(storageKey);
      }
    }
    this.changed.clear();
  }
}
