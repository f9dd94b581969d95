import type { Renewal, Timed } from './expiry';
import { BOUNDS } from './limits';

/** A member repeats its expiry vote if the vote is not in the log after this time. */
export const REPEAT_MS = 1000;
/**
 * The number of attached keys and locks at which a member stops adding leases to one expiry request. The limit bounds
 * the work of the request, because all those keys and locks are removed in one step.
 */
const ATTACHED_AT_ONCE = 4096;

/**
 * The id of a lease or ticket, its renewal count, and the milliseconds that this member has counted since the last
 * renewal.
 */
export type Elapsed = readonly [id: number, renewals: number, elapsedMs: number];

interface Running {
  readonly renewals: number;
  /** The time at which the timer started, minus the time counted before a restart. */
  readonly startMs: number;
  endMs: number;
  /** The time at which this member next sends, or repeats, its expiry vote. */
  dueMs: number;
  hasSentVote: boolean;
  readonly isUnordered: boolean;
  /** The highest counter of a keep-alive that has restarted a timer of this lease. */
  counter: number;
}

/**
 * One member's timers for all leases, or for all open tickets (Spec §14.5). The timers use a monotonic clock.
 *
 * A timer starts when the member first sees a renewal, so it never starts before the holder requested that renewal.
 * After a restart, a timer continues from the saved elapsed time and does not count the downtime. A lease may therefore
 * expire late, which is safe, but never early. The timer of an unordered lease is not saved, because a keep-alive may
 * restart it after any save.
 */
export class LeaseClock {
  private readonly running = new Map<number, Running>();
  /**
   * The elapsed times that were saved before a restart, by lease id. They are kept after the first call of `look`,
   * because a member that replays its log first sees older renewals, and only later the renewal to which a saved time
   * belongs.
   */
  private readonly restored: ReadonlyMap<number, Elapsed>;

  /**
   * `restored` contains the times that `elapsed()` returned before a restart. Outdated times are harmless, because a
   * saved time is ignored once the lease has been renewed again.
   */
  constructor(
    private readonly nodeId: string,
    restored: readonly Elapsed[] = [],
  ) {
    this.restored = new Map(restored.map((elapsed) => [elapsed[0], elapsed]));
  }

  /** Returns the elapsed time of each ordered lease that was passed to the last call of `look`. */
  elapsed(nowMs: number): Elapsed[] {
    return [...this.running]
      .filter(([, { isUnordered }]) => !isUnordered)
      .map(([id, { renewals, startMs }]) => [id, renewals, Math.floor(nowMs - startMs)]);
  }

  /**
   * Updates the timers from the current leases, and returns the leases for which this member should send an expiry vote
   * now. `clockMs` is the wall-clock time in milliseconds since 1970, used for items with `endsAt`. Unordered
   * leases are returned only with `withUnordered`.
   */
  look(
    leases: ReadonlyMap<number, Timed>,
    epoch: number,
    nowMs: number,
    clockMs = -Infinity,
    withUnordered = false,
  ): Renewal[] {
    for (const id of this.running.keys()) if (!leases.has(id)) this.running.delete(id);
    const due: Renewal[] = [];
    let attached = 0;
    for (const lease of leases.values()) {
      const running = this.runningOf(lease, nowMs, clockMs);
      if (running.isUnordered && !withUnordered) continue;
      const hasVoted = lease.epoch === epoch && lease.expiredBy.includes(this.nodeId);
      if (nowMs < running.dueMs || hasVoted || due.length >= BOUNDS.leasesAtOnce || attached >= ATTACHED_AT_ONCE)
        continue;
      running.dueMs = nowMs + REPEAT_MS;
      running.hasSentVote = true;
      attached += lease.attached;
      due.push([lease.id, lease.renewals]);
    }
    return due;
  }

  /**
   * Restarts a lease's timer for a keep-alive. Returns false if the keep-alive is outdated, or if this member has voted
   * to expire the lease. A repeated keep-alive is accepted, but restarts nothing.
   */
  extend(lease: Timed, counter: number, nowMs: number): boolean {
    const running = this.runningOf(lease, nowMs, -Infinity);
    if (running.hasSentVote || counter < running.counter) return false;
    if (counter > running.counter) running.dueMs = running.endMs = nowMs + lease.ttlMs;
    running.counter = counter;
    return true;
  }

  /** Restarts the timers of all unordered leases, and forgets the votes for them, which must no longer count. */
  restartUnordered(): void {
    for (const [id, { isUnordered }] of this.running) if (isUnordered) this.running.delete(id);
  }

  /** Returns the milliseconds until this member votes that the lease has expired, unless the lease is renewed first. */
  leftMs({ id, renewals, ttlMs }: Timed, nowMs: number): number {
    const running = this.running.get(id);
    const leftMs = running?.renewals === renewals ? running.endMs - nowMs : ttlMs - this.restoredMs(id, renewals);
    return Math.max(0, Math.ceil(leftMs));
  }

  private restoredMs(id: number, renewals: number): number {
    const [, savedRenewals, elapsedMs = 0] = this.restored.get(id) ?? [];
    return savedRenewals === renewals ? elapsedMs : 0;
  }

  private runningOf(
    { id, renewals, ttlMs, endsAt = Infinity, renewer }: Timed,
    nowMs: number,
    clockMs: number,
  ): Running {
    const known = this.running.get(id);
    if (known?.renewals === renewals) return known;
    const elapsedMs = this.restoredMs(id, renewals);
    const endMs = nowMs + Math.min(ttlMs - elapsedMs, endsAt - clockMs);
    const running = {
      renewals,
      startMs: nowMs - elapsedMs,
      endMs,
      dueMs: endMs,
      hasSentVote: false,
      isUnordered: renewer !== undefined,
      counter: known?.counter ?? 0,
    };
    this.running.set(id, running);
    return running;
  }
}
