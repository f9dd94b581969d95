import { envelopeOf } from '@concordat/consensus/testing';
import { Cluster } from './cluster';

/**
 * A member that is alone in requesting a view change cannot vote until the other members request one too. So a member
 * must not request a view change merely because it has lost its own connection.
 */
describe('a PBFT member with connectivity problems', () => {
  it('requests no view change while it cannot reach a quorum, and votes again after reconnecting', () => {
    const cluster = new Cluster(4);
    cluster.run(300);
    cluster.filter = (from, to) => from !== 3 && to !== 3;
    cluster.submit(3, envelopeOf('cut off'));
    cluster.submit(0, envelopeOf('elsewhere'));
    cluster.run(5000);
    expect(cluster.views()).toEqual(['0/0', '0/0', '0/0', '0/0']);
    cluster.filter = () => true;
    cluster.run(600);
    cluster.submit(1, envelopeOf('after'));
    cluster.run(100);
    expect(cluster.views()).toEqual(['0/0', '0/0', '0/0', '0/0']);
    expect(new Set(cluster.executed())).toEqual(new Set([3]));
    expect(cluster.node(3).votes.some((vote) => vote.kind === 'commit' && vote.sequence === 3)).toBe(true);
  });

  it('does not time out during a slow catch-up', () => {
    const cluster = new Cluster(4, { config: { phaseTimeoutMs: 100 } });
    cluster.run(300);
    cluster.crash(3);
    for (let i = 0; i < 60; i++) {
      cluster.submit(i % 3, envelopeOf(`client ${String(i)}`));
      cluster.run(20);
    }
    cluster.restart(3);
    // The fetched decisions arrive slowly, while current messages keep the member's progress timer running.
    let passed = 0;
    cluster.filter = (_, to, { kind }) => to !== 3 || kind !== 'decided' || passed++ % 12 === 0;
    cluster.run(300);
    for (let i = 0; i < 40; i++) {
      cluster.submit(i % 3, envelopeOf(`later ${String(i)}`));
      cluster.run(20);
    }
    cluster.filter = () => true;
    cluster.run(2000);
    // The catch-up lasts longer than a term, so a planned change is possible.
    expect(cluster.node(3).effects.filter((each) => each.kind === 'viewLeft' && each.reason !== 'term')).toEqual([]);
    expect(new Set(cluster.views()).size).toBe(1);
    expect(new Set(cluster.executed()).size).toBe(1);
  });

  it('takes part in a view change if the leader is the only member that it cannot reach', () => {
    const cluster = new Cluster(4);
    cluster.run(300);
    cluster.crash(0);
    cluster.submit(2, envelopeOf('alice'));
    cluster.run(1500);
    expect(cluster.views().slice(1)).toEqual(['1/1', '1/1', '1/1']);
    expect(cluster.executed().slice(1)).toEqual([1, 1, 1]);
  });

  it('waits while the leader and another member are down, and decides once a quorum is back', () => {
    const cluster = new Cluster(4);
    cluster.run(300);
    cluster.crash(0);
    cluster.crash(1);
    cluster.submit(2, envelopeOf('alice'));
    cluster.run(3000);
    expect(cluster.views().slice(2)).toEqual(['0/0', '0/0']);
    cluster.restart(1);
    cluster.run(2500);
    expect(cluster.executed().slice(1)).toEqual([1, 1, 1]);
  });

  it.each([10, 31])(
    'requests no view change while cut off, and gets its pending request decided after reconnecting (%i members)',
    (n) => {
      const cluster = new Cluster(n);
      cluster.run(300);
      cluster.filter = (from, to) => from !== n - 1 && to !== n - 1;
      cluster.submit(n - 1, envelopeOf('cut off'));
      cluster.run(3000);
      expect(cluster.views()).toEqual(Array.from({ length: n }, () => '0/0'));
      cluster.filter = () => true;
      cluster.run(1500);
      expect(new Set(cluster.executed())).toEqual(new Set([1]));
      cluster.crash(0);
      cluster.submit(n - 1, envelopeOf('after'));
      // The request first goes only to the crashed leader, which delays the others' timers.
      cluster.run(3000);
      expect(new Set(cluster.executed().slice(1))).toEqual(new Set([2]));
    },
  );
});
