import { sweepBothEngines } from './simulate';
import { MIX, SINGLE_WORKLOADS } from './workload-cases';

// Any change to an engine changes what a seed reaches. Only `npm run soak` therefore requires the rare events.

const SEEDS_PER_ENGINE = 30;

jest.setTimeout(1_200_000);

describe('fault simulations of PBFT and HotStuff with fixed seeds', () => {
  it.each(SINGLE_WORKLOADS)(
    'violate no invariant while clients use one feature (feature: $field)',
    async ({ field, flags }) => {
      for (const report of await sweepBothEngines(flags, SEEDS_PER_ENGINE, SEEDS_PER_ENGINE))
        expect(Math.max(...Object.values(report[field]!))).toBeGreaterThan(0);
    },
  );

  it('violate no invariant while clients use all features at once and some members are Byzantine', async () => {
    for (const { mean, tickets } of await sweepBothEngines(MIX.flags, SEEDS_PER_ENGINE, SEEDS_PER_ENGINE)) {
      expect(mean['liars']).toBeGreaterThanOrEqual(1);
      expect(tickets?.['effect_applied']).toBeGreaterThan(0);
    }
  });
});
