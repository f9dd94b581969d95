import { envelopeOf, testCommittee } from '@concordat/consensus/testing';
import type { EngineName } from '@concordat/protocol';
import { Cluster } from './cluster';

const K = 16;

/**
 * The Byzantine member 2 sends its CHECKPOINTs only to member 1, and later stops sending. Member 1 therefore has a
 * checkpoint certificate that member 3 lacks. Member 0, which was down, catches up to that checkpoint by state
 * transfer.
 *
 * Too few of the remaining members have signed the checkpoint for member 3 to build the certificate itself. Unless it
 * receives the certificate, member 3 cannot advance its window. In HotStuff, member 3 would then reject all batches,
 * until the chain has also grown beyond the other members' windows.
 */
it.each<EngineName>(['pbft', 'hotstuff'])(
  '%s makes progress even if a member missed a CHECKPOINT that it needs for a quorum and the sender has crashed',
  (engine) => {
    const committee = testCommittee(4, { engine, clientsMax: 100_000, checkpointInterval: K, windowSize: 2 * K });
    const swarm = new Cluster(4, { committee });
    const state = (index: number) => swarm.node(index).replica.state();
    let clients = 0;
    const ask = (to: number): void =>
      swarm.submit(to, envelopeOf(`client ${String(clients++)}`, { expiresAt: swarm.now + 100_000 }));
    const until = (isDone: () => boolean): void => {
      for (let i = 0; i < 1000 && !isDone(); i++) {
        ask(1);
        swarm.run(20);
      }
      if (!isDone()) throw new Error(`stands at ${swarm.executed().join()}`);
    };
    swarm.run(20);
    swarm.crash(0);
    until(() => [1, 2, 3].every((index) => state(index).stable >= K));
    const before = state(3).stable;
    swarm.filter = (from, to, { kind }) => from !== 2 || to !== 3 || (kind !== 'checkpoint' && kind !== 'stable');
    until(() => state(1).stable > before && state(3).executed >= before + 2 * K - 1);
    swarm.run(3000);
    swarm.crash(2);
    for (const index of [1, 3]) swarm.prune(index, 1);
    swarm.restart(0);
    swarm.run(1000);
    const decided = state(1).totalDecided;
    for (const index of [0, 1, 3]) ask(index);
    swarm.run(60_000);
    expect(state(1).totalDecided).toBeGreaterThan(decided);
  },
);
