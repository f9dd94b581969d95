import { MIX, sweepBothEngines } from './simulate';

describe('fault simulations of PBFT and HotStuff with fixed seeds', () => {
  // The parts `workloads` and `mixed` of `.ci/full` add seeds until they have reached every event.
  it('violate no invariant when clients use all features at once and some members are Byzantine', async () => {
    for (const { mean, tickets } of await sweepBothEngines(MIX, 8, 6)) {
      expect(mean['liars']).toBeGreaterThanOrEqual(1);
      expect(tickets?.['effect_applied']).toBeGreaterThan(0);
    }
  });
});
