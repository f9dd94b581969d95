import type { CallLimits } from './members';
import { StateError } from './state-error';

const ATTEMPT_MIN_MS = 1_000;
/** How much longer than the previous attempt the next one may take. */
const SLOWDOWN = 3;
/**
 * The remaining timeout of a delayed request is rounded down to a multiple of this value. Such requests then have equal
 * timeouts, which lets them share an envelope.
 */
const LEFT_STEP_MS = 100;

/**
 * Returns the time that must remain to send a request that has certainly not been executed so far. An attempt that the
 * timeout cuts short would make the outcome unknown.
 */
export const attemptMinMs = ({ timeoutMs }: CallLimits, previousMs: number): number =>
  Math.min(timeoutMs / 2, Math.max(ATTEMPT_MIN_MS, SLOWDOWN * previousMs));

/** Returns the limits of an attempt that starts now. If possible, it gets the timeout of the `previous` one of its turn. */
export function remainingLimits({ startMs, timeoutMs, signal }: CallLimits, previous?: CallLimits): CallLimits {
  const nowMs = performance.now();
  const leftMs = startMs + timeoutMs - nowMs;
  if (previous !== undefined) {
    const lostMs = startMs + timeoutMs - (previous.startMs + previous.timeoutMs);
    if (lostMs >= 0 && lostMs < leftMs / 8) return { ...previous, signal };
  }
  return { startMs: nowMs, timeoutMs: leftMs - (leftMs % (leftMs > 2 * LEFT_STEP_MS ? LEFT_STEP_MS : 1)), signal };
}

export const noTimeLeft = (): StateError =>
  new StateError(
    'ENVELOPE_FULL',
    'the request was not executed, because it waited too long behind earlier requests: repeat it, or raise timeoutMs',
  );
