import { cpSync, existsSync, mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ControlServer, openSwarmState, removeAddresses, writeAddresses } from '@concordat/local-swarm';
import { aborted, EXIT } from '@concordat/tooling';
import { FakeServer, temporaryFolder } from '@concordat/tooling/testing';
import { run } from '../testing/captured';
import { findSwarm, type SwarmQuery } from './find-swarm';
import { identityIn, knownSwarms, rememberSwarm } from './known-swarms';
import { DEFAULTS } from './parts';

const top = temporaryFolder();
const before = process.cwd();
const open: { close(): Promise<void> }[] = [];
let env: Record<string, string>;

beforeEach(() => {
  const home = realpathSync(mkdtempSync(join(top.path, 'h')));
  env = { HOME: home, TMPDIR: home, CONCORDAT_URL: '' };
  for (const name of ['here', 'there']) mkdirSync(join(home, name));
  process.chdir(join(home, 'here'));
});
afterEach(async () => {
  jest.restoreAllMocks();
  await Promise.all(open.splice(0).map((one) => one.close()));
  process.chdir(before);
});
afterAll(top.remove);

interface Plan {
  readonly name: string;
  readonly state?: 'stopped' | 'killed';
  readonly from?: 'there';
  readonly data?: string;
  readonly members?: (id: string) => readonly string[] | Promise<readonly string[]>;
}

/**
 * Creates the files that `concordat up` writes for a swarm. The files contain the pid of the test process, to simulate
 * a pid that the system has reused for another program.
 */
async function lay({ name, state, from, data = `.concordat/${name}`, members }: Plan) {
  const here = process.cwd();
  process.chdir(`../${from ?? 'here'}`);
  const folder = join(process.cwd(), data);
  const id = identityIn(openSwarmState({ folder, swarm: name, nodes: 1 }).genesisFile)?.id ?? '';
  rememberSwarm(folder, env);
  process.chdir(here);
  const nodes = ((await members?.(id)) ?? []).map((url) => ({ node_id: 'node', url }));
  const addresses = { swarm: name, swarm_id: id, pid: process.pid, ready: true, nats_url: DEFAULTS.broker };
  if (state !== 'stopped') writeAddresses(folder, { ...addresses, nodes, guards: [] });
  const control = state === undefined ? await ControlServer.listen(folder) : undefined;
  if (control !== undefined) open.push(control);
  return { folder, id, control };
}

describe("the CLI's discovery of local clusters (swarms)", () => {
  const find = async (wish: Partial<SwarmQuery>, isDefaultTaken = false): Promise<string | undefined> =>
    (
      await findSwarm({ addresses: [], main: 'member', ...wish }, await knownSwarms(env), () =>
        Promise.resolve(isDefaultTaken),
      )
    )?.name;
  const at = (url: string): Partial<SwarmQuery> => ({ addresses: [{ source: '--server', url, isMember: false }] });
  const [a, b] = [{ name: 'a' }, { name: 'b', members: () => ['http://127.0.0.1:7'] }];
  const usual = { name: 'usual', members: () => [DEFAULTS.member] };

  it.each<[string, Plan[], Partial<SwarmQuery>, string | undefined]>([
    ['no swarm if none exists', [], {}, undefined],
    ['the only running swarm', [{ name: 'local', state: 'stopped' }, { ...a, state: 'killed' }, b], {}, 'b'],
    [
      'a running swarm with a custom data directory',
      [
        { name: 'local', state: 'stopped' },
        { ...a, data: '../x' },
      ],
      {},
      'a',
    ],
    ['a swarm started from another directory', [{ ...a, from: 'there' }], {}, 'a'],
    [
      'a stopped swarm in the working directory over a running one elsewhere',
      [
        { ...a, from: 'there' },
        { ...b, state: 'stopped' },
      ],
      {},
      'b',
    ],
    ['a swarm in another directory by name', [{ ...a, from: 'there' }, b], { selector: 'a' }, 'a'],
    ['a swarm by its path', [a, b], { selector: '.concordat/b' }, 'b'],
    ["a swarm by a member's address", [a, b], at('http://localhost:7'), 'b'],
    ['a swarm by its genesis file', [a, b], { genesis: '.concordat/b/genesis.json' }, 'b'],
    ['no swarm for an unknown address', [a, b], at('http://127.0.0.1:8'), undefined],
    ['the swarm on the default port if several run', [a, usual], {}, 'usual'],
    ['the swarm in the default directory if several run', [{ name: 'local' }, usual], { main: 'folder' }, 'local'],
    ['the first of several swarms that share the default broker', [a, b], { main: 'broker' }, 'a'],
  ])('selects %s', async (_, plans, wish, name) => {
    for (const plan of plans) await lay(plan);
    expect(await find(wish)).toBe(name);
  });

  it.each<[Plan[], Partial<SwarmQuery>, string | RegExp]>([
    [[a, b], {}, '2 swarms run: choose one with --swarm a or --swarm b.'],
    [[a, usual], { main: undefined }, '2 swarms run'],
    [[a], { selector: 'c' }, 'there is no swarm c: choose --swarm a, or start it with `concordat up --swarm c`.'],
    [
      [
        { ...a, data: 'x' },
        { ...a, data: 'y z' },
      ],
      { selector: 'a' },
      /--swarm \S+\/x or --swarm '\S+\/y z'/,
    ],
    [[a, b], { selector: 'a', data: '.concordat/b' }, 'contains swarm b, not a'],
    [[], { selector: './x' }, './x contains no swarm'],
  ])('fails for an ambiguous or unknown swarm (case %#)', async (plans, wish, says) => {
    for (const plan of plans) await lay(plan);
    await expect(find(wish)).rejects.toThrow(says);
  });

  it.each<Plan>([
    { ...a, from: 'there' },
    { ...a, state: 'killed' },
  ])(
    'does not select a cluster that was killed or started from another directory if a server listens on the default port: %j',
    async (plan) => {
      await lay(plan);
      expect(await find({}, true)).toBeUndefined();
    },
  );

  it("selects the cluster whose id appears in the command's input file", async () => {
    writeFileSync('old.json', (await lay({ name: 'local', state: 'stopped' })).id);
    writeFileSync('new.json', (await lay(a)).id);
    expect(await find({ main: 'genesis', file: 'old.json' })).toBe('local');
    expect(await find({ main: 'genesis', file: 'new.json' })).toBe('a');
  });

  it("lists only the copy, as stopped, after a killed cluster's directory is copied and the original is deleted", async () => {
    const { folder } = await lay({ ...a, state: 'killed' });
    cpSync(folder, '.concordat/copy', { recursive: true });
    rmSync(folder, { recursive: true });
    expect(await knownSwarms(env)).toMatchObject([{ name: 'a', state: 'stopped', addresses: undefined }]);
  });
});

