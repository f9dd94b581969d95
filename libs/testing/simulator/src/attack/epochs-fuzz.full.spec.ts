import { envelopeOf, testCommittee, joinEnvelope, OPERATOR, systemEnvelope } from '@concordat/consensus/testing';
import type { EngineName } from '@concordat/protocol';
import { Cluster } from './cluster';

const SEEDS = 24;

/** Returns a mulberry32 random number generator, which gives the same sequence on every platform. */
function randomOf(seed: number): () => number {
  let state = seed;
  return () => {
    state = (state + 0x6d2b79f5) | 0;
    let mixed = Math.imul(state ^ (state >>> 15), 1 | state);
    mixed = (mixed + Math.imul(mixed ^ (mixed >>> 7), 61 | mixed)) ^ mixed;
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 4_294_967_296;
  };
}

/** Members join and leave while messages are lost, delayed and reordered, and while nodes crash and restart. */
describe.each<EngineName>(['pbft', 'hotstuff'])('random membership changes under faults with %s', (engine) => {
  const epochsReached: number[] = [];

  it.each(Array.from({ length: SEEDS }, (_, seed) => seed))(
    'leave all members agreeing on the log and on the membership (seed %i)',
    (seed) => {
      const random = randomOf(seed);
      const pick = (below: number): number => Math.floor(random() * below);
      const cluster = new Cluster(4, { committee: testCommittee(4, { operators: [OPERATOR], engine }), observers: 2 });
      const loss = random() * 0.15;
      cluster.delay = () => 1 + pick(12);
      cluster.filter = () => random() >= loss;
      let down: number | undefined;
      for (let step = 0; step < 60; step++) {
        const at = pick(6);
        const epoch = cluster.node(at).replica.state().epoch;
        const asker = down === at ? (at + 1) % 4 : at;
        const chance = random();
        const expires = cluster.now + 60_000;
        if (chance < 0.08) cluster.submit(asker, joinEnvelope(4 + pick(2), epoch, expires));
        else if (chance < 0.14)
          cluster.submit(asker, systemEnvelope({ kind: 'leave', node_id: `node-${String(4 + pick(2))}` }, expires));
        else if (chance < 0.22)
          cluster.submit(
            asker,
            systemEnvelope(
              { kind: 'reputation', node_id: `node-${String(pick(4))}`, behavior_score: random(), reason: '' },
              expires,
            ),
          );
        else if (chance < 0.32 && down === undefined) cluster.crash((down = pick(4)));
        else if (chance < 0.5 && down !== undefined) {
          cluster.restart(down);
          down = undefined;
        } else cluster.submit(asker, envelopeOf(`client ${String(step)}`, { expiresAt: expires }));
        cluster.run(20 + pick(80));
        cluster.checkAgreement();
      }
      cluster.filter = () => true;
      cluster.delay = () => 1;
      if (down !== undefined) cluster.restart(down);
      cluster.run(12_000);
      cluster.submit(0, envelopeOf('after all', { expiresAt: cluster.now + 60_000 }));
      cluster.run(6_000);
      cluster.checkAgreement();
      const states = cluster.nodes.map((node) => node.replica.state());
      // Compare decided requests instead of sequences. In HotStuff, the leader of the next view may know one more
      // decided empty block than the other members.
      expect(new Set(states.map(({ totalDecided, epoch }) => `${String(epoch)} ${String(totalDecided)}`)).size).toBe(1);
      expect(cluster.nodes.flatMap((node) => node.accused)).toEqual([]);
      epochsReached.push(cluster.node(0).committee.epoch);
      expect(new Set(cluster.nodes.map((node) => node.committee.hash)).size).toBe(1);
    },
  );

  it('succeed more than twice per simulation run on average', () => {
    expect(epochsReached).toHaveLength(SEEDS);
    expect(epochsReached.reduce((sum, epoch) => sum + epoch, 0)).toBeGreaterThan(2 * SEEDS);
  });
});
