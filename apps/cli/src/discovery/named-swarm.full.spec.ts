import { mkdirSync, realpathSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { ControlServer, openSwarmState, writeAddresses } from '@concordat/local-swarm';
import { CliError, EXIT, readGenesisFile } from '@concordat/tooling';
import { FakeServer, temporaryFolder } from '@concordat/tooling/testing';
import { type Command } from 'commander';
import { loadAllCommands } from '../commands/command-table';
import { Output } from '../output/output';
import { createProgram } from '../program';
import { Session } from '../session';
import { CapturedSurroundings, run } from '../testing/captured';
import { identityIn, rememberSwarm } from './known-swarms';
import { DEFAULTS, isService, type Part, PartOption } from './parts';
import { deferSwarm } from './swarm-option';

/** A fake swarm in which one server acts as the member and as all guards. */
interface Laid {
  readonly folder: string;
  readonly genesis: string;
  readonly server: FakeServer;
  readonly broker: string;
  readonly control: ControlServer | undefined;
}

const top = temporaryFolder();
const before = process.cwd();
const env = { HOME: realpathSync(top.path), TMPDIR: realpathSync(top.path), CONCORDAT_URL: '' };
const defaults = { ...DEFAULTS };
/** A swarm that runs in the working directory, on the default ports. */
let local: Laid;
/** A swarm that runs in another directory. */
let blue: Laid;
/** A swarm that was not started by `up`. */
let production: Laid;

async function lay(path: string, isUp: boolean): Promise<Laid> {
  const folder = join(env.HOME, path);
  const name = path.split('/').at(-1) ?? '';
  const genesis = openSwarmState({ folder, swarm: name, nodes: 1 }).genesisFile;
  const id = identityIn(genesis)?.id ?? '';
  const server = await FakeServer.listen({
    'GET /api/v1/cluster/status': () => ({ body: { swarm_id: id } }),
    'GET /readyz': () => ({ body: { ready: true, reasons: [] } }),
  });
  const { url } = server;
  const broker = url.replace('http', 'nats');
  if (!isUp) return { folder, genesis, server, broker, control: undefined };
  const services = {
    nodes: [{ node_id: 'node', url }],
    guards: ['orchestrator', 'memory-logger'].map((name) => ({ name, url })),
  };
  writeAddresses(folder, { swarm: name, swarm_id: id, pid: process.pid, ready: true, nats_url: broker, ...services });
  rememberSwarm(folder, env);
  return { folder, genesis, server, broker, control: await ControlServer.listen(folder) };
}

function useDefaultPortsOf({ server: { url }, broker }: Laid): void {
  Object.assign(DEFAULTS, { member: url, orchestrator: url, 'memory-logger': url, broker });
}

beforeAll(async () => {
  for (const name of ['here', 'there', 'empty']) mkdirSync(join(env.HOME, name));
  process.chdir(join(env.HOME, 'there'));
  blue = await lay('there/.concordat/blue', true);
  production = await lay('production', false);
  process.chdir('../here');
  local = await lay('here/.concordat/local', true);
});
beforeEach(() => {
  process.chdir(join(env.HOME, 'here'));
  useDefaultPortsOf(local);
  for (const { server } of [local, blue, production]) server.requests.length = 0;
});
afterAll(async () => {
  for (const { server, control } of [local, blue, production]) await Promise.all([server.close(), control?.close()]);
  Object.assign(DEFAULTS, defaults);
  process.chdir(before);
  top.remove();
});

const partOptionsOf = ({ options }: Command): PartOption[] => options.filter((each) => each instanceof PartOption);
const below = (command: Command): Command[] => [command, ...command.commands.flatMap(below)];
const nameOf = (command: Command): string =>
  (command.parent?.parent ? `${nameOf(command.parent)} ` : '') + command.name();

/** A way to select a swarm: the environment variables and command-line options that the user sets. */
type Naming = Partial<Record<Part | 'swarm' | 'witness' | 'CONCORDAT_URL' | 'NATS_URL', string>>;

/**
 * Runs swarm discovery for each command that accepts the options in `naming`. Returns the address or file that
 * discovery finds for each part of the swarm (such as the broker or the genesis) that `naming` does not specify.
 */
async function partsFound(naming: Naming): Promise<Map<string, string | undefined>> {
  const { CONCORDAT_URL = '', NATS_URL = '', ...inOptions } = naming;
  const surroundings = new CapturedSurroundings({ ...env, CONCORDAT_URL, NATS_URL });
  const session = new Session(new Output(surroundings, false));
  const found = new Map<string, string | undefined>();
  const tried = new Set<string>();
  const ifAny = async <T>(work: () => T | Promise<T>): Promise<T | undefined> => {
    try {
      return await work();
    } catch (thrown) {
      if (thrown instanceof CliError) return undefined;
      throw thrown;
    }
  };
  for (const command of below(createProgram(session, await loadAllCommands()))) {
    const options = partOptionsOf(command);
    const optionFor = (key: string) =>
      options.find(({ part }) => part === key) ?? command.options.find((each) => each.name() === key && !isPart(key));
    if (options.length === 0 || !Object.keys(inOptions).every(optionFor)) continue;
    // Commands with the same swarm options find their swarm in the same way, so test only one such command.
    const kind = options.map(({ part, flags, setting }) => [part, flags, setting].join()).join();
    if (tried.has(kind)) continue;
    tried.add(kind);
    for (const [key, value] of Object.entries(inOptions))
      command.setOptionValue(optionFor(key)?.attributeName() ?? '', key === 'witness' ? [value] : value);
    const isAimed = await ifAny(() => deferSwarm(command, session)().then(() => true));
    for (const { part } of options.filter(({ part }) => !(part in inOptions))) {
      const { data = '', genesis = '' } = command.opts<{ data?: string; genesis?: string }>();
      const where = (): string => {
        if (isService(part)) return session.target.address(part);
        const file = part === 'folder' ? join(data, 'genesis.json') : genesis;
        readGenesisFile(file);
        return resolve(file);
      };
      found.set(`${nameOf(command)}: ${part}`, isAimed === true ? await ifAny(where) : undefined);
    }
  }
  return found;
}

const isPart = (key: string): boolean => key in DEFAULTS;

/** All ways to select a swarm. */
const NAMINGS: [string, (swarm: Laid) => Naming][] = [
  ['CONCORDAT_URL', ({ server }) => ({ CONCORDAT_URL: server.url })],
  ['NATS_URL', ({ broker }) => ({ NATS_URL: broker })],
  ['--server', ({ server }) => ({ member: server.url })],
  ['--nats', ({ broker }) => ({ broker })],
  ['--orchestrator', ({ server }) => ({ orchestrator: server.url })],
  ["the logger's --server", ({ server }) => ({ 'memory-logger': server.url })],
  ['--witness', ({ server }) => ({ witness: server.url })],
  ['--genesis', ({ genesis }) => ({ genesis })],
  ['--data', ({ folder }) => ({ folder })],
  ['--swarm', ({ folder }) => ({ swarm: folder })],
];
const isOf = ({ server, broker, genesis }: Laid, where: string | undefined): boolean =>
  [server.url, broker, genesis].includes(where ?? '');

describe.each(NAMINGS)('swarm selection by %s', (_, namingOf) => {
  it.each(['here', 'empty'])(
    'never makes the CLI use an address or genesis file of a different cluster (test directory: %s)',
    async (directory) => {
      process.chdir(join(env.HOME, directory));
      const found = [...(await partsFound(namingOf(production)))];
      expect(found.length).toBeGreaterThan(0);
      expect(found.filter(([, where]) => where !== undefined && !isOf(production, where))).toEqual([]);
    },
  );

  it('finds the other service addresses and the genesis of the local swarm that the given address belongs to', async () => {
    const found = [...(await partsFound(namingOf(blue)))];
    expect(found.length).toBeGreaterThan(0);
    expect(found.filter(([, where]) => !isOf(blue, where))).toEqual([]);
  });
});

describe('the CLI with CONCORDAT_URL set to a remote cluster', () => {
  it.each([
    'guard override level enhanced',
    'audit log export log.json',
    'audit log tail',
    'down',
    'member replace-node --node-id node-0',
    'member add-node --detach',
    'lab req subject',
  ])(
    'exits with a usage error instead of falling back to a cluster on the local machine (command: `%s`)',
    async (line) => {
      const { exitCode, err } = await run(line.split(' '), { ...env, CONCORDAT_URL: production.server.url });
      expect([exitCode, err]).toEqual([EXIT.usage, expect.stringContaining('--swarm')]);
      expect([local.server.requests, local.control?.stopping.aborted]).toEqual([[], false]);
    },
  );

  it('uses a local cluster instead if the --swarm option names one', async () => {
    const found = await partsFound({ CONCORDAT_URL: production.server.url, swarm: 'blue' });
    expect([...found].filter(([, where]) => !isOf(blue, where))).toEqual([]);
  });

  it("does not fall back to a local cluster's service addresses, even if given the local cluster's genesis file", async () => {
    const found = await partsFound({ CONCORDAT_URL: production.server.url, genesis: local.genesis });
    expect([...found].filter(([, where]) => where !== undefined)).toEqual([]);
  });
});

describe("the CLI's discovery of servers that `concordat up` did not start", () => {
  it('uses the servers on the default ports if they belong to the cluster of the given genesis file', async () => {
    useDefaultPortsOf(production);
    const found = await partsFound({ genesis: production.genesis });
    expect([...found].filter(([, where]) => !isOf(production, where))).toEqual([]);
  });

  it("reuses a local cluster's genesis file, but not its service addresses, if the server reports the same cluster id", async () => {
    const id = identityIn(local.genesis)?.id;
    const proxy = await FakeServer.listen({ 'GET /api/v1/cluster/status': () => ({ body: { swarm_id: id } }) });
    const found = await partsFound({ CONCORDAT_URL: proxy.url }).finally(() => proxy.close());
    expect([found.get('guard override isolate: genesis'), found.get('guard override isolate: orchestrator')]).toEqual([
      local.genesis,
      undefined,
    ]);
  });
});
