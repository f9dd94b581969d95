import { MIX, simulate, sweep, unreached, unusedFaultsAndSteps, type Report } from './simulate';

/** Runs one process per engine, because each process runs at half speed until its JIT compiler has warmed up. */
const withBothEngines = (flags: readonly string[], pbft: number, hotstuff: number): Promise<Report[]> =>
  Promise.all([
    sweep('pbft', [...flags, '--jobs', '1'], 1, pbft),
    sweep('hotstuff', [...flags, '--jobs', '1'], pbft + 1, hotstuff),
  ]);

describe('fault simulations of PBFT and HotStuff with fixed seeds', () => {
  it('violate no invariant when clients only propose opaque values, and cover every kind of fault and every protocol step', async () => {
    for (const report of await withBothEngines([], 400, 200)) {
      expect([...unusedFaultsAndSteps([report]), ...report.surprising]).toEqual([]);
      expect(report.real_signatures).toBe(report.schedules / 200);
      expect(report.mean['sequences']).toBeGreaterThan(8);
      expect(report.mean['decided']).toBeGreaterThan(14);
      expect(report.mean['views']).toBeGreaterThan(1.4);
      expect(report.mean['faults']).toBeGreaterThan(4.2);
    }
  });

  it('violate no invariant when clients use tickets and some members are Byzantine, and average over one executed ticket per two runs', async () => {
    for (const { mean, tickets, schedules } of await withBothEngines(['--tickets'], 25, 15)) {
      expect(mean['liars']).toBeGreaterThanOrEqual(1);
      expect(tickets?.['effect_applied']).toBeGreaterThan(schedules / 2);
    }
  });

  it('violate no invariant when clients use all features at once, and reach every feature interaction on the coverage checklist', async () => {
    // Few schedules reach these: in seed 116, one operator continues to free a client; in seed 55, they revoke a ticket.
    const rare = await Promise.all([
      simulate(['--protocol', 'hotstuff', ...MIX, '--seed', 116, '--count', 1]),
      simulate(['--protocol', 'pbft', ...MIX, '--seed', 55, '--count', 1]),
    ]);
    expect(unreached([...rare, ...(await withBothEngines(MIX, 22, 13))], 'mixed')).toEqual([]);
  });
});
