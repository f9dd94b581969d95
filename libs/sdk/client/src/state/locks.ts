import { BOUNDS } from '@concordat/shared-state';
import { RefusedRequest } from '../ask-members';
import { disposal } from '../swarm/disposal';
import { isTemporary, UnprovenError } from '../swarm/errors';
import { SendWindow } from '../swarm/send-window';
import { pause, PAUSE_MS, timerMs, underAny } from '../swarm/waiting';
import { type Channel, order, type Outcome } from './channel';
import type { Leases } from './leases';
import { LockQueue } from './lock-queue';
import { checkedRequest, hasCode, invalid, StateError, type StateErrorCode } from './state-error';
import type { HeldLease, HeldLock, LockOptions } from './types';

const TTL_MS = 10_000;
/** How long a failed lock call waits for its lease to be revoked. The revocation then continues in the background. */
const REVOKE_MS = 2_000;
/**
 * The limit on concurrent `acquire` requests for one lock. Members read the lock's whole queue for each request. More
 * concurrent requests would exceed the work limit of one envelope, and would delay lease renewals.
 */
const JOINING = { requestsMax: Math.floor(BOUNDS.envelopeSteps / BOUNDS.queue), bytesMax: Infinity, spanMax: Infinity };
const TRANSIENT: readonly StateErrorCode[] = ['LEASE_ENDED', 'UNKNOWN_OUTCOME', 'ENVELOPE_FULL'];

/** The parameters of one call of `Locks.take`. */
interface LockCall {
  readonly request: { readonly op: 'acquire'; readonly name: string; readonly queue: boolean };
  readonly ttlMs: number;
  readonly timeoutMs: number | undefined;
  /** The caller's abort signal. */
  readonly signal: AbortSignal | undefined;
  /** Aborts with LOCK_TIMEOUT after `waitMs`. */
  readonly deadline: AbortSignal;
}

const timedOut = (name: string, waitMs: number): StateError =>
  new StateError(
    'LOCK_TIMEOUT',
    waitMs === 0 ? `the lock "${name}" is already held` : `the lock "${name}" was not free within ${waitMs} ms`,
  );

/** Returns whether an outage or an overload may have caused the failure. */
const isTransient = (thrown: unknown): boolean =>
  isTemporary(thrown) ||
  thrown instanceof UnprovenError ||
  (thrown instanceof RefusedRequest && thrown.status >= 500) ||
  TRANSIENT.some((code) => hasCode(thrown, code));

/** Runs `work` with a signal that aborts with `reason()` after `ms` milliseconds. */
async function within<T>(ms: number, reason: () => Error, work: (signal: AbortSignal) => Promise<T>): Promise<T> {
  const over = new AbortController();
  const timer = ms === Infinity ? undefined : setTimeout(() => over.abort(reason()), timerMs(Math.max(0, ms)));
  try {
    return await work(over.signal);
  } finally {
    clearTimeout(timer);
  }
}

/** Acquires locks, elections and semaphores for one client. */
export class Locks {
  private readonly queues = new Map<string, LockQueue>();
  private readonly joining = new Map<string, { readonly window: SendWindow; calls: number }>();
  /** The number of lock calls that got a lease at the first attempt. An increase shows that the swarm is reachable. */
  private grants = 0;

  constructor(
    private readonly channel: Channel,
    private readonly leases: Leases,
    private readonly closing: AbortSignal,
  ) {}

  /** Acquires one of a lock's permits with a new lease. If the call fails, it removes the lease from the queue. */
  async take(name: string, permits: number, options: LockOptions): Promise<HeldLock> {
    const { ttlMs = TTL_MS, waitMs = Infinity, value, timeoutMs, signal } = options;
    if (typeof waitMs !== 'number' || !(waitMs >= 0)) throw invalid('waitMs', 'must be a non-negative number');
    const request = { op: 'acquire', name, permits, value, queue: waitMs > 0 } as const;
    checkedRequest({ ...request, lease: 1 });
    return within(
      waitMs,
      () => timedOut(name, waitMs),
      (deadline) => this.hold({ request, ttlMs, timeoutMs, signal, deadline }),
    );
  }

  /**
   * Waits for the lock. If the lease is lost during the wait, this method queues again with a new lease. That is safe
   * because the caller has not held the lock yet.
   */
  private async hold(wanted: LockCall): Promise<HeldLock> {
    const { request, signal } = wanted;
    let lease = await this.firstLease(wanted);
    for (let retries = 0; ; retries++) {
      const isFirst = retries === 0;
      try {
        // The first request ignores the deadline, so that a free lock is acquired however short `waitMs` is.
        const fence = await this.fenceOf(wanted, lease, isFirst ? undefined : wanted.deadline);
        lease.signal.throwIfAborted();
        return heldLock(request.name, fence, lease);
      } catch (thrown) {
        // STATE_FULL can be temporary on a retry: just after an outage, abandoned leases still count against the limits
        // until they expire.
        const mayRetry = isTransient(thrown) || (!isFirst && hasCode(thrown, 'STATE_FULL'));
        if (!mayRetry || !request.queue || signal?.aborted === true || this.closing.aborted) {
          await leaveQueue(request.name, lease);
          throw thrown;
        }
      }
      // Stop renewing the old lease. Errors can be ignored here, because `replace` retries the revocation until members
      // confirm it.
      lease.revoke().catch(() => undefined);
      lease = await this.replace(wanted, lease.id, retries);
    }
  }

