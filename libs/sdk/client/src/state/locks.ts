import { BOUNDS } from '@concordat/shared-state';
import { SendWindow } from '../swarm/send-window';
import { pause, PAUSE_MS, underAny } from '../swarm/waiting';
import { type Channel, order, type Outcome } from './channel';
import type { Leases } from './leases';
import { heldLock, isTransient, leaveQueue, type LockCall, timedOut, within } from './lock-call';
import { LockQueue } from './lock-queue';
import { LockRequest, type Started } from './lock-request';
import { checkedRequest, hasCode, invalid } from './state-error';
import type { CallOptions, HeldLease, HeldLock, LockOptions } from './types';

const TTL_MS = 10_000;
/**
 * The limit on concurrent `acquire` requests for one lock. Members read the lock's whole queue for each request. More
 * concurrent requests would exceed the work limit of one envelope, and would delay lease renewals.
 */
const JOINING = { requestsMax: Math.floor(BOUNDS.envelopeSteps / BOUNDS.queue), bytesMax: Infinity, spanMax: Infinity };

/** Removes what an earlier attempt may have left in a lock's queue. */
type Undo = (options: CallOptions) => Promise<unknown>;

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
    checkedRequest({ op: 'grant', ttl_ms: ttlMs });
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
    let { lease, joined } = await this.start(wanted);
    for (let retries = 0; ; retries++) {
      const isFirst = retries === 0;
      try {
        // The first request ignores the deadline, so that a free lock is acquired however short `waitMs` is.
        const fence = await this.fenceOf(wanted, { lease, joined }, isFirst ? undefined : wanted.deadline);
        lease.signal.throwIfAborted();
        this.leases.markHolder(lease.id);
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
      const revoke = { op: 'revoke', lease: lease.id } as const;
      lease = await this.replace(wanted, (options) => order(this.channel, revoke, options), retries);
      joined = undefined;
    }
  }

  /** Gets the first lease of a call. If possible, the same request also acquires the lock or joins its queue. */
  private async start(wanted: LockCall): Promise<Started> {
    const { request, signal } = wanted;
    // The wait for a turn has no timeout. A call that must wait therefore gets a lease first, which fails in an outage.
    if ((this.joining.get(request.name)?.calls ?? 0) >= JOINING.requestsMax)
      return { lease: await this.firstLease(wanted) };
    const { grants } = this;
    const sent = new LockRequest(this.channel, this.leases, this.closing, wanted);
    try {
      const started = await underAny([signal, this.closing], (until) =>
        this.inTurn(request.name, until, () => sent.send(until)),
      );
      this.grants++;
      return started;
    } catch (thrown) {
      const isCancelled = await sent.abandon();
      signal?.throwIfAborted();
      // LEASE_ENDED means that the response took longer than the ttl. Even a call that does not wait then tries again.
      if (isCancelled && hasCode(thrown, 'LEASE_ENDED')) return { lease: await this.firstLease(wanted) };
      const isReachable =
        isCancelled || this.grants !== grants || hasCode(thrown, 'LEASE_ENDED') || hasCode(thrown, 'ENVELOPE_FULL');
      if (!isReachable || !request.queue || !isTransient(thrown)) throw thrown;
      return { lease: await this.replace(wanted, (options) => sent.cancel(options), 0) };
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

  private replace(wanted: LockCall, undo: Undo | undefined, retries: number): Promise<HeldLease> {
    return underAny([wanted.signal, wanted.deadline, this.closing], (signal) =>
      this.grantAgain(wanted, undo, retries, signal),
    );
  }

  private fenceOf(
    wanted: LockCall,
    { lease, joined }: Started,
    joinDeadline: AbortSignal | undefined,
  ): Promise<number> {
    const { request, timeoutMs, signal, deadline } = wanted;
    const acquire = (until: AbortSignal): Promise<Outcome<'acquire'>> =>
      this.inTurn(request.name, until, () =>
        order(this.channel, { ...request, lease: lease.id }, { timeoutMs, signal: until }),
      );
    return underAny([signal, lease.signal, joinDeadline], async (wanting) => {
      const { fence, revision, ahead } = joined ?? (await acquire(wanting));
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
    undo: Undo | undefined,
    retries: number,
    signal: AbortSignal,
  ): Promise<HeldLease> {
    let isRevoked = false;
    for (let failures = retries; ; failures++) {
      await pause(Math.min(PAUSE_MS.first * 2 ** failures, PAUSE_MS.most), signal);
      try {
        if (!isRevoked)
          await undo?.({ timeoutMs, signal }).catch((thrown: unknown) => {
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
    const joining = this.joining.getOrInsertComputed(name, () => ({ window: new SendWindow(JOINING), calls: 0 }));
    joining.calls++;
    try {
      return await joining.window.run({ requests: 1, bytes: 0, timeoutMs: Number.MAX_SAFE_INTEGER, signal }, send);
    } finally {
      if (--joining.calls === 0) this.joining.delete(name);
    }
  }

  private queueOf(name: string): LockQueue {
    return this.queues.getOrInsertComputed(
      name,
      () => new LockQueue(this.channel, name, () => this.queues.delete(name)),
    );
  }
}
