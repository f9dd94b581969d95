import { MIX, sweep, unusedFaultsAndSteps, type Report } from './simulate';

/** Runs one process per engine, because each process runs at half speed until its JIT compiler has warmed up. */
const withBothEngines = (flags: readonly string[], pbft: number, hotstuff: number): Promise<Report[]> =>
  Promise.all([
    sweep('pbft', [...flags, '--jobs', '1'], 1, pbft),
    sweep('hotstuff', [...flags, '--jobs', '1'], pbft + 1, hotstuff),
  ]);

describe('fault simulations of PBFT and HotStuff with fixed seeds', () => {
  it('violate no invariant when clients only propose opaque values, and cover every kind of fault and every protocol step', async () => {
    for (const report of await withBothEngines([], 200, 200)) {
      expect([...unusedFaultsAndSteps([report]), ...report.surprising]).toEqual([]);
      expect(report.real_signatures).toBe(report.schedules / 200);
      expect(report.mean['sequences']).toBeGreaterThan(8);
      expect(report.mean['decided']).toBeGreaterThan(14);
      expect(report.mean['views']).toBeGreaterThan(1.4);
      expect(report.mean['faults']).toBeGreaterThan(4.2);
    }
  });

  // The parts `workloads` and `mixed` of `.ci/full` add seeds until they have reached every event.
  it('violate no invariant when clients use all features at once and some members are Byzantine', async () => {
    for (const { mean, tickets } of await withBothEngines(MIX, 8, 6)) {
      expect(mean['liars']).toBeGreaterThanOrEqual(1);
      expect(tickets?.['effect_applied']).toBeGreaterThan(0);
    }
  });
});
