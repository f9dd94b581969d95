import { RefusedRequest } from '../ask-members';
import { checkOptions } from '../options/check-options';
import { disposal } from '../swarm/disposal';
import { isTemporary, UnprovenError } from '../swarm/errors';
import { isDeniedWrite } from '../swarm/links/access-refusals';
import { setLongTimer } from '../swarm/waiting';
import { isDiskFull } from '../swarm/write-outcome';
import { callOptionsOf } from './channel';
import { hasCode, StateError, type StateErrorCode } from './state-error';
import type { HeldLease, HeldLock } from './types';

/** How long a failed lock call waits for its lease to be revoked. The revocation then continues in the background. */
export const REVOKE_MS = 2_000;
const TRANSIENT: readonly StateErrorCode[] = ['LEASE_ENDED', 'UNKNOWN_OUTCOME', 'ENVELOPE_FULL'];

/** The parameters of one call of `Locks.take`. */
export interface LockCall {
  readonly request: { readonly op: 'acquire'; readonly name: string; readonly queue: boolean };
  readonly ttlMs: number;
  readonly timeoutMs: number | undefined;
  /** The caller's abort signal. */
  readonly signal: AbortSignal | undefined;
  /** Aborts with LOCK_TIMEOUT after `waitMs`. */
  readonly deadline: AbortSignal;
}

export const timedOut = (name: string, waitMs: number): StateError =>
  new StateError(
    'LOCK_TIMEOUT',
    waitMs === 0 ? `the lock "${name}" is already held` : `the lock "${name}" was not free within ${waitMs} ms`,
  );

/** Returns whether an outage or an overload may have caused the failure. */
export const isTransient = (thrown: unknown): boolean =>
  !isDiskFull(thrown) &&
  !isDeniedWrite(thrown) &&
  (isTemporary(thrown) ||
    thrown instanceof UnprovenError ||
    (thrown instanceof RefusedRequest && thrown.status >= 500) ||
    TRANSIENT.some((code) => hasCode(thrown, code)));

/** Runs `work` with a signal that aborts with `reason()` after `ms` milliseconds. */
export async function within<T>(
  ms: number,
  reason: () => Error,
  work: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const over = new AbortController();
  const cancel = setLongTimer(() => over.abort(reason()), Math.max(0, ms));
  try {
    return await work(over.signal);
  } finally {
    cancel();
  }
}

export const heldLock = (name: string, fence: number, lease: HeldLease): HeldLock => ({
  name,
  fence,
  lease: lease.id,
  get signal() {
    return lease.signal;
  },
  leftMs: () => lease.leftMs(),
  async release(options = {}, ...surplus: []) {
    checkOptions('lock.release', options, surplus);
    return lease.revoke(callOptionsOf(options));
  },
  ...disposal(() => lease.revoke().catch(() => undefined)),
});

/** Revokes a waiter's lease and ignores errors. The client no longer renews the lease, so it expires anyway. */
export const leaveQueue = (name: string, lease: HeldLease): Promise<void> =>
  within(
    REVOKE_MS,
    () => timedOut(name, REVOKE_MS),
    (over) => lease.revoke({ signal: over }),
  ).catch(() => undefined);
