import { patch, seeds } from './build.mjs';

/** @param {string} name @param {string} rule @param {import('../types').Patch} change @param {string} checker */
function mutant(name, rule, change, checker) {
  const killer = seeds(40, [checker], { protocol: 3, operators: true });
  return { name, section: '16', rule, patches: [change], killers: [killer] };
}

/** @param {string} file @param {string} find @param {string} replace */
const inChanges = (file, find, replace) => patch(`shared-state/changes/${file}`, find, replace);

/** Mutants of the operator threshold. They show that each of the simulator's operator checks can find a bug. */
export const SIMULATED_OPERATORS = [
  mutant(
    'simulated-operator-counts-twice',
    'The approvals of a change come from distinct keys.',
    inChanges('change-handler', 'earlier.filter((each) => each !== own)', 'earlier'),
    'operator-threshold',
  ),
  mutant(
    'simulated-approval-outlives-its-expiry',
    'A recorded approval stops counting when it expires.',
    inChanges('pending-changes', ' && time < expiresAt', ''),
    'operator-threshold',
  ),
  mutant(
    'simulated-approval-is-replayed',
    'An approval is invalid after its change was applied.',
    inChanges('change-handler', 'revision < this.closed.appliedAt(subject)', 'false'),
    'operator-approval',
  ),
  mutant(
    'simulated-removal-waits-for-the-epoch',
    'A removed key stops counting at once.',
    patch('shared-state/callers', 'tableAccess?.newest() ?? committee.table', 'committee.table'),
    'operator-approval',
  ),
  mutant(
    'simulated-operator-halts-again',
    'An operator may not halt alone after its halt was resumed.',
    inChanges('lone-operators', 'leftMs > 0', 'false'),
    'operator-alone',
  ),
  mutant(
    'simulated-withdrawal-is-a-veto',
    'A withdrawal cancels only the approval of its signer.',
    inChanges('change-handler', 'this.pending.get(id, time);\n', 'this.pending.set(id, undefined, []);\n'),
    'operator-progress',
  ),
  mutant(
    'simulated-rejected-request-has-an-effect',
    'A request that needs more operators changes nothing.',
    inChanges(
      'lone-operators',
      'const lacksRights = ',
      "if (request.op === 'put') run(operator);\nconst lacksRights = ",
    ),
    'operator-effects',
  ),
];
