import { execFile } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { SwarmClient } from '@concordat/client';
import { until } from '@concordat/until';
import { type Agent, PartySwarm } from './restricted/party-swarm';
import { CLI, concordatIn } from './testing/command-line';
import type { MemberProcess } from './testing/swarm';

// Each test continues where the previous one ended. No test waits for the logger before it exports a period.

let parties: PartySwarm;
let operator: SwarmClient;
let agent: Agent;
let logger: MemberProcess;
let alice: Awaited<ReturnType<PartySwarm['enrol']>>;
const ids: Record<string, number> = {};
const bounds: string[] = [];

const file = (name: string): string => join(parties.swarm.folder, name);
const offline = (...args: string[]) =>
  concordatIn({ CONCORDAT_TOKEN: parties.token }, 'audit', 'log', ...args, '--genesis', file('genesis.json'));
const list = (...args: string[]) => offline('tickets', ...args, '--server', logger.url);
const keyed = (key: string, state: string) => ({ id: ids[key], kind: 'pay', key, state });

async function warningsOf(...args: string[]): Promise<string> {
  const env = { ...process.env, CONCORDAT_URL: 'nobody', CONCORDAT_TOKEN: parties.token };
  const line = [CLI, 'audit', 'log', ...args, '--genesis', file('genesis.json'), '--server', logger.url];
  return (await promisify(execFile)(process.execPath, line, { env })).stderr;
}

async function approve(key: string): Promise<void> {
  const ticket = await agent.client.tickets.request({ kind: 'pay', key, arguments: { key } });
  ids[key] = ticket.id;
  await alice.approve(ticket);
}

const start = (key: string) =>
  agent.client.tickets.start(ids[key]!, { kind: 'pay', arguments: { key }, store: 'bank' });
const finish = (key: string, outcome: 'done' | 'unsure') => agent.client.tickets.finish(ids[key]!, { outcome });

async function exportPeriod(name: string, exitCode = 0): Promise<Record<string, unknown>> {
  const since = bounds.at(-1)!;
  bounds.push(new Date().toISOString());
  expect(await list('--since', since, '--until', bounds.at(-1)!, '--export', file(name))).toMatchObject({ exitCode });
  expect(await offline('verify', file(name))).toMatchObject({ exitCode, body: { holds: true } });
  return (await offline('tickets', file(name))).body;
}

async function restartLogger(meanwhile: () => Promise<unknown>): Promise<void> {
  await logger.end('SIGKILL');
  await meanwhile();
  logger.start();
  await until('the logger responds', async () => (await list()).exitCode === 0);
}

beforeAll(async () => {
  bounds.push(new Date().toISOString());
  parties = await PartySwarm.start();
  operator = await parties.connect();
  agent = await parties.admit('node-0', 'payer');
  await parties.admit('node-2', 'carol');
  await operator.clients.setAccess({ closed: true });
  alice = await parties.enrol(parties.swarm.member(1), 'alice');
  const people = { requesters: [agent.id], executors: [agent.id], approvers: [{ id: alice.passkey.id }] };
  await operator.tickets.setPolicy({ name: 'pay', kinds: ['pay'], rule: 1, ...people });
  logger = await parties.swarm.startGuard('memory-logger', parties.settings);
  await until('the first entry', async () => (await list()).exitCode === 0);
});
afterAll(() => parties.stop());

it('the export of a period names the tickets that are running or unsure, with the times of their votes', async () => {
  for (const key of ['plain', 'unsure', 'running', 'next']) await approve(key);
  for (const key of ['plain', 'unsure', 'running']) await start(key);
  await finish('unsure', 'unsure');
  const { votes } = await finish('plain', 'done');
  const open = [keyed('running', 'started'), keyed('unsure', 'unsure')];
  expect(await exportPeriod('first.jsonl')).toMatchObject({
    tickets: [{ ...keyed('plain', 'done'), votes: [{ time: new Date(votes[0]!.at!).toISOString() }] }],
    open,
  });
  expect((await offline('verify', file('first.jsonl'))).body).toMatchObject({
    open,
    covers_period: true,
    covers_until: Date.parse(bounds[1]!),
  });
});

