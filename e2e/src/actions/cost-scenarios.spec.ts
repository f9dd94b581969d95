import { ENTRY_POINTS } from './entry-points';
import { runTable, type Table } from './run-table';
import { granted, STORED } from './scenarios';
import { approve, call, reject, type Step, steps, tickets, use } from './steps';

/** The adapters request their tickets as the functions do, and the arguments of `ticket run` contain no number. */
const COST_ENTRY_POINTS = ENTRY_POINTS.filter(({ family }) => family !== 'adapter' && family !== 'run');

const tieredPolicy: Step = async (cell) => {
  await cell.as('operator').setBudget(cell.kind, 1000);
  const pointer = cell.family === 'function' ? '/cents' : '/input/cents';
  await cell.setPolicy({ cost_from: pointer, tiers: [{ up_to: 50, rule: 0 }], budget: cell.kind });
};

const paying = (cents: number, cost: number | undefined): Step => steps(tieredPolicy, use({ cents, cost }));

const charged =
  (spent: number): Step =>
  async (cell) => {
    await tickets('done')(cell);
    const budgets = await cell.as('operator').budgets();
    expect(budgets.find(({ name }) => name === cell.kind)).toMatchObject({ spent, reserved: 0 });
  };

const COST_SCENARIOS: Table = {
  'a small amount runs without a vote although a high cost is declared': [paying(50, 5000), call('ran'), charged(50)],
  'a large amount needs a vote and is charged in full although a low cost is declared': [
    paying(51, 1),
    granted,
    call('ran'),
    charged(51),
  ],
  'a rejected call without a declared cost stays rejected': [
    paying(51, undefined),
    call('waiting'),
    reject('no'),
    call('rejected'),
    tickets('refused'),
  ],
  'a call keeps its ticket and runs once while its declared cost changes': [
    paying(51, 7),
    call('waiting'),
    call('waiting', { cost: undefined }),
    approve,
    call('ran', { cost: 900, losesResponse: true }),
    call(STORED, { cost: undefined }),
    charged(51),
  ],
  'a fractional amount does not run, and the error names the pointer': [
    paying(0.5, 1),
    async (cell) => expect((await cell.begin().reply).text).toContain('/cents must be a whole number'),
    ({ bank }) => expect(bank.payments).toEqual([]),
    tickets(),
  ],
};

describe('a policy that takes the cost from the arguments', () => runTable(COST_SCENARIOS, COST_ENTRY_POINTS));
