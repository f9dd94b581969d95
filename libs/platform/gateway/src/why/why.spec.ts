import { millis, proposalId, sequence, view } from '@concordat/protocol';
import { executedIn, settledRequest } from '../lookup';
import { blockOf, gatewayEnvelope } from '../testing/blocks';
import { committeeOf, membersOf } from '../testing/members';
import { all, waitingEnvelope as envelope, whyOf as why, type Waiting } from '../testing/waiting';
import { whySettled, type Why } from './why';

const timer = { timer: 'progress', startedAt: millis(900), lengthMs: 500, envelope } as const;
const missing = ({ missing: members }: Why): string[] =>
  members.map(({ nodeId, why: reason }) => `${nodeId}: ${reason}`);
const down = 'no reachable member receives its messages: it is down or cut off';

describe('diagnosis of a pending proposal in PBFT', () => {
  const rows: readonly { name: string; given: Waiting; expected: Partial<Why>; missing?: readonly string[] }[] = [
    {
      name: 'members are down and no side has a quorum',
      given: {
        heard: { 0: [2, 3] },
        progress: { phase: 'prepare', sequence: sequence(51), voters: membersOf(0, 1), proposed: sequence(51) },
      },
      expected: {
        phase: 'prepare',
        sequence: 51,
        have: { members: ['n0', 'n1'] as never, weight: 2 },
        need: 3,
        reasons: [
          'This member exchanges messages only with n0, n1. That is 2 members, but a decision needs votes from 3 members. No other group has a quorum either: n2, n3 (unreachable).',
          "The proposal's sequence 51 still needs PREPARE votes from 1 member, out of n2, n3.",
        ],
        whatWouldHelp: [
          'Restore at least 1 member from among n2, n3.',
          'The phase completes with further votes from 1 member.',
        ],
      },
      missing: [`n2: ${down}`, `n3: ${down}`],
    },
    {
      name: 'the local member is in a minority partition',
      given: { weights: [1, 1, 1, 1, 1, 1, 1], heard: { 0: [2, 3, 4, 5, 6] } },
      expected: {
        reasons: [
          'This member exchanges messages only with n0, n1. That is 2 members, but a decision needs votes from 5 members. The other members may be able to decide without it.',
        ],
        whatWouldHelp: ['Restore at least 3 members from among n2, n3, n4, n5, n6.', 'Try another member.'],
      },
    },
    {
      name: 'the local member is cut off',
      given: { heard: {} },
      expected: {
        reasons: [
          'This member is cut off: it cannot exchange messages with any other member, but a decision needs votes from 3 members. The other members may be able to decide without it.',
        ],
        whatWouldHelp: ["Repair this member's connection to the NATS server.", 'Send the proposal to another member.'],
      },
      missing: [`n0: ${down}`, `n2: ${down}`, `n3: ${down}`],
    },
    {
      name: 'the local member can receive but not send',
      given: {
        heard: { 0: [1], 2: [1], 3: [1] },
        progress: { phase: 'prepare', sequence: sequence(51), voters: membersOf(1), proposed: sequence(51) },
      },
      expected: {
        linksDown: [0, 2, 3].map((to) => ({ from: 'n1', to: `n${String(to)}` })) as never,
        reasons: [
          'This member is cut off: it cannot exchange messages with any other member, but a decision needs votes from 3 members. The other members may be able to decide without it.',
          "The proposal's sequence 51 still needs PREPARE votes from 2 members, out of n0, n2, n3.",
        ],
      },
      missing: [0, 2, 3].map(
        (member) => `n${String(member)}: it reports that it does not receive this member's messages`,
      ),
    },
    {
      name: 'the leader is unreachable',
      given: { heard: { 2: [0], 3: [0] }, state: { timer } },
      expected: {
        leader: 'n0' as never,
        timer: { ...timer, runsOutInMs: 300, isOwn: true },
        reasons: ['The leader n0 is unreachable from this member.'],
        whatWouldHelp: ['Members request a view change to the leader n1. This member abandons its view within 300 ms.'],
      },
      missing: [`n0: ${down}`],
    },
    {
      name: "the leader does not receive the local member's messages",
      given: { heard: { ...all, 0: [1] }, state: { timer: { ...timer, envelope: undefined } } },
      expected: {
        timer: { ...timer, envelope: undefined, runsOutInMs: 300, isOwn: false } as never,
        reasons: ["The leader n0 does not receive this member's messages."],
      },
    },
    {
      name: 'the reachable leader has not proposed the request',
      given: { state: { timer } },
      expected: {
        reasons: ['The leader n0 has not proposed the request yet. 3 envelopes are waiting at this member.'],
        whatWouldHelp: [
          'Either the leader proposes it, or members request a view change to the leader n1. This member abandons its view within 300 ms.',
        ],
      },
      missing: ['n0: it is reachable, but has not proposed the request yet'],
    },
    {
      name: 'the local member is the leader and has not proposed the request',
      given: { self: 0, state: { poolEnvelopes: 1 } },
      expected: {
        reasons: [
          'This member is the leader and has not proposed the request yet. 1 envelope is waiting at this member.',
        ],
      },
    },
    {
      name: 'the proposal waits behind a full pipeline',
      given: {
        progress: {
          proposed: sequence(58),
          behind: { sequence: sequence(51), phase: 'commit', voters: membersOf(0, 1) },
        },
      },
      expected: {
        have: { members: ['n0', 'n1'] as never, weight: 2 },
        reasons: [
          'The earlier sequence 51 still needs COMMIT votes from 1 member, out of n2, n3.',
          'The proposal waits behind 8 sequences that are proposed but not executed (up to 58).',
        ],
      },
    },
    {
      name: 'the sequence window is full',
      given: {
        progress: {
          proposed: sequence(64),
          behind: { sequence: sequence(51), phase: 'decided', voters: membersOf(0, 1, 2) },
        },
      },
      expected: {
        reasons: [
          'The window is full: sequences up to 64 are proposed, and further proposals must wait for a stable checkpoint.',
        ],
      },
    },
    {
      name: 'votes are missing because of a failed link and a Byzantine member',
      given: {
        heard: { 0: [], 2: [0], 3: [] },
        state: { proven: membersOf(3) },
        progress: { phase: 'commit', sequence: sequence(51), voters: membersOf(0, 1), proposed: sequence(51) },
      },
      expected: {
        phase: 'commit',
        reasons: [
          'Links between other members are down. As a result, too few members can reach a quorum to make a decision.',
          "The proposal's sequence 51 still needs COMMIT votes from 1 member, out of n2, n3.",
        ],
      },
      missing: [
        'n2: it reports that it receives no messages from the leader n0',
        'n3: evidence proves it Byzantine, so its vote cannot be expected',
      ],
    },
    {
      name: 'the deadline passed before a leader proposed the request',
      given: { expiresAt: 1_000 },
      expected: {
        reasons: [
          'The leader n0 has not proposed the request yet. 3 envelopes are waiting at this member.',
          "The proposal's deadline has passed. If it is ordered, its outcome will be expired.",
        ],
      },
    },
    {
      name: 'only votes are missing, if the deadline passed after the request was proposed',
      given: {
        expiresAt: 1_000,
        progress: { phase: 'prepare', sequence: sequence(51), voters: membersOf(0, 1), proposed: sequence(51) },
      },
      expected: { reasons: ["The proposal's sequence 51 still needs PREPARE votes from 1 member, out of n2, n3."] },
    },
    {
      name: 'the local member requests a view change without a quorum',
      given: { progress: { phase: 'view-change' }, state: { promisedView: view(1), asking: membersOf(1) } },
      expected: {
        phase: 'view-change',
        leader: 'n1' as never,
        have: { members: ['n1'] as never, weight: 1 },
        reasons: [
          'This member has abandoned view 0 and requests view 1. A view change needs a quorum, but so far it is requested only by n1.',
        ],
      },
      missing: ['n0', 'n2', 'n3'].map((name) => `${name}: it is reachable, but has not requested a view change`),
    },
    {
      name: 'a quorum requests a view whose leader is down',
      given: {
        heard: { 0: [2], 3: [2] },
        progress: { phase: 'view-change' },
        state: {
          promisedView: view(2),
          asking: membersOf(0, 1, 3),
          timer: { timer: 'new-view', startedAt: millis(1_000), lengthMs: 2_000, envelope: undefined },
        },
      },
      expected: {
        leader: 'n2' as never,
        timer: {
          timer: 'new-view',
          startedAt: millis(1_000),
          lengthMs: 2_000,
          envelope: undefined,
          runsOutInMs: 1_900,
          isOwn: false,
        } as never,
        reasons: [
          'The leader n2 is unreachable from this member.',
          'A quorum requests view 2, but its leader n2 has not started the view yet.',
        ],
        whatWouldHelp: [
          'n3 becomes the next leader within 1900 ms.',
          'Either n2 starts the view, or n3 becomes the leader within 1900 ms.',
        ],
      },
      missing: [],
    },
    {
      name: 'the proposal must wait for the next epoch',
      given: { state: { boundary: sequence(72) } },
      expected: {
        reasons: ['The epoch ends at sequence 72 and has reached 50. No new requests are ordered until it ends.'],
        whatWouldHelp: ['The proposal will be ordered in the next epoch, which starts automatically.'],
      },
    },
    {
      name: 'an earlier sequence blocks the decided proposal',
      given: {
        progress: {
          phase: 'decided',
          sequence: sequence(53),
          voters: membersOf(0, 1, 2),
          proposed: sequence(53),
          behind: { sequence: sequence(51), phase: 'prepare', voters: membersOf(0, 1) },
        },
      },
      expected: {
        phase: 'decided',
        have: { members: ['n0', 'n1'] as never, weight: 2 },
        reasons: ['The earlier sequence 51 still needs PREPARE votes from 1 member, out of n2, n3.'],
      },
    },
    {
      name: 'the proposal is decided but not yet executed locally',
      given: {
        progress: { phase: 'decided', sequence: sequence(53), voters: membersOf(0, 1, 2), proposed: sequence(53) },
      },
      expected: {
        reasons: [
          'The proposal is decided at sequence 53. This member has executed up to 50 and is fetching the missing data.',
        ],
      },
      missing: [],
    },
    {
      name: 'nothing delays a proposal that has a quorum of votes',
      given: {
        progress: { phase: 'prepare', sequence: sequence(51), voters: membersOf(0, 1, 2), proposed: sequence(51) },
      },
      expected: { reasons: ['No cause of delay is known. The proposal is in progress.'], whatWouldHelp: ['Wait.'] },
      missing: [],
    },
    {
      name: 'the local member has no vote',
      given: {
        state: { votes: false },
        progress: { phase: 'prepare', sequence: sequence(51), voters: membersOf(0, 2, 3), proposed: sequence(51) },
      },
      expected: { reasons: ['This member has no vote in this epoch and only follows the log.'] },
    },
    {
      name: 'voting weight is missing, if votes are weighted',
      given: {
        // The total weight is 9 and the faulty weight is at most 3, so a quorum needs weight 7.
        weights: [2, 2, 2, 1, 1, 1],
        table: { f: 1 },
        heard: { 0: [], 2: [], 3: [], 4: [], 5: [] },
        progress: { phase: 'prepare', sequence: sequence(51), voters: membersOf(0, 3, 4, 5), proposed: sequence(51) },
      },
      expected: {
        have: { members: ['n0', 'n3', 'n4', 'n5'] as never, weight: 5 },
        need: 6,
        reasons: ["The proposal's sequence 51 still needs PREPARE votes from weight 1, out of n1, n2."],
      },
      missing: ['n1: this member has not voted yet', 'n2: it is reachable, but has not voted yet'],
    },
  ];
  it.each(rows)('reports that $name', ({ given, expected, missing: awaited }) => {
    const answer = why(given);
    expect(answer).toMatchObject({ status: 'active', ...expected });
    if (awaited !== undefined) expect(missing(answer)).toEqual(awaited);
  });
});

