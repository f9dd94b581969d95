import { timerMs, underAny } from '../swarm/waiting';
import { type Channel, order } from './channel';
import type { Leases } from './leases';
import { checkedRequest, hasCode, invalid, StateError } from './state-error';
import type { CallOptions, HeldLock, LockOptions } from './types';
import { changesAfter } from './watch';

const TTL_MS = 10_000;
/** How long one who gives up waits to hear that it has left the queue. The revocation goes on without it. */
const LEAVE_MS = 2_000;

interface Acquire {
  readonly op: 'acquire';
  readonly name: string;
  readonly lease: number;
  readonly [field: string]: unknown;
}

const timedOut = (name: string, waitMs: number): StateError =>
  new StateError('LOCK_TIMEOUT', waitMs === 0 ? `${name} is held` : `${name} was not free within ${waitMs} ms`);

/** Aborts a signal after some time, unless the work is done before. */
async function within<T>(ms: number, reason: () => Error, work: (signal: AbortSignal) => Promise<T>): Promise<T> {
  const over = new AbortController();
  const timer = ms === Infinity ? undefined : setTimeout(() => over.abort(reason()), timerMs(Math.max(0, ms)));
  try {
    return await work(over.signal);
  } finally {
    clearTimeout(timer);
  }
}

/** Waits in the queue from a revision on. Rejects with the signal's reason. */
async function fenceAfter(channel: Channel, request: Acquire, revision: number, options: CallOptions): Promise<number> {
  const { name, lease } = request;
  for (let after = revision; ;) {
    try {
      for await (const change of changesAfter(channel, { of: 'locks', prefix: name, after }, [options.signal]))
        if (change.kind === 'acquired' && change.key === name && change.lease === lease) return change.revision;
    } catch (thrown) {
      if (!hasCode(thrown, 'COMPACTED')) throw thrown;
    }
    options.signal?.throwIfAborted();
    // Its turn may have come among the changes that are gone. Asking again keeps its place.
    const standing = await order(channel, request, options);
    if (standing.fence !== null) return standing.fence;
    after = standing.revision;
  }
}

/** Takes one of a lock's permits with a lease of its own. Whoever fails leaves the queue. */
export async function takeLock(
  { channel, leases }: { readonly channel: Channel; readonly leases: Leases },
  name: string,
  permits: number,
  { ttlMs = TTL_MS, waitMs = Infinity, value, timeoutMs, signal }: LockOptions,
): Promise<HeldLock> {
  if (typeof waitMs !== 'number' || !(waitMs >= 0)) throw invalid('waitMs', 'must be a number from 0 on');
  const untilMs = performance.now() + waitMs;
  const wanted = { op: 'acquire', name, permits, value, queue: waitMs > 0 } as const;
  checkedRequest({ ...wanted, lease: 1 });
  const lease = await leases.grant(ttlMs, { timeoutMs, signal });
  const request = { ...wanted, lease: lease.id };
  try {
    const fence = await underAny([signal, lease.signal], async (wanting) => {
      const joined = await order(channel, request, { timeoutMs, signal: wanting });
      if (joined.fence !== null) return joined.fence;
      if (waitMs === 0) throw timedOut(name, waitMs);
      const wait = (over: AbortSignal): Promise<number> =>
        underAny([wanting, over], (waiting) =>
          fenceAfter(channel, request, joined.revision, { timeoutMs, signal: waiting }),
        );
      return within(untilMs - performance.now(), () => timedOut(name, waitMs), wait);
    });
    lease.signal.throwIfAborted();
    return {
      name,
      fence,
      lease: lease.id,
      get signal() {
        return lease.signal;
      },
      leftMs: () => lease.leftMs(),
      release: (options) => lease.revoke(options),
    };
  } catch (thrown) {
    // Where that fails, the lease ends by itself: nobody renews it.
    await within(
      LEAVE_MS,
      () => timedOut(name, LEAVE_MS),
      (over) => lease.revoke({ signal: over }),
    ).catch(() => undefined);
    throw thrown;
  }
}
