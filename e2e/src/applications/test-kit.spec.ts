import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { StateError, SwarmApp, SwarmClient } from '@concordat/client';
import { testApp } from '@concordat/client/testing';
import { until } from '@concordat/until';
import { connect as connectToNats } from 'nats';
import { CLI } from '../testing/command-line';
import { metric } from '../testing/metrics';
import { ROOT, Swarm } from '../testing/swarm';
import { connectTo } from './app-swarm';

const CODE = `export const calls = {
  fail() { throw Object.assign(new Error('too low'), { code: 'LOW\\u202e' }); },
  echo: (input, { caller }) => [input, caller],
  put: (bytes, { store }) => store.put('k', 'x'.repeat(bytes)),
  encode: () => btoa('a'),
  reverse: (_, { store }) => store.list('', { reverse: true }),
  loop() { for (;;); },
  recurse: () => [calls.recurse()],
};
export const queries = calls;`;
const BROKEN = `\nthrow Object.assign(new Error('too low'), { code: 'LOW\\u202e' });`;
const FOUND = {
  app_code: 'LOW\u202e',
  line: 2,
  column: expect.any(Number) as unknown,
  stack: expect.stringContaining('app.mjs:2:') as unknown,
};
const RUNS: readonly (readonly [name: string, input?: unknown])[] = [
  ...['fail', 'encode', 'loop', 'recurse', 'absent', 'not a name'].map((name) => [name] as const),
  ...[10, 2_000, 70_000].map((bytes) => ['put', bytes] as const),
  ...[{ a: [null, 'ä'] }, 'x'.repeat(65_530), 'x'.repeat(65_540), 1n].map((input) => ['echo', input] as const),
  ['reverse'],
];
const PYTHON = `
import json, sys
from concordat_client import StateError, Swarm
for genesis in None, json.load(open(sys.argv[2])):
    with Swarm(sys.argv[1], genesis=genesis, unverified=genesis is None) as swarm:
        for run in swarm.app("shop").call, swarm.app("shop").query:
            try:
                run("fail")
            except StateError as error:
                print(json.dumps({name: getattr(error, name) for name in ("app_code", "line", "column", "stack")}))`;

let swarm: Swarm;
let operator: SwarmClient;

const fileOf = (name: string): string => join(swarm.folder, name);
const command = (...args: string[]): Promise<{ readonly stderr: string }> =>
  promisify(execFile)(process.execPath, [
    ...[CLI, 'app', ...args, '--server', swarm.member(0).url],
    ...['--genesis', fileOf('genesis.json'), '--key', fileOf('operator.json')],
  ]).catch((failure: unknown) => failure as { readonly stderr: string });
/** The size of a request depends on how its client signs. */
const described = (error: unknown): object => ({
  ...(error as object),
  message: (error as StateError).message.replace(/^request: has \d+/, ''),
});
const accepted = (): string => 'accepted';

async function outcomesOf(app: Pick<SwarmApp, 'call' | 'query'>): Promise<unknown[]> {
  const outcomes: unknown[] = [];
  for (const run of [app.call, app.query])
    for (const [name, input] of RUNS) outcomes.push(await run(name, input).catch(described));
  return outcomes;
}

beforeAll(async () => {
  swarm = await Swarm.start();
  operator = await connectTo(swarm.folder, swarm.member(0).url, swarm.operator.privateKey);
  await operator.apps.deploy('shop', CODE, { callers: 'anybody' });
});
afterAll(() => operator.close().finally(() => swarm.stop()));

describe.each([1, 2] as const)('in version %d of the sandbox', (sandbox) => {
  const name = `version${sandbox}`;
  const terms = { sandbox, quotaBytes: 1_000 };
  const inSwarm = (code: string): Promise<unknown> =>
    operator.apps.deploy(name, code, { ...terms, callers: 'anybody' });
  const inKit = (code: string) => testApp(code, { ...terms, name, quiet: true });

  it('the test kit accepts and refuses the same modules as a swarm', async () => {
    const large = [CODE.padEnd(140_000), CODE.padEnd(130_000, '\n'), CODE.padEnd(260_000, '\n'), CODE.padEnd(2 ** 20)];
    for (const code of [BROKEN, 'export const', 'export const call = {};', "import 'zod';", ...large])
      expect(await inKit(code).then(accepted, described)).toEqual(await inSwarm(code).then(accepted, described));
  });

  it('the test kit gives the results and errors of a swarm', async () => {
    await inSwarm(CODE);
    const outcomes = await outcomesOf((await inKit(CODE)).as(operator.state.id!));
    expect(outcomes).toEqual(await outcomesOf(operator.app(name)));
    for (const code of ['APP_ERROR', 'APP_LIMIT', 'STATE_FULL', 'UNKNOWN_APP', 'INVALID_FIELD'])
      expect(outcomes).toContainEqual(expect.objectContaining({ code }));
  });
});

it("a member counts the test kit's steps, and does not count a call again after a restart", async () => {
  const member = swarm.member(3);
  const steps = (): Promise<number> => metric(member, 'app_steps_total{application="counted"}');
  const kit = (await testApp(CODE, { quiet: true })).as(operator.state.id!);
  await kit.call('echo');
  await operator.apps.deploy('counted', CODE, { callers: 'anybody' });
  await operator.app('counted').call('echo');
  await swarm.decideEverywhere('catch up');
  expect(await steps()).toBe(kit.lastRun.steps);
  await member.end('SIGTERM');
  member.start();
  await member.serving();
  expect(await steps()).toBe(0);
  await operator.app('counted').call('echo');
  await until('the member counts the next call', async () => (await steps()) === kit.lastRun.steps);
});

describe.each(['call', 'query'])('a failed %s', (kind) => {
  const request = { app: 'shop', function: 'fail' };

  it('has its code and position in REST and NATS, which also refuses a rounded number', async () => {
    const expected = { error: { code: 'APP_ERROR', details: FOUND } };
    expect((await swarm.member(0).post(`/api/v1/apps/${kind}`, request)).body).toMatchObject(expected);
    const nats = await connectToNats({ servers: swarm.nats.url });
    const ask = async (json: string): Promise<unknown> =>
      (await nats.request(`bft.${swarm.genesis.swarm}.api.state.app-${kind}`, json, { timeout: 30_000 })).json();
    const rounded = '{"app":"shop","function":"echo","input":9007199254740993}';
    const answers = await Promise.all([JSON.stringify(request), rounded].map(ask)).finally(() => nats.close());
    expect(answers).toMatchObject([expected, { error: { code: 'INVALID_FIELD' } }]);
  });
});

it.each(['call', 'query', 'deploy'])('`concordat app %s` prints the code and position of an error', async (kind) => {
  writeFileSync(fileOf('broken.mjs'), BROKEN);
  const args = [kind, 'shop', kind === 'deploy' ? fileOf('broken.mjs') : 'fail'];
  expect((await command(...args)).stderr).toMatch(/too low.*\n {4}code: LOW\\u202e\n {4}at .*app\.mjs:2:\d+/);
  expect(JSON.parse((await command(...args, '--json')).stderr)).toMatchObject({ error: { details: FOUND } });
});

it('Python has the code and position of an error, with and without signatures', async () => {
  const env = { ...process.env, PYTHONPATH: join(ROOT, 'clients/python') };
  const args = ['-B', '-c', PYTHON, swarm.member(0).url, fileOf('genesis.json')];
  const { stdout } = await promisify(execFile)('python3', args, { env });
  expect(JSON.parse(`[${stdout.trim().replaceAll('\n', ',')}]`)).toEqual([FOUND, FOUND, FOUND, FOUND]);
});
