import { envelopeOf } from '@concordat/consensus/testing';
import { Cluster } from './cluster';

/**
 * Returns the peers that each member reports as unreachable, according to the last STATUS that member `at` received.
 */
const vectors = (cluster: Cluster, at: number): Readonly<Record<number, string>> =>
  Object.fromEntries(
    cluster
      .node(at)
      .replica.state()
      .peers.map(({ member, unheard }) => [member, unheard.join()]),
  );

describe('partition detection through heartbeats', () => {
  it('reports no member as unreachable in a healthy cluster or right after a restart', () => {
    const cluster = new Cluster(4);
    cluster.run(150);
    expect(vectors(cluster, 0)).toEqual({ 1: '', 2: '', 3: '' });
    cluster.run(3000);
    expect(vectors(cluster, 0)).toEqual({ 1: '', 2: '', 3: '' });
    cluster.crash(1);
    cluster.crash(2);
    cluster.run(2000);
    cluster.crash(3);
    cluster.restart(3);
    cluster.run(500);
    expect(vectors(cluster, 0)[3]).toBe('');
    cluster.run(1000);
    expect(vectors(cluster, 0)[3]).toBe('1,2');
  });

  it('makes the receiving member report a one-way link failure until the link recovers', () => {
    const cluster = new Cluster(4);
    cluster.run(200);
    cluster.filter = (from, to) => !(from === 1 && to === 2);
    cluster.run(800);
    expect(vectors(cluster, 0)).toEqual({ 1: '', 2: '', 3: '' });
    cluster.run(600);
    expect(vectors(cluster, 0)).toEqual({ 1: '', 2: '1', 3: '' });
    expect(vectors(cluster, 1)).toEqual({ 0: '', 2: '1', 3: '' });
    cluster.submit(1, envelopeOf('alice'));
    cluster.run(500);
    expect(cluster.executed()).toEqual([1, 1, 1, 1]);
    cluster.filter = () => true;
    cluster.run(250);
    expect(vectors(cluster, 0)).toEqual({ 1: '', 2: '', 3: '' });
  });

  it('makes each half of a 2-2 split report the other as unreachable, without causing a view change', () => {
    const cluster = new Cluster(4);
    cluster.run(200);
    cluster.filter = (from, to) => from < 2 === to < 2;
    cluster.run(1500);
    cluster.submit(0, envelopeOf('left'));
    cluster.submit(3, envelopeOf('right'));
    cluster.run(3000);
    expect(cluster.executed()).toEqual([0, 0, 0, 0]);
    expect([vectors(cluster, 0)[1], vectors(cluster, 3)[2]]).toEqual(['2,3', '0,1']);
    cluster.filter = () => true;
    cluster.run(1500);
    expect(cluster.nodes.map((node) => node.replica.state().totalDecided)).toEqual([2, 2, 2, 2]);
    expect(cluster.views()).toEqual(['0/0', '0/0', '0/0', '0/0']);
    cluster.checkAgreement();
  });

  it('keeps restarted members from requesting a view change while they cannot reach a quorum', () => {
    const cluster = new Cluster(4);
    cluster.run(300);
    for (const index of [0, 1, 2, 3]) cluster.crash(index);
    cluster.restart(2);
    cluster.restart(3);
    cluster.submit(3, envelopeOf('alice'));
    cluster.run(5000);
    expect(cluster.views().slice(2)).toEqual(['0/0', '0/0']);
    cluster.restart(0);
    cluster.run(1500);
    expect(cluster.executed().filter((_, index) => index !== 1)).toEqual([1, 1, 1]);
    expect(cluster.views().filter((_, index) => index !== 1)).toEqual(['0/0', '0/0', '0/0']);
  });
});

describe("a member's diagnostics for a stalled request", () => {
  it('show the running timer, the received votes and the members that request a view change', () => {
    const cluster = new Cluster(4);
    cluster.run(300);
    const state = () => cluster.node(2).replica.state();
    expect(state()).toMatchObject({ timer: undefined, asking: [] });
    // The PREPAREs of members 1 and 3 are lost, so only two of four members are seen to accept the proposal.
    cluster.filter = (from, _, { kind }) => !(kind === 'prepare' && (from === 1 || from === 3)) && kind !== 'commit';
    const envelope = envelopeOf('alice');
    // The timer starts when the relayed request returns in the leader's proposal.
    const proposedAt = cluster.now + 2;
    cluster.submit(2, envelope);
    cluster.run(50);
    expect(state().timer).toEqual({ timer: 'progress', startedAt: proposedAt, lengthMs: 500, envelope: envelope.id });
    const progress = () => cluster.node(2).replica.progressOf(envelope.id);
    expect(progress()).toMatchObject({
      phase: 'prepare',
      sequence: 1,
      voters: [0, 2],
      behind: undefined,
      proposed: 1,
      windowTop: 8,
    });
    const second = envelopeOf('bob');
    cluster.submit(2, second);
    cluster.run(50);
    expect(cluster.node(2).replica.progressOf(second.id)?.behind).toEqual({
      sequence: 1,
      phase: 'prepare',
      voters: [0, 2],
    });
    // All messages from the leader of view 1 are lost, so a quorum requests the view and waits for its NEW-VIEW.
    cluster.filter = (from, _, { kind }) => from !== 1 && kind !== 'commit' && kind !== 'prepare';
    cluster.run(500);
    expect(state()).toMatchObject({ promisedView: 1, asking: [0, 2, 3], timer: { timer: 'new-view', lengthMs: 1000 } });
    expect(progress()?.phase).toBe('prepare');
    cluster.filter = () => true;
    cluster.run(3000);
    expect(cluster.executed()).toEqual([2, 2, 2, 2]);
    expect(state()).toMatchObject({ timer: undefined, asking: [] });
    expect(progress()).toBeUndefined();
  });
});
