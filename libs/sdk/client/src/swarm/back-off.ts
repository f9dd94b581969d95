import { RefusedRequest } from '../ask-members';

/** The time that members name in `Retry-After`. */
const RETRY_AFTER_MS = 1_000;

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
