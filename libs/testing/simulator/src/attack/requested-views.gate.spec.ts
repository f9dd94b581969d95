import { envelopeOf, testCommittee } from '@concordat/consensus/testing';
import type { EngineName } from '@concordat/protocol';
import { Cluster } from './cluster';

const clusterOf = (engine: EngineName, dead: number[] = []): Cluster =>
  new Cluster(4, { committee: testCommittee(4, { engine }), dead }).run(300);

let clients = 0;
/** Submits a request, and returns the milliseconds until all running members have executed the request. */
function latency(cluster: Cluster, at = 2): number {
  const up = cluster.nodes.filter((node) => node.isUp);
  const decided = cluster.node(at).replica.state().totalDecided;
  const start = cluster.now;
  cluster.submit(at, envelopeOf(`client ${String(clients++)}`, { expiresAt: cluster.now + 60_000 }));
  while (up.some((node) => node.replica.state().totalDecided === decided) && cluster.now < start + 30_000)
    cluster.run(1);
  return cluster.now - start;
}
const viewOf = (cluster: Cluster, index: number): number => cluster.node(index).replica.state().view;

describe.each<EngineName>(['pbft', 'hotstuff'])('an externally requested view change with %s', (engine) => {
  it('succeeds in an idle cluster if all members receive the request', () => {
    const cluster = clusterOf(engine);
    const view = viewOf(cluster, 0);
    for (const { index } of cluster.nodes) cluster.node(index).giveUp(view);
    cluster.run(50);
    expect(viewOf(cluster, 0)).toBeGreaterThan(view);
    expect(latency(cluster)).toBeLessThan(100);
    const reasons = cluster.nodes.flatMap((node) => node.effects.filter((effect) => effect.kind === 'viewLeft'));
    expect(reasons.map(({ reason }) => reason)).toContain('asked');
  });

  it('moves all members to a new view even if only the leader receives the request', () => {
    const cluster = clusterOf(engine);
    const { view, leader } = cluster.node(0).replica.state();
    cluster.submit(2, envelopeOf(`client ${String(clients++)}`, { expiresAt: cluster.now + 60_000 }));
    cluster.node(leader).giveUp(view);
    cluster.run(50);
    cluster.crash(leader);
    expect(cluster.nodes.filter(({ isUp }) => isUp).map(({ index }) => viewOf(cluster, index) > view)).toEqual([
      true,
      true,
      true,
    ]);
    expect(latency(cluster, (leader + 1) % 4)).toBeLessThan(engine === 'pbft' ? 100 : 1_000);
  });

  it('when sent to the leader, lets a member vote again that was stuck waiting alone for a new view', () => {
    const cluster = clusterOf(engine);
    const { view, leader } = cluster.node(0).replica.state();
    const alone = (leader + 1) % 4;
    cluster.node(alone).giveUp(view);
    cluster.run(1_000);
    if (engine === 'pbft') expect(cluster.node(leader).replica.state().asking).toEqual([alone]);
    cluster.node(leader).giveUp(viewOf(cluster, leader));
    cluster.run(1_000);
    const states = cluster.nodes.map((node) => node.replica.state());
    expect(states.map(({ view: its, promisedView }) => promisedView - its)).toEqual([0, 0, 0, 0]);
    // After one member crashes, a quorum needs all three remaining members.
    cluster.crash((leader + 3) % 4);
    expect(latency(cluster, alone)).toBeLessThan(engine === 'pbft' ? 100 : 3_000);
  });

  it('is ignored if the view that it asks to end is not the current view', () => {
    const cluster = clusterOf(engine);
    const view = viewOf(cluster, 0);
    for (const { index } of cluster.nodes) for (const other of [view + 1, view + 2]) cluster.node(index).giveUp(other);
    cluster.run(50);
    expect(cluster.nodes.map(({ index }) => viewOf(cluster, index))).toEqual(Array(4).fill(view));
  });

  it('is ignored by a disconnected member', () => {
    const cluster = clusterOf(engine);
    cluster.filter = (from, to) => from !== 3 && to !== 3;
    cluster.run(10_000);
    cluster.node(3).giveUp(viewOf(cluster, 3));
    expect(cluster.node(3).effects.filter((effect) => effect.kind === 'viewLeft')).toEqual([]);
  });

  it('delays decisions by less than 10 s even if one of four members is down and only one member receives the request', () => {
    const cluster = clusterOf(engine, [3]);
    expect(latency(cluster)).toBeLessThan(3_000);
    cluster.node(1).giveUp(viewOf(cluster, 1));
    expect(latency(cluster)).toBeLessThan(10_000);
  });

  it('does not break agreement or progress when repeated 200 times at random members', () => {
    const cluster = clusterOf(engine);
    let random = 1;
    for (let round = 0; round < 200; round++) {
      random = (random * 48_271) % 2_147_483_647;
      const index = random % 4;
      cluster.node(index).giveUp(viewOf(cluster, index));
      cluster.submit((random >> 8) % 4, envelopeOf(`asked ${String(round)}`, { expiresAt: cluster.now + 60_000 }));
      cluster.run(random % 100);
    }
    cluster.checkAgreement();
    cluster.checkPromises();
    expect(latency(cluster)).toBeLessThan(10_000);
  });
});