describe("the explanation of a proposal's outcome after consensus has ordered it", () => {
  const committee = committeeOf([1, 1, 1, 1]);
  const block = blockOf(
    4,
    [gatewayEnvelope('n1', 1, 'a', 'b', 'c', 'd')],
    ['decided', 'expired', 'duplicate', 'invalid'],
  );
  const record = {
    ...block,
    // This log time is before the request's deadline.
    logTime: millis(999_000),
    certificate: {
      ...block.certificate,
      signatures: membersOf(0, 2, 3).map((sender) => ({ sender, signature: new Uint8Array(64) })),
    },
  };
  it.each([
    [1, 1_000_000 + 3_600_000, "the signer's clock is behind: the deadline was 60 minutes before the swarm's time"],
    [3, 1_000, "the signer's clock is ahead: the deadline was 17 minutes after the swarm's time"],
  ])(
    "blames the signer's clock if a failed proposal's deadline was far from the cluster's time (request index: %i)",
    (requestIndex, logTime, words) => {
      const executed = executedIn({ ...record, logTime: millis(logTime) }, 0);
      const settled = executed === undefined ? undefined : settledRequest(executed, requestIndex, proposalId);
      expect(settled && whySettled(settled, committee).reasons[0]).toContain(words);
    },
  );

  const rejected =
    'The proposal was ordered but rejected (another request used its nonce, or it was invalid), at sequence 4.';
  it.each([
    [0, 'decided', 'The proposal is decided at sequence 4.', []],
    [
      1,
      'expired',
      'The proposal was ordered after its deadline, at sequence 4.',
      ['Propose it again with a longer timeout.'],
    ],
    [2, 'rejected', rejected, ['Propose it again as a new request.']],
    [3, 'rejected', rejected, ['Propose it again as a new request.']],
  ] as const)(
    'states whether the proposal was decided, expired or rejected, and why (request index: %i)',
    (requestIndex, status, reason, help) => {
      const executed = executedIn(record, 0);
      const settled = executed === undefined ? undefined : settledRequest(executed, requestIndex, proposalId);
      if (settled === undefined) throw new Error('it is settled');
      expect(whySettled(settled, committee)).toEqual({
        status,
        phase: 'decided',
        view: 3,
        leader: 'n3',
        sequence: 4,
        have: { members: ['n0', 'n2', 'n3'], weight: 3 },
        need: 3,
        missing: [],
        linksDown: [],
        timer: undefined,
        reasons: [reason],
        whatWouldHelp: help,
      });
    },
  );
});
