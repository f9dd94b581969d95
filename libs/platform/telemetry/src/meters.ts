import { collectDefaultMetrics, Counter, Gauge, Registry } from 'prom-client';
import { ClosedCounter, ClosedGauge } from './closed-counter';
import { LAG_P99, meterEventLoop } from './event-loop-lag';
import { createHistogram } from './histograms';

export interface MeterOptions {
  /** Whether to add process metrics, such as memory, CPU and event-loop lag. Default: true. */
  readonly processMetrics?: boolean;
  /** The interval between samples of the event-loop lag in a busy process, in milliseconds. Default: 100. */
  readonly eventLoopSampleMs?: number;
}

const EVENT_LOOP_SAMPLE_MS = 100;
/** The interval of prom-client's own lag sampler, which is not used and cannot be turned off. */
const UNUSED_SAMPLE_MS = 3_600_000;

/**
 * The default metrics of prom-client that dashboards and alerts use. The others are removed, because they lengthen each
 * scrape and break naming conventions.
 */
export const PROCESS_METRICS: readonly string[] = [
  'process_cpu_user_seconds_total',
  'process_cpu_seconds_total',
  'process_start_time_seconds',
  'process_resident_memory_bytes',
  'process_open_fds',
  'process_max_fds',
  'nodejs_eventloop_lag_seconds',
  LAG_P99,
  'nodejs_heap_size_total_bytes',
  'nodejs_heap_size_used_bytes',
];

function meterProcess(registry: Registry, eventLoopSampleMs: number): void {
  collectDefaultMetrics({ register: registry, eventLoopMonitoringPrecision: UNUSED_SAMPLE_MS });
  for (const { name } of registry.getMetricsAsArray())
    if (name === LAG_P99 || !PROCESS_METRICS.includes(name)) registry.removeSingleMetric(name);
  meterEventLoop(registry, eventLoopSampleMs);
}

/** The factory functions with which a service creates its metrics. */
export type Meters = ReturnType<typeof createMeters>;

/**
 * Returns factory functions that create metrics in `registry`. The global registry of prom-client is never used,
 * because several services may share a process.
 */
export function createMeters(registry: Registry = new Registry(), options: MeterOptions = {}) {
  const { processMetrics = true, eventLoopSampleMs = EVENT_LOOP_SAMPLE_MS } = options;
  const samplers: (() => void)[] = [];
  if (processMetrics) meterProcess(registry, eventLoopSampleMs);
  const registers = [registry];
  return {
    registry,
    counter: (name: string, help: string): Counter => new Counter({ name, help, registers }),
    gauge: (name: string, help: string): Gauge => new Gauge({ name, help, registers }),
    histogram: (name: string, help: string, buckets: number[]) => createHistogram(registry, { name, help, buckets }),
    /** Creates a counter with one label that has a fixed set of values. */
    closed: <Value extends string>(name: string, help: string, label: string, values: readonly Value[]) =>
      new ClosedCounter(registry, { name, help, label, values }),
    /** Creates a gauge with one label that has a fixed set of values. */
    closedGauge: <Value extends string>(name: string, help: string, label: string, values: readonly Value[]) =>
      new ClosedGauge(registry, { name, help, label, values }),
    /** Registers a function to call before each scrape, for gauges that need no updates between scrapes. */
    sampleBeforeScrape: (sampler: () => void): void => void samplers.push(sampler),
    /** Returns the response for `/metrics`. */
    scrape: async (): Promise<{ readonly contentType: string; readonly body: string }> => {
      for (const sampler of samplers) sampler();
      return { contentType: registry.contentType, body: await registry.metrics() };
    },
  };
}
