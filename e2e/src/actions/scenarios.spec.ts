import { ENTRY_POINTS } from './entry-points';
import { runTable } from './run-table';
import { SCENARIOS } from './scenarios';

describe('approvals through every entry point', () => runTable(SCENARIOS, ENTRY_POINTS));
