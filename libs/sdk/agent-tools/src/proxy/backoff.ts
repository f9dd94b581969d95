import { setTimeout as pause } from 'node:timers/promises';
import { type UpstreamError } from './upstream';

/** How long the proxy tries to reach a tool that has begun. */
export const OUTAGE_MS = 10 * 60 * 1000;
const FIRST_MS = 250;
const LONGEST_MS = 4000;

/** The growing pauses between the attempts of one request. */
export class Backoff {
  private failures = 0;
  private endMs: number | undefined;

  /** `limitMs` counts from the first failure. */
  constructor(private readonly limitMs = Infinity) {}

  nextMs({ retryAfterMs }: UpstreamError): number {
    return Math.max(retryAfterMs, Math.min(FIRST_MS * 2 ** this.failures++, LONGEST_MS));
  }

  /** Waits until the next attempt. Rejects with `failure` if that attempt would be too late, or if `signal` aborts. */
  async wait(failure: UpstreamError, signal: AbortSignal): Promise<void> {
    const delayMs = this.nextMs(failure);
    this.endMs ??= performance.now() + this.limitMs;
    if (performance.now() + delayMs > this.endMs) throw failure;
    await pause(delayMs, undefined, { signal }).catch(() => Promise.reject(failure));
  }
}