async function member(id: string, nodeId: string, ready = true): Promise<FakeServer> {
  const server = await FakeServer.listen({
    'GET /api/v1/cluster/status': () => ({ body: { swarm_id: id, node_id: nodeId } }),
    'GET /readyz': () => ({ body: { ready, reasons: [] } }),
  });
  open.push(server);
  return server;
}

/** Points the default addresses at a closed port, so that the test never contacts real services on this machine. */
async function closeDefaultPorts(): Promise<void> {
  const server = await FakeServer.listen({});
  const { url } = server;
  await server.close();
  for (const service of ['member', 'orchestrator', 'memory-logger'] as const)
    jest.replaceProperty(DEFAULTS, service, url);
  jest.replaceProperty(DEFAULTS, 'broker', url.replace('http', 'nats'));
}
const OTHER_ID = 'ab'.repeat(32);

describe('member selection in a local swarm', () => {
  it('picks a ready member of the swarm, unless --server or CONCORDAT_URL overrides it', async () => {
    const { url } = await member(OTHER_ID, 'stranger');
    await lay({
      name: 'a',
      members: async (id) => [url, (await member(id, 'behind', false)).url, (await member(id, 'fit')).url],
    });
    const asked = async (setting: string, ...args: string[]): Promise<string> =>
      (await run(['status', '--json', ...args], { ...env, CONCORDAT_URL: setting })).out;
    expect(await asked('')).toContain('"fit"');
    expect(await asked(url)).toContain('"stranger"');
    expect(await asked(url, '--swarm', 'a')).toContain('"fit"');
    expect(await asked('', '--swarm', 'a', '--server', url)).toContain('"stranger"');
  });

  it.each([
    'status',
    'proposal submit 1',
    'audit log tail',
    'lab req x',
    'guard override level minimal',
    'guard protect',
    'ballot list',
  ])('`%s` does not contact the stale address of a killed swarm', async (line) => {
    const stranger = await member(OTHER_ID, 'stranger');
    await lay({ name: 'a', state: 'killed', members: () => [stranger.url] });
    await closeDefaultPorts();
    const { exitCode, err } = await run(line.split(' '), env);
    expect([exitCode, err, stranger.requests]).toEqual([EXIT.unreachable, expect.stringContaining('was killed'), []]);
  });
});

describe('`concordat down` (stops a local cluster)', () => {
  it('when repeated after the cluster has stopped, does not stop a cluster of the same name in another directory', async () => {
    const [own, other] = [await lay({ name: 'a' }), await lay({ name: 'a', from: 'there' })];
    expect((await run(['down', '--timeout', '50ms'], env)).err).toContain('has not stopped within 0.05 s');
    await aborted(own.control?.stopping ?? AbortSignal.abort());
    removeAddresses(own.folder);
    await own.control?.close();
    for (const args of [[], ['--swarm', 'a']])
      expect((await run(['down', ...args], env)).out).toContain('Swarm a is not running');
    expect(other.control?.stopping.aborted).toBe(false);
  });

  it('removes a stale address file without signalling any process', async () => {
    const stranger = await member(OTHER_ID, 'stranger');
    const { folder } = await lay({ name: 'a', state: 'killed', members: () => [stranger.url] });
    const kill = jest.spyOn(process, 'kill').mockReturnValue(true);
    const { exitCode } = await run(['down'], env);
    expect([exitCode, kill.mock.calls, existsSync(join(folder, 'addresses.json'))]).toEqual([EXIT.done, [], false]);
    kill.mockRestore();
  });

  it("fails if the cluster's launcher process was killed but a member still listens on its port", async () => {
    await lay({ name: 'a', state: 'killed', members: async (id) => [(await member(id, 'left')).url] });
    const { exitCode, err } = await run(['down', '--timeout', '1ms'], env);
    expect([exitCode, err]).toEqual([EXIT.no, expect.stringContaining('still listens on port')]);
  });
});
