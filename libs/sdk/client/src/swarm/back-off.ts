import { RefusedRequest } from '../ask-members';
import { pause, PAUSE_MS } from './waiting';

/** The time that members name in `Retry-After`. */
const RETRY_AFTER_MS = 1_000;
/** The least time that a repeated call needs, which is the shortest timeout that a gateway accepts. */
const ATTEMPT_MIN_MS = 1_000;

/** Returns whether a member has refused a request, without executing it, because the member has too much work. */
export const isOverload = (thrown: unknown): boolean =>
  thrown instanceof RefusedRequest && thrown.code === 'OVERLOADED';

/**
 * Returns the pause before the next attempt. After an overload, the pause is random, so that refused clients do not
 * return together. It then takes at most a quarter of the remaining time, because the refusal may be a lie.
 */
export function backOffMs(thrown: unknown, usualMs: number, leftMs: number): number {
  if (!isOverload(thrown)) return usualMs;
  return Math.max(usualMs, Math.min(RETRY_AFTER_MS, leftMs / 6) * (1 + Math.random() / 2));
}

/** Repeats a call that members refuse as overloaded. Each attempt after the first receives the remaining time. */
export async function retryOverloads<T>(
  timeoutMs: number,
  signal: AbortSignal | undefined,
  attempt: (leftMs?: number) => Promise<T>,
): Promise<T> {
  const endMs = performance.now() + timeoutMs;
  for (let leftMs: number | undefined; ;) {
    try {
      return await attempt(leftMs);
    } catch (thrown) {
      const pauseMs = backOffMs(thrown, PAUSE_MS.first, endMs - performance.now());
      leftMs = Math.floor(endMs - performance.now() - pauseMs);
      if (!isOverload(thrown) || leftMs < ATTEMPT_MIN_MS) throw thrown;
      await pause(pauseMs, signal);
    }
  }
}
