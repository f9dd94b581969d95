import type { Comparison, Entry, Step, StepResult } from '@concordat/shared-state';
import type { KeyProof } from './key-proof';
import type { AsyncDisposal } from '../swarm/disposal';

/** The options that every call accepts. */
export interface CallOptions {
  /** The timeout in milliseconds. Default: the `timeoutMs` of `connect`, or 30,000. */
  readonly timeoutMs?: number | undefined;
  /** Aborts the wait for the response. A write may still be executed. */
  readonly signal?: AbortSignal | undefined;
}

/** The options of `state.get`. */
export interface GetOptions extends CallOptions {
  /**
   * The consistency level. `latest`, the default, is linearizable. `any` trusts one member and may be stale. `proven`
   * verifies a Merkle proof against the last stable checkpoint, and requires the genesis.
   */
  readonly read?: 'latest' | 'any' | 'proven' | undefined;
  /** The oldest acceptable revision. The call rejects with `FUTURE_REVISION` if the swarm has not reached it. */
  readonly atLeast?: number | undefined;
}

/** The result of `state.get`. */
export interface KeyAnswer {
  /** The revision of the whole state at the time of the read. */
  readonly revision: number;
  /** The key's entry, or null if the key does not exist. */
  readonly entry: Entry | null;
  /** Present after a `proven` read. Anyone can verify it offline with `verifyKeyProof`. */
  readonly proof?: KeyProof;
}

/** The options of `state.list`. */
export interface ListOptions extends GetOptions {
  /** The consistency level. `latest`, the default, is linearizable. `any` trusts one member and may be stale. */
  readonly read?: 'latest' | 'any' | undefined;
  /** The last key of the previous page. */
  readonly after?: string | undefined;
  /** The maximum number of keys. Default and maximum: 1,000. */
  readonly limit?: number | undefined;
  /** Returns empty values, to save bandwidth. Default: false. */
  readonly keysOnly?: boolean | undefined;
}

/** One page of keys. */
export interface ListAnswer {
  /** The revision of the whole state at the time of the read. */
  readonly revision: number;
  /** The keys, in byte order. */
  readonly entries: readonly Entry[];
  /** True if more keys follow. Pass the last key as `after` to read them. */
  readonly more: boolean;
}

/** The options of `state.put`. `state.create` and `state.update` have all but `ifRevision`. */
export interface PutOptions extends CallOptions {
  /** Writes only if the key was last changed at this revision, or with 0 if it does not exist. */
  readonly ifRevision?: number | undefined;
  /** A lease of this client, or its id. The key is deleted when the lease ends. */
  readonly lease?: number | HeldLease | undefined;
}

/** An atomic transaction: `then` runs if all conditions in `if` are true, and otherwise `else` runs. */
export interface Transaction {
  /** The conditions on keys and locks. Default: none, so that `then` runs. */
  readonly if?: readonly Comparison[];
  /** The steps that run if all conditions are true. */
  readonly then?: readonly Step[];
  /** The steps that run if any condition is false. */
  readonly else?: readonly Step[];
}

/** The result of `state.txn`. */
export interface TransactionAnswer {
  /** The revision of the state after the transaction. */
  readonly revision: number;
  /** True if `then` ran, and false if `else` ran. */
  readonly succeeded: boolean;
  /** One result for each step of the branch that ran. */
  readonly results: readonly StepResult[];
}

/** The options of `state.watch`. `signal` ends the watch. `timeoutMs` applies only to fetching the current revision. */
export interface WatchOptions extends CallOptions {
  /** The revision after which the watch starts. Default: the current revision. */
  readonly after?: number | undefined;
  /** If true, the watch yields only the key or lock with exactly this name. Default: false, so that it is a prefix. */
  readonly exact?: boolean | undefined;
  /** Whether to watch keys or locks. Default: `keys`. */
  readonly of?: 'keys' | 'locks' | undefined;
}

/** A lease that the client renews. `await using` revokes it at the end of the block. */
export interface HeldLease extends AsyncDisposal {
  /** The lease's id. */
  readonly id: number;
  /** Aborts with the StateError `LEASE_ENDED` when the lease is lost or revoked, or the client begins to close. */
  readonly signal: AbortSignal;
  /** Returns the milliseconds for which the lease is certain to remain valid without a renewal, or 0 if it is lost. */
  leftMs(): number;
  /** Ends the lease now, which deletes its keys and releases its locks. It is safe to call twice. */
  revoke(options?: CallOptions): Promise<void>;
}

/**
 * The options for acquiring a lock. `timeoutMs` applies to each request, not to the wait. `signal` aborts the wait, but
 * does not release an acquired lock.
 */
export interface LockOptions extends CallOptions {
  /**
   * The ttl of the lock's lease: how long the lock stays held after its holder dies, in milliseconds. Default: 10,000.
   */
  readonly ttlMs?: number | undefined;
  /**
   * The longest wait in milliseconds, including outages of the swarm. With 0, the call tries once. Default: no limit.
   */
  readonly waitMs?: number | undefined;
  /** A string that other clients can read with `holders`, such as the holder's address. */
  readonly value?: string | undefined;
}

/** An acquired lock, a won election, or one permit of a semaphore. `await using` releases it at the end of the block. */
export interface HeldLock extends AsyncDisposal {
  /** The lock's name. */
  readonly name: string;
  /**
   * A number greater than the fence of every earlier holder. Pass it to the protected resource, which must reject lower
   * fences.
   */
  readonly fence: number;
  /** The id of the lock's lease. */
  readonly lease: number;
  /** Aborts with the StateError `LEASE_ENDED` when the lock is lost or released, or the client begins to close. */
  readonly signal: AbortSignal;
  /** Returns the milliseconds for which the lock is certain to remain held without a renewal, or 0 if it is lost. */
  leftMs(): number;
  /** Releases the lock. It is safe to call twice. */
  release(options?: CallOptions): Promise<void>;
}
