import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { startNatsServer } from '@concordat/nats';
import { concordat } from '../testing/command-line';
import { freePort } from '../testing/free-port';
import { type UpReady } from '../testing/local-up';
import { MemberProcess, natsServerBinary, ROOT } from '../testing/swarm';
import { GENEROUS_TIMEOUTS } from '../testing/timeouts';
import { containing, send, startUp, statusAfterDecision, type } from './new-user';

const BLOCKS = [
  ['A10: signatures', { enable_crypto: true, require_signatures: true }],
  ['A11: production timeouts', { phase_timeout_ms: 5000, view_change_timeout_ms: 10000 }],
  [
    'A12: low latency',
    { phase_timeout_ms: 1000, batch_size: 50, pipeline_depth: 1, edge_optimized: true, compression_enabled: true },
  ],
  ['A13: high throughput', { batch_size: 1000, pipeline_depth: 5, phase_timeout_ms: 10000, weighted_voting: false }],
] as const;

const SIZE = { TOTAL_NODES: '7', BYZANTINE_THRESHOLD: '2' };

/** Starts a swarm without guards, checks that all members take part, and returns the cluster status. */
async function statusWith(settings: NodeJS.ProcessEnv): Promise<Record<string, unknown>> {
  const up = await startUp('local', settings, '--no-guards');
  try {
    expect((up.ready as UpReady).missing).toEqual([]);
    return await statusAfterDecision(up.urlOf('node-0'));
  } finally {
    await up.stop();
  }
}

describe('the configuration examples of specification A', () => {
  it.each(BLOCKS)('%s: a swarm decides with these environment variables', async (_, block) => {
    const variables = Object.entries(block).map(([name, value]) => [name.toUpperCase(), String(value)] as const);
    expect(await statusWith(Object.fromEntries(variables))).toMatchObject({ total_nodes: 4 });
  });

  it.each(BLOCKS)('%s: a swarm decides with this configuration file', async (_, block) => {
    writeFileSync('settings.json', JSON.stringify(block));
    expect(await statusWith({ CONFIG_FILE: resolve('settings.json') })).toMatchObject({ total_nodes: 4 });
  });

  it('A14: seven nodes have the threshold 2, and a higher threshold is rejected with both values', async () => {
    expect(await statusWith({ ...GENEROUS_TIMEOUTS, ...SIZE })).toMatchObject({
      total_nodes: 7,
      byzantine_threshold: 2,
      quorum: 5,
    });
    expect(await type('concordat up', { ...SIZE, BYZANTINE_THRESHOLD: '3' })).toEqual({
      exitCode: 2,
      text: containing('BYZANTINE_THRESHOLD is 3, which needs 10 members, but TOTAL_NODES is 7'),
    });
  });

  it('A15: the image listens on 0.0.0.0:8002, and a member without its files says how to create them', async () => {
    const dockerfile = readFileSync(join(ROOT, 'Dockerfile'), 'utf8');
    const settings = Object.fromEntries(
      [...dockerfile.matchAll(/^ +([A-Z_]+)=(\S+)/gm)].map(([, k = '', v]) => [k, v]),
    );
    expect(settings).toMatchObject({ HTTP_HOST: '0.0.0.0', HTTP_PORT: '8002' });
    const files = { GENESIS_FILE: resolve('absent.json'), KEY_FILE: resolve('absent.json'), DATA_DIR: resolve('data') };
    expect(await type('concordat run member --from-env', { ...files, NODE_ID: 'node-0' })).toMatchObject({
      exitCode: 2,
      text: containing('`concordat setup provision` creates the genesis and the keys'),
    });
  });
});

describe('the StatefulSet of specification A', () => {
  const pods = Array.from({ length: 7 }, (_, index) => `byzantine-consensus-${index}`);
  const filesOf = (pod: string) => ({
    GENESIS_FILE: resolve('genesis.json'),
    KEY_FILE: resolve(pod, 'key.json'),
    DATA_DIR: resolve(pod, 'data'),
  });

  it('A16: a pod with only the three variables says how to create the genesis and the keys', async () => {
    expect(await type('concordat run member --from-env', { NODE_ID: pods[0], ...SIZE })).toMatchObject({
      exitCode: 2,
      text: containing('GENESIS_FILE is missing (`concordat setup provision` creates'),
    });
  });

  it('A16: seven members with the names of the pods decide, and reject an unsigned score with advice', async () => {
    const listed: string[] = [];
    for (const pod of pods) {
      mkdirSync(pod);
      const { body } = await concordat('setup', 'key', filesOf(pod).KEY_FILE);
      listed.push(`--member=${pod}=${String(body['public_key'])}`);
    }
    const files = ['--operator-key-out=operator.json', '--out=genesis.json'];
    expect(await concordat('setup', 'genesis', ...listed, ...files)).toMatchObject({ exitCode: 0 });
    const nats = await startNatsServer({ binary: natsServerBinary() });
    const members: MemberProcess[] = [];
    try {
      for (const pod of pods) {
        const port = String(await freePort());
        const settings = { ...GENEROUS_TIMEOUTS, ...filesOf(pod), NATS_URL: nats.url, HTTP_PORT: port };
        const member = new MemberProcess(pod, `http://127.0.0.1:${port}`, pod, { ...settings, NODE_ID: pod, ...SIZE });
        members.push(member);
        member.start();
      }
      for (const member of members) await member.healthy(120_000);
      const url = members[0]?.url ?? '';
      expect(await statusAfterDecision(url)).toMatchObject({ total_nodes: 7, current_leader: pods[0] });

      const score = { node_id: pods[3], behavior_score: 0.95, reason: 'consistent_voting' };
      expect((await send(`${url}/api/v1/reputation/update`, score)).body).toMatchObject({
        error: { code: 'UNAUTHORISED', message: containing('`concordat member` sign and send a change') },
      });
      const signed = `--node-id ${String(pods[3])} --score 0.95 --reason consistent_voting --genesis genesis.json`;
      const { text } = await type(`concordat member reputation ${signed} --server ${url} --json`);
      expect(JSON.parse(text)).toMatchObject({ new_reputation: 0.985 });
      expect((await send(`${url}/api/v1/cluster/join`, { node_id: 'new_agent' })).body).toMatchObject({
        next_step: containing('`concordat member join --node-id new_agent --key FILE`'),
      });
    } finally {
      await Promise.all(members.map((member) => member.end('SIGKILL')));
      await nats.stop();
    }
  });
});
