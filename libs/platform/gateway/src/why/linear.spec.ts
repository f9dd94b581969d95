import { memberIndex, millis, sequence, view } from '@concordat/protocol';
import { membersOf } from '../testing/members';
import { waitingEnvelope, whyOf, type Waiting } from '../testing/waiting';
import type { Why } from './why';

/** The current view. It is the last of the term of n3, and n0 leads the next one. */
const VIEW = view(16_383);
const table = { engine: 'hotstuff' } as const;
const timer = { timer: 'progress', startedAt: millis(1_000), lengthMs: 125, envelope: waitingEnvelope } as const;
const state = { view: VIEW, promisedView: VIEW, leader: memberIndex(3), timer };
const down = 'no reachable member receives its messages: it is down or cut off';
const block = { view: VIEW, sequence: sequence(51), proposed: sequence(51) };
const signers = membersOf(0, 1, 2);

describe('diagnosis of a pending proposal in HotStuff', () => {
  const rows: readonly { name: string; given: Waiting; expected: Partial<Why>; missing?: readonly string[] }[] = [
    {
      name: 'the reachable leader has proposed other blocks, but not this request',
      given: { progress: { view: VIEW, proposed: sequence(53) } },
      expected: {
        leader: 'n3' as never,
        timer: { ...timer, runsOutInMs: 25, isOwn: false },
        reasons: ['The leader n3 has not proposed the request yet. 3 envelopes are waiting at this member.'],
        whatWouldHelp: [
          'Either the leader proposes it, or members request a view change to the leader n0. This member abandons its view within 25 ms.',
        ],
      },
      missing: ['n3: it is reachable, but has not proposed the request yet'],
    },
    {
      name: 'the leader of this view and the next is down',
      given: {
        heard: { 0: [3], 2: [3] },
        progress: { view: view(16_382) },
        state: { ...state, view: view(16_382), promisedView: view(16_382) },
      },
      expected: {
        leader: 'n3' as never,
        reasons: ['The leader n3 is unreachable from this member.'],
        whatWouldHelp: [
          "Members abandon this leader's views until the leader is n0. This member abandons its view within 25 ms.",
        ],
      },
      missing: [`n3: ${down}`],
    },
    {
      name: 'the next leader has not yet sent the certificate for the block',
      given: { progress: { ...block, phase: 'prepare' } },
      expected: {
        phase: 'prepare',
        have: { members: [], weight: 0 },
        reasons: [
          "The proposal's block at sequence 51 is in phase PREPARE and needs 3 more certificates from consecutive views to be decided.",
        ],
        whatWouldHelp: [
          'Either n3 proposes in view 16383 and n0 sends the certificate of the votes, or members abandon the view. This member abandons its view within 25 ms.',
        ],
      },
      missing: [
        'n0: it is reachable, but has not sent the certificate of the votes yet',
        'n3: it is reachable, but has not produced a certified block yet',
      ],
    },
    {
      name: 'specific members have not voted, if the local member collects the votes',
      given: { self: 0, progress: { ...block, phase: 'prepare', voters: membersOf(0, 3) } },
      expected: {
        have: { members: ['n0', 'n3'] as never, weight: 2 },
        reasons: ["The proposal's sequence 51 still needs PREPARE votes from 1 member, out of n1, n2."],
      },
      missing: ['n1: it is reachable, but has not voted yet', 'n2: it is reachable, but has not voted yet'],
    },
    {
      name: 'the next leader, which collects the votes, is down',
      given: { heard: { 2: [0], 3: [0] }, progress: { ...block, phase: 'prepare' } },
      expected: {
        reasons: [
          'The votes of view 16383 are sent to n0, which leads the next view and is unreachable from this member.',
          "The proposal's block at sequence 51 is in phase PREPARE and needs 3 more certificates from consecutive views to be decided.",
        ],
      },
      missing: [`n0: ${down}`, 'n3: it is reachable, but has not produced a certified block yet'],
    },
    {
      name: 'a certified block needs two more certificates',
      given: {
        progress: {
          ...block,
          phase: 'pre-commit',
          voters: signers,
          behind: { sequence: sequence(50), phase: 'commit', voters: signers },
        },
      },
      expected: {
        phase: 'pre-commit',
        have: { members: [], weight: 0 },
        reasons: [
          "The proposal's block at sequence 51 is in phase PRE-COMMIT and needs 2 more certificates from consecutive views to be decided.",
        ],
      },
    },
    {
      name: 'views have failed since the last decision',
      given: {
        failedViews: 2,
        progress: { ...block, phase: 'commit', voters: signers, proposed: sequence(53) },
        state: { timer: { ...timer, lengthMs: 500 } },
      },
      expected: {
        phase: 'commit',
        reasons: [
          "The proposal's block at sequence 51 is in phase COMMIT and needs 1 more certificate to be decided.",
          '2 views have failed since the last decision: a quorum timed out waiting for a block or for its certificate.',
        ],
      },
    },
    {
      name: 'the local member requests a view change without a quorum',
      given: {
        failedViews: 1,
        progress: { ...block, phase: 'prepare' },
        state: { view: view(16_000), promisedView: view(16_001), asking: membersOf(1) },
      },
      expected: {
        phase: 'view-change',
        leader: 'n0' as never,
        have: { members: ['n1'] as never, weight: 1 },
        reasons: [
          'This member has abandoned view 16000 and requests view 16384. A view change needs a quorum, but so far it is requested only by n1.',
          '1 view has failed since the last decision: a quorum timed out waiting for a block or for its certificate.',
        ],
      },
      missing: ['n0', 'n2', 'n3'].map((name) => `${name}: it is reachable, but has not requested a view change`),
    },
    {
      name: 'the sequence window is full',
      given: { progress: { view: VIEW, proposed: sequence(64) } },
      expected: {
        reasons: [
          'The window is full: sequences up to 64 are proposed, and further proposals must wait for a stable checkpoint.',
        ],
      },
    },
    {
      name: 'the proposal is decided but not yet executed locally',
      given: { failedViews: 1, progress: { ...block, phase: 'decided', voters: signers } },
      expected: {
        reasons: [
          'The proposal is decided at sequence 51. This member has executed up to 50 and is fetching the missing data.',
        ],
      },
      missing: [],
    },
    {
      name: 'only a certificate is missing, if the block lies before the end of the epoch',
      given: { progress: { ...block, phase: 'commit', voters: signers }, state: { boundary: sequence(72) } },
      expected: {
        reasons: ["The proposal's block at sequence 51 is in phase COMMIT and needs 1 more certificate to be decided."],
      },
    },
    {
      name: 'only a certificate is missing, if the deadline passed after the block was proposed',
      given: { expiresAt: 1_000, progress: { ...block, phase: 'commit', voters: signers } },
      expected: {
        reasons: ["The proposal's block at sequence 51 is in phase COMMIT and needs 1 more certificate to be decided."],
      },
    },
  ];
  it.each(rows)('reports that $name', ({ given, expected, missing }) => {
    const answer = whyOf({ ...given, table, state: { ...state, ...given.state } });
    expect(answer).toMatchObject({ status: 'active', ...expected });
    if (missing !== undefined) expect(answer.missing.map(({ nodeId, why }) => `${nodeId}: ${why}`)).toEqual(missing);
  });
});
