import { patch, test } from './build.mjs';

/** Mutants of the rules for approvals and withdrawals of changes. */
export const OPERATOR_APPROVALS = [
  {
    name: 'change-one-approval-short',
    section: '16',
    rule: 'A change needs as many operators as the threshold.',
    patches: [patch('shared-state/changes/signers', '>= this.threshold', '>= this.threshold - 1')],
    killers: [
      test(
        'modules/shared-state/approvals',
        'stays pending, with a list of the missing approvers, until enough operators have approved it',
      ),
    ],
  },
  {
    name: 'approval-counts-twice',
    section: '16',
    rule: 'An operator counts once.',
    patches: [patch('shared-state/changes/change-handler', 'earlier.filter((each) => each !== own)', 'earlier')],
    killers: [
      test('modules/shared-state/approvals', 'counts only once, even if the operator submits or signs it again'),
    ],
  },
  {
    name: 'approval-unverified',
    section: '16',
    rule: 'An approval needs a valid signature.',
    patches: [patch('shared-state/changes/change-handler', '!basis.verify(fromBase64Url(key), bytes, raw)', 'false')],
    killers: [test('modules/shared-state/approvals', "is rejected unless it is signed with that operator's key")],
  },
  {
    name: 'approval-of-any-swarm',
    section: '16',
    rule: 'An approval binds the swarm.',
    patches: [patch('shared-state/changes/signing', 'digestBytes(swarmId), ', '')],
    killers: [
      test(
        'modules/shared-state/approvals',
        'is rejected if its content, cluster id, state revision or expiry time differs from what the operator signed',
      ),
    ],
  },
  {
    name: 'approval-of-any-change',
    section: '16',
    rule: 'An approval binds the change.',
    patches: [patch('shared-state/changes/signing', ', encodeJson(change)', '')],
    killers: [
      test(
        'modules/shared-state/approvals',
        'is rejected if its content, cluster id, state revision or expiry time differs from what the operator signed',
      ),
    ],
  },
  {
    name: 'approval-of-any-revision',
    section: '16',
    rule: 'An approval binds its revision.',
    patches: [patch('shared-state/changes/signing', '.u64(revision).u64(expiresAt)', '.u64(expiresAt)')],
    killers: [
      test(
        'modules/shared-state/approvals',
        'is rejected if its content, cluster id, state revision or expiry time differs from what the operator signed',
      ),
    ],
  },
  {
    name: 'approval-of-any-expiry',
    section: '16',
    rule: 'An approval binds its expiry.',
    patches: [patch('shared-state/changes/signing', '.u64(expiresAt)', '')],
    killers: [
      test(
        'modules/shared-state/approvals',
        'is rejected if its content, cluster id, state revision or expiry time differs from what the operator signed',
      ),
    ],
  },
  {
    name: 'approval-replayed',
    section: '16',
    rule: 'An approval is invalid once its subject has changed.',
    patches: [patch('shared-state/changes/change-handler', 'revision < this.closed.appliedAt(subject)', 'false')],
    killers: [test('modules/shared-state/approvals', 'cannot be replayed after its change was applied')],
  },
  {
    name: 'change-without-revision',
    section: '16',
    rule: 'Every applied change has a new revision.',
    patches: [patch('shared-state/changes/change-handler', 'if (store.revision === before) store.revision++;', '')],
    killers: [test('modules/shared-state/approvals', 'cannot be replayed even if the applied change wrote no data')],
  },
  {
    name: 'approval-replayed-when-forgotten',
    section: '16',
    rule: 'Dropping the record of a change does not revive its approvals.',
    patches: [patch('shared-state/changes/closed-changes', 'this.oldestIfFull()?.[1].revision ?? ', '')],
    killers: [
      test(
        'modules/shared-state/approvals',
        'cannot be replayed even after the change has been evicted from the history of applied changes',
      ),
    ],
  },
  {
    name: 'approval-replayed-after-failure',
    section: '16',
    rule: 'The approvals of a failed change are cancelled.',
    patches: [patch('shared-state/changes/change-handler', 'this.closed.cancel(key, id);', ';')],
    killers: [
      test('modules/shared-state/approvals', 'cannot be replayed after the fully approved change failed to execute'),
    ],
  },
  {
    name: 'approval-of-future-revision',
    section: '16',
    rule: 'An approval may not name a future revision.',
    patches: [patch('shared-state/changes/change-handler', 'revision > store.revision', 'false')],
    killers: [
      test(
        'modules/shared-state/approvals',
        'is rejected if it names a future state revision or expires too far in the future',
      ),
    ],
  },
  {
    name: 'approval-never-expires',
    section: '16',
    rule: 'The life of an approval is limited.',
    patches: [patch('shared-state/changes/change-handler', 'expiresAt <= latest', 'true')],
    killers: [
      test(
        'modules/shared-state/approvals',
        'is rejected if it names a future state revision or expires too far in the future',
      ),
    ],
  },
  {
    name: 'approval-outlives-later-change',
    section: '16',
    rule: 'A change cancels the pending changes of its subject.',
    patches: [patch('shared-state/changes/change-handler', 'prune(time, subjects)', 'prune(time)')],
    killers: [
      test('modules/shared-state/approvals', 'is cancelled when another change of the same setting is applied'),
    ],
  },
  {
    name: 'expired-approval-counts',
    section: '16',
    rule: 'A recorded approval stops counting when it expires.',
    patches: [patch('shared-state/changes/pending-changes', ' && time < expiresAt', '')],
    killers: [test('modules/shared-state/approvals', 'no longer counts after its expiry time')],
  },
  {
    name: 'expired-approval-accepted',
    section: '16',
    rule: 'An expired approval is rejected.',
    patches: [patch('shared-state/changes/change-handler', 'approval.expires_at <= time', 'false')],
    killers: [test('modules/shared-state/approvals', 'no longer counts after its expiry time')],
  },
  {
    name: 'pending-changes-unlimited',
    section: '16',
    rule: 'One key has a limited number of pending changes.',
    patches: [patch('shared-state/changes/change-handler', 'this.pending.countOf(key, time) < pendingOfOne', 'true')],
    killers: [
      test(
        'modules/shared-state/approvals',
        'is rejected if the operator has too many pending approvals, unless it is the last approval that the change needs',
      ),
    ],
  },
  {
    name: 'withdrawn-approval-counts',
    section: '16',
    rule: 'A withdrawn approval stops counting.',
    patches: [patch('shared-state/changes/change-handler', '!keys.has(key)', 'true')],
    killers: [
      test(
        'modules/shared-state/approvals',
        'makes that signed approval unusable, but lets the operator sign a new one',
      ),
    ],
  },
  {
    name: 'withdrawal-forgotten',
    section: '16',
    rule: 'Dropping the record of a withdrawal does not revive the approval.',
    patches: [patch('shared-state/changes/closed-changes', ' ?? oldest)', ')')],
    killers: [
      test(
        'modules/shared-state/approvals',
        'invalidates an approval that was signed but not yet submitted, even after many later withdrawals',
      ),
    ],
  },
  {
    name: 'withdrawal-replayed',
    section: '16',
    rule: 'A withdrawal counts once.',
    patches: [
      patch('shared-state/changes/change-handler', 'if (revision < this.closed.cancelledAt(key, id))', 'if (false)'),
    ],
    killers: [
      test(
        'modules/shared-state/approvals',
        "cannot be replayed, used in another cluster or used to cancel another operator's approval",
      ),
    ],
  },
  {
    name: 'withdrawal-of-any-swarm',
    section: '16',
    rule: 'A withdrawal binds the swarm.',
    patches: [patch('shared-state/changes/signing', '.digest(swarmId)', '')],
    killers: [
      test(
        'modules/shared-state/approvals',
        "cannot be replayed, used in another cluster or used to cancel another operator's approval",
      ),
    ],
  },
  {
    name: 'changes-in-protocol-2',
    section: '16',
    rule: 'Protocol 2 has no pending changes.',
    patches: [patch('shared-state/shared-state', 'readStateRequest(value, protocol)', 'readStateRequest(value)')],
    killers: [
      test(
        'modules/shared-state/approvals',
        'is rejected as an unknown operation by a cluster that still runs protocol version 2',
      ),
    ],
  },
];
