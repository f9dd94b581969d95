import { Registry } from 'prom-client';
import { createMeters } from './meters';

const mockDelays = { enable: jest.fn(), reset: jest.fn(), percentile: jest.fn() };
jest.mock('node:perf_hooks', () => ({
  ...jest.requireActual<object>('node:perf_hooks'),
  monitorEventLoopDelay: () => mockDelays,
}));

it.each([
  [0, 0],
  [1_000, 0],
  [1_250, 0.25],
])('reports %i ms between samples that are due every second as %d s of lag', async (recordedMs, lagSeconds) => {
  const registry = new Registry();
  createMeters(registry, { eventLoopSampleMs: 1_000 });
  mockDelays.percentile.mockReturnValue(recordedMs * 1e6);
  const metric = await registry.getSingleMetric('nodejs_eventloop_lag_p99_seconds')?.get();
  expect(metric?.values[0]?.value).toBe(lagSeconds);
});
