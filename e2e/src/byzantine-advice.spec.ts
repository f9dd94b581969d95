import { join } from 'node:path';
import { type AnswerOf } from '@concordat/api';
import { readKeyFile, verifierPrimitives } from '@concordat/crypto';
import { until } from '@concordat/until';
import { concordat } from './testing/command-line';
import { Liar } from './testing/liar';
import { LocalUp } from './testing/local-up';
import { Swarm } from './testing/swarm';
import { epochsOf } from './testing/swarm-checks';

type Status = AnswerOf<'get_cluster_status'>;

const LIAR = 'node-3';
const PROBATION_MS = '1000';

const statusAt = async (url: string): Promise<Status> =>
  (await (await fetch(`${url}/api/v1/cluster/status`)).json()) as Status;

/** Waits until the members have isolated and released the liar, and returns the last command that status advises. */
async function adviceAfterRelease(url: string): Promise<string[]> {
  await until(`${LIAR} is released`, async () => {
    const { epoch, node_statuses: nodes } = await statusAt(url);
    return epoch >= 2 && nodes.every(({ isolated }) => !isolated);
  });
  const { status, problems } = (await concordat('status', '--server', url)).body as Status;
  const advice = problems.find(({ code }) => code === 'byzantine_member')?.message ?? '';
  expect([status, advice]).toEqual(['degraded', expect.stringContaining(`${LIAR} has voting rights, but`)]);
  return [...advice.matchAll(/`concordat ([^`]+)`/g)].at(-1)?.[1]?.split(' ') ?? [];
}

async function allHealthy(urls: readonly string[]): Promise<void> {
  for (const url of urls)
    await until(`${url} is healthy`, async () => {
      const { status, problems } = await statusAt(url);
      return status === 'healthy' && problems.length === 0;
    });
}

describe('the advice of status for a Byzantine member that was released automatically', () => {
  it('makes a deployed swarm healthy', async () => {
    const swarm = await Swarm.start({ checkpointInterval: 8, environment: { PROBATION_MS } });
    const [witness, member] = [swarm.member(0), swarm.named(LIAR)];
    const liar = await Liar.connect(swarm, LIAR, readKeyFile(join(swarm.folder, LIAR, 'key.json')));
    try {
      await swarm.startGuard('orchestrator');
      await swarm.startValidator();
      liar.equivocate((await epochsOf(swarm, witness, verifierPrimitives('ed25519'))).newest, 8, 1);
      const command = await adviceAfterRelease(witness.url);
      const key = join(swarm.folder, LIAR, 'key-2.json');
      expect(await concordat('setup', 'key', key)).toMatchObject({ exitCode: 0 });
      const where = ['--genesis', join(swarm.folder, 'genesis.json'), '--server', witness.url];
      const words = command.map((word) => (word === 'NEW_KEY_FILE' ? key : word));
      expect(await concordat(...words, ...where)).toMatchObject({ exitCode: 0 });
      await member.end('SIGTERM');
      member.start({ JOIN: 'true', KEY_FILE: key, DATA_DIR: join(swarm.folder, LIAR, 'data-2') });
      await allHealthy(swarm.members.map(({ url }) => url));
    } finally {
      await liar.close();
      await swarm.stop();
    }
  });

  it('makes a local swarm healthy', async () => {
    process.env['PROBATION_MS'] = '15000';
    const up = await LocalUp.start().finally(() => delete process.env['PROBATION_MS']);
    try {
      const attack = ['lab', 'attack', 'equivocate', '--node-id', LIAR, '--duration', '120', '--until-answered'];
      expect(await concordat(...attack, '--data', up.folder)).toMatchObject({ exitCode: 0 });
      const command = await adviceAfterRelease(up.urlOf('node-0'));
      expect(await concordat(...command, '--data', up.folder)).toMatchObject({ exitCode: 0 });
      await allHealthy([0, 1, 2, 3].map((index) => up.urlOf(`node-${index}`)));
    } finally {
      await up.stop();
    }
  });
});
