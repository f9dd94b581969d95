import { patch, test } from './build.mjs';

/** Mutants of the rules for what operators and members may do. */
export const OPERATOR_POWERS = [
  {
    name: 'system-request-by-lone-operator',
    section: '16',
    rule: 'One operator cannot change the members while the threshold is above 1.',
    patches: [patch('consensus/membership/authorities', 'threshold === 1', 'true')],
    killers: [
      test(
        'modules/shared-state/table-changes',
        'rejects a change from a single operator, but accepts it from a quorum of members',
      ),
    ],
  },
  {
    name: 'system-request-by-removed-operator',
    section: '16',
    rule: 'A removed operator cannot change the members before the epoch ends.',
    patches: [
      patch(
        'consensus/membership/authorities',
        '!newest.operators.some((operator) => equalBytes(operator, key))',
        'false',
      ),
    ],
    killers: [
      test(
        'modules/shared-state/table-changes',
        'lose the right to act alone as soon as they are removed or m is raised above 1',
      ),
    ],
  },
  {
    name: 'removed-operator-counts',
    section: '16',
    rule: 'A removed key stops counting at once.',
    patches: [patch('shared-state/callers', 'tableAccess?.newest() ?? ', '')],
    killers: [
      test(
        'modules/shared-state/table-changes',
        'have their pending approvals discarded as soon as they are removed as operators',
      ),
    ],
  },
  {
    name: 'removed-member-approves',
    section: '16',
    rule: 'A removed member cannot approve before the epoch ends.',
    patches: [patch('shared-state/changes/signers', 'remaining.has(key) && ', '')],
    killers: [
      test(
        'modules/shared-state/table-changes',
        'have their pending approvals discarded as soon as they are removed from the cluster',
      ),
    ],
  },
  {
    name: 'removed-operator-returns',
    section: '16',
    rule: 'A removed operator key cannot be added again.',
    patches: [patch('consensus/membership/change-rules', 'used !== undefined', 'false')],
    killers: [
      test(
        'modules/shared-state/table-changes',
        "cannot reuse a removed operator's public key for a new operator or member",
      ),
    ],
  },
  {
    name: 'threshold-lowered-silently',
    section: '16',
    rule: 'A removal that leaves too few operators must name the new threshold.',
    patches: [
      patch(
        'consensus/membership/operator-changes',
        'threshold = operatorThresholdOf(table) }',
        'threshold = Math.min(operatorThresholdOf(table), table.operators.length + add.length - remove.length) }',
      ),
    ],
    killers: [
      test(
        'modules/shared-state/table-changes',
        'cannot approve a removal that leaves fewer operators than the threshold',
      ),
    ],
  },
  {
    name: 'members-change-operators',
    section: '16',
    rule: 'Members approve only changes of the members.',
    patches: [patch('shared-state/changes/change-handler', '!isMemberChange(change)', 'false')],
    killers: [
      test(
        'modules/shared-state/table-changes',
        'are refused if that kind of change is reserved for operators (kind: operators)',
      ),
    ],
  },
  {
    name: 'members-count-as-operators',
    section: '16',
    rule: 'Members do not count toward the threshold.',
    patches: [
      patch('shared-state/changes/signers', "approvers.filter(({ role }) => role === 'operator')", 'approvers'),
    ],
    killers: [
      test(
        'modules/shared-state/table-changes',
        'must reach a quorum among themselves, without counting approvals from operators',
      ),
    ],
  },
  {
    name: 'operators-count-as-members',
    section: '16',
    rule: 'Operators do not count toward a quorum.',
    patches: [patch('shared-state/changes/signers', "approvers.filter(({ role }) => role === 'member')", 'approvers')],
    killers: [
      test(
        'modules/shared-state/table-changes',
        "cannot count an operator's approval toward their quorum, even if the operator has the same name as a member",
      ),
    ],
  },
  {
    name: 'approved-isolation-without-evidence',
    section: '16',
    rule: 'An approved change passes all membership rules.',
    patches: [patch('consensus/membership/membership', 'operation, this.options)', 'operation, SKIP_SLOW_CHECKS)')],
    killers: [
      test(
        'modules/shared-state/table-changes',
        'does not exclude a member on invalid evidence of misbehaviour, even if enough operators approve',
      ),
    ],
  },
  {
    name: 'full-client-table-blocks-operators',
    section: '16',
    rule: 'Operators always have room in the client table.',
    patches: [patch('consensus/deduplication', ' || this.reserved.has(signerKey)', '')],
    killers: [
      test(
        'modules/shared-state/table-changes',
        'are exempt from the limit on the number of clients only from protocol version 3 (version 3: ok)',
      ),
    ],
  },
  {
    name: 'lone-operator-keeps-rights',
    section: '16',
    rule: 'One operator has only the rights of a client while the threshold is above 1.',
    patches: [patch('shared-state/changes/lone-operators', 'isOperator: false', 'isOperator: true')],
    killers: [test('modules/shared-state/lone-operators')],
  },
  {
    name: 'lone-operator-resumes',
    section: '16',
    rule: 'One operator cannot resume.',
    patches: [patch('shared-state/changes/lone-operators', ' && this.halts.get(request) === undefined', '')],
    killers: [test('modules/shared-state/lone-operators')],
  },
  {
    name: 'halt-without-cooldown',
    section: '16',
    rule: 'An operator cannot halt alone for a day after a resume.',
    patches: [patch('shared-state/changes/lone-operators', 'leftMs > 0', 'false')],
    killers: [test('modules/shared-state/lone-operators')],
  },
  {
    name: 'lone-halts-unlimited',
    section: '16',
    rule: 'One operator sets a limited number of halts.',
    patches: [patch('shared-state/changes/lone-operators', 'own.length < CHANGE_BOUNDS.loneHalts', 'true')],
    killers: [test('modules/shared-state/lone-operators')],
  },
  {
    name: 'resume-approved-before-halt',
    section: '16',
    rule: 'An approval from before a halt does not resume it.',
    patches: [patch('shared-state/changes/effects', 'halt.revision <= revision', 'true')],
    killers: [test('modules/shared-state/lone-operators')],
  },
  {
    name: 'table-hash-without-threshold',
    section: '16',
    rule: 'The table hash covers the threshold.',
    patches: [patch('protocol/epochs/epoch-table-codec', 'writer.u16(operatorThreshold)', 'writer.u16(2)')],
    killers: [test('protocol/epochs/operators')],
  },
];
