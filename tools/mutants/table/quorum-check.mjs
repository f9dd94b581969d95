import { patch, test } from './build.mjs';

const RULE = 'consensus/membership/quorum-check';
const CHECKS = 'node/api/change-checks';
const VERDICT = 'client/changes/quorum-verdict';
const SENDER = 'tooling/checked-change';

/** @type {readonly [name: string, rule: string, file: string, find: string, replace: string, spec?: string][]} */
const ROWS = [
  [
    'change-without-quorum',
    'A member refuses a change after which no quorum could vote.',
    CHECKS,
    'check?.hasQuorum === false',
    'false',
  ],
  [
    'rolled-back-member-counts',
    'The running release counts, and not the recorded protocol.',
    RULE,
    'report.protocol < protocol',
    'member.protocol < protocol',
  ],
  [
    'member-without-key-counts',
    'A member counts only if it has the key that the table would list.',
    RULE,
    'equalBytes(key, member.publicKey)',
    'true',
  ],
  [
    'isolated-member-counts',
    'A member that would be isolated does not count.',
    RULE,
    'if (member.isolated)',
    'if (false)',
  ],
  [
    'silent-member-counts',
    'A member whose signed messages do not arrive does not count.',
    'node/member/node-survey',
    'await this.staysSilent(node)',
    'false',
    CHECKS,
  ],
  [
    'check-ignores-pending-table',
    'The check includes the changes whose epoch has not begun.',
    CHECKS,
    'member.state().next ?? ',
    '',
  ],
  [
    'approval-is-not-checked',
    'A member checks the approvals of a change of the member table.',
    CHECKS,
    'isTableChange(request.change)',
    'false',
  ],
  [
    'guard-isolation-is-checked',
    "A guard's isolation is exempt from the check.",
    CHECKS,
    'this.isFromGuard(request)',
    'false',
  ],
  [
    'one-member-blocks-change',
    'The refusal of a minority does not block a change.',
    VERDICT,
    'refusing.length > passing.length',
    'refusing.length > 0',
  ],
  [
    'serving-member-blocks-change',
    'The next member gets a change that one member has wrongly refused.',
    SENDER,
    '[first, ...others]',
    '[first]',
  ],
];

/** Mutants of the check that a change of the member table leaves a quorum. */
export const QUORUM_CHECK = ROWS.map(([name, rule, file, find, replace, spec = file]) => ({
  name,
  section: '7.14',
  rule,
  patches: [patch(file, find, replace)],
  killers: [test(spec)],
}));
