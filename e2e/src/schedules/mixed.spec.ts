import { SEED } from '../testing/seed';
import { MIX, search, SEARCH_TIMEOUT_MS, unreached } from './simulate';

jest.setTimeout(SEARCH_TIMEOUT_MS);

describe('simulated schedules with all workloads together, for both engines', () => {
  it('violate no rule, and cover every interaction between the workloads', async () => {
    expect(await search({ pbft: 300, hotstuff: 200 }, MIX, SEED, (reports) => unreached(reports, 'mixed'))).toEqual([]);
  });
});