it('an export fails verification without an open ticket, or with another time', async () => {
  const text = readFileSync(file('first.jsonl'), 'utf8');
  for (const changed of [
    text.replace(/^.*"state":"unsure".*\n/m, ''),
    text.replace('"covers_until":1', '"covers_until":2'),
  ]) {
    writeFileSync(file('changed.jsonl'), changed);
    expect(await offline('verify', file('changed.jsonl'))).toMatchObject({ exitCode: 1, body: { holds: false } });
  }
});

it('the next export has the late outcome apart from its own tickets, and still names the other open ticket', async () => {
  await start('next');
  await finish('next', 'done');
  await finish('unsure', 'done');
  expect(await exportPeriod('second.jsonl')).toMatchObject({
    count: 1,
    tickets: [keyed('next', 'done')],
    open: [keyed('running', 'started')],
    earlier: [keyed('unsure', 'done')],
  });
});

it('a whole log names the open ticket too, and no file covers a later time', async () => {
  await offline('export', file('log.jsonl'), '--server', logger.url);
  const { exitCode, body } = await list('--until', '2100-01-01', '--export', file('future.jsonl'));
  expect(exitCode).toBe(7);
  expect(await offline('verify', file('future.jsonl'))).toMatchObject({ exitCode: 7 });
  expect(await offline('verify', file('future.jsonl'), '--allow-partial')).toMatchObject({ exitCode: 0 });
  expect(body['covers_until']).toBeLessThanOrEqual(Date.now());
  for (const name of ['log.jsonl', 'future.jsonl', 'second.jsonl'])
    expect((await offline('tickets', file(name), '--until', '2099-01-01')).body).toMatchObject({
      open: [keyed('running', 'started')],
      covers_period: false,
    });
});

it.each([[[]], [['first.jsonl']], [['log.jsonl']]])(
  'a mistyped name is an error, and a person without tickets is not, in %j',
  async (names) => {
    const search = (...args: string[]) => list(...names.map(file), ...args);
    expect(await search('--approver', 'Alcie')).toMatchObject({
      exitCode: 1,
      body: { error: { code: 'UNKNOWN_NAME', message: expect.stringContaining('"node-1/alice"') as unknown } },
    });
    expect(await search('--agent', 'carol')).toMatchObject({ exitCode: 0, body: { count: 0, open: [] } });
  },
);

it('the verification of a whole log names only the ticket that is still open', async () => {
  expect(await warningsOf('verify', file('log.jsonl'))).toContain(
    `still open: ${ids['running']} (pay "running", started).`,
  );
});

it.each([[[]], [['first.jsonl']], [['log.jsonl']]])(
  'a mistyped kind gets a warning, and a kind without matching tickets does not, in %j',
  async (names) => {
    const search = (kind: string) => warningsOf('tickets', ...names.map(file), '--kind', kind, '--once', 'none');
    expect(await search('pya')).toContain('has the kind "pya": the closest kind is "pay".');
    expect(await search('pay')).not.toContain('has the kind');
  },
);

it('after a gap, the logger recovers the outcome of an open ticket, and the start of another', async () => {
  await restartLogger(async () => {
    await finish('running', 'done');
    await approve('missed');
    await start('missed');
    for (const history_bytes of [0, 100_000]) await operator.state.setLimits({ history_bytes });
    await operator.state.put('k', 'v');
  });
  expect(await exportPeriod('third.jsonl')).toMatchObject({
    open: [keyed('missed', 'started')],
    earlier: [keyed('running', 'done')],
    gaps: [],
    unsigned: 0,
  });
});

it('an export does not cover its period if the logger cannot reach a quorum', async () => {
  await Promise.all([1, 2].map((at) => parties.swarm.member(at).end('SIGKILL')));
  const body = await exportPeriod('fourth.jsonl', 7);
  expect(body).toMatchObject({ behind: true, covers_period: false, open: [keyed('missed', 'started')] });
  expect(body['covers_until']).toBeLessThan(Date.parse(bounds.at(-1)!));
});
