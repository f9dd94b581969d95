import { patch, test } from './build.mjs';

/** @import { Mutant } from '../types' */

const asked = (/** @type {string} */ title) => test('node/api/control', title);

/**
 * Mutants of the rules for how guards and operators are authenticated, and what they may request from members.
 *
 * @type {readonly Mutant[]}
 */
export const CONTROL = [
  {
    name: 'guards-by-anybody',
    section: '12.1',
    rule: 'Only an operator in the member table can appoint a guard.',
    patches: [patch('guards/appointment', 'toBase64Url(operator) === key', 'true')],
    killers: [test('guards/note')],
  },
  {
    name: 'notes-said-again',
    section: '12.2',
    rule: 'A replayed note is rejected.',
    patches: [patch('guards/note', 'this.remember(key, value.at);\n', '')],
    killers: [test('guards/note')],
  },
  {
    name: 'any-guard-commands',
    section: '12.2',
    rule: 'A guard may send only the kinds of note that its role allows.',
    patches: [patch('guards/note', '!SPEAKERS[kind].includes(role)', 'false')],
    killers: [test('guards/note')],
  },
  {
    name: 'views-changed-at-will',
    section: '12.4',
    rule: 'A member accepts at most one request for a view change every 30 s.',
    patches: [patch('node/control/control-handler', 'if (waitMs > 0)', 'if (waitMs > Infinity)')],
    killers: [
      asked(
        'accepts a view-change command only if it names the current view, and rejects a second command sent immediately afterwards',
      ),
    ],
  },
  {
    name: 'left-alone-on-request',
    section: '12.4',
    rule: 'A member that has lost contact with a quorum ignores requests for a view change.',
    patches: [patch('member/member-replica', 'if (!catchUp.isOutOfTouch) engine.giveUp', 'engine.giveUp')],
    killers: [test('simulator/attack/requested-views.gate', 'is ignored by a disconnected member')],
  },
  {
    name: 'clients-shut-out',
    section: '12.4',
    rule: "A requested rate limit for clients is never lower than the member's own minimum.",
    patches: [patch('node/control/measures', 'Math.max(perSecond, this.perSecondMin)', 'perSecond')],
    killers: [
      asked(
        "applies the member's minimum client rate limit when told to set a lower one, and does not throttle system requests",
      ),
    ],
  },
  {
    name: 'isolates-on-hearsay',
    section: '12.4',
    rule: 'A member approves an isolation only with valid evidence.',
    patches: [patch('node/control/approvals', 'if (!verdict.holds)', 'if (!verdict.holds && proof.length === 0)')],
    killers: [
      asked("approves suspending a member's voting rights only with valid evidence of that member's misbehaviour"),
    ],
  },
  {
    name: 'consent-of-anybody',
    section: '12.4',
    rule: 'The orchestrator counts an approval only if it is signed by the member that it names.',
    patches: [patch('orchestrator/respond/change-members', ' || !this.isSignedBy(index as MemberIndex, approved)', '')],
    killers: [test('orchestrator/respond/change-members')],
  },
  {
    name: 'changes-left-to-one',
    section: '12.5',
    rule: 'The orchestrator submits a membership change to more than f members.',
    patches: [patch('orchestrator/respond/change-members', 'others.slice(0, f + 1)', 'others.slice(0, 1)')],
    killers: [test('orchestrator/respond/change-members')],
  },
  {
    name: 'earlier-levels-return',
    section: '12.5',
    rule: 'The most recently chosen protection level applies, even after a restart.',
    patches: [patch('orchestrator/respond/overrides', '!isNewerThan(last.at, chosen.at, now())', 'false')],
    killers: [test('orchestrator/orchestrator')],
  },
  {
    name: 'successors-deposed',
    section: '12.5',
    rule: "A leader is not replaced because of its predecessor's behavior.",
    patches: [patch('orchestrator/respond/plan', ': others;', ': answers;')],
    killers: [test('orchestrator/respond/plan')],
  },
  {
    name: 'slow-leader-stays',
    section: '12.5',
    rule: 'A leader that is reported for delaying requests is replaced, even if the severity is low.',
    patches: [
      patch(
        'orchestrator/respond/plan',
        'isAboutLeader ? policy.leadersFrom : policy.suspicionFrom',
        'policy.suspicionFrom',
      ),
    ],
    killers: [test('orchestrator/respond/responder')],
  },
  {
    name: 'leaders-changed-for-ever',
    section: '12.5',
    rule: 'If every leader is slow, the pause between leader changes grows.',
    patches: [patch('orchestrator/respond/leader-changes', 'isCalm ? firstPauseMs : 2 * this.pauseMs', 'firstPauseMs')],
    killers: [test('orchestrator/respond/responder')],
  },
  {
    name: 'old-proofs-act',
    section: '8',
    rule: 'Guards act only on evidence that members would also act on.',
    patches: [patch('evidence/evaluate', ': evaluateIsolation(basis, epochs, epoch, proof, member);', ': verdict;')],
    killers: [test('evidence/evaluate')],
  },
  {
    name: 'decisions-at-any-cost',
    section: '9.11',
    rule: "Serving decisions to readers uses only a bounded share of a member's time.",
    patches: [patch('node/api/log-heads-api', 'this.reading.run(() => this.read(input))', 'this.read(input)')],
    killers: [
      test('node/api/log-heads', 'serves one read of decisions at a time, and rejects excess requests with POOL_FULL'),
    ],
  },
  {
    name: 'heads-by-the-dozen',
    section: '12.6',
    rule: 'A member submits only one head per log at a time.',
    patches: [patch('node/api/log-heads-api', 'this.underWay.add(log);', '')],
    killers: [
      test(
        'node/api/log-heads',
        'accepts only one of several checkpoints submitted concurrently for the same audit log',
      ),
    ],
  },
];
