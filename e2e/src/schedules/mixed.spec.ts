import { SEED } from '../testing/seed';
import { MIX, search, SEARCH_TIMEOUT_MS, sweepBothEngines, unreached } from './simulate';

jest.setTimeout(SEARCH_TIMEOUT_MS);

describe('random fault simulations of PBFT and HotStuff in which clients use all features at once', () => {
  it('violate no invariant with fixed seeds in which some members are Byzantine', async () => {
    for (const { mean, tickets } of await sweepBothEngines(MIX, 8, 6)) {
      expect(mean['liars']).toBeGreaterThanOrEqual(1);
      expect(tickets?.['effect_applied']).toBeGreaterThan(0);
    }
  });

  it('violate no invariant, and reach every feature interaction on the coverage checklist', async () => {
    expect(await search({ pbft: 265, hotstuff: 175 }, MIX, SEED, (reports) => unreached(reports, 'mixed'))).toEqual([]);
  });
});
