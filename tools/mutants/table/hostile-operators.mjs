import { patch, test } from './build.mjs';

/** @param {string} name @param {string} rule @param {import('../types').Patch} change @param {string} title @param {string} [file] */
function mutant(name, rule, change, title, file = 'modules/shared-state/hostile-operators') {
  return { name, section: '16', rule, patches: [change], killers: [test(file, title)] };
}

/** @param {string} find @param {string} replace */
const inHandler = (find, replace) => patch('shared-state/changes/change-handler', find, replace);

const LOWERED = 'invalidates all previously signed approvals if the number is lowered';
const LIMITED = 'is charged for each step of a multi-step change, and does not affect other operators when it runs out';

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
    'does not let a request that was rejected for too few approvals be replayed under a lower requirement',
  ),
  mutant(
    'lower-threshold-accepts-old-approvals',
    'An approval is invalid if the threshold was lowered after it was prepared.',
    inHandler('revision < this.closed.appliedAt(EVERYTHING)', 'false'),
    LOWERED,
  ),
  mutant(
    'lower-threshold-keeps-pending-changes',
    'Lowering the threshold deletes all pending changes.',
    patch('shared-state/changes/pending-changes', '[EVERYTHING, ...', '[...'),
    LOWERED,
  ),
  mutant(
    'operator-name-is-no-subject',
    'Adding an operator cancels the approvals of other keys for that name.',
    patch('shared-state/changes/subject', '(change.add ?? [])', '[]'),
    'of adding a new operator stops counting once someone of the same name has been added and removed',
  ),
  mutant(
    'transaction-keys-are-no-subjects',
    'An approved write cancels the approvals of transactions that write the same key.',
    patch('shared-state/changes/subject', "op !== 'get'", 'false'),
    'of a pending transaction stops counting once operators update a key that its "then" branch would overwrite',
  ),
  mutant(
    'distant-approval-becomes-valid',
    'An approval that was rejected for its distant expiry never becomes valid.',
    inHandler('this.cancel(id, [signer], time);\n    return fail(', 'return fail('),
    'does not become valid later if it was once rejected for an expiry time too far in the future',
  ),
  mutant(
    'combined-change-counts-as-one-step',
    'Each step of a change counts toward the quota of its signer in a batch.',
    inHandler('this.quota.take(key, steps)', 'this.quota.take(key, 1)'),
    LIMITED,
  ),
  mutant(
    'approval-quota-outlives-its-batch',
    'The quota of a signer starts again with each batch, as it does on a restarted member.',
    inHandler('this.quota.reset();', ''),
    LIMITED,
  ),
  mutant(
    'replays-use-up-the-approval-quota',
    'A replayed approval does not count toward the quota of its signer.',
    inHandler('const earlier = ', 'this.quota.take(key, 1);\n    const earlier = '),
    "cannot be used up by someone else replaying that operator's signed messages",
  ),
  mutant(
    'orchestrator-limits-operators',
    "An orchestrator's rate limit does not apply to the keys of operators and members.",
    patch('gateway/gateway', 'envelope.summary.count, envelope.signer)', 'envelope.summary.count)'),
    'does not apply to requests signed by an operator or a member',
    'node/control/client-limit',
  ),
];
