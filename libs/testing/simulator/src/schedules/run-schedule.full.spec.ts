import { runSchedule, type Fault, type ScheduleResult } from '../index';

describe('a seeded simulation', () => {
  /** The results of the first 50 seeds. */
  let first: readonly ScheduleResult[];
  beforeAll(() => {
    first = Array.from({ length: 50 }, (_, index) => runSchedule(index + 1));
  }, 120_000);

  it('gives the same trace for the same seed, and different traces for different seeds', () => {
    const hashes = first.slice(10, 15).map(({ traceHash }) => traceHash);
    expect([11, 12, 13, 14, 15].map((seed) => runSchedule(seed).traceHash)).toEqual(hashes);
    expect(new Set(hashes).size).toBe(hashes.length);
  });

  it('violates no invariant for seeds 1 to 50', () => {
    // Compare the reports, so that a failure shows enough detail to debug it.
    expect(first.map(({ report }) => report).filter((report) => report !== '')).toEqual([]);
  });

  it('covers decisions, view changes, crashes and evidence within 40 seeds', () => {
    const runs = Array.from({ length: 40 }, (_, index) => runSchedule(2000 + index));
    const crashes = (faults: readonly Fault[]): number => faults.filter((fault) => fault.kind !== 'network').length;
    expect(runs.filter(({ stats }) => stats.decided > 5).length).toBeGreaterThan(20);
    expect(runs.filter(({ stats }) => stats.view > 0).length).toBeGreaterThan(10);
    expect(runs.filter(({ stats }) => stats.accused > 0).length).toBeGreaterThan(0);
    expect(runs.filter(({ options }) => crashes(options.faults) > 0).length).toBeGreaterThan(10);
  });

  it('covers membership changes, state transfers and weighted voting when its fault profile enables membership changes', () => {
    const runs = Array.from({ length: 40 }, (_, index) => runSchedule(3000 + index, { profile: 'epochs' }));
    expect(runs.filter(({ violations }) => violations.length > 0).map(({ report }) => report)).toEqual([]);
    expect(runs.filter(({ stats }) => stats.epochs >= 2).length).toBeGreaterThan(6);
    expect(runs.filter(({ stats }) => stats.takeovers > 0).length).toBeGreaterThan(5);
    expect(runs.filter(({ options }) => options.membership.weights.length > 0).length).toBeGreaterThan(5);
    expect(runs.filter(({ options }) => options.liars.length > 0).length).toBeGreaterThan(10);
  });

  it('completes polls among clients, even in runs with membership changes', () => {
    const ballots = { questions: 2, voters: 3, openMs: 200 };
    const runs: ScheduleResult[] = [];
    const isThroughEpochs = ({ stats }: ScheduleResult): boolean => stats.tallied > 0 && stats.epochs > 0;
    while (runs.length < 12 || (runs.length < 100 && !runs.some(isThroughEpochs)))
      runs.push(runSchedule(4000 + runs.length, { ballots, ...(runs.length % 2 === 0 ? { profile: 'epochs' } : {}) }));
    expect(runs.filter(({ violations }) => violations.length > 0).map(({ report }) => report)).toEqual([]);
    expect(runs.filter(({ stats }) => stats.tallied > 0).length).toBeGreaterThan(3);
    expect(runs.some(isThroughEpochs)).toBe(true);
  });

  it('includes non-voting nodes and membership changes only if the fault profile for membership changes is selected', () => {
    const still = first.map(({ options }) => options).filter(({ profile }) => profile !== 'epochs');
    expect(still.length).toBeGreaterThan(20);
    expect(still.every(({ membership }) => membership.observers === 0 && membership.changes.length === 0)).toBe(true);
  });
});
