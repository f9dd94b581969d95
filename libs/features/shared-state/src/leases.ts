import { Reader, Writer, type Committee } from '@concordat/protocol';
import type { Account } from './clients/accounts';
import { accountOf, type Quotas } from './clients/quotas';
import { hasEnoughExpiryVotes, hasExpiryQuorum, withExpiryVote, type Renewal } from './expiry';
import { inSpace } from './layout';
import { BOUNDS } from './limits';
import type { Caller } from './namespaces';
import { isOwner, ownerName, ownerOf, partyField } from './ownership';
import type { LeaseTerms } from './requests';
import { fail, full, type Failure, type Outcomes } from './results';
import type { Store } from './store';

/** A lease as stored in the shared state. */
export interface Lease {
  /** The revision at which the lease was granted. */
  readonly id: number;
  /** The owner's client id; empty for a caller without a key. */
  readonly owner: string;
  /** Present if the owner has no key, and ownership ends at its party (Spec §17.9). */
  readonly party?: string;
  readonly ttlMs: number;
  readonly renewals: number;
  /** The number of keys and locks attached to the lease. */
  readonly attached: number;
  /** The members that have voted for expiry since the last renewal. `epoch` is the epoch in which they voted. */
  readonly expiredBy: readonly string[];
  readonly epoch: number;
  /** Present for an unordered lease: the client whose keep-alives renew it (Spec §14.12). */
  readonly renewer?: string;
  /** The account against which the lease counts. Absent for the pool. */
  readonly account?: Account;
}

/** The storage key of an item attached to a lease: a user's key or a lock. */
export type Attached = Uint8Array;

const NOTHING = new Uint8Array(0);
/** Added to the stored ttl of a lease that has a renewer. */
const UNORDERED_BIT = 2 ** 31;
/** Added to the stored ttl of a lease that has an account. */
const ACCOUNT_BIT = 2 ** 30;
/** Added to the stored ttl of a lease that has a party. */
const PARTY_BIT = 2 ** 29;
const leaseKey = (id: number): Uint8Array => inSpace('lease', 8).u64(id).bytes();
const attachmentKey = (id: number, item: Attached): Uint8Array =>
  inSpace('attachment', 8 + item.length)
    .u64(id)
    .raw(item)
    .bytes();

/** Returns the number of bytes by which attaching an item grows the state. */
export const attachmentBytes = (item: Attached): number => 9 + item.length;

/** Returns the fields with which `grant` and `lock` describe their lease. */
export const grantedOf = ({ id, renewer }: Lease): Outcomes['grant'] =>
  renewer === undefined ? { lease: id } : { lease: id, unordered: true };

/** Returns true if the lease exists and belongs to the caller. */
export const ownsLease = (caller: Caller, lease: Lease | undefined): lease is Lease =>
  lease !== undefined && isOwner(caller, { id: lease.owner, party: lease.party });

function encodeLease(lease: Lease): Uint8Array {
  const { owner, ttlMs, renewals, attached, epoch, expiredBy, renewer, account, party } = lease;
  const bitFor = (field: string | undefined, bit: number): number => (field === undefined ? 0 : bit);
  const storedTtl = ttlMs + bitFor(renewer, UNORDERED_BIT) + bitFor(account, ACCOUNT_BIT) + bitFor(party, PARTY_BIT);
  const writer = new Writer(128).text(owner).u32(storedTtl).u64(renewals).u16(attached).u64(epoch);
  if (renewer !== undefined) writer.text(renewer);
  if (account !== undefined) writer.text(account);
  if (party !== undefined) writer.text(party);
  for (const node of expiredBy) writer.text(node);
  return writer.bytes();
}

function decodeLease(id: number, stored: Uint8Array): Lease {
  const reader = new Reader(stored);
  const [owner, storedTtl, renewals, attached, epoch] = [
    reader.text(),
    reader.u32(),
    reader.u64(),
    reader.u16(),
    reader.u64(),
  ];
  const renewer = storedTtl >= UNORDERED_BIT && { renewer: reader.text() };
  const account = storedTtl % UNORDERED_BIT >= ACCOUNT_BIT && { account: reader.text() };
  const party = storedTtl % ACCOUNT_BIT >= PARTY_BIT && { party: reader.text() };
  const expiredBy: string[] = [];
  while (reader.left > 0) expiredBy.push(reader.text());
  const ttlMs = storedTtl % PARTY_BIT;
  return { id, owner, ttlMs, renewals, attached, expiredBy, epoch, ...renewer, ...account, ...party };
}

/**
 * Stores leases and their attached keys and locks (Spec §14.5). This class never reads a clock: a lease expires only
 * through members' expiry votes in the log.
 */
export class Leases {
  private readonly byId = new Map<number, Lease>();
  private readonly ofOwner = new Map<string, number>();
  /** The leases that were already renewed in the current batch. */
  private readonly renewed = new Set<number>();

  constructor(
    private readonly store: Store,
    private readonly quotas: Quotas,
  ) {
    for (const [storageKey, stored] of store.below(inSpace('lease').bytes())) {
      const lease = decodeLease(new Reader(storageKey.subarray(1)).u64(), stored);
      this.byId.set(lease.id, lease);
      this.count(lease, 1);
    }
  }

  /** All leases, in ascending order of id. */
  get all(): ReadonlyMap<number, Lease> {
    return this.byId;
  }

