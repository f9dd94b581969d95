import { optionsOf, runSchedule } from '../index';

describe('simulations with a long idle heartbeat interval', () => {
  it('decide requests and violate no invariant', () => {
    const seeds = Array.from({ length: 60 }, (_, index) => 4000 + index);
    const reports: string[] = [];
    let decided = 0;
    for (const seed of seeds) {
      const { replica } = optionsOf(seed);
      const result = runSchedule(seed, { replica: { ...replica, idleStatusIntervalMs: 5 * replica.statusIntervalMs } });
      if (result.report !== '') reports.push(result.report);
      decided += result.stats.decided;
    }
    expect(reports).toEqual([]);
    expect(decided).toBeGreaterThan(5 * seeds.length);
  });
});

describe.each(['pbft', 'hotstuff'] as const)(
  '%s simulations in which heartbeats slow down whenever the cluster is briefly idle',
  (engine) => {
    it('decide requests and violate no invariant', () => {
      const results = Array.from({ length: 15 }, (_, index) => {
        const seed = 4100 + index;
        const { replica, workload } = optionsOf(seed);
        const sparse = { replica: { ...replica, quietAfterMs: 1 }, workload: { ...workload, envelopes: 6 } };
        return runSchedule(seed, { engine, protocol: 6, ...sparse });
      });
      expect(results.map(({ report }) => report).join('')).toBe('');
      expect(results.reduce((sum, { stats }) => sum + stats.decided, 0)).toBeGreaterThan(results.length);
    });
  },
);
