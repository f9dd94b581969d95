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

describe('cluster health as seen by one member', () => {
  it("counts an idle peer's silence towards the failure timeout only from the time its next heartbeat is due", () => {
    const quiet = state(all.map((each) => ({ ...each, silentFrom: millis(2_000) })));
    expect([3_000, 3_001].map((now) => look(quiet, now).health)).toEqual(['healthy', 'partitioned']);
  });

  const rows: readonly [string, ReplicaState, number, Partial<SwarmView>][] = [
    [
      'healthy when all peers are reachable',
      state(all),
      1_100,
      { health: 'healthy', healthy: 4, reachesQuorum: true, canLoseOneMore: true, faultMargin: 1, behind: 0 },
    ],
    [
      'degraded when the client table is full',
      state(all, { clients: 20_000 }),
      1_100,
      { health: 'degraded', healthy: 4, reachesQuorum: true },
    ],
    [
      'degraded when one peer is silent',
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
      'partitioned when two of four members are silent',
      state([peer(1, { unheard: membersOf(2, 3) })]),
      1_100,
      { health: 'partitioned', reachesQuorum: false, consensusPossible: false, canLoseOneMore: false, faultMargin: -1 },
    ],
    ['partitioned when no peer has ever sent a message', state([]), 1_100, { health: 'partitioned', healthy: 1 }],
    ['healthy exactly at the silence timeout', state(all), 2_000, { health: 'healthy' }],
    ['partitioned just after the silence timeout', state(all), 2_001, { health: 'partitioned', healthy: 1 }],
    [
      'degraded when one peer has equivocated',
      state(all, { proven: [memberIndex(2)] }),
      1_100,
      { health: 'degraded', healthy: 3, byzantine: ['n2' as never], consensusPossible: true, canLoseOneMore: false },
    ],
    ['degraded during a view change', state(all, { promisedView: view(1) }), 1_100, { health: 'degraded', healthy: 4 }],
    [
      'healthy when one peer lags within the limit',
      state([peer(1), peer(2), peer(3, { executed: sequence(30) })]),
      1_100,
      { health: 'healthy' },
    ],
    [
      'degraded when one peer lags beyond the limit',
      state([peer(1), peer(2), peer(3, { executed: sequence(29) })]),
      1_100,
      { health: 'degraded', healthy: 3, consensusPossible: true, faultMargin: 1 },
    ],
    [
      'healthy when only one peer claims to be far ahead',
      state([peer(1), peer(2), peer(3, { executed: sequence(9_999) })]),
      1_100,
      { health: 'healthy' },
    ],
    [
      'degraded when two peers are far ahead',
      state([peer(1), peer(2, { executed: sequence(99) }), peer(3, { executed: sequence(99) })]),
      1_100,
      { health: 'degraded', healthy: 2, reachesQuorum: true, behind: 49 },
    ],
    [
      "degraded when one peer does not receive this member's messages",
      state([peer(1), peer(2), peer(3, { unheard: membersOf(0) })]),
      1_100,
      { health: 'degraded', healthy: 4, reachesQuorum: true, consensusPossible: true },
    ],
    [
      "partitioned when two peers do not receive this member's messages",
      state([peer(1), peer(2, { unheard: membersOf(0) }), peer(3, { unheard: membersOf(0) })]),
      1_100,
      { health: 'partitioned', reachesQuorum: false, consensusPossible: true },
    ],
    [
      'degraded when a link between two peers is down',
      state([peer(1), peer(2), peer(3, { unheard: membersOf(2) })]),
      1_100,
      { health: 'degraded', reachesQuorum: true, consensusPossible: true, canLoseOneMore: false },
    ],
    [
      'degraded, with consensus impossible, when link failures between peers leave no quorum',
      state([
        peer(1, { unheard: membersOf(2) }),
        peer(2, { unheard: membersOf(3) }),
        peer(3, { unheard: membersOf(1) }),
      ]),
      1_100,
      { health: 'degraded', reachesQuorum: true, consensusPossible: false },
    ],
    [
      'partitioned, with consensus possible, when the only reachable peer reaches all others',
      state([peer(1)]),
      1_100,
      { health: 'partitioned', reachesQuorum: false, consensusPossible: true },
    ],
    [
      "degraded when one peer's log has diverged",
      state([peer(1), peer(2), peer(3, { headDigest: digest('b'.repeat(64)) })]),
      1_100,
      { health: 'degraded' },
    ],
  ];
  it.each(rows)('is %s', (_, replica, now, expected) => {
    expect(look(replica, now)).toMatchObject(expected);
  });

  const three = new Map([[memberIndex(3), 10_800_000]]);
  it('treats a member with a wrong clock as unable to vote, and reports how far off that clock is', () => {
    const seen = look(state(all), 1_100, undefined, three);
    expect(seen).toMatchObject({ health: 'degraded', healthy: 3, consensusPossible: true, faultMargin: 0 });
    expect(seen.members[3]).toMatchObject({ state: 'wrong-clock', clockAheadMs: 10_800_000, inReach: true });
    const withoutOne = look(state([peer(1), peer(3)]), 1_100, undefined, three);
    expect(withoutOne).toMatchObject({ reachesQuorum: true, consensusPossible: false, faultMargin: -1 });
  });

  it('treats a lagging member as available for a quorum in PBFT, but as unavailable in HotStuff', () => {
    const late = state([peer(1), peer(2), peer(3, { executed: sequence(1) })]);
    const options = { self: memberIndex(0), silenceMaxMs: 1_000, lagMax: 20 };
    const marginOf = (engine: 'pbft' | 'hotstuff'): number =>
      viewSwarm(late, millis(1_100), { ...options, committee: committeeOf([1, 1, 1, 1], { engine }) }).faultMargin;
    expect([marginOf('pbft'), marginOf('hotstuff')]).toEqual([1, 0]);
  });

  it('does not count a peer as healthy if the cluster has revoked its voting rights, even though the peer responds', () => {
    const committee = committeeOf([1, 1, 1, 1, 1, 1, 1]);
    const members = committee.table.members.map((member, index) => ({ ...member, isolated: index === 6 }));
    const options = { self: memberIndex(0), silenceMaxMs: 1_000, lagMax: 20 };
    const seen = viewSwarm(state([1, 2, 3, 4, 5, 6].map((index) => peer(index))), millis(1_100), {
      ...options,
      committee: new Committee({ ...committee.table, members }, portableHash),
    });
    expect(seen).toMatchObject({ healthy: 6, consensusPossible: true, canLoseOneMore: true, faultMargin: 1 });
  });

  it("reports the leader and each member's state", () => {
    const seen = look(
      state([peer(1), peer(3, { executed: sequence(1) })], { leader: memberIndex(1), proven: [memberIndex(1)] }),
    );
    expect(states(seen)).toEqual(['healthy', 'byzantine', 'unreachable', 'behind']);
    expect(seen.members.map(({ isLeader }) => isLeader)).toEqual([false, true, false, false]);
    expect(seen.members.map(({ executed }) => executed)).toEqual([50, 50, undefined, 1]);
  });

  it('reports a member as reachable only if messages pass in both directions', () => {
    const seen = look(state([peer(1), peer(2, { unheard: membersOf(0) })]));
    expect(seen.members.map(({ inReach }) => inReach)).toEqual([true, true, false, false]);
    expect(seen.members.map((member) => member.view)).toEqual([0, 0, 0, undefined]);
  });

  it('computes the quorum from voting weight, not the number of members', () => {
    const weights = [3, 3, 2, 2, 2];
    expect(look(state([peer(1), peer(2)]), 1_100, weights).reachesQuorum).toBe(true);
    expect(look(state([peer(2), peer(3)]), 1_100, weights).reachesQuorum).toBe(false);
  });

  it('is reported as healthy if that member is the only one in the cluster', () => {
    expect(look(state([]), 1_100, [1])).toMatchObject({
      health: 'healthy',
      reachesQuorum: true,
      canLoseOneMore: false,
    });
  });
});
