import { unusedFaultsAndSteps } from './report';
import { sweepBothEngines } from './simulate';

describe('fault simulations in which clients only propose opaque values', () => {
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
});
