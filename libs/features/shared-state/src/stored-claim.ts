import { Reader, Writer } from '@concordat/protocol';
import type { Account } from './clients/accounts';
import { attachmentBytes } from './leases';

/**
 * One lease's entry in a lock's queue, as it is stored. The storage key consists of the lock's storage key, a zero
 * byte, and the revision at which the lease joined the queue. The entries of a lock therefore sort in arrival order.
 */
export interface StoredClaim {
  readonly storageKey: Uint8Array;
  readonly lease: number;
  readonly permits: number;
  /** The holder's fencing token, or 0 while the lease is still waiting for the lock. */
  readonly fence: number;
  /** The id of the `lock` request that created the entry. Undefined after an `acquire` request. */
  readonly callId: string | undefined;
  /** The account against which the entry and its attachment count. Undefined for the pool. */
  readonly account: Account | undefined;
  readonly value: Uint8Array;
}

/**
 * Returns a writer that contains the storage key prefix of all entries in the queue of `lock`. The prefix ends with a
 * zero byte, which no lock name may contain, so it cannot match the entries of another lock.
 */
export const queueOf = (lock: Uint8Array): Writer => new Writer(lock.length + 9).raw(lock).u8(0);

/** This bit of the stored permits is set if a call id precedes the value. Protocol 2 never sets it. */
const HAS_CALL_ID = 0x8000;
/** This bit of the stored permits is set if an account follows the fence. */
const HAS_ACCOUNT = 0x4000;

export function encodeClaim({ lease, permits, fence, account, callId, value }: StoredClaim): Uint8Array {
  const flagged = permits | (account === undefined ? 0 : HAS_ACCOUNT) | (callId === undefined ? 0 : HAS_CALL_ID);
  const writer = new Writer(160 + value.length).u64(lease).u16(flagged).u64(fence);
  if (account !== undefined) writer.text(account);
  if (callId !== undefined) writer.text(callId);
  return writer.raw(value).bytes();
}

export function decodeClaim(storageKey: Uint8Array, stored: Uint8Array): StoredClaim {
  const reader = new Reader(stored);
  const lease = reader.u64();
  const flagged = reader.u16();
  return {
    storageKey,
    lease,
    permits: flagged & ~(HAS_ACCOUNT | HAS_CALL_ID),
    fence: reader.u64(),
    account: (flagged & HAS_ACCOUNT) === 0 ? undefined : reader.text(),
    callId: (flagged & HAS_CALL_ID) === 0 ? undefined : reader.text(),
    value: reader.raw(reader.left),
  };
}

/** The fields of a claim that its request determines. */
export type Terms = Pick<StoredClaim, 'permits' | 'account' | 'callId' | 'value'>;

/** Returns the claim of a lease that joins a queue at `revision`. */
export const createClaim = (lock: Uint8Array, revision: number, lease: number, terms: Terms): StoredClaim => ({
  storageKey: queueOf(lock).u64(revision).bytes(),
  lease,
  fence: 0,
  ...terms,
});

/** Returns the number of bytes by which a claim and its attachment to a lease grow the state. */
export function claimBytes(lock: Uint8Array, terms: Terms): number {
  const claim = createClaim(lock, 0, 0, terms);
  return claim.storageKey.length + encodeClaim(claim).length + attachmentBytes(lock) + 8;
}
