import { createHistogram } from 'node:perf_hooks';
import { errorMessage } from '@concordat/protocol';

/** A benchmark client that sends one envelope at a time. */
export interface LoadClient {
  /**
   * Sends one envelope. Resolves with the number of requests in it when all are decided, and rejects with an Error
   * otherwise.
   */
  send(): Promise<number>;
}

/** The result of one benchmark run. */
export interface LoadResult {
  /** The number of requests that were acknowledged as decided before the run ended. */
  readonly decided: number;
  readonly elapsedMs: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  /** The number of envelopes that were not decided, by reason. */
  readonly failures: Readonly<Record<string, number>>;
}

/** The clock and the sleep function of a run. Tests pass fakes. */
export interface LoadClock {
  readonly nowMs: () => number;
  readonly pause: (ms: number) => Promise<unknown>;
}

/** The time that a client waits after a failure before it sends its next envelope. */
const BACKOFF_MS = 20;
const MICROSECONDS = 1_000;

/**
 * Runs the clients for `durationMs`. Each client sends its next envelope when the previous one is decided. Resolves
 * after the last response, but does not count decisions that arrive after `durationMs`.
 */
export async function runClosedLoop(
  clients: readonly LoadClient[],
  durationMs: number,
  clock: LoadClock,
): Promise<LoadResult> {
  const histogram = createHistogram();
  const failures: Record<string, number> = {};
  const endMs = clock.nowMs() + durationMs;
  let decided = 0;
  const loop = async (client: LoadClient): Promise<void> => {
    for (let startMs = clock.nowMs(); startMs < endMs; startMs = clock.nowMs()) {
      try {
        const count = await client.send();
        const nowMs = clock.nowMs();
        if (nowMs > endMs) return;
        decided += count;
        histogram.record(Math.max(1, Math.round((nowMs - startMs) * MICROSECONDS)));
      } catch (thrown) {
        const reason = errorMessage(thrown);
        failures[reason] = (failures[reason] ?? 0) + 1;
        await clock.pause(BACKOFF_MS);
      }
    }
  };
  await Promise.all(clients.map(loop));
  const at = (percentile: number): number => histogram.percentile(percentile) / MICROSECONDS;
  return { decided, elapsedMs: durationMs, p50Ms: at(50), p99Ms: at(99), failures };
}
