import { compareKey } from '@concordat/page-tree';
import { invariant, utf8Bytes, utf8Text, Writer } from '@concordat/protocol';
import { CancelledCalls } from './cancelled-calls';
import { encodeHolder } from './history';
import { inSpace, later, storageKeyOf } from './layout';
import { grantedOf, ownsLease, type Lease } from './leases';
import { BOUNDS } from './limits';
import type { Caller } from './namespaces';
import type { Parts } from './parts';
import type { Acquire, CancelLock, Lock } from './requests';
import { fail, full, isFailure, type Claim, type Failure, type LockState, type Outcomes } from './results';
import { storageRange } from './scopes/key-ranges';
import type { Scope } from './scopes/scope';
import {
  claimBytes,
  createClaim,
  decodeClaim,
  encodeClaim,
  queueOf,
  type StoredClaim,
  type Terms,
} from './stored-claim';

/**
 * Implements locks, elections and semaphores. Each is a queue of leases in which the first `permits` leases are the
 * holders (Spec §14.5).
 */
export class Locks {
  private readonly cancelled: CancelledCalls;

  constructor(private readonly parts: Parts) {
    this.cancelled = new CancelledCalls(parts.store);
  }

  /** Acquires the lock or joins its queue. Repeating the request with the same lease is idempotent. */
  acquire(
    caller: Caller,
    { name, lease: id, permits = 1, value = '', queue = true }: Acquire,
  ): Outcomes['acquire'] | Failure {
    const { store, leases, namespaces, quotas } = this.parts;
    const lease = namespaces.refusal(caller, name) ?? leases.own(caller, id);
    if (isFailure(lease)) return lease;
    const lock = storageKeyOf('queue', name);
    const claims = this.claims(lock);
    const conflict = conflictOf(name, claims, permits);
    if (conflict !== undefined) return conflict;
    const index = claims.findIndex((claim) => claim.lease === id);
    if (index >= 0) return acquireOutcome(claims[index]?.fence ?? 0, index - permits);
    if (claims.length >= permits && !queue) return { fence: null, ahead: null };
    if (claims.length >= BOUNDS.queue) return full('queue', BOUNDS.queue);
    const terms = { permits, account: caller.account, callId: undefined, value: utf8Bytes(value) };
    const bytes = claimBytes(lock, terms);
    return (
      leases.lackOfRoom(lease, 1) ??
      store.lackOfRoom(bytes) ??
      quotas.refusal(caller, { bytes }) ??
      this.join(lock, claims, id, terms)
    );
  }

  /** Creates a lease that acquires the lock or joins its queue. A repeated request renews and returns the same lease. */
  lock(caller: Caller, request: Lock): Outcomes['lock'] | Failure {
    const { name, call_id: callId, permits = 1, value = '', queue = true } = request;
    const { leases, namespaces } = this.parts;
    const forbidden = namespaces.refusal(caller, name);
    if (forbidden !== undefined) return forbidden;
    if (this.cancelled.has(caller, callId)) return fail('LEASE_ENDED', 'lock_call_cancelled', { call_id: callId });
    const lock = storageKeyOf('queue', name);
    const claims = this.claims(lock);
    const conflict = conflictOf(name, claims, permits);
    if (conflict !== undefined) return conflict;
    const earlier = this.claimOfCall(claims, caller, callId);
    if (earlier !== undefined) {
      // The caller cannot know which copy created the lease, so it must be able to count the ttl from this one.
      leases.renew(caller, [earlier.lease]);
      const lease = leases.all.get(earlier.lease) as Lease;
      return { ...grantedOf(lease), ...acquireOutcome(earlier.fence, claims.indexOf(earlier) - permits) };
    }
    if (claims.length >= permits && !queue) return { lease: null, fence: null, ahead: null };
    if (claims.length >= BOUNDS.queue) return full('queue', BOUNDS.queue);
    const terms = { permits, account: caller.account, callId, value: utf8Bytes(value) };
    const granted = leases.grant(caller, request, claimBytes(lock, terms));
    return isFailure(granted) ? granted : { ...granted, ...this.join(lock, claims, granted.lease, terms) };
  }

  /** Makes later copies of a `lock` request fail. Returns the lease that an earlier copy created, which must be ended. */
  cancel(caller: Caller, { name, call_id: callId }: CancelLock): Lease | undefined {
    this.cancelled.add(caller, callId);
    const claim = this.claimOfCall(this.claims(storageKeyOf('queue', name)), caller, callId);
    return claim && this.parts.leases.all.get(claim.lease);
  }

  /** Releases a lock, or removes a waiting lease from the lock's queue. */
  release(caller: Caller, name: string, id: number): Outcomes['release'] | Failure {
    const { store, leases } = this.parts;
    const lease = leases.own(caller, id);
    if (isFailure(lease)) return lease;
    const lock = storageKeyOf('queue', name);
    if (leases.attachmentData(id, lock) === undefined) return { released: false };
    store.revision++;
    this.removeClaim(lock, id);
    return { released: true };
  }

  /**
   * Removes a lease from a lock's queue at the current revision. If the lease held the lock, the first waiter becomes a
   * holder.
   */
  removeClaim(lock: Uint8Array, id: number): void {
    const { store, leases, history } = this.parts;
    const claim = this.claimOf(lock, id);
    invariant(claim !== undefined, 'a lock that is attached to a lease must have a claim of that lease in its queue');
    leases.detach(id, lock, claim.account);
    store.remove(claim.storageKey, claim.account);
    if (claim.fence === 0) return;
    history.record('released', lock.subarray(1), encodeHolder(id, claim.value));
    const next = this.claims(lock, claim.permits).find(({ fence }) => fence === 0);
    if (next !== undefined) this.grantTo(lock, next);
  }

