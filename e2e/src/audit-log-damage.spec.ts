import { cpSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { AnswerOf } from '@concordat/api';
import { until } from '@concordat/until';
import { type Agent, PartySwarm } from './restricted/party-swarm';
import { concordatIn, onceWitnessesAgree } from './testing/command-line';
import type { MemberProcess } from './testing/swarm';

// The tests run in order, and each leaves a healthy logger.

let parties: PartySwarm;
let agent: Agent;
let logger: MemberProcess;

const file = (...names: string[]): string => join(parties.swarm.folder, ...names);
const data = (...names: string[]): string => file('logger', 'data', ...names);
const run = (...args: string[]) => concordatIn({ CONCORDAT_TOKEN: parties.token }, ...args);
const offline = (...args: string[]) => run('audit', 'log', ...args, '--genesis', file('genesis.json'));
const online = (...args: string[]) =>
  onceWitnessesAgree(() => offline(...args, '--server', logger.url, '--witness', parties.swarm.member(0).url));

async function get<T>({ url }: MemberProcess, path: string, bearer = parties.token): Promise<T> {
  return (await fetch(`${url}${path}`, { headers: { authorization: `Bearer ${bearer}` } })).json() as T;
}
const logStatus = () => get<AnswerOf<'get_log_status'>>(logger, '/api/v1/log/status');
const gauges = async (): Promise<string[]> =>
  (await (await fetch(`${logger.url}/metrics`)).text())
    .split('\n')
    .filter((line) => /^audit_log_(damaged|stopped) 1/.test(line));

/** Waits until the member reports exactly the problems of loggers that match, and checks `concordat status`. */
async function expectProblems(...patterns: RegExp[]): Promise<void> {
  const member = parties.swarm.member(0);
  const linesOf = ({ problems = [] }: Partial<AnswerOf<'get_cluster_status'>>): string[] =>
    problems
      .filter(({ code }) => /^log_(not_written|damaged)$/.test(code))
      .map(({ code, message }) => `${code}: ${message}`);
  const matches = (lines: string[]): boolean =>
    lines.length === patterns.length && patterns.every((pattern, at) => pattern.test(lines[at]!));
  await until(
    `the problems ${patterns.join()}`,
    async () => matches(linesOf(await get(member, '/api/v1/cluster/status'))),
    60_000,
  );
  const { exitCode, body } = await run('status', '--server', member.url);
  expect([exitCode, linesOf(body)]).toEqual([0, patterns.map((pattern): unknown => expect.stringMatching(pattern))]);
  const restricted = await get<object>(member, '/api/v1/cluster/status', agent.proofFor(member.name));
  expect(restricted).toHaveProperty('problems');
  expect([...linesOf(restricted), ...linesOf((await member.get('/api/v1/health')).body)]).toEqual([]);
}

/** Runs a payment, and waits until the members have witnessed its entry. */
async function pay(key: string): Promise<void> {
  const { tickets } = agent.client;
  const { id } = await tickets.request({ kind: 'pay', key, arguments: { key } });
  await tickets.start(id, { kind: 'pay', arguments: { key }, store: 'store' });
  await tickets.finish(id, { outcome: 'done' });
  await until(`${key} is witnessed`, async () => {
    const { entries } = await get<AnswerOf<'search_log'>>(logger, `/api/v1/log/search?kind=finished&key=${key}`);
    return ((await logStatus()).witnessed?.size ?? 0) > (entries[0]?.index ?? Infinity);
  });
}

/** Flips one bit in the entry of a finished ticket, and returns that entry's index. */
function flipBitOf(key: string): number {
  for (const name of readdirSync(data()).filter((each) => each.startsWith('entries-'))) {
    const bytes = readFileSync(data(name));
    const at = bytes.lastIndexOf(`"key":"${key}"`);
    if (at < 0) continue;
    bytes[at + '"key":"'.length]! ^= 1;
    writeFileSync(data(name), bytes);
    return Number(/"index":(\d+),"previous"/.exec(bytes.subarray(at).toString())![1]);
  }
  throw new Error(`no entry has the key ${key}`);
}

const keysIn = ({ body }: { body: Record<string, unknown> }): string[] =>
  (body['tickets'] as { key: string }[]).map(({ key }) => key).sort();

async function whileStopped(change: () => unknown): Promise<void> {
  await logger.end('SIGTERM');
  await change();
  logger.start();
  await until('the logger responds', logStatus);
}

async function expectHealthy(): Promise<void> {
  await expectProblems();
  expect([(await logger.get('/health')).status, await gauges()]).toEqual([200, []]);
}

beforeAll(async () => {
  parties = await PartySwarm.start({ nodes: 1 });
  agent = await parties.admit('node-0', 'payer');
  const { tickets } = await parties.connect();
  await tickets.setPolicy({ name: 'pay', kinds: ['pay'], requesters: [agent.id], executors: [agent.id], rule: 0 });
  const settings = { ...parties.settings, HEAD_INTERVAL_MS: '100' };
  ({ process: logger } = await parties.swarm.createGuard('memory-logger', settings, 'logger'));
  await whileStopped(() => undefined);
  for (const key of ['a', 'b', 'c']) await pay(key);
  await online('export', file('whole.jsonl'));
});
afterAll(() => parties.stop());

it('after a flipped bit, the logger names the entry, serves the rest with that gap, and continues', async () => {
  let index = 0;
  await whileStopped(() => (index = flipBitOf('b')));
  await expectProblems(new RegExp(`^log_damaged: .* cannot read entry ${index} \\(logged after .* and before `));
  expect([(await logger.get('/health')).status, await gauges()]).toEqual([503, ['audit_log_damaged 1']]);
  await pay('d');
  const stated = { damaged_ranges: [{ from: index, through: index }] };
  // The log shows the ticket b as started, so the logger fetches its outcome from the members again.
  await until('b is recovered', async () => keysIn(await online('tickets')).includes('b'));
  const listed = await online('tickets', '--export', file('list.jsonl'));
  expect([keysIn(listed), listed]).toMatchObject([['a', 'b', 'c', 'd'], { exitCode: 7, body: stated }]);
  expect(await online('export', file('damaged.jsonl'))).toMatchObject({ exitCode: 7, body: stated });
  for (const name of ['list.jsonl', 'damaged.jsonl'])
    expect(await offline('verify', file(name))).toMatchObject({ exitCode: 7, body: { holds: true, ...stated } });
  const fromFile = await offline('tickets', file('damaged.jsonl'));
  expect([keysIn(fromFile), fromFile.body]).toMatchObject([['a', 'b', 'c', 'd'], stated]);
  expect(await run('audit', 'log', 'tail', '--server', logger.url)).toMatchObject({ exitCode: 0, body: stated });
  expect(await online('prove', String(index + 1))).toMatchObject({ exitCode: 0 });
  expect(await online('prove', String(index))).toMatchObject({ body: { error: { code: 'LOG_DAMAGED' } } });
  expect(await online('verify')).toMatchObject({ exitCode: 1, body: stated });

  await whileStopped(async () => {
    expect(await offline('import', '--without-export', '--data', data())).toMatchObject({ exitCode: 0, body: stated });
  });
  await pay('e');
  await expectHealthy();
  expect(await online('verify')).toMatchObject({ exitCode: 7, body: { log: 'logger', ...stated } });
  expect(readdirSync(data('damaged'))).toEqual([expect.stringMatching(/^entries-1\.log\./)]);
  const { entries } = await get<AnswerOf<'search_log'>>(logger, '/api/v1/log/search?kind=gap');
  expect(entries).toMatchObject([{ event: { note: { about: 'damage', from: index } } }]);
});

it('damage is found while the logger runs, and an earlier export restores the entries', async () => {
  const index = flipBitOf('c');
  await expectProblems(new RegExp(`^log_damaged: .* cannot read entry ${index} `));
  await whileStopped(async () => {
    expect(await offline('import', file('whole.jsonl'), '--data', data())).toMatchObject({ exitCode: 0 });
  });
  await expectHealthy();
  const listed = await online('tickets');
  expect([keysIn(listed), listed.body['damaged_ranges']]).toEqual([['a', 'b', 'c', 'd', 'e'], undefined]);
});

it.each([[['log-key']], [['log-key', 'log-key.copy']]])('the log is whole after damage to %j', async (names) => {
  await whileStopped(() => {
    for (const name of names) writeFileSync(data(name), readFileSync(data(name)).fill('x', 5, 6));
  });
  await expectHealthy();
  const listed = await online('tickets');
  expect([listed.exitCode, keysIn(listed), listed.body['gaps']]).toEqual([0, ['a', 'b', 'c', 'd', 'e'], []]);
  expect(await online('verify')).toMatchObject({ exitCode: 0, body: { log: 'logger', holds: true } });
});

it('a frozen logger is reported until it runs again', async () => {
  logger.freeze();
  await expectProblems(/^log_not_written: the memory logger logger does not log: it does not respond/).finally(() =>
    logger.thaw(),
  );
  await expectHealthy();
});

it.each<[string, number, string, () => Promise<unknown>]>([
  [
    'replaced by an old copy',
    1,
    'entry',
    async () => {
      await whileStopped(() => cpSync(data(), file('copy'), { recursive: true }));
      await pay('after-the-copy');
      await whileStopped(() => {
        rmSync(data(), { recursive: true });
        cpSync(file('copy'), data(), { recursive: true });
      });
    },
  ],
  [
    'deleted while it runs',
    2,
    'the directory has no entries, and the log has since continued as logger_restored_1',
    async () => {
      rmSync(data(), { recursive: true });
      await until('the logger exits', () => logger.unexpectedExits.splice(0).length > 0);
      expect(logger.log()).toContain('the directory was deleted or replaced while it was in use');
      await whileStopped(() => undefined);
    },
  ],
])(
  'a logger whose data was %s is reported, and continues with a gap without an export',
  async (_, restores, reason, lose) => {
    await lose();
    await expectProblems(
      new RegExp(
        `^log_not_written: .* does not log: the members witnessed a different log.*${reason}.*audit log import`,
      ),
    );
    expect([(await logger.get('/health')).status, await gauges()]).toEqual([
      503,
      ['audit_log_damaged 1', 'audit_log_stopped 1'],
    ]);
    expect(await online('tickets')).toMatchObject({ exitCode: 1, body: { error: { code: 'LOG_DAMAGED' } } });
    await whileStopped(async () => {
      expect(await offline('import', '--without-export', '--data', data())).toMatchObject({ exitCode: 0 });
    });
    await pay(`after-restore-${restores}`);
    await expectHealthy();
    expect(await online('verify')).toMatchObject({
      exitCode: 7,
      body: { log: `logger_restored_${restores}`, restores },
    });
    expect(keysIn(await online('tickets'))).toContain('after-the-copy');
  },
);
