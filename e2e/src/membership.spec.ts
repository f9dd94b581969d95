import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { readKeyFile, verifierPrimitives } from '@concordat/crypto';
import { until } from '@concordat/until';
import { Changes } from './testing/changes';
import { Liar } from './testing/liar';
import { expectAllThere, Load } from './testing/load';
import { shapeOf } from './testing/shape';
import { type Answer, Swarm } from './testing/swarm';
import { decidedAt, epochsOf, logOnDisk, oneLog, settledSequence } from './testing/swarm-checks';

/**
 * The checkpoint interval, in sequences. A membership change takes effect within three intervals (the voting window
 * plus one interval). An idle swarm must first order all of those sequences.
 */
const CHECKPOINT_INTERVAL = 16;
const BYZANTINE = 'node-3';
const primitives = verifierPrimitives('ed25519');

/** Sends Byzantine votes for the current sequences in every epoch, until the returned function is called. */
function lieAllTheTime(swarm: Swarm, liar: Liar): () => Promise<void> {
  const stop = new AbortController();
  const ended = (async () => {
    while (!stop.signal.aborted) {
      const epochs = await epochsOf(swarm, swarm.member(0), primitives).catch(() => undefined);
      const { body } = await swarm.member(0).get('/api/v1/cluster/status');
      if (epochs !== undefined) liar.equivocate(epochs.newest, Number(body['executed_sequence']) + 1, 4);
      await pause(100);
    }
  })();
  return () => {
    stop.abort();
    return ended;
  };
}

describe('a swarm that grows and shrinks', () => {
  let swarm: Swarm;
  let changes: Changes;
  let liar: Liar;

  beforeAll(async () => {
    swarm = await Swarm.start({ checkpointInterval: CHECKPOINT_INTERVAL });
    changes = new Changes(swarm);
    liar = await Liar.connect(swarm, BYZANTINE, readKeyFile(join(swarm.folder, BYZANTINE, 'key.json')));
    for (const index of [4, 5, 6]) (await swarm.add(`node-${String(index)}`)).start();
  });

  afterAll(async () => {
    await liar.close();
    await swarm.stop();
  });

  it('goes from 4 to 7 to 4 members under load with a Byzantine member, without losing a decision', async () => {
    const stopLying = lieAllTheTime(swarm, liar);
    const load = new Load([0, 1, 2].map((index) => swarm.member(index)));
    const shapes: unknown[] = [];
    for (const index of [4, 5, 6]) {
      shapes.push(await shapeOf(swarm, await changes.join(swarm.member(index % 3), swarm.member(index))));
    }
    await until('decisions and Byzantine votes', () => load.acknowledged.length > 20 && liar.sent > 100);
    const grown = load.acknowledged.length;
    const rows = [
      [6, 1],
      [5, undefined],
      [4, undefined],
    ] as const;
    for (const [index, f] of rows)
      shapes.push(await shapeOf(swarm, await changes.leave(swarm.member(index % 3), `node-${String(index)}`, f)));
    await until('decisions go on', () => load.acknowledged.length > grown + 20);
    for (const index of [0, 1, 2]) {
      await until(`node-${String(index)} has a proof in this epoch too`, async () => {
        const { body } = await swarm.member(index).get('/api/v1/health');
        return JSON.stringify(body['byzantine_nodes']) === JSON.stringify([BYZANTINE]);
      });
    }
    await load.stop();
    await stopLying();
    expect(shapes).toEqual([
      { epoch: 1, n: 5, f: 1, quorum: 4 },
      { epoch: 2, n: 6, f: 1, quorum: 4 },
      { epoch: 3, n: 7, f: 2, quorum: 5 },
      { epoch: 4, n: 6, f: 1, quorum: 4 },
      { epoch: 5, n: 5, f: 1, quorum: 4 },
      { epoch: 6, n: 4, f: 1, quorum: 3 },
    ]);
    await settledSequence(swarm);
    for (const index of [0, 1, 2, 3]) await expectAllThere(swarm.member(index), load.acknowledged);
    const told = await Promise.all([0, 4].map((index) => decidedAt(swarm, swarm.member(index))));
    expect(told[1]).toEqual(told[0]);
    const { body } = await swarm.member(1).get('/api/v1/health');
    expect(body).toMatchObject({ epoch: 6, votes: true });
    expect((await swarm.member(6).get('/api/v1/health')).body).toMatchObject({ epoch: 6, votes: false });
  });

  it('adds and removes members even when there is no client traffic', async () => {
    const expectApplied = async (act: () => Promise<Answer>): Promise<void> => {
      await settledSequence(swarm);
      expect(await act()).toMatchObject({ status: 200, body: { status: 'effective' } });
    };
    const join = async (index: number): Promise<void> => {
      const node = await swarm.add(`node-${String(index)}`);
      node.start();
      await until(`${node.name} follows`, async () => {
        const { body } = await node.get('/api/v1/health');
        return body['status'] !== 'partitioned' && body['epoch'] === index - 1 ? true : undefined;
      });
      await expectApplied(() => changes.join(swarm.member(0), node));
    };
    for (const index of [7, 8, 9]) await join(index);
    for (const [index, f] of [[9, 1], [8], [7]] as const)
      await expectApplied(() => changes.leave(swarm.member(0), `node-${String(index)}`, f));
  });

  it('has the same log at all members after the membership changes, and no member has crashed', async () => {
    await settledSequence(swarm);
    expect(swarm.members.flatMap(({ unexpectedExits }) => unexpectedExits)).toEqual([]);
    await Promise.all(swarm.members.map((member) => member.end('SIGTERM')));
    const logs = await Promise.all(swarm.members.map((member) => logOnDisk(swarm, member)));
    expect(new Set(logs.map(({ last }) => last)).size).toBe(1);
    expect(oneLog(logs).length).toBeGreaterThan(12 * 2 * CHECKPOINT_INTERVAL);
  });
});
