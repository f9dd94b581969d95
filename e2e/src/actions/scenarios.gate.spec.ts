import { ENTRY_POINTS } from './entry-points';
import { runTable } from './run-table';
import { BASIC_SCENARIOS } from './scenarios';

const WITHOUT_DOWNLOADS = ENTRY_POINTS.filter(({ family }) => family !== 'adapter');

describe('approvals through the entry points that need no framework', () =>
  runTable(BASIC_SCENARIOS, WITHOUT_DOWNLOADS));
