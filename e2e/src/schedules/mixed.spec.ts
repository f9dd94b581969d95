import { SEED } from '../testing/seed';
import { MIX, search, SEARCH_TIMEOUT_MS, unreached } from './simulate';

jest.setTimeout(SEARCH_TIMEOUT_MS);

describe('random fault simulations of PBFT and HotStuff with all workloads together', () => {
  it('violate no invariant, and cover every interaction between the workloads', async () => {
    expect(await search({ pbft: 300, hotstuff: 200 }, MIX, SEED, (reports) => unreached(reports, 'mixed'))).toEqual([]);
  });
});
