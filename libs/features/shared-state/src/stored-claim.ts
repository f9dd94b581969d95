import { Reader, Writer } from '@concordat/protocol';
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
  readonly value: Uint8Array;
}

/**
 * Returns a writer that contains the storage key prefix of all entries in the queue of `lock`. The prefix ends with a
 * zero byte, which no lock name may contain, so it cannot match the entries of another lock.
 */
export const queueOf = (lock: Uint8Array): Writer => new Writer(lock.length + 9).raw(lock).u8(0);

/** This bit of the stored permits is set if a call id precedes the value. Protocol 2 never sets it. */
const HAS_CALL_ID = 0x8000;

export function encodeClaim({ lease, permits, fence, callId, value }: StoredClaim): Uint8Array {
  const writer = new Writer(96 + value.length).u64(lease);
  if (callId === undefined) writer.u16(permits).u64(fence);
  else
    writer
      .u16(permits | HAS_CALL_ID)
      .u64(fence)
      .text(callId);
  return writer.raw(value).bytes();
}

export function decodeClaim(storageKey: Uint8Array, stored: Uint8Array): StoredClaim {
  const reader = new Reader(stored);
  const lease = reader.u64();
  const flagged = reader.u16();
  return {
    storageKey,
    lease,
    permits: flagged & ~HAS_CALL_ID,
    fence: reader.u64(),
    callId: (flagged & HAS_CALL_ID) === 0 ? undefined : reader.text(),
    value: reader.raw(reader.left),
  };
}

/** The fields of a claim that its request determines. */
export type Terms = Pick<StoredClaim, 'permits' | 'callId' | 'value'>;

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
