import { SEED } from '../testing/seed';
import { search, SEARCH_TIMEOUT_MS, sweepBothEngines, unusedFaultsAndSteps, type Report } from './simulate';

jest.setTimeout(SEARCH_TIMEOUT_MS);

function expectNoImpossibleFault(reports: readonly Report[]): void {
  expect(reports.flatMap(({ surprising }) => surprising)).toEqual([]);
}

describe('random fault simulations in which clients only propose opaque values', () => {
  it('violate no invariant with 200 fixed seeds for each engine, which cover every kind of fault and every protocol step', async () => {
    for (const report of await sweepBothEngines([], 200, 200)) {
      expect([...unusedFaultsAndSteps([report]), ...report.surprising]).toEqual([]);
      expect(report.real_signatures).toBe(report.schedules / 200);
      expect(report.mean['sequences']).toBeGreaterThan(8);
      expect(report.mean['decided']).toBeGreaterThan(14);
      expect(report.mean['views']).toBeGreaterThan(1.4);
      expect(report.mean['faults']).toBeGreaterThan(4.2);
    }
  });

  it('violate no invariant with PBFT, and inject every kind of fault at every protocol step where it can occur', async () => {
    const missing = await search({ pbft: 4_000 }, [], SEED, (reports) => {
      expectNoImpossibleFault(reports);
      return reports[0]!.uncovered.filter((pair) => reports.every(({ uncovered }) => uncovered.includes(pair)));
    });
    expect(missing).toEqual([]);
  });

  it('violate no invariant with HotStuff, inject every kind of fault, and hit every protocol step with some fault', async () => {
    const missing = await search({ hotstuff: 1_500 }, [], SEED, (reports) => {
      expectNoImpossibleFault(reports);
      return unusedFaultsAndSteps(reports);
    });
    expect(missing).toEqual([]);
  });
});
