import { patch, test } from './build.mjs';

/** @param {string} name @param {string} rule @param {import('../types').Patch} change @param {string} [file] */
function mutant(name, rule, change, file = 'modules/shared-state/hostile-operators') {
  return { name, section: '16', rule, patches: [change], killers: [test(file)] };
}

/** @param {string} find @param {string} replace */
const inHandler = (find, replace) => patch('shared-state/changes/change-handler', find, replace);

/** Mutants of the rules that keep one party from reviving old signatures, and from crowding out the other parties. */
export const HOSTILE_OPERATORS = [
  mutant(
    'lone-system-request-keeps-its-nonce',
    'A system request that is rejected because of the threshold uses up its nonce.',
    patch(
      'consensus/membership/membership',
      'const used = this.authorities.use(',
      'const used = this.authorities.loneOperatorRefusal(authority, this.newest) ?? this.authorities.use(',
    ),
  ),
  mutant(
    'lower-threshold-accepts-old-approvals',
    'An approval is invalid if the threshold was lowered after it was prepared.',
    inHandler('revision < this.closed.appliedAt(EVERYTHING)', 'false'),
  ),
  mutant(
    'lower-threshold-keeps-pending-changes',
    'Lowering the threshold deletes all pending changes.',
    patch('shared-state/changes/pending-changes', '[EVERYTHING, ...', '[...'),
  ),
  mutant(
    'operator-name-is-no-subject',
    'Adding an operator cancels the approvals of other keys for that name.',
    patch('shared-state/changes/subject', '(change.add ?? [])', '[]'),
  ),
  mutant(
    'transaction-keys-are-no-subjects',
    'An approved write cancels the approvals of transactions that write the same key.',
    patch('shared-state/changes/subject', "op !== 'get'", 'false'),
  ),
  mutant(
    'distant-approval-becomes-valid',
    'An approval that was rejected for its distant expiry never becomes valid.',
    inHandler('this.cancel(id, [signer], time);\n    return fail(', 'return fail('),
  ),
  mutant(
    'combined-change-counts-as-one-step',
    'Each step of a change counts toward the quota of its signer in a batch.',
    inHandler('this.quota.take(key, steps)', 'this.quota.take(key, 1)'),
  ),
  mutant(
    'approval-quota-outlives-its-batch',
    'The quota of a signer starts again with each batch, as it does on a restarted member.',
    inHandler('this.quota.reset();', ''),
  ),
  mutant(
    'replays-use-up-the-approval-quota',
    'A replayed approval does not count toward the quota of its signer.',
    inHandler('const earlier = ', 'this.quota.take(key, 1);\n    const earlier = '),
  ),
  mutant(
    'orchestrator-limits-operators',
    "An orchestrator's rate limit does not apply to the keys of operators and members.",
    patch('gateway/gateway', 'envelope.summary.count, envelope.signer)', 'envelope.summary.count)'),
    'node/control/client-limit',
  ),
];
