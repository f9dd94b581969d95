import { performance } from 'node:perf_hooks';
import { setTimeout as pause } from 'node:timers/promises';

/** The deadline ends a test that hangs. It is far too long to measure speed, so a busy machine does not reach it. */
const DEADLINE_MS = 60_000;
const PAUSE_MAX_MS = 50;

/** @type {typeof import('./until.d.mts').until} */
export async function until(what, probe, deadlineMs = DEADLINE_MS) {
  const endMs = performance.now() + deadlineMs;
  let cause;
  for (let pauseMs = 1; ; pauseMs = Math.min(PAUSE_MAX_MS, pauseMs + 2)) {
    try {
      const found = await probe();
      if (found !== undefined && found !== false) return found;
    } catch (error) {
      cause = error;
    }
    if (performance.now() >= endMs) throw new Error(`timed out after ${deadlineMs} ms waiting for: ${what}`, { cause });
    await pause(pauseMs);
  }
}
