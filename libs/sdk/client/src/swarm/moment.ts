/** The longest timer for a deadline on which safety depends. Timers stop while a machine is suspended. */
export const RESUME_CHECK_MS = 250;
/** A larger difference between the two clocks means that the machine was suspended, or that its wall clock was set. */
const JUMP_MS = 50;

/** A point in time, on both the monotonic clock and the wall clock. Only `ageMs` changes it. */
export interface Moment {
  monotonicMs: number;
  wallMs: number;
}

/** Returns the current time on both clocks. */
export const now = (): Moment => ({ monotonicMs: performance.now(), wallMs: Date.now() });

/**
 * Returns the time since `moment`, using whichever clock shows more elapsed time. Neither clock is reliable alone: the
 * monotonic clock stops while a machine is suspended, and the wall clock can be set back.
 */
export function ageMs(moment: Moment | undefined): number {
  if (moment === undefined) return Infinity;
  const monotonicAgeMs = performance.now() - moment.monotonicMs;
  const wallAgeMs = Date.now() - moment.wallMs;
  // Correct the reading of the clock that lost time. Otherwise, setting the wall clock back could hide a suspension.
  const aheadMs = wallAgeMs - monotonicAgeMs;
  if (aheadMs > JUMP_MS) moment.monotonicMs -= aheadMs;
  if (aheadMs < -JUMP_MS) moment.wallMs += aheadMs;
  return Math.max(monotonicAgeMs, wallAgeMs);
}
