import { collectDefaultMetrics, Counter, Gauge, Registry } from 'prom-client';
import { ClosedCounter, ClosedGauge } from './closed-counter';
import { createHistogram } from './histograms';

/** Options of createMeters. */
export interface MeterOptions {
  /** Whether to add the process's own metrics: memory, CPU, event-loop lag, garbage collection. Default true. */
  readonly processMetrics?: boolean;
  /** Milliseconds between two looks at the event loop's lag, each of which wakes the process. Default 10. */
  readonly eventLoopSampleMs?: number;
}

const EVENT_LOOP_SAMPLE_MS = 10;

/** Of what prom-client tells of a process: what a dashboard or an alert has a use for. The rest makes each scrape longer, and breaks conventions. */
export const PROCESS_METRICS: readonly string[] = [
  'process_cpu_user_seconds_total',
  'process_cpu_seconds_total',
  'process_start_time_seconds',
  'process_resident_memory_bytes',
  'process_open_fds',
  'process_max_fds',
  'nodejs_eventloop_lag_seconds',
  'nodejs_eventloop_lag_p99_seconds',
  'nodejs_heap_size_total_bytes',
  'nodejs_heap_size_used_bytes',
];

function meterProcess(registry: Registry, eventLoopMonitoringPrecision: number): void {
  collectDefaultMetrics({ register: registry, eventLoopMonitoringPrecision });
  for (const { name } of registry.getMetricsAsArray())
    if (!PROCESS_METRICS.includes(name)) registry.removeSingleMetric(name);
}

/** What a service makes its metrics with. */
export type Meters = ReturnType<typeof createMeters>;

/** Makes metrics in `registry`, never in prom-client's global one: several services may share a process. */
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
    /** A counter with one label, which takes these values and no others. */
    closed: <Value extends string>(name: string, help: string, label: string, values: readonly Value[]) =>
      new ClosedCounter(registry, { name, help, label, values }),
    /** A gauge with one label, which takes these values and no others. */
    closedGauge: <Value extends string>(name: string, help: string, label: string, values: readonly Value[]) =>
      new ClosedGauge(registry, { name, help, label, values }),
    /** Calls `sampler` before each scrape: for gauges that nobody needs in between. */
    sampleBeforeScrape: (sampler: () => void): void => void samplers.push(sampler),
    /** What `/metrics` answers. */
    scrape: async (): Promise<{ readonly contentType: string; readonly body: string }> => {
      for (const sampler of samplers) sampler();
      return { contentType: registry.contentType, body: await registry.metrics() };
    },
  };
}