  /**
   * Requests the first lease of a lock call. A failure is normally not retried, because the swarm's address may be
   * wrong. The exception is when other calls got leases in the meantime: the swarm is then reachable but overloaded, so
   * the request is retried.
   */
  private async firstLease(wanted: LockCall): Promise<HeldLease> {
    const { request, ttlMs, timeoutMs, signal } = wanted;
    const { grants } = this;
    try {
      const lease = await this.leases.grant(ttlMs, { timeoutMs, signal });
      this.grants++;
      return lease;
    } catch (thrown) {
      if (this.grants === grants || !request.queue || !isTransient(thrown)) throw thrown;
      return this.replace(wanted, undefined, 0);
    }
  }

  private replace(wanted: LockCall, lost: number | undefined, retries: number): Promise<HeldLease> {
    return underAny([wanted.signal, wanted.deadline, this.closing], (signal) =>
      this.grantAgain(wanted, lost, retries, signal),
    );
  }

  private fenceOf(wanted: LockCall, lease: HeldLease, joinDeadline: AbortSignal | undefined): Promise<number> {
    const { request, timeoutMs, signal, deadline } = wanted;
    const acquire = (until: AbortSignal): Promise<Outcome<'acquire'>> =>
      this.inTurn(request.name, until, () =>
        order(this.channel, { ...request, lease: lease.id }, { timeoutMs, signal: until }),
      );
    return underAny([signal, lease.signal, joinDeadline], async (wanting) => {
      const { fence, revision, ahead } = await acquire(wanting);
      if (fence !== null) return fence;
      if (!request.queue) throw timedOut(request.name, 0);
      return underAny([wanting, deadline], (waiting) => {
        const queued = { lease: lease.id, revision, ahead: ahead ?? 0, acquire: () => acquire(waiting) };
        return this.queueOf(request.name).fenceOf(queued, waiting);
      });
    });
  }

  /**
   * Requests a new lease, and retries until members respond. It first revokes the lost lease, which could otherwise
   * block the lock's queue for one ttl.
   */
  private async grantAgain(
    { ttlMs, timeoutMs }: LockCall,
    lost: number | undefined,
    retries: number,
    signal: AbortSignal,
  ): Promise<HeldLease> {
    let isRevoked = lost === undefined;
    for (let failures = retries; ; failures++) {
      await pause(Math.min(PAUSE_MS.first * 2 ** failures, PAUSE_MS.most), signal);
      try {
        if (!isRevoked)
          await order(this.channel, { op: 'revoke', lease: lost }, { timeoutMs, signal }).catch((thrown: unknown) => {
            if (!hasCode(thrown, 'LEASE_ENDED')) throw thrown;
          });
        isRevoked = true;
        return await this.leases.grant(ttlMs, { timeoutMs, signal });
      } catch (thrown) {
        signal.throwIfAborted();
        if (!isTransient(thrown) && !hasCode(thrown, 'STATE_FULL')) throw thrown;
      }
    }
  }

  private async inTurn<T>(name: string, signal: AbortSignal, send: () => Promise<T>): Promise<T> {
    const joining = this.joining.get(name) ?? { window: new SendWindow(JOINING), calls: 0 };
    this.joining.set(name, joining);
    joining.calls++;
    try {
      return await joining.window.run({ requests: 1, bytes: 0, timeoutMs: Number.MAX_SAFE_INTEGER, signal }, send);
    } finally {
      if (--joining.calls === 0) this.joining.delete(name);
    }
  }

  private queueOf(name: string): LockQueue {
    const queue = this.queues.get(name) ?? new LockQueue(this.channel, name, () => this.queues.delete(name));
    this.queues.set(name, queue);
    return queue;
  }
}

const heldLock = (name: string, fence: number, lease: HeldLease): HeldLock => ({
  name,
  fence,
  lease: lease.id,
  get signal() {
    return lease.signal;
  },
  leftMs: () => lease.leftMs(),
  release: (options) => lease.revoke(options),
  ...disposal(() => lease.revoke().catch(() => undefined)),
});

/** Revokes a waiter's lease and ignores errors. The client no longer renews the lease, so it expires anyway. */
const leaveQueue = (name: string, lease: HeldLease): Promise<void> =>
  within(
    REVOKE_MS,
    () => timedOut(name, REVOKE_MS),
    (over) => lease.revoke({ signal: over }),
  ).catch(() => undefined);
