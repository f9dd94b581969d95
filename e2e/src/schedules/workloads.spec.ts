import { WORKLOADS } from '@concordat/simulator';
import { SEED } from '../testing/seed';
import { search, SEARCH_TIMEOUT_MS, unreached } from './simulate';

jest.setTimeout(SEARCH_TIMEOUT_MS);

/** Each writing workload runs alone. Readers need both keys and tickets to reach all their events. */
const CASES = WORKLOADS.map(({ flag, field, writes }) => ({
  field,
  flags: writes ? [flag] : [flag, '--shared-state', '--tickets'],
}));

describe('random fault simulations of PBFT and HotStuff', () => {
  it.each(CASES)(
    'violate no invariant while clients use one feature, and reach every case on its coverage checklist (feature: $field)',
    async ({ field, flags }) => {
      expect(await search({ pbft: 100, hotstuff: 100 }, flags, SEED, (reports) => unreached(reports, field))).toEqual(
        [],
      );
    },
  );
});
