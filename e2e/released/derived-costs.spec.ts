import { BASIC_COST_SCENARIOS, COST_ENTRY_POINTS } from '../src/actions/cost-scenarios';
import { runTable } from '../src/actions/run-table';
import { RELEASES, rootOf } from './builds';

// Earlier releases have no wrapper or proxy.
describe.each(RELEASES.filter(({ protocol }) => protocol >= 3))(
  'a caller of release $version, under a policy that takes the cost from the arguments',
  (release) => runTable(BASIC_COST_SCENARIOS, COST_ENTRY_POINTS, () => rootOf(release), 'current'),
);
