import { execFile } from 'node:child_process';
import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { connect, type SwarmClient } from '@concordat/client';
import { createKeyFile } from '@concordat/crypto';
import { genesisToJson } from '@concordat/protocol';
import { until } from '@concordat/until';
import { Changes } from './testing/changes';
import { concordat } from './testing/command-line';
import { newKeyOption, PENDING } from './testing/operator-commands';
import { ROOT, Swarm } from './testing/swarm';

const NO_MARGIN = expect.stringContaining('tolerates no further failure') as string;
const refusalWith = (reasons: string) => ({
  code: 'WOULD_LOSE_QUORUM',
  message: expect.stringContaining(reasons) as string,
});
const LACKS_KEY = 'does not have the key that the member table would list';
const PYTHON = `
import json, sys
from concordat_client import StateError, Swarm, read, read_key
server, genesis, key, change = sys.argv[1:]
changes = Swarm(server, genesis=read(genesis), key=read_key(key)).changes
try:
    changes.approve(json.loads(change))
except StateError as error:
    print(json.dumps([error.code, changes.approve(json.loads(change), force=True)["warning"]]))
`;

// Each test continues where the previous one ended.
describe('a change of the member table that would cost the quorum', () => {
  let swarm: Swarm;
  let client: SwarmClient | undefined;
  const at = (name: string): string => join(swarm.folder, name);
  const run = (...args: string[]) =>
    concordat(...args, '--server', swarm.member(0).url, '--genesis', at('genesis.json'));
  const rotate = (node: string, ...more: string[]) =>
    run('member', 'rotate', '--node-id', node, '--key', at(`${node}-next.json`), ...more);
  const epoch = async () => (await swarm.member(0).get('/api/v1/health')).body['epoch'];
  const pendingId = async () =>
    ((await swarm.member(0).get('/api/v1/changes')).body['changes'] as { id: string }[])[0]!.id;

  beforeAll(async () => {
    swarm = await Swarm.start();
    for (const node of ['node-1', 'node-2', 'node-4']) createKeyFile(at(`${node}-next.json`), 'ed25519');
  });
  afterAll(async () => {
    await client?.close();
    await swarm.stop();
  });

  it('is refused by the command and the API as soon as a member is down', async () => {
    await swarm.member(3).end('SIGKILL');
    const error = refusalWith(`(node-2 ${LACKS_KEY}; node-3 does not respond)`);
    expect(await rotate('node-2')).toMatchObject({ exitCode: 1, body: { error } });
    const changes = new Changes(swarm);
    const joining = await changes.proven(swarm.member(0), 'node-4', at('node-4-next.json'));
    expect(await changes.ask(swarm.member(1), { kind: 'join', ...joining })).toMatchObject({
      status: 409,
      body: { error: refusalWith('need 4 votes, but the members that could vote have 3') },
    });
    await swarm.member(0).decide('still deciding');
    expect(await epoch()).toBe(0);
  });

  it('passes with a warning once the member has its new key', async () => {
    copyFileSync(at('node-1-next.json'), at('node-1/next-key.json'));
    expect(await rotate('node-1')).toMatchObject({ exitCode: 0, body: { status: 'effective', warning: NO_MARGIN } });
    await swarm.member(0).decide('with the new key');
    swarm.member(3).start();
    await swarm.healthy();
  });

  it('is refused at its last approval if a member has failed since the first', async () => {
    const second = await newKeyOption(at('second.json'));
    expect(await run('operator', 'add', 'second', second, '--operator-threshold', '2')).toMatchObject({ exitCode: 0 });
    await swarm.healthy();
    expect(await rotate('node-2')).toMatchObject({ exitCode: PENDING });
    await swarm.member(3).end('SIGKILL');
    const id = await pendingId();
    expect(await run('operator', 'change', 'approve', id, '--operator-key', at('second.json'))).toMatchObject({
      exitCode: 1,
      body: { error: refusalWith('node-3 does not respond') },
    });
    expect(await swarm.member(0).get('/api/v1/page/changes')).toMatchObject({
      body: { changes: [{ approvals: [{ role: 'operator' }] }], checks: { [id]: { loses_quorum: true } } },
    });
  });

  it('is refused by both clients at its first approval, unless they force it', async () => {
    const change = {
      kind: 'join',
      ...(await new Changes(swarm).proven(swarm.member(0), 'node-4', at('node-4-next.json'))),
    } as const;
    client = await connect({
      servers: swarm.nats.url,
      genesis: genesisToJson(swarm.genesis),
      keyFile: at('operator.json'),
    });
    await expect(client.changes.approve(change)).rejects.toMatchObject(refusalWith('node-4 does not respond'));
    const forced = await client.changes.approve(change, { force: true });
    expect(forced).toMatchObject({ status: 'pending', warning: expect.stringContaining('would stop') as string });
    await client.changes.withdraw(forced.id);

    const env = { ...process.env, PYTHONPATH: join(ROOT, 'clients/python'), PYTHONDONTWRITEBYTECODE: '1' };
    const args = [swarm.member(0).url, at('genesis.json'), at('operator.json'), JSON.stringify(change)];
    const { stdout } = await promisify(execFile)('python3', ['-c', PYTHON, ...args], { env });
    expect(JSON.parse(stdout)).toEqual(['WOULD_LOSE_QUORUM', forced.warning]);
    await client.changes.withdraw(forced.id);
  });

  it('takes effect with --force, and the swarm decides again when the member returns', async () => {
    const before = Number(await epoch());
    const approval = ['operator', 'change', 'approve', await pendingId(), '--operator-key', at('second.json')];
    expect(await run(...approval, '--force')).toMatchObject({ exitCode: 0, body: { status: 'effective' } });
    expect(await epoch()).toBe(before + 1);
    await until(
      'the lost quorum',
      async () => (await swarm.member(0).get('/api/v1/health')).body['status'] === 'partitioned',
    );
    swarm.member(3).start();
    await swarm.member(3).serving();
    await until('a decision', () => swarm.member(0).decide('deciding again'));
  });
});
