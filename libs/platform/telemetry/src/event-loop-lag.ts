// Import the clock and the timer: the sampler never stops, so it must not run on a test's fake timers.
import { createHistogram, performance } from 'node:perf_hooks';
import { setTimeout } from 'node:timers';
import { Gauge, type Registry } from 'prom-client';

export const LAG_P99 = 'nodejs_eventloop_lag_p99_seconds';

/** The shortest interval between samples in an idle process. Each sample wakes the process, which costs CPU time. */
const IDLE_SAMPLE_MS = 1_000;
/** A process is idle if its event loop has worked for less than this share of the time since the last sample. */
const IDLE_UTILIZATION = 0.05;

/** Adds a gauge for the 99th percentile of the time by which a timer fired late, since the previous scrape. */
export function meterEventLoop(registry: Registry, sampleMs: number): void {
  const lagsUs = createHistogram();
  const sampleAfter = (delayMs: number): void => {
    const dueMs = performance.now() + delayMs;
    const before = performance.eventLoopUtilization();
    setTimeout(() => {
      // The histogram accepts only positive integers.
      lagsUs.record(Math.max(1, Math.round((performance.now() - dueMs) * 1e3)));
      const isIdle = performance.eventLoopUtilization(before).utilization < IDLE_UTILIZATION;
      sampleAfter(isIdle ? Math.max(sampleMs, IDLE_SAMPLE_MS) : sampleMs);
    }, delayMs).unref();
  };
  sampleAfter(sampleMs);
  const lag: Gauge = new Gauge({
    name: LAG_P99,
    help: 'The 99th percentile of the recorded event loop delays.',
    registers: [registry],
    collect: () => {
      lag.set(lagsUs.percentile(99) / 1e6);
      lagsUs.reset();
    },
  });
}
