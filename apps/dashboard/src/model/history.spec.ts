import { answerWith, decision, swarm } from '../testing/answers';
import { barsOf, leaderFailures, niceMax } from './chart-scale';
import { type History, HISTORY_MS, latestLatency, median, recentRate, withSample } from './history';

const look = (total: number, durations: readonly (number | null)[]) => ({
  status: swarm(4),
  decisions: {
    total_decisions: total,
    avg_duration_ms: null,
    recent: durations.map((duration, index) => decision(`node-0:0:${total - index}`, duration)),
  },
});
const NONE: History = { samples: [] };

describe("the calculation of the dashboard's throughput and latency charts", () => {
  it('computes rate and latency from the decisions since the previous sample', () => {
    let history = withSample(NONE, look(10, [900]), 1_000);
    expect(history.samples).toEqual([]);
    history = withSample(history, look(12, [30, 10, 900]), 2_000);
    history = withSample(history, look(12, [30, 10, 900]), 4_000);
    expect(history.samples).toMatchObject([
      { at: 2_000, rate: 2, latencyMs: 20 },
      { at: 4_000, rate: 0, latencyMs: null },
    ]);
    expect([recentRate(history, 4_000), latestLatency(history)]).toEqual([1, 20]);
  });

  it.each([
    ['the previous poll was long ago', look(500, []), 60_000],
    ['the decision count has decreased', look(3, []), 2_000],
    ['no member responds', answerWith(null), 2_000],
  ])('adds no sample when %s', (_, answer, at) => {
    const history = withSample(withSample(NONE, look(10, []), 1_000), answer, at);
    expect(history.samples).toEqual([]);
  });

  it('drops samples that are older than the history window', () => {
    let history = NONE;
    for (let at = 0; at <= 2 * HISTORY_MS; at += 1_000) history = withSample(history, look(at / 1_000, [5]), at);
    expect(history.samples).toHaveLength(HISTORY_MS / 1_000 + 1);
  });

  it('marks leader failures, and scales bars to the chart height', () => {
    const samples = [3, 3, 4, 0].map((givenUp, index) => ({
      at: index * 1_000,
      rate: index,
      latencyMs: null,
      givenUp,
    }));
    expect(leaderFailures(samples, 3_000, 120)).toEqual([{ at: 2_000, x: 119 }]);
    const bars = barsOf(samples, ({ rate }) => rate, { now: 3_000, width: 120, height: 100, max: 2 });
    expect(bars.map(({ height }) => height)).toEqual([50, 100, 100]);
  });

  it.each([
    [[], null],
    [[3], 3],
    [[9, 1, 2], 2],
    [[4, 1, 2, 9], 3],
  ])('computes the median of %j as %j', (values, middle) => expect(median(values)).toBe(middle));

  it.each([
    [0, 1],
    [1, 1],
    [3.2, 5],
    [11, 20],
    [0.04, 0.05],
    [501, 1_000],
  ])('rounds an axis maximum of %d up to %d', (value, max) => expect(niceMax(value)).toBeCloseTo(max));
});
