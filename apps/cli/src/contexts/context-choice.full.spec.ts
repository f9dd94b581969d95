import { mkdirSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { EXIT, type SwarmContext } from '@concordat/tooling';
import { temporaryFolder } from '@concordat/tooling/testing';
import { type Command } from 'commander';
import { brokerFilesOf } from '../arguments/broker-options';
import { loadAllCommands, loadCommandsFor } from '../commands/command-table';
import { brokerOf } from '../discovery/broker';
import { DEFAULTS, isService, PartOption } from '../discovery/parts';
import { deferSwarm } from '../discovery/swarm-option';
import { apiAt } from '../member-api';
import { Output } from '../output/output';
import { createProgram } from '../program';
import { type Register, Session } from '../session';
import { membersOf } from '../snapshot/fetch-snapshot';
import { reachOf, type StateOptions } from '../state/connection';
import { CapturedSurroundings, run } from '../testing/captured';
import { contextSwarm, type ContextSwarm } from '../testing/context-swarm';
import { ContextStore } from './context-store';

type Env = Readonly<Record<string, string>>;

const top = temporaryFolder();
const home = realpathSync(top.path);
const env = { HOME: home, TMPDIR: home, CONCORDAT_URL: '' };
const store = new ContextStore(env);
const before = { cwd: process.cwd(), defaults: { ...DEFAULTS } };
let swarms: Readonly<Record<'prod' | 'test' | 'local', ContextSwarm>>;

beforeAll(async () => {
  mkdirSync(join(home, 'empty'));
  swarms = {
    prod: await contextSwarm(home, 'prod'),
    test: await contextSwarm(home, 'test'),
    local: await contextSwarm(join(home, 'project/.concordat'), 'local'),
  };
  const { url } = swarms.local.server;
  Object.assign(DEFAULTS, { member: url, orchestrator: url, 'memory-logger': url, broker: swarms.local.context.nats });
});
beforeEach(() => {
  process.chdir(join(home, 'empty'));
  for (const [name, { context, server }] of Object.entries(swarms)) {
    store.save(name, context);
    server.requests.length = 0;
    server.authorizations.length = 0;
  }
  store.use(undefined);
});
afterAll(async () => {
  process.chdir(before.cwd);
  Object.assign(DEFAULTS, before.defaults);
  await Promise.all(Object.values(swarms).map(({ server }) => server.close()));
  top.remove();
});

const changeProd = (fields: Partial<SwarmContext>): void => store.save('prod', { ...swarms.prod.context, ...fields });

/** Splits a line such as `CONCORDAT_URL={test.servers} status`, and fills in the fields of the contexts. */
function parse(line: string): [args: string[], env: Env] {
  const filled = (word: string): string =>
    word.replace(
      /\{(\w+)\.(\w+)\}/,
      (_, name: keyof typeof swarms, field: Exclude<keyof SwarmContext, 'members'> | 'file') =>
        String({ ...swarms[name].context, file: swarms[name].file }[field]),
    );
  const words = line.split(' ').map(filled);
  const variables = words.filter((word) => /^[A-Z_]+=/.test(word)).map((word) => word.split('=') as [string, string]);
  return [words.slice(variables.length), { ...env, ...Object.fromEntries(variables) }];
}

/** Returns the swarms that received a request, each with the token that it received. */
const contacted = (): string[] =>
  Object.entries(swarms).flatMap(([name, { server }]) =>
    [...new Set(server.authorizations)].map((header = 'no token') => `${name}: ${header.replace('Bearer ', '')}`),
  );

/** Creates the program with actions that do nothing. */
function inert(registers: readonly Register[], variables: Env): { program: Command; session: Session } {
  const surroundings = new CapturedSurroundings(variables);
  const session = new Session(new Output(surroundings, false));
  jest.spyOn(session, 'action').mockReturnValue(() => Promise.resolve());
  return { program: createProgram(session, registers), session };
}

/** Runs a line up to its action. */
async function resolved(line: string): Promise<{ command: Command; session: Session }> {
  const [args, variables] = parse(line);
  const { program, session } = inert(await loadCommandsFor(args), variables);
  let command = program;
  await program.hook('postAction', (_, ran) => void (command = ran)).parseAsync(args, { from: 'user' });
  return { command, session };
}

describe('the CLI with a saved connection profile selected', () => {
  beforeEach(() => store.use('prod'));

  it.each([
    ['status', 'prod: token-of-prod'],
    ['status --server {prod.servers}/', 'prod: token-of-prod'],
    ['CONCORDAT_URL={prod.servers} status', 'prod: token-of-prod'],
    ['CONCORDAT_TOKEN=mine status', 'prod: mine'],
    ['CONCORDAT_CONTEXT=test status', 'test: token-of-test'],
    ['CONCORDAT_CONTEXT={test.file} status', 'test: token-of-test'],
    ['CONCORDAT_CONTEXT=prod status --context test', 'test: token-of-test'],
    ['CONCORDAT_URL={prod.servers} --context test status', 'test: token-of-test'],
  ])(
    'contacts only the cluster chosen by options, environment or profile, with the matching token (`%s` uses "%s")',
    async (line, expected) => {
      expect(await run(...parse(line))).toMatchObject({ exitCode: EXIT.done, err: '' });
      expect(contacted()).toEqual([expected]);
    },
  );

  it.each([
    'status --server {test.servers}',
    'CONCORDAT_URL={test.servers} status',
    'CONCORDAT_CONTEXT=prod audit log tail --server {test.memoryLogger}',
    'audit epochs --genesis {test.genesis} --server {test.servers}',
  ])(
    'sends no access token, and warns that the profile is ignored, if given a server outside the profile: `%s`',
    async (line) => {
      expect((await run(...parse(line))).err).toContain('so the context and its credentials are not used');
      expect(contacted()).toEqual(['test: no token']);
    },
  );

  it.each([
    ['status --context prod --server {test.servers}', '--server names an address that is not in the context prod'],
    ['audit log verify --context prod --witness {test.servers}', '--witness names an address'],
    ['lab req a --context prod --nats {prod.nats},{test.nats}', '--nats names an address'],
    ['audit epochs --context prod --genesis {test.genesis}', '--genesis names a genesis'],
    ['CONCORDAT_CONTEXT=prod CONCORDAT_URL={test.servers} status', 'remove CONCORDAT_URL or CONCORDAT_CONTEXT'],
    ['CONCORDAT_CONTEXT=prod CONCORDAT_URL={prod.servers} NATS_URL={test.nats} lab req a', 'NATS_URL names an address'],
    ['status --context prod --swarm local', 'either --context or --swarm'],
    ['status --context ', 'It must be a name'],
    ['CONCORDAT_CONTEXT=prd status', 'there is no context prd: choose local or prod or test'],
    ['CONCORDAT_CONTEXT=prod.json status', 'prod.json cannot be read (ENOENT)'],
    ['setup key new.json --context prod', '`setup key` uses no context'],
  ])('rejects the conflicting or invalid cluster selection in `%s`, and contacts no server', async (line, message) => {
    const { exitCode, err } = await run(...parse(line));
    expect(err).toContain(message);
    expect([exitCode, contacted()]).toEqual([EXIT.usage, []]);
  });

  it('sends no credentials to an address that the profile does not list', async () => {
    const { session } = await resolved('audit log tail');
    await apiAt(swarms.test.server.url, session).call('get_cluster_status');
    expect(contacted()).toEqual(['test: no token']);
  });

  it("presents the profile's NATS credential only to the broker that the profile lists", async () => {
    const nkeyOf = async (line: string): Promise<unknown> => brokerFilesOf({}, (await resolved(line)).session).nkeyFile;
    expect(await nkeyOf('lab req a')).toBe(swarms.prod.context.nkey);
    expect(await nkeyOf('lab req a --nats {test.nats}')).toBeUndefined();
    expect(await nkeyOf('NATS_URL={test.nats} lab req a')).toBeUndefined();
  });

  it('does not fall back to a default address for a service that the profile does not list', async () => {
    changeProd({ memoryLogger: undefined });
    expect((await run(...parse('audit log tail'))).err).toContain('the context prod has no memory-logger address');
    expect(contacted()).toEqual([]);
  });

  it("fails if the profile's genesis file has been replaced with that of another cluster", async () => {
    changeProd({ genesis: swarms.test.context.genesis });
    await expect(resolved('state id')).rejects.toMatchObject({ code: 'OTHER_SWARM' });
  });

  it.each(['decide 1', 'decide 1 --server {test.servers}'])(
    "sends no proposal if the profile's server turns out to belong to another cluster: `%s`",
    async (line) => {
      changeProd({ servers: [swarms.test.server.url] });
      expect((await run(...parse(line))).err).toContain('is a member of another swarm');
      expect(swarms.test.server.requests.map(({ method }) => method)).toEqual(['GET']);
    },
  );

  it('passes all member addresses in the profile to `operator snapshot save`', async () => {
    const servers = [swarms.prod.server.url, `${swarms.prod.server.url}/second`];
    changeProd({ servers });
    const { session } = await resolved('operator snapshot save file');
    expect(membersOf({}, session).map(({ server }) => server)).toEqual(servers);
  });

  it.each(['verify file', 'state export --snapshot file'])(
    'contacts no cluster member for a command that works on a local file: `%s`',
    async (line) => {
      await resolved(line);
      expect(contacted()).toEqual([]);
    },
  );

  it("connects through the profile's message broker if the profile lists no member addresses", async () => {
    changeProd({ servers: [], nkey: undefined, pinEpoch: '3' });
    const { command, session } = await resolved('state get color');
    const reach = await reachOf(command.opts<StateOptions>(), session, brokerOf);
    expect(reach).toMatchObject({ servers: swarms.prod.context.nats, pin: { epoch: 3 } });
  });

  it.each([
    ['state id', 'prod'],
    ['CONCORDAT_KEY_FILE={test.key} state id', 'test'],
  ] as const)(
    'uses the profile\'s client signing key unless CONCORDAT_KEY_FILE names another key (`%s` uses the key "%s")',
    async (line, name) => {
      expect((await run(...parse(`${line} --json`))).out).toContain(swarms[name].context.key);
    },
  );

  it.each([
    ['member leave --node-id n', 'prod'],
    ['guard appoint --role orchestrator --until 2099-01-01 --out a.json', 'prod'],
    ['ticket revoke 1 --as-operator', 'prod'],
    ['member leave --node-id n --operator-key {test.operatorKey}', 'test'],
    ['member leave --node-id n --member-key key.json', undefined],
    ['ticket revoke 1', undefined],
  ] as const)(
    "uses the profile's operator key only for operator commands that specify no other key (command `%s`, operator key: %s)",
    async (line, name) => {
      const { command } = await resolved(line);
      expect(command.getOptionValue('operatorKey')).toBe(name && swarms[name].context.operatorKey);
    },
  );

  it('keeps a running MCP server pointed at its original cluster when the profile changes', async () => {
    const { command, session } = await resolved('mcp');
    const resolve = deferSwarm(command, session);
    await resolve();
    store.use('test');
    changeProd(swarms.test.context);
    await resolve();
    expect(session.target.address('member')).toBe(swarms.prod.server.url);
  });

  it('takes the address and genesis options of every command from the profile', async () => {
    const { program, session } = inert(await loadAllCommands(), env);
    const below = (command: Command): Command[] => [command, ...command.commands.flatMap(below)];
    const { servers, nats, orchestrator, memoryLogger, genesis } = swarms.prod.context;
    const expected = { member: servers[0], broker: nats, orchestrator, 'memory-logger': memoryLogger, genesis };
    const seen = new Set<string>();
    for (const command of below(program)) {
      const parts = command.options.filter((option) => option instanceof PartOption).map(({ part }) => part);
      if (parts.length === 0 || parts.includes('folder')) continue;
      await deferSwarm(command, session)();
      for (const part of parts) {
        expect(expected).toHaveProperty(
          [part],
          isService(part) ? session.target.address(part) : command.getOptionValue(part),
        );
        seen.add(part);
      }
    }
    expect(seen).toEqual(new Set(Object.keys(expected)));
  });

  describe('in a directory that contains a local cluster', () => {
    beforeEach(() => process.chdir(join(home, 'project')));

    it("requires the user to choose explicitly between the profile's cluster and the local cluster", async () => {
      expect((await run(...parse('decide 1'))).err).toContain('choose with --context prod or --swarm local');
      expect(contacted()).toEqual([]);
    });

    it.each([
      ['CONCORDAT_CONTEXT=prod state id', 'prod'],
      ['CONCORDAT_CONTEXT=prod state id --swarm local', undefined],
    ])(
      'uses the profile named in CONCORDAT_CONTEXT unless --swarm selects the local cluster: `%s` (profile used: %s)',
      async (line, name) => {
        expect((await resolved(line)).session.target.context?.name).toBe(name);
      },
    );

    it.each(['down', 'member replace-node --node-id n'])(
      'refuses to stop or modify the local cluster unless the user selects that cluster explicitly: `%s`',
      async (line) => {
        expect((await run(...parse(line))).err).toContain('selects the context prod: choose a local swarm');
      },
    );

    it('reports no conflict if the profile points to that same local cluster', async () => {
      store.use('local');
      expect(await run(...parse('status'))).toMatchObject({ exitCode: EXIT.done, err: '' });
      expect((await run(...parse('down'))).out).toContain('Swarm local is not running');
    });
  });
});
