import { toBase64Url } from '@concordat/protocol';
import { now } from '../swarm/moment';
import { onAbort, unlessAborted } from '../swarm/waiting';
import { type Channel, order, type Outcome } from './channel';
import { type Leases, revocationMs } from './leases';
import { type LockCall, REVOKE_MS, timedOut, within } from './lock-call';
import { hasCode, StateError } from './state-error';
import type { CallOptions, HeldLease } from './types';

/** The lease of a lock call, and its position if it is already in the lock's queue. */
export interface Started {
  readonly lease: HeldLease;
  readonly joined?: Outcome<'acquire'> | undefined;
}

const CALL_ID_BYTES = 16;

/**
 * One `lock` request, which creates a lease and acquires a lock with it (Spec §14.5). Without a response, the client does
 * not know the lease and cannot revoke it. The client then cancels the request by its call id.
 */
export class LockRequest {
  private readonly callId = toBase64Url(globalThis.crypto.getRandomValues(new Uint8Array(CALL_ID_BYTES)));
  /** True while the request may have created, or may still create, a lease that this client does not renew. */
  private isInDoubt = false;
  private cancelling: Promise<void> | undefined;

  constructor(
    private readonly channel: Channel,
    private readonly leases: Leases,
    private readonly closing: AbortSignal,
    private readonly wanted: LockCall,
  ) {}

  /** Sends the request. Call `abandon` if this rejects. */
  async send(signal: AbortSignal): Promise<Started> {
    const { request, ttlMs, timeoutMs } = this.wanted;
    const lock = { ...request, op: 'lock', ...this.leases.termsOf(ttlMs), call_id: this.callId } as const;
    signal.throwIfAborted();
    // `close` waits only for the cancellations that have begun when its signal has aborted.
    const forget = onAbort(this.closing, () => void this.cancelInBackground());
    const askedAt = now();
    this.isInDoubt = true;
    try {
      const joined = await order(this.channel, lock, { timeoutMs, signal });
      signal.throwIfAborted();
      if (joined.lease === null) throw timedOut(request.name, 0);
      const lease = this.leases.adopt({ ...joined, lease: joined.lease }, ttlMs, askedAt);
      if (lease !== undefined) return { lease, joined };
    } catch (thrown) {
      this.isInDoubt = signal.aborted || hasCode(thrown, 'UNKNOWN_OUTCOME');
      throw thrown;
    } finally {
      forget();
    }
    throw new StateError('LEASE_ENDED', `the swarm did not grant a lease within its ttl of ${ttlMs} ms`);
  }

  /** Cancels the request if it may leave a lease. Resolves with true if members confirm that in time. Never rejects. */
  async abandon(): Promise<boolean> {
    if (!this.isInDoubt) return false;
    return within(
      REVOKE_MS,
      () => timedOut(this.wanted.request.name, REVOKE_MS),
      (over) => unlessAborted(this.cancelInBackground(), over),
    ).then(
      () => true,
      () => false,
    );
  }

  /** Resolves once the request has no lease, and can no longer create one. */
  async cancel(options: CallOptions): Promise<void> {
    if (!this.isInDoubt) return;
    const request = { op: 'cancel_lock', name: this.wanted.request.name, call_id: this.callId } as const;
    await order(this.channel, request, options);
    this.isInDoubt = false;
  }

  private cancelInBackground(): Promise<void> {
    if (this.cancelling === undefined) {
      this.cancelling = this.cancel({ timeoutMs: revocationMs(this.wanted.ttlMs) });
      this.leases.finishBeforeClose(this.cancelling);
    }
    return this.cancelling;
  }
}
