import { type PeerState } from '@concordat/consensus';
import { nativeHash } from '@concordat/crypto';
import { Committee, memberIndex, millis, sequence, view } from '@concordat/protocol';
import { FakeMember } from '../testing/fake-member';
import { type Earlier, SwarmWatch } from './swarm-watch';

const AT = 1_700_000_000_000;

it.each<[string, (watch: SwarmWatch) => boolean]>([
  ['a reachable quorum', (watch) => watch.reachesQuorum],
  ['health', (watch) => watch.health === 'healthy'],
])('assumes %s for 200 ms, and notices within 25 ms that it has returned', (_, holds) => {
  const fake = new FakeMember();
  const reachable = fake.state();
  const startMs = reachable.peers[0]?.receivedAt ?? NaN;
  let state = reachable;
  let elapsedMs = 0;
  const options = { committee: fake.committee, self: fake.self, silenceMaxMs: 1_000, lagMax: 8 };
  const watch = new SwarmWatch(
    () => state,
    () => millis(startMs + elapsedMs),
    options,
  );
  const holdsAt = (ms: number): boolean => {
    elapsedMs = ms;
    return holds(watch);
  };
  expect(holdsAt(0)).toBe(true);
  state = { ...reachable, peers: [] };
  expect([199, 200].map(holdsAt)).toEqual([true, false]);
  state = reachable;
  expect(holdsAt(225)).toBe(true);
});

describe('peer health tracking after a membership change renumbers the members', () => {
  const fake = new FakeMember();
  const { committee } = fake;
  const { members } = committee.table;
  // n0 has left the swarm, so the indexes of n1 to n3 are one lower.
  const next = new Committee({ ...committee.table, members: members.slice(1), f: 0 }, nativeHash);
  const peer = (member: number, silent: readonly number[] = []): PeerState => ({
    member: memberIndex(member),
    receivedAt: millis(AT),
    view: view(0),
    executed: sequence(0),
    stable: sequence(0),
    oldest: sequence(1),
    headDigest: fake.state().headDigest,
    unheard: silent.map(memberIndex),
  });

  function statesAt(now: number, heardNow: readonly PeerState[]): string[] {
    const watch = new SwarmWatch(
      () => ({ ...fake.state(), peers: heardNow }),
      () => millis(now),
      { committee: next, self: memberIndex(0), silenceMaxMs: 1_000, lagMax: 8 },
      { committee, peers: [peer(0), peer(2)] },
    );
    return watch.view.members.map(({ nodeId, state }) => `${nodeId} ${state}`);
  }

  it("treats a peer as healthy until the peer's last heartbeat from before the change times out", () => {
    expect(statesAt(AT + 1_000, [])).toEqual(['n1 healthy', 'n2 healthy', 'n3 unreachable']);
    expect(statesAt(AT + 1_001, [])).toEqual(['n1 healthy', 'n2 unreachable', 'n3 unreachable']);
  });

  it('still reaches a quorum after an epoch that ended before any heartbeat arrived', () => {
    const watchAfter = (earlier: Earlier, now: number) =>
      new SwarmWatch(
        () => ({ ...fake.state(), peers: [] }),
        () => millis(now),
        { committee: next, self: memberIndex(0), silenceMaxMs: 1_000, lagMax: 8 },
        earlier,
      );
    const { observed } = watchAfter({ committee, peers: [peer(0), peer(2), peer(3)] }, AT);
    expect([1_000, 1_001].map((ms) => watchAfter(observed, AT + ms).reachesQuorum)).toEqual([true, false]);
  });

  it('keeps the broken links that were reported between remaining members, and forgets links to removed members', () => {
    const watch = new SwarmWatch(
      () => ({ ...fake.state(), peers: [] }),
      () => millis(AT),
      { committee: next, self: memberIndex(0), silenceMaxMs: 1_000, lagMax: 8 },
      { committee, peers: [peer(2, [0, 1, 3])] },
    );
    const toIt = watch.view.connectivity.down.filter(({ to }) => to === 1);
    expect(toIt).toEqual([
      { from: 0, to: 1 },
      { from: 2, to: 1 },
    ]);
  });

  it("uses a peer's heartbeat from after the change in preference to one from before it", () => {
    const now = { ...peer(1), receivedAt: millis(AT + 5_000) };
    expect(statesAt(AT + 5_500, [now])).toEqual(['n1 healthy', 'n2 healthy', 'n3 unreachable']);
  });
});