  /** Returns the lease, or a failure if it does not exist or belongs to another client. */
  own(caller: Caller, id: number): Lease | Failure {
    const lease = this.byId.get(id);
    if (lease === undefined) return fail('LEASE_ENDED', 'no_such_lease', { lease: id });
    const { owner, party } = lease;
    if (isOwner(caller, { id: owner, party })) return lease;
    return owner === caller.id && party !== undefined
      ? fail('NOT_PERMITTED', 'lease_of_other_party', { lease: id, party })
      : fail('NOT_PERMITTED', 'not_lease_owner', { lease: id });
  }

  /** Creates a lease, if the state has room for it and for `moreBytes` that the same request will add. */
  grant(caller: Caller, terms: LeaseTerms, moreBytes = 0): Outcomes['grant'] | Failure {
    const { store } = this;
    const { id: owner, signer, account } = caller;
    const { ttl_ms: ttlMs, unordered = false } = terms;
    if (unordered && (signer === undefined || ttlMs > BOUNDS.unorderedTtlMsMax))
      return fail('INVALID_FIELD', 'unordered_not_allowed', { field: 'unordered', max: BOUNDS.unorderedTtlMsMax });
    const { leases, owner_leases: ofOne } = store.limits;
    if (this.byId.size >= leases) return full('leases', leases);
    const held = this.quotas.heldWithoutKey(caller)?.leases ?? this.ofOwner.get(ownerName(ownerOf(caller))) ?? 0;
    if (held >= ofOne) return full('owner_leases', ofOne);
    const ordered = { id: store.revision + 1, owner, ttlMs, renewals: 0, attached: 0, expiredBy: [], epoch: 0 };
    const renewer = unordered && signer !== undefined && { renewer: signer };
    const lease = { ...ordered, ...renewer, ...(account !== undefined && { account }), ...partyField(caller) };
    const bytes = leaseKey(lease.id).length + encodeLease(lease).length + moreBytes;
    const lack = store.lackOfRoom(bytes) ?? this.quotas.refusal(caller, { bytes, leases: 1 });
    if (lack !== undefined) return lack;
    store.revision++;
    store.accounts.add(accountOf(lease), 'leases', 1);
    this.count(lease, 1);
    this.keep(lease);
    return grantedOf(lease);
  }

  /**
   * Renews the caller's leases and discards the expiry votes for them. A second renewal of a lease in the same batch is
   * skipped. It would have no effect, because members restart their timers only after the batch. Skipping it bounds the
   * work that renewals cause, which no work limit covers.
   */
  renew(caller: Caller, ids: readonly number[]): { readonly ended: readonly number[] } {
    const ended: number[] = [];
    for (const id of ids) {
      const lease = this.byId.get(id);
      if (!ownsLease(caller, lease)) ended.push(id);
      else if (!this.renewed.has(id)) {
        this.renewed.add(id);
        this.keep({ ...lease, renewals: lease.renewals + 1, expiredBy: [] });
      }
    }
    return { ended };
  }

  endBatch(): void {
    this.renewed.clear();
  }

  /** Records a member's expiry vote. Returns true if enough members have now voted. */
  isExpired(committee: Committee, node: string, [id, renewals]: Renewal): boolean {
    const lease = this.byId.get(id);
    if (lease?.renewals !== renewals) return false;
    const votes = withExpiryVote(committee, lease, node);
    if (votes === undefined) return false;
    this.keep({ ...lease, ...votes });
    return lease.renewer === undefined ? hasEnoughExpiryVotes(committee, votes) : hasExpiryQuorum(committee, votes);
  }

  /** Returns a failure if attaching `more` additional keys or locks would exceed the limit for one lease. */
  lackOfRoom({ attached }: Lease, more: number): Failure | undefined {
    return attached + more > BOUNDS.attached ? full('attached', BOUNDS.attached) : undefined;
  }

  /**
   * Returns the data that was stored when the item was attached to the lease, or undefined if the item is not attached.
   * For a lock, the data is the revision at which the lease joined the lock's queue.
   */
  attachmentData(id: number, item: Attached): Uint8Array | undefined {
    return this.store.tree.get(attachmentKey(id, item));
  }

  attach(id: number, item: Attached, data: Uint8Array = NOTHING, account?: Account): void {
    this.store.set(attachmentKey(id, item), data, account);
    this.countAttached(id, 1);
  }

  detach(id: number, item: Attached, account?: Account): void {
    this.store.remove(attachmentKey(id, item), account);
    this.countAttached(id, -1);
  }

  /** Returns the storage keys of all items attached to a lease, in ascending order. */
  attachedTo(id: number): Attached[] {
    const prefix = attachmentKey(id, NOTHING);
    return Array.from(this.store.below(prefix), ([storageKey]) => storageKey.subarray(prefix.length));
  }

  /** Removes a lease. The caller must already have detached its keys and locks. */
  remove(lease: Lease): void {
    const { id, account } = lease;
    this.byId.delete(id);
    this.count(lease, -1);
    this.store.remove(leaseKey(id), account);
    this.store.accounts.add(accountOf({ account }), 'leases', -1);
  }

  private keep(lease: Lease): void {
    this.byId.set(lease.id, lease);
    this.store.set(leaseKey(lease.id), encodeLease(lease), lease.account);
  }

  private countAttached(id: number, more: number): void {
    const lease = this.byId.get(id);
    if (lease !== undefined) this.keep({ ...lease, attached: lease.attached + more });
  }

  private count({ owner: id, party }: Lease, more: number): void {
    const owner = ownerName({ id, party });
    const count = (this.ofOwner.get(owner) ?? 0) + more;
    if (count === 0) this.ofOwner.delete(owner);
    else this.ofOwner.set(owner, count);
  }
}
