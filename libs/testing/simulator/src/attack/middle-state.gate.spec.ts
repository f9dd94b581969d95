import { envelopeOf, testCommittee } from '@concordat/consensus/testing';
import type { EngineName } from '@concordat/protocol';
import { Cluster } from './cluster';

/**
 * Returns a swarm in which member 3 is far behind. The stable checkpoint is at sequence 8, and members 0, 1 and 2 have
 * executed the whole window after it. Member 2, which is Byzantine or has failed, then sends its CHECKPOINT for
 * sequence 12 and nothing more. Members 0, 1 and 3 are honest and form a quorum.
 */
function withLateCheckpoint(engine: EngineName, windowSize: number, restarted: readonly number[]): Cluster {
  const committee = testCommittee(4, { engine, windowSize, clientsMax: 100_000 });
  const swarm = new Cluster(4, { committee, config: { snapshotGap: 40 } });
  const state = (index: number) => swarm.node(index).replica.state();
  let clients = 0;
  const until = (isDone: () => boolean): void => {
    for (let i = 0; i < 500 && !isDone(); i++) {
      swarm.submit(0, envelopeOf(`client ${String(clients++)}`, { expiresAt: swarm.now + 100_000 }));
      swarm.run(6);
    }
    if (!isDone()) throw new Error(`stands at ${swarm.executed().join()}`);
  };
  swarm.run(20);
  swarm.crash(3);
  until(() => [0, 1, 2].every((index) => state(index).stable >= 8));
  const { stable } = state(0);
  swarm.filter = (_from, _to, message) => message.kind !== 'checkpoint' && message.kind !== 'stable';
  until(() => [0, 1, 2].every((index) => state(index).executed >= stable + Math.min(windowSize, 12)));
  expect([0, 1].map((index) => state(index).stable)).toEqual([stable, stable]);
  for (const index of restarted) {
    swarm.crash(index);
    swarm.restart(index);
    swarm.run(1000);
  }
  const late = swarm.node(2).votes.find(({ kind, sequence }) => kind === 'checkpoint' && sequence === stable + 4);
  if (late === undefined) throw new Error('member 2 told of no state');
  swarm.crash(2);
  swarm.filter = () => true;
  for (const index of [0, 1]) swarm.inject(index, late);
  swarm.run(1000);
  expect([0, 1].map((index) => state(index).stable)).toEqual([stable + 4, stable + 4]);
  // Prune as with the setting RETAIN_SEQUENCES=1.
  for (const index of [0, 1]) swarm.prune(index, 1);
  swarm.restart(3);
  swarm.run(120_000);
  return swarm;
}

describe.each<EngineName>(['pbft', 'hotstuff'])(
  '%s state transfer of a checkpoint whose quorum of signatures was delayed',
  (engine) => {
    it.each([[[]], [[0]], [[0, 1]]])(
      'lets a lagging member catch up whether or not its peers have restarted (restarted peers: %j)',
      (restarted) => {
        const [first, , , last] = withLateCheckpoint(engine, 8, restarted).executed();
        expect(last).toBe(first);
      },
    );

    it('lets a lagging member catch up even if the low and high water marks are more than two checkpoint intervals apart', () => {
      const [first, , , last] = withLateCheckpoint(engine, 16, []).executed();
      expect(last).toBe(first);
    });
  },
);
