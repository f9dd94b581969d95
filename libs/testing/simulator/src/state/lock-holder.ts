import { isFailure, type AtRevision, type Outcomes } from '@concordat/shared-state';
import type { Belief, LocksChecker } from '../checkers/locks';
import type { Random } from '../random';
import type { Acting, StateHandler } from './state-handler';

/** The dependencies of a LockHolder. */
export interface HolderParts {
  readonly handler: StateHandler;
  readonly random: Random;
  readonly locks: LocksChecker;
  readonly publicKey: Uint8Array;
  /** Whether the holder creates its lease with a `lock` request, which needs protocol 3. */
  readonly usesLockRequest: boolean;
  /** Present if the holder's leases are unordered. Returns false if the renewal has to be ordered. */
  readonly sendKeepAlive?: (lease: number, ttlMs: number) => Acting<boolean>;
}

const NAME = 'lock';
/** The interval between lease renewals. */
const RENEW_MS = 120;
/** The fraction of holders that pause until after their lease has expired. */
const PAUSE_RATE = 0.35;
/** The fraction of responses to `lock` that a holder treats as lost. */
const LOST_RATE = 0.25;

/**
 * A client that repeatedly acquires the lock, each time with a new lease. It either releases the lock, or pauses until
 * the lock is lost and then still tries to write.
 */
export class LockHolder {
  private lease = 0;
  private calls = 0;
  private ttlMs = 0;
  private renewAtMs = 0;
  private belief: Belief = { fence: 0, untilMs: 0 };

  constructor(private readonly parts: HolderParts) {}

  *run(): Acting {
    const { handler, random, publicKey } = this.parts;
    for (;;) {
      yield* handler.wait(random.between(1, 60));
      if (this.parts.usesLockRequest) {
        if (yield* this.lock()) yield* this.hold();
        continue;
      }
      if (!(yield* this.grant())) continue;
      if (random.chance(0.5))
        yield* handler.call(publicKey, { op: 'put', key: `l/${this.lease}`, value: '', lease: this.lease });
      if (yield* this.acquire()) yield* this.hold();
    }
  }

  private get isAlive(): boolean {
    return this.parts.handler.nowMs < this.belief.untilMs;
  }

  private get terms(): { ttl_ms: number; unordered?: true } {
    return { ttl_ms: this.ttlMs, ...(this.parts.sendKeepAlive && { unordered: true }) };
  }

  private *grant(): Acting<boolean> {
    const { handler, random, publicKey } = this.parts;
    const askedMs = handler.nowMs;
    this.ttlMs = random.between(500, 550);
    const granted = yield* handler.call(publicKey, { op: 'grant', ...this.terms });
    if (granted === undefined || isFailure(granted)) return false;
    this.keep(granted.lease, askedMs);
    return true;
  }

  /** Requests the lease and the lock together. Without a response, the holder repeats or cancels the request. */
  private *lock(): Acting<boolean> {
    const { handler, random, locks, publicKey } = this.parts;
    const { highestFence, permits } = locks;
    const call = { name: NAME, call_id: `${publicKey.subarray(-8).toHex()}-${++this.calls}` };
    this.ttlMs = random.between(500, 550);
    do {
      const askedMs = handler.nowMs;
      const joined = yield* handler.call(publicKey, { op: 'lock', ...call, ...this.terms, permits });
      if (joined === undefined || random.chance(LOST_RATE)) continue;
      if (isFailure(joined) || joined.lease === null) return false;
      this.keep(joined.lease, askedMs);
      return yield* this.awaitTurn(joined, highestFence);
    } while (random.chance(0.5));
    yield* handler.call(publicKey, { op: 'cancel_lock', ...call });
    return false;
  }

  private keep(lease: number, askedMs: number): void {
    this.lease = lease;
    this.belief = { fence: 0, untilMs: askedMs + this.ttlMs };
    this.renewAtMs = askedMs + RENEW_MS;
  }

  /**
   * Waits one simulation step, and renews the lease if a renewal is due. The holder measures the lease's new lifetime
   * from the moment when it sent the renewal, and not from the response.
   */
  private *keepAlive(): Acting {
    const { handler } = this.parts;
    yield;
    const askedMs = handler.nowMs;
    if (askedMs < this.renewAtMs) return;
    this.renewAtMs = askedMs + RENEW_MS;
    if ((yield* this.renew()) && this.isAlive) this.belief.untilMs = askedMs + this.ttlMs;
  }

  private *renew(): Acting<boolean> {
    const { handler, publicKey, sendKeepAlive } = this.parts;
    if (sendKeepAlive !== undefined && (yield* sendKeepAlive(this.lease, this.ttlMs))) return true;
    const renewed = yield* handler.call(publicKey, { op: 'renew', leases: [this.lease] });
    return renewed !== undefined && !isFailure(renewed) && renewed.ended.length === 0;
  }

  /** Joins the lock's queue, and watches until it gets the lock or loses its lease. */
  private *acquire(): Acting<boolean> {
    const { handler, locks, publicKey } = this.parts;
    const { lease } = this;
    const { highestFence, permits } = locks;
    const queued = yield* handler.call(publicKey, { op: 'acquire', name: NAME, lease, permits });
    if (queued === undefined || isFailure(queued)) return false;
    return yield* this.awaitTurn(queued, highestFence);
  }

  private *awaitTurn(queued: AtRevision & Outcomes['acquire'], highestFence: number): Acting<boolean> {
    const { handler, locks } = this.parts;
    const { lease } = this;
    let { fence, revision: after } = queued;
    while (fence === null && this.isAlive) {
      yield* this.keepAlive();
      const { revision = after, changes = [] } = handler.changes({ of: 'locks', prefix: NAME, after }) ?? {};
      fence = changes.find((change) => change.kind === 'acquired' && change.lease === lease)?.revision ?? null;
      after = revision;
    }
    if (fence === null || !this.isAlive) return false;
    this.belief.fence = fence;
    locks.acquired(this.belief, highestFence, handler.nowMs);
    return true;
  }

  private *hold(): Acting {
    const { handler, random, locks, publicKey } = this.parts;
    const { belief, lease } = this;
    // Keep-alives matter only for a lease that lasts longer than its ttl.
    const holdMsMax = this.parts.sendKeepAlive !== undefined && random.chance(0.5) ? 2 * this.ttlMs : 150;
    for (const untilMs = handler.nowMs + random.between(10, holdMsMax); handler.nowMs < untilMs && this.isAlive;) {
      locks.write(belief, handler.nowMs);
      yield* this.keepAlive();
    }
    if (random.chance(PAUSE_RATE)) {
      yield* handler.wait(this.ttlMs + random.between(50, 300));
      locks.write(belief, handler.nowMs);
      return;
    }
    belief.untilMs = 0;
    yield* handler.call(publicKey, random.chance(0.5) ? { op: 'revoke', lease } : { op: 'release', name: NAME, lease });
  }
}
