import type { Comparison, Entry, Step, StepResult } from '@concordat/shared-state';
import type { KeyProof } from '../key-proof';

/** What every call takes. */
export interface CallOptions {
  /** Default 30,000. */
  readonly timeoutMs?: number | undefined;
  /** Gives up waiting. A write may be executed all the same. */
  readonly signal?: AbortSignal | undefined;
}

/** How to read a key. */
export interface GetOptions extends CallOptions {
  /** `latest` (default) is linearizable; `any` is one member's word; `proven` is as old as a checkpoint, and needs the genesis. */
  readonly read?: 'latest' | 'any' | 'proven' | undefined;
  /** No answer from before this revision; FUTURE_REVISION if the swarm has not reached it. With it, `read` is `any` by default. */
  readonly atLeast?: number | undefined;
}

/** A key, or that it is absent. */
export interface KeyAnswer {
  /** Of the whole state. */
  readonly revision: number;
  readonly entry: Entry | null;
  /** With `proven`: shows the same to anybody; see `verifyKeyProof`. */
  readonly proof?: KeyProof;
}

/** How to list keys. */
export interface ListOptions extends GetOptions {
  readonly read?: 'latest' | 'any' | undefined;
  /** The last key of the page before. */
  readonly after?: string | undefined;
  /** Default and at most 1,000. */
  readonly limit?: number | undefined;
  /** Leaves the values empty. */
  readonly keysOnly?: boolean | undefined;
}

/** One page of keys. */
export interface ListAnswer {
  readonly revision: number;
  readonly entries: readonly Entry[];
  readonly more: boolean;
}

/** How to write a key. */
export interface PutOptions extends CallOptions {
  /** One of this client's, or its id: the key goes when it ends. */
  readonly lease?: number | HeldLease | undefined;
}

/** `then` runs if all of `if` holds, else `else`. */
export interface Transaction {
  readonly if?: readonly Comparison[];
  readonly then?: readonly Step[];
  readonly else?: readonly Step[];
}

/** What a transaction came to. */
export interface TransactionAnswer {
  readonly revision: number;
  /** True where `then` ran. */
  readonly succeeded: boolean;
  readonly results: readonly StepResult[];
}

/** What to watch. `signal` ends the watch; `timeoutMs` bounds only the question which revision is now. */
export interface WatchOptions extends CallOptions {
  /** The last revision that the caller knows. Default: that of now. */
  readonly after?: number | undefined;
  /** Default `keys`. */
  readonly of?: 'keys' | 'locks' | undefined;
}

/** A lease that the client renews. */
export interface HeldLease {
  readonly id: number;
  /** Aborts when the lease is lost or revoked, with a StateError LEASE_ENDED. */
  readonly signal: AbortSignal;
  /** For how long no honest member can call it expired; 0 once it is lost. */
  leftMs(): number;
  /** Ends it now, with its keys. Twice is the same as once. */
  revoke(options?: CallOptions): Promise<void>;
}

/** How to take a lock. `timeoutMs` bounds each request, not the wait; `signal` ends the wait, not the hold. */
export interface LockOptions extends CallOptions {
  /** The lock is free so long after its holder died. Default 10,000. */
  readonly ttlMs?: number | undefined;
  /** Longest wait, including outages of the swarm; 0 tries once. Default: no end. */
  readonly waitMs?: number | undefined;
  /** What the holder tells others. */
  readonly value?: string | undefined;
}

/** A lock, a won election, or one permit of a semaphore. */
export interface HeldLock {
  readonly name: string;
  /** Above that of each holder before. */
  readonly fence: number;
  /** Id of its lease. */
  readonly lease: number;
  /** Aborts when the lock is lost or released, with a StateError LEASE_ENDED. */
  readonly signal: AbortSignal;
  /** For how long it is held without a further renewal; 0 once it is lost. */
  leftMs(): number;
  /** Twice is the same as once. */
  release(options?: CallOptions): Promise<void>;
}
