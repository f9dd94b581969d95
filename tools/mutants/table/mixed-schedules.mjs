import { patch, seeds } from './build.mjs';
import { SIMULATED_OPERATORS } from './simulated-operators.mjs';
import { SIMULATED_READS } from './simulated-reads.mjs';
import { STATE_SCHEDULES } from './state-schedules.mjs';
import { TICKET_SCHEDULES } from './ticket-schedules.mjs';

const ALL_WORKLOADS = { protocol: 3, sharedState: true, tickets: true, operators: true, unorderedReads: true };

/** @param {string} rule @param {object} [options] */
const mixedSeeds = (rule, options = {}) => seeds(60, [rule], { ...ALL_WORKLOADS, ...options });

/**
 * Copies a mutant of one workload. The copy has its own name, because `known-seeds.json` stores one seed for each name.
 *
 * @param {readonly import('../types').Mutant[]} table
 * @param {string} name
 * @param {import('../types').Killer} killer
 */
function mixed(table, name, killer) {
  const mutant = table.find((each) => each.name === name);
  if (mutant === undefined) throw new Error(`no mutant is called ${name}`);
  return { ...mutant, name: `mixed-${name}`, killers: [killer] };
}

/** Mutants that show that the checkers of each workload can fail while all workloads run in one schedule. */
export const MIXED_SCHEDULES = [
  mixed(STATE_SCHEDULES, 'two-win-a-compare-and-set', mixedSeeds('linearizability')),
  mixed(STATE_SCHEDULES, 'words-of-leases-forgotten', mixedSeeds('lease-outlives', { settleMs: 4000 })),
  mixed(TICKET_SCHEDULES, 'two-stores-start-a-ticket', mixedSeeds('ticket-start')),
  mixed(SIMULATED_OPERATORS, 'simulated-operator-counts-twice', mixedSeeds('operator-threshold')),
  mixed(
    SIMULATED_READS,
    'read-answers-another-question',
    mixedSeeds('read-result', { tolerated: ['linearizability'] }),
  ),
  {
    name: 'mixed-one-operator-settles-a-ticket',
    section: '16',
    rule: 'Above a threshold of 1, one operator cannot settle a ticket.',
    patches: [patch('shared-state/changes/lone-operators', 'isOperator: false', "isOperator: request.op === 'finish'")],
    killers: [mixedSeeds('ticket-settle')],
  },
  {
    name: 'mixed-approved-settlement-is-refused',
    section: '16',
    rule: 'An approved change settles a ticket with operator rights.',
    patches: [
      patch(
        'shared-state/shared-state',
        'dispatcher.run(THE_OPERATORS, ',
        "dispatcher.run(request.op === 'finish' ? { id: '', isOperator: false } : THE_OPERATORS, ",
      ),
    ],
    killers: [mixedSeeds('operator-progress')],
  },
];
