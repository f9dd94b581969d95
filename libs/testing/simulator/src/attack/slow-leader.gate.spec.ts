import { envelopeOf, testCommittee, OPERATOR, systemEnvelope } from '@concordat/consensus/testing';
import type { LeaderElection, View } from '@concordat/protocol';
import { Cluster } from './cluster';

/** Just under the 500 ms after which members replace a leader. */
const SLOW_MS = 450;

/** Returns a swarm in which node 0 delays its proposals by just less than the view timeout. */
function slowLeader(leaderElection: LeaderElection): Cluster {
  const cluster = new Cluster(4, { committee: testCommittee(4, { operators: [OPERATOR], leaderElection }) });
  cluster.delay = (from, _, { kind }) => (from === 0 && kind === 'prePrepare' ? SLOW_MS : 1);
  cluster.run(300);
  return cluster;
}

let clients = 0;
/** Submits a request, and returns the milliseconds until all members have executed it. */
function latency(cluster: Cluster): number {
  const decided = cluster.node(1).replica.state().totalDecided;
  const start = cluster.now;
  cluster.submit(2, envelopeOf(`client ${String(clients++)}`, { expiresAt: cluster.now + 60_000 }));
  while (cluster.nodes.some((node) => node.replica.state().totalDecided === decided) && cluster.now < start + 5000)
    cluster.run(1);
  return cluster.now - start;
}

/** Submits an operator's behavior score for node 0, and waits for the epoch in which the score takes effect. */
function score(cluster: Cluster, behavior: number): void {
  const before = cluster.node(1).committee.epoch;
  cluster.submit(
    1,
    systemEnvelope(
      { kind: 'reputation', node_id: 'node-0', behavior_score: behavior, reason: 'slow' },
      cluster.now + 60_000,
    ),
  );
  cluster.run(6000);
  expect(cluster.nodes.map((node) => node.committee.epoch)).toEqual([1, 2, 3, 4].map(() => before + 1));
}

/** Returns how often each member leads in the first `views` views of the newest epoch. */
const turns = (cluster: Cluster, views: number): number[] => {
  const { committee } = cluster.node(1);
  const leaders = Array.from({ length: views }, (_, view) => committee.leaderOf(view as View));
  return committee.indexesInOrder.map((member) => leaders.filter((leader) => leader === member).length);
};

describe('a leader that delays proposals to just below the timeout', () => {
  it('is not replaced by a view change', () => {
    const cluster = slowLeader('reputation');
    for (let i = 0; i < 5; i++) expect(latency(cluster)).toBeGreaterThan(SLOW_MS);
    expect(cluster.views()).toEqual(['0/0', '0/0', '0/0', '0/0']);
  });

  it('is replaced, and is elected less often, once its reputation score is lowered under reputation-based election', () => {
    const cluster = slowLeader('reputation');
    expect(turns(cluster, 16)).toEqual([4, 4, 4, 4]);
    score(cluster, 0);
    expect(cluster.node(1).committee.leaderOf(0 as View)).not.toBe(0);
    for (let i = 0; i < 5; i++) expect(latency(cluster)).toBeLessThan(50);
    for (let i = 0; i < 3; i++) score(cluster, 0);
    // Member 0's reputation is now 0.7^4 = 0.24. Member 0 still leads one view in thirteen, which is the minimum.
    expect(cluster.node(1).committee.table.members.map(({ reputation }) => reputation)).toEqual([
      240_100, 1e6, 1e6, 1e6,
    ]);
    expect(turns(cluster, 13)).toEqual([1, 4, 4, 4]);
    expect(cluster.nodes.flatMap((node) => node.effects).filter((effect) => effect.kind === 'viewLeft')).toEqual([]);
    cluster.checkAgreement();
  });

  it('is elected more often again once its lowered reputation score recovers', () => {
    const cluster = slowLeader('reputation');
    score(cluster, 0);
    score(cluster, 1);
    score(cluster, 1);
    expect(turns(cluster, 15)).toEqual([3, 4, 4, 4]);
  });

  it('stays leader under round-robin election, regardless of its reputation', () => {
    const cluster = slowLeader('round-robin');
    score(cluster, 0);
    expect(turns(cluster, 16)).toEqual([4, 4, 4, 4]);
    expect(latency(cluster)).toBeGreaterThan(SLOW_MS);
  });
});
