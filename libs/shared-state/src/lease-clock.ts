import type { Timed } from './expiry';
import { BOUNDS } from './limits';
import type { Renewal } from './requests';

/** A member's word that is not in the log after so long is given again. */
const REPEAT_MS = 1000;
/** Keys and locks that go with the leases of one request: they are taken out in one step. */
const ATTACHED_AT_ONCE = 4096;

/** A lease or ticket, the number of its renewals, and the milliseconds that a member has counted since the last one. */
export type Elapsed = readonly [id: number, renewals: number, elapsedMs: number];

interface Running {
  readonly renewals: number;
  /** When the count began, moved back by the time counted before a restart. */
  readonly startMs: number;
  readonly endMs: number;
  /** From when on the member says, or says again, that it has expired. */
  dueMs: number;
}

/**
 * One member's count of the time of each lease, or of each open ticket (Spec §14.5), by a clock that never goes back. It counts from when it first sees a renewal,
 * which is after the holder asked for it. After a restart it continues from the saved elapsed time, and does not count the downtime:
 * late is safe, early is not.
 */
export class LeaseClock {
  private readonly running = new Map<number, Running>();
  /** Kept after the first look: a member that replays its log passes earlier renewals before it reaches the saved one. */
  private readonly restored: ReadonlyMap<number, Elapsed>;

  /** `restored`: what `elapsed` returned before a restart. An old copy is safe, because each count belongs to one renewal. */
  constructor(
    private readonly nodeId: string,
    restored: readonly Elapsed[] = [],
  ) {
    this.restored = new Map(restored.map((elapsed) => [elapsed[0], elapsed]));
  }

  /** The time counted for each lease of the last look. */
  elapsed(nowMs: number): Elapsed[] {
    return Array.from(this.running, ([id, { renewals, startMs }]) => [id, renewals, Math.floor(nowMs - startMs)]);
  }

  /** Looks at the leases as they stand, and returns those that this member is to call expired now. `clockMs`: since 1970, for those with `endsAt`. */
  look(leases: ReadonlyMap<number, Timed>, epoch: number, nowMs: number, clockMs = -Infinity): Renewal[] {
    for (const id of this.running.keys()) if (!leases.has(id)) this.running.delete(id);
    const due: Renewal[] = [];
    let attached = 0;
    for (const lease of leases.values()) {
      const running = this.runningOf(lease, nowMs, clockMs);
      const isSaid = lease.epoch === epoch && lease.expiredBy.includes(this.nodeId);
      if (nowMs < running.dueMs || isSaid || due.length >= BOUNDS.leasesAtOnce || attached >= ATTACHED_AT_ONCE)
        continue;
      running.dueMs = nowMs + REPEAT_MS;
      attached += lease.attached;
      due.push([lease.id, lease.renewals]);
    }
    return due;
  }

  /** Until this member calls the lease expired, unless it is renewed. */
  leftMs({ id, renewals, ttlMs }: Timed, nowMs: number): number {
    const running = this.running.get(id);
    const leftMs = running?.renewals === renewals ? running.endMs - nowMs : ttlMs - this.restoredMs(id, renewals);
    return Math.max(0, Math.ceil(leftMs));
  }

  private restoredMs(id: number, renewals: number): number {
    const [, savedRenewals, elapsedMs = 0] = this.restored.get(id) ?? [];
    return savedRenewals === renewals ? elapsedMs : 0;
  }

  private runningOf({ id, renewals, ttlMs, endsAt = Infinity }: Timed, nowMs: number, clockMs: number): Running {
    const known = this.running.get(id);
    if (known?.renewals === renewals) return known;
    const elapsedMs = this.restoredMs(id, renewals);
    const endMs = nowMs + Math.min(ttlMs - elapsedMs, endsAt - clockMs);
    const running = { renewals, startMs: nowMs - elapsedMs, endMs, dueMs: endMs };
    this.running.set(id, running);
    return running;
  }
}
