import { ENTRY_POINTS } from './entry-points';
import { runTable } from './run-table';
import { BASIC_SCENARIOS } from './scenarios';

// scenarios.spec.ts runs these scenarios through every entry point.
const MAIN_ENTRY_POINTS = ENTRY_POINTS.filter(({ name }) =>
  ['requireApproval', '@require_approval', 'the MCP proxy'].includes(name),
);

describe('approvals through the function wrappers and the MCP proxy', () =>
  runTable(BASIC_SCENARIOS, MAIN_ENTRY_POINTS));
