import type { ReplicaState } from '@concordat/consensus';
import {
  Committee,
  digest,
  memberIndex,
  millis,
  portableHash,
  sequence,
  view,
  type MemberIndex,
} from '@concordat/protocol';
import { viewSwarm, type SwarmView } from './liveness';
import { committeeOf, membersOf, peerOf as peer, stateWith as state } from './testing/members';

const look = (
  replica: ReplicaState,
  now = 1_100,
  weights: readonly number[] = [1, 1, 1, 1],
  apart: ReadonlyMap<MemberIndex, number> = new Map(),
): SwarmView =>
  viewSwarm(replica, millis(now), {
    committee: committeeOf(weights),
    self: memberIndex(0),
    silenceMaxMs: 1_000,
    lagMax: 20,
    clocksApart: () => apart,
  });
const states = ({ members }: SwarmView): string[] => members.map((member) => member.state);
const all = [peer(1), peer(2), peer(3)];

describe('the swarm as a member sees it', () => {
  it('counts the silence of a quiet peer from the end of its interval', () => {
    const quiet = state(all.map((each) => ({ ...each, silentFrom: millis(2_000) })));
    expect([3_000, 3_001].map((now) => look(quiet, now).health)).toEqual(['healthy', 'partitioned']);
  });

  const rows: readonly [string, ReplicaState, number, Partial<SwarmView>][] = [
    [
      'all are heard',
      state(all),
      1_100,
      { health: 'healthy', healthy: 4, reachesQuorum: true, canLoseOneMore: true, faultMargin: 1, behind: 0 },
    ],
    [
      'the client table is full',
      state(all, { clients: 20_000 }),
      1_100,
      { health: 'degraded', healthy: 4, reachesQuorum: true },
    ],
    [
      'one is silent',
      state([peer(1), peer(2)]),
      1_100,
      {
        health: 'degraded',
        healthy: 3,
        reachesQuorum: true,
        consensusPossible: true,
        canLoseOneMore: false,
        faultMargin: 0,
      },
    ],
    [
      'two are silent to both',
      state([peer(1, { unheard: membersOf(2, 3) })]),
      1_100,
      { health: 'partitioned', reachesQuorum: false, consensusPossible: false, canLoseOneMore: false, faultMargin: -1 },
    ],
    ['nobody was ever heard', state([]), 1_100, { health: 'partitioned', healthy: 1 }],
    ['all were heard just in time', state(all), 2_000, { health: 'healthy' }],
    ['all were heard too long ago', state(all), 2_001, { health: 'partitioned', healthy: 1 }],
    [
      'one has equivocated',
      state(all, { proven: [memberIndex(2)] }),
      1_100,
      { health: 'degraded', healthy: 3, byzantine: ['n2' as never], consensusPossible: true, canLoseOneMore: false },
    ],
    ['a view change is under way', state(all, { promisedView: view(1) }), 1_100, { health: 'degraded', healthy: 4 }],
    ['one lags a little', state([peer(1), peer(2), peer(3, { executed: sequence(30) })]), 1_100, { health: 'healthy' }],
    [
      'one lags far',
      state([peer(1), peer(2), peer(3, { executed: sequence(29) })]),
      1_100,
      { health: 'degraded', healthy: 3, consensusPossible: true, faultMargin: 1 },
    ],
    [
      'one claims to be far ahead',
      state([peer(1), peer(2), peer(3, { executed: sequence(9_999) })]),
      1_100,
      { health: 'healthy' },
    ],
    [
      'two are far ahead',
      state([peer(1), peer(2, { executed: sequence(99) }), peer(3, { executed: sequence(99) })]),
      1_100,
      { health: 'degraded', healthy: 2, reachesQuorum: true, behind: 49 },
    ],
    [
      'one says not to hear this member',
      state([peer(1), peer(2), peer(3, { unheard: membersOf(0) })]),
      1_100,
      { health: 'degraded', healthy: 4, reachesQuorum: true, consensusPossible: true },
    ],
    [
      'two say not to hear this member: it is mute',
      state([peer(1), peer(2, { unheard: membersOf(0) }), peer(3, { unheard: membersOf(0) })]),
      1_100,
      { health: 'partitioned', reachesQuorum: false, consensusPossible: true },
    ],
    [
      'a link between two others is down',
      state([peer(1), peer(2), peer(3, { unheard: membersOf(2) })]),
      1_100,
      { health: 'degraded', reachesQuorum: true, consensusPossible: true, canLoseOneMore: false },
    ],
    [
      'links between others leave no quorum',
      state([
        peer(1, { unheard: membersOf(2) }),
        peer(2, { unheard: membersOf(3) }),
        peer(3, { unheard: membersOf(1) }),
      ]),
      1_100,
      { health: 'degraded', reachesQuorum: true, consensusPossible: false },
    ],
    [
      'one is heard that hears the rest',
      state([peer(1)]),
      1_100,
      { health: 'partitioned', reachesQuorum: false, consensusPossible: true },
    ],
    [
      'one has another history',
      state([peer(1), peer(2), peer(3, { headDigest: digest('b'.repeat(64)) })]),
      1_100,
      { health: 'degraded' },
    ],
  ];
  it.each(rows)('when %s', (_, replica, now, expected) => {
    expect(look(replica, now)).toMatchObject(expected);
  });

  const three = new Map([[memberIndex(3), 10_800_000]]);
  it('counts on nobody whose clock keeps it from voting, and says by how much that is wrong', () => {
    const seen = look(state(all), 1_100, undefined, three);
    expect(seen).toMatchObject({ health: 'degraded', healthy: 3, consensusPossible: true, faultMargin: 0 });
    expect(seen.members[3]).toMatchObject({ state: 'wrong-clock', clockAheadMs: 10_800_000, inReach: true });
    const withoutOne = look(state([peer(1), peer(3)]), 1_100, undefined, three);
    expect(withoutOne).toMatchObject({ reachesQuorum: true, consensusPossible: false, faultMargin: -1 });
  });

  it('counts on who is behind with PBFT, where that votes all the same, and not with HotStuff', () => {
    const late = state([peer(1), peer(2), peer(3, { executed: sequence(1) })]);
    const options = { self: memberIndex(0), silenceMaxMs: 1_000, lagMax: 20 };
    const marginOf = (engine: 'pbft' | 'hotstuff'): number =>
      viewSwarm(late, millis(1_100), { ...options, committee: committeeOf([1, 1, 1, 1], { engine }) }).faultMargin;
    expect([marginOf('pbft'), marginOf('hotstuff')]).toEqual([1, 0]);
  });

  it('counts on nobody who is isolated, though no proof is here', () => {
    const committee = committeeOf([1, 1, 1, 1, 1, 1, 1]);
    const members = committee.table.members.map((member, index) => ({ ...member, isolated: index === 6 }));
    const options = { self: memberIndex(0), silenceMaxMs: 1_000, lagMax: 20 };
    const seen = viewSwarm(state([1, 2, 3, 4, 5, 6].map((index) => peer(index))), millis(1_100), {
      ...options,
      committee: new Committee({ ...committee.table, members }, portableHash),
    });
    expect(seen).toMatchObject({ healthy: 6, consensusPossible: true, canLoseOneMore: true, faultMargin: 1 });
  });

  it('names the leader, and every state', () => {
    const seen = look(
      state([peer(1), peer(3, { executed: sequence(1) })], { leader: memberIndex(1), proven: [memberIndex(1)] }),
    );
    expect(states(seen)).toEqual(['healthy', 'byzantine', 'unreachable', 'behind']);
    expect(seen.members.map(({ isLeader }) => isLeader)).toEqual([false, true, false, false]);
    expect(seen.members.map(({ executed }) => executed)).toEqual([50, 50, undefined, 1]);
  });

  it('says who is in reach', () => {
    const seen = look(state([peer(1), peer(2, { unheard: membersOf(0) })]));
    expect(seen.members.map(({ inReach }) => inReach)).toEqual([true, true, false, false]);
    expect(seen.members.map((member) => member.view)).toEqual([0, 0, 0, undefined]);
  });

  it('counts weight, not members', () => {
    const weights = [3, 3, 2, 2, 2];
    expect(look(state([peer(1), peer(2)]), 1_100, weights).reachesQuorum).toBe(true);
    expect(look(state([peer(2), peer(3)]), 1_100, weights).reachesQuorum).toBe(false);
  });

  it('needs nobody in a swarm of one', () => {
    expect(look(state([]), 1_100, [1])).toMatchObject({
      health: 'healthy',
      reachesQuorum: true,
      canLoseOneMore: false,
    });
  });
});
