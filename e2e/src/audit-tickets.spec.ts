import { execFile } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { SwarmClient, Ticket } from '@concordat/client';
import { until } from '@concordat/until';
import { type Agent, PartySwarm } from './restricted/party-swarm';
import { CLI, concordatIn, onceWitnessesAgree } from './testing/command-line';
import type { MemberProcess } from './testing/swarm';

const LARGE = { cents: 1, text: 'ü'.repeat(50_000) };

let parties: PartySwarm;
let operator: SwarmClient;
let agent: Agent;
let logger: MemberProcess;

const file = (name: string): string => join(parties.swarm.folder, name);
const offline = (...args: string[]) =>
  concordatIn({ CONCORDAT_TOKEN: parties.token }, 'audit', 'log', ...args, '--genesis', file('genesis.json'));
const list = (...args: string[]) => offline('tickets', ...args, '--server', logger.url);
const listed = (key: string) =>
  until(`${key} in the audit log`, async () => ((await list(`--once=${key}`)).body['tickets'] as object[])[0]);

async function printed(...args: string[]): Promise<string> {
  const line = [CLI, 'audit', 'log', ...args, '--genesis', file('genesis.json'), '--server', logger.url];
  const env = { ...process.env, CONCORDAT_TOKEN: parties.token };
  const { stdout, stderr } = await promisify(execFile)(process.execPath, line, { env });
  return stdout + stderr;
}

async function pay(key: string, payment: object, approve?: (ticket: Ticket) => Promise<unknown>): Promise<Ticket> {
  const { tickets } = agent.client;
  const ticket = await tickets.request({ kind: 'pay', key, arguments: payment, purpose: '=1+1' });
  await approve?.(ticket);
  await tickets.start(ticket.id, { kind: 'pay', arguments: payment, store: 'store' });
  return tickets.finish(ticket.id, { outcome: 'done' });
}

async function untilDeleted(id: number): Promise<void> {
  await until('the deletion', async () => {
    await operator.state.put('k', 'v');
    await expect(operator.tickets.get(id)).rejects.toMatchObject({ code: 'UNKNOWN_TICKET' });
    return true;
  });
}

const terms = () => ({ name: 'pay', kinds: ['pay'], requesters: [agent.id], executors: [agent.id], rule: 0 });

beforeAll(async () => {
  parties = await PartySwarm.start();
  operator = await parties.connect();
  agent = await parties.admit('node-0', 'payer');
  await operator.clients.setAccess({ closed: true });
  const phone = await parties.enrol(parties.swarm.member(1), 'alice');
  await operator.tickets.setPolicy({ ...terms(), rule: 1, approvers: [{ id: phone.passkey.id }] });
  await pay('invoice-17', { cents: 129900 }, (ticket) => phone.approve(ticket));
  await operator.clients.revoke(phone.passkey.id);
  await operator.tickets.setPolicy(terms());
  await pay('large', LARGE);
  logger = await parties.swarm.startGuard('memory-logger', { ...parties.settings, HEAD_INTERVAL_MS: '100' });
});
afterAll(() => parties.stop());

it("the audit log of a closed swarm names the revoked approver of a restricted agent's payment", async () => {
  expect(await listed('invoice-17')).toMatchObject({
    requester: { id: agent.id, name: 'node-0/payer' },
    votes: [{ approve: true, approver: { name: 'node-1/alice' } }],
    arguments: '{"cents":129900}',
    receipt: { ticket: { state: 'done' } },
  });
  expect(await printed('tickets', '--approver', 'alice')).toMatch(
    /invoice-17 .* node-0\/payer .* node-1\/alice .*129900/,
  );
  expect(await printed('tickets', '--csv')).toMatch(/^\ufeffticket,time,.*\r\n\d+,.*"node-1\/alice",.*,"'=1\+1",/);
  expect(await listed('large')).toMatchObject({ arguments: JSON.stringify(LARGE) });
});

it('the audit log has each admission and revocation, with the name of the client', async () => {
  await until('the entries', async () => {
    await printed('export', file('log.jsonl'));
    const lines = readFileSync(file('log.jsonl'), 'utf8').match(/"about":"access".*_client.*/g) ?? [];
    expect(lines.map((line) => /"(node-\d\/\w+)".*"op":"(\w+)"/.exec(line)?.slice(1))).toEqual([
      ['node-0/payer', 'admit_client'],
      ['node-1/alice', 'admit_client'],
      ['node-1/alice', 'revoke_client'],
    ]);
    return true;
  });
});

it('an exported list verifies without the logger, and fails with a changed digit', async () => {
  const witnesses = [0, 1].flatMap((at) => ['--witness', parties.swarm.member(at).url]);
  await until('a witnessed list', async () => {
    const { body } = await onceWitnessesAgree(() => list('--export', file('list.jsonl'), ...witnesses));
    return Number(body['witnessed']) > 0;
  });
  await logger.end('SIGKILL');
  expect(await offline('verify', file('list.jsonl'))).toMatchObject({ exitCode: 0, body: { holds: true, count: 2 } });
  expect(await offline('tickets', file('list.jsonl'), '--approver', 'alice')).toMatchObject({ body: { count: 1 } });
  expect(await offline('tickets', file('log.jsonl'), '--once', 'large')).toMatchObject({
    body: { tickets: [{ arguments: JSON.stringify(LARGE) }], unsigned: 0 },
  });
  writeFileSync(file('changed.jsonl'), readFileSync(file('list.jsonl'), 'utf8').replace('129900', '129901'));
  expect(await offline('verify', file('changed.jsonl'))).toMatchObject({ exitCode: 1, body: { holds: false } });
});

it('a logger that was down logs the receipt of a ticket that the members have deleted', async () => {
  await operator.tickets.setPolicy({ ...terms(), keep_ms: 500, remember_ms: 0, receipt_ms: 500 });
  const { id } = await pay('brief', LARGE);
  await untilDeleted(id);
  logger.start();
  expect(await listed('brief')).toMatchObject({ receipt: { ticket: { id } }, arguments: null });
  expect((await list()).body).toMatchObject({ count: 3, unsigned: 0, gaps: [] });
});

it('payments pass while the logger is down, and its list reports a gap whose ticket is deleted', async () => {
  await logger.end('SIGKILL');
  await untilDeleted((await pay('missed', {})).id);
  for (const history_bytes of [0, 100_000]) await operator.state.setLimits({ history_bytes });
  await pay('later', {});
  logger.start();
  await listed('later');
  expect(await printed('tickets', '--once', 'missed', '--allow-partial')).toMatch(
    /^No finished ticket matches.\nwarning: the log has a gap/,
  );
  for (const line of [['tickets'], ['export', file('gap.jsonl')], ['verify', file('gap.jsonl')]])
    await expect(printed(...line)).rejects.toMatchObject({
      code: 7,
      stderr: expect.stringContaining('the log has a gap') as string,
    });
});
