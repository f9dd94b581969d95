import { SEED } from '../testing/seed';
import { MIX, search, SEARCH_TIMEOUT_MS, unreached } from './simulate';

jest.setTimeout(SEARCH_TIMEOUT_MS);

describe('random fault simulations of PBFT and HotStuff in which clients use all features at once', () => {
  it('violate no invariant, and reach every feature interaction on the coverage checklist', async () => {
    expect(await search({ pbft: 265, hotstuff: 175 }, MIX, SEED, (reports) => unreached(reports, 'mixed'))).toEqual([]);
  });
});
