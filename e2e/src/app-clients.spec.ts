import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { connect, type ConnectOptions, type SwarmClient } from '@concordat/client';
import { genesisFromJson } from '@concordat/protocol';
import { LocalUp } from './testing/local-up';
import { ROOT } from './testing/swarm';

const CODE = `
  const both = { who: (_, { caller }) => caller, echo: (input) => input, refuse() { throw new Error('sold out'); } };
  export const calls = {
    ...both,
    add({ by }, { store }) { store.put('n', (store.get('n') ?? 0) + by); return store.get('n'); },
    fill(prefix, { store }) { for (let n = 0; n < 500; n++) store.put(prefix + n, n); },
  };
  export const queries = { ...both, total: (_, { store }) => store.get('n') ?? 0, loop() { for (;;); } };`;

const LARGEST = '"'.repeat(32_767);
const VALUES = [null, false, 0, '', '1', 1e300, { b: ['\u{1f600}\0\ud800'], a: { error: 'CONFLICT' } }, LARGEST];
const PENDING = { code: 'APPROVALS_PENDING' };

const clients: SwarmClient[] = [];
let up: LocalUp;
let first: SwarmClient;
let second: SwarmClient;

async function connectAs(manner: string, options: Partial<ConnectOptions>): Promise<SwarmClient> {
  const genesis: unknown = JSON.parse(readFileSync(join(up.folder, 'genesis.json'), 'utf8'));
  const identity = manner === 'signed' ? { genesis } : { swarm: genesisFromJson(genesis).swarm, unverified: true };
  const client = await connect({ servers: up.urlOf('node-1'), ...identity, ...options });
  clients.push(client);
  return client;
}

/** Runs a scenario of app-agents.py and returns its observations. */
async function inPython(scene: string, manner: string): Promise<unknown> {
  const line = ['-B', join(__dirname, 'testing/app-agents.py'), scene, manner, up.folder, up.urlOf('node-2')];
  const env = { ...process.env, PYTHONPATH: join(ROOT, 'clients/python') };
  return JSON.parse((await promisify(execFile)('python3', line, { env, timeout: 120_000 })).stdout);
}

beforeAll(async () => {
  up = await LocalUp.start('--operators', '3', '--no-guards');
  first = await connectAs('signed', { keyFile: join(up.folder, 'operator.json') });
  second = await connectAs('signed', { keyFile: join(up.folder, 'operator-2.json') });
  await first.changes.approve(
    await first.changes.of(({ apps }) => apps.deploy('counter', CODE, { callers: 'anybody' })),
  );
  await second.apps.deploy('counter', CODE, { callers: 'anybody' });
});
afterAll(() => Promise.all(clients.map((client) => client.close())).finally(() => up.stop()));

describe.each(['signed', 'unsigned'])('an application with %s requests', (manner) => {
  describe.each(['REST', 'NATS'])('in TypeScript over %s', (transport) => {
    let swarm: SwarmClient;
    beforeAll(async () => {
      swarm = await connectAs(manner, transport === 'NATS' ? { servers: String(up.ready['nats_url']) } : {});
    });

    it('counts each call once, and shows it to queries and watches', async () => {
      const app = swarm.app('counter');
      const before = Number(await app.query('total'));
      const changes = app.watch();
      const counts = await Promise.all(Array.from({ length: 20 }, () => app.call('add', { by: 1 })));
      expect(new Set(counts).size).toBe(20);
      expect(await app.query('total')).toBe(before + 20);
      expect((await changes.next()).value).toMatchObject({ kind: 'put', key: 'n', value: before + 1 });
    });

    it.each(['call', 'query'] as const)('passes the caller, values and errors of a %s', async (kind) => {
      const run = swarm.app('counter')[kind];
      expect(await run('who')).toBe(swarm.state.id ?? null);
      for (const value of VALUES) expect(JSON.stringify(await run('echo', value))).toBe(JSON.stringify(value));
      await expect(run('refuse')).rejects.toMatchObject({ name: 'StateError', code: 'APP_ERROR', message: 'sold out' });
      await expect(run('absent')).rejects.toMatchObject({ code: 'UNKNOWN_APP', reason: 'no_such_function' });
    });

    it('lists and shows applications', async () => {
      expect(await swarm.apps.list()).toMatchObject([{ name: 'counter', version: 1 }]);
      expect(await swarm.apps.get('counter')).toMatchObject({ code: CODE, callers: 'anybody' });
      await expect(swarm.apps.get('absent')).rejects.toMatchObject({ code: 'UNKNOWN_APP' });
    });
  });

  it('works in Python', async () => {
    expect(await inPython('blocking', manner)).toEqual({
      added: [2, 2, 2],
      key: 'n',
      is_caller: true,
      echoed: [true, true],
      failures: ['APP_ERROR', 'APP_LIMIT', 'UNKNOWN_APP'],
      names: ['counter', 'counter'],
    });
  });

  it('works in Python with asyncio', async () => expect(await inPython('async', manner)).toEqual([1, 2, 3, 1]));
});

describe('two of three operators', () => {
  it('deploy, repair and remove an application with either client', async () => {
    const terms = { callers: [first.state.id!], quotaBytes: 1_000_000 };
    await expect(first.apps.deploy('shared', CODE, terms)).rejects.toMatchObject(PENDING);
    expect(await inPython('operators', 'signed')).toEqual({
      version: 1,
      paused: 'paused',
      rollbacks: [PENDING.code, null, 'CONFLICT'],
      resumed: [PENDING.code, 'active'],
      stranger: 'NOT_PERMITTED',
      removals: [PENDING.code, null],
      left: ['counter'],
    });
    await expect(first.apps.remove('counter')).rejects.toMatchObject(PENDING);
    await second.apps.remove('counter');
    expect(await first.apps.list()).toEqual([]);
  });
});
