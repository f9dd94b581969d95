import { COST_ENTRY_POINTS, COST_SCENARIOS } from './cost-scenarios';
import { runTable } from './run-table';

describe('a policy that takes the cost from the arguments', () => runTable(COST_SCENARIOS, COST_ENTRY_POINTS));