  /** Returns true if a current holder of the lock has the given fence. */
  isHeld(name: string, fence: number): boolean {
    return this.claims(storageKeyOf('queue', name), BOUNDS.permits).some((claim) => claim.fence === fence);
  }

  /**
   * Returns the fence with which a lease holds a lock, 0 if the lease is waiting, or undefined if it is not in the
   * queue.
   */
  fenceOf(name: string, id: number): number | undefined {
    return this.claimOf(storageKeyOf('queue', name), id)?.fence;
  }

  /** Returns the holders' fences by lease id, without reading the waiters. */
  fences(name: string): ReadonlyMap<number, number> {
    const lock = storageKeyOf('queue', name);
    const holders = this.claims(lock, this.claims(lock, 1)[0]?.permits ?? 1);
    return new Map(holders.map(({ lease, fence }) => [lease, fence]));
  }

  state(name: string): LockState {
    const claims = this.claims(storageKeyOf('queue', name));
    const permits = claims[0]?.permits ?? 0;
    const [holders, waiters] = [claims.slice(0, permits), claims.slice(permits)];
    const shown = (some: readonly StoredClaim[]): Claim[] =>
      some.slice(0, BOUNDS.queueShown).map((claim) => this.toClaim(claim));
    return {
      name,
      permits,
      held: holders.length,
      waiting: waiters.length,
      holders: shown(holders),
      waiters: shown(waiters),
    };
  }

  /** Yields the names of held locks in the scope that have the prefix and sort after `after`, in ascending order. */
  *names(scope: Scope, prefix: string, after = ''): Generator<string> {
    const { store } = this.parts;
    const all = storageKeyOf('queue', prefix);
    for (const range of scope.ranges(prefix)) {
      const bounds = storageRange('queue', range);
      // In the storage keys of a lock's queue, the byte 0 follows the lock name. Seeking to the name followed by the
      // byte 1 therefore skips the whole queue.
      for (let from = later(bounds.from, storageKeyOf('queue', `${after}\u0001`)); ;) {
        const [first] = store.below(all, from);
        if (first === undefined || compareKey(first[0], bounds.to) >= 0) break;
        const name = first[0].subarray(1, -9);
        yield utf8Text(name);
        from = inSpace('queue').raw(name).u8(1).bytes();
      }
    }
  }

  /** Appends a lease to the queue `claims`, at a new revision. */
  private join(lock: Uint8Array, claims: readonly StoredClaim[], lease: number, terms: Terms): Outcomes['acquire'] {
    const { store, leases } = this.parts;
    const { permits } = terms;
    const revision = ++store.revision;
    const claim = createClaim(lock, revision, lease, terms);
    leases.attach(lease, lock, new Writer(8).u64(revision).bytes(), claim.account);
    if (claims.length < permits) this.grantTo(lock, claim);
    else store.set(claim.storageKey, encodeClaim(claim), claim.account);
    return acquireOutcome(claims.length < permits ? revision : 0, claims.length - permits);
  }

  /** Call ids are visible in the log, so they identify a claim only together with its owner. */
  private claimOfCall(claims: readonly StoredClaim[], caller: Caller, callId: string): StoredClaim | undefined {
    const { all } = this.parts.leases;
    return claims.find((claim) => claim.callId === callId && ownsLease(caller, all.get(claim.lease)));
  }

  private grantTo(lock: Uint8Array, claim: StoredClaim): void {
    const { store, history } = this.parts;
    store.set(claim.storageKey, encodeClaim({ ...claim, fence: store.revision }), claim.account);
    history.record('acquired', lock.subarray(1), encodeHolder(claim.lease, claim.value));
  }

  private claimOf(lock: Uint8Array, id: number): StoredClaim | undefined {
    const arrival = this.parts.leases.attachmentData(id, lock);
    const storageKey = arrival && queueOf(lock).raw(arrival).bytes();
    const stored = storageKey && this.parts.store.tree.get(storageKey);
    return storageKey && stored && decodeClaim(storageKey, stored);
  }

  private claims(lock: Uint8Array, most = Infinity): StoredClaim[] {
    const claims: StoredClaim[] = [];
    for (const [storageKey, stored] of this.parts.store.below(queueOf(lock).bytes()))
      if (claims.push(decodeClaim(storageKey, stored)) >= most) break;
    return claims;
  }

  private toClaim({ lease, fence, value }: StoredClaim): Claim {
    const owner = this.parts.leases.all.get(lease)?.owner ?? '';
    return { lease, owner, value: utf8Text(value), fence: fence === 0 ? null : fence };
  }
}

const acquireOutcome = (fence: number, ahead: number): Outcomes['acquire'] =>
  fence === 0 ? { fence: null, ahead } : { fence, ahead: null };

function conflictOf(name: string, claims: readonly StoredClaim[], permits: number): Failure | undefined {
  const theirs = claims[0]?.permits ?? permits;
  return theirs === permits
    ? undefined
    : fail('CONFLICT', 'permits_differ', { name, held: theirs, requested: permits });
}
