import { performance } from 'node:perf_hooks';
import { setTimeout } from 'node:timers';
import { Registry } from 'prom-client';
import { LAG_P99, meterEventLoop } from './event-loop-lag';

jest.mock('node:timers', () => ({ setTimeout: jest.fn() }));

let nowMs: number;
let utilization: number;
let timers: { fire: () => void; delayMs: number }[];

beforeEach(() => {
  [nowMs, utilization, timers] = [0, 1, []];
  jest.spyOn(performance, 'now').mockImplementation(() => nowMs);
  jest.spyOn(performance, 'eventLoopUtilization').mockImplementation(() => ({ idle: 0, active: 0, utilization }));
  jest.mocked(setTimeout).mockImplementation(((fire: () => void, delayMs: number) => {
    timers.push({ fire, delayMs });
    return { unref: () => undefined };
  }) as never);
});
afterEach(() => jest.restoreAllMocks());

/** Fires the sampler's timer `lateMs` after it is due, and returns the delay of the next timer. */
function sample(lateMs = 0): number | undefined {
  const timer = timers.shift();
  nowMs += (timer?.delayMs ?? NaN) + lateMs;
  timer?.fire();
  return timers[0]?.delayMs;
}

it.each([
  [-0.5, 0],
  [0, 0],
  [250, 0.25],
])(
  "the event loop lag metric reports a timer's delay in the next scrape only (%d ms late: %d s)",
  async (lateMs, lagSeconds) => {
    const registry = new Registry();
    const scrape = async () => (await registry.getSingleMetric(LAG_P99)?.get())?.values[0]?.value;
    meterEventLoop(registry, 1_000);
    sample(lateMs);
    expect(await scrape()).toBeCloseTo(lagSeconds, 3);
    expect(await scrape()).toBe(0);
  },
);

it.each([
  [100, 1_000],
  [5_000, 5_000],
])(
  'an idle process samples event loop lag at most once a second (configured interval: %i ms, idle interval: %i ms)',
  (sampleMs, idleMs) => {
    meterEventLoop(new Registry(), sampleMs);
    const delays = [1, 0.01, 0.01, 0.2].map((share) => {
      utilization = share;
      return sample();
    });
    expect(delays).toEqual([sampleMs, idleMs, idleMs, sampleMs]);
  },
);
