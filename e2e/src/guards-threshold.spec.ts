import { execFile } from 'node:child_process';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { createKeyFile, nativeHash, signatureSuite } from '@concordat/crypto';
import { NoteWriter } from '@concordat/guards';
import { swarmId, toBase64Url } from '@concordat/protocol';
import { until } from '@concordat/until';
import { sequenceOf } from './testing/certificates';
import { CLI, type CommandResult, concordatIn, onceWitnessesAgree } from './testing/command-line';
import { type MemberProcess, Swarm } from './testing/swarm';
import { executedEverywhere } from './testing/swarm-checks';

const PENDING = 6;
const WAIT_MS = 60_000;

let swarm: Swarm;
let logger: MemberProcess;
let orchestrator: MemberProcess;

const file = (name: string): string => join(swarm.folder, name);
const newKey = (name: string): string =>
  `--public-key=${toBase64Url(createKeyFile(file(`${name}.json`), 'ed25519').publicKey)}`;
const run = (...args: string[]): Promise<CommandResult> =>
  concordatIn(
    { CONCORDAT_URL: swarm.member(0).url, CONCORDAT_KEY_FILE: file('operator.json') },
    ...args,
    '--genesis',
    file('genesis.json'),
  );
const runAs = (operator: string, ...args: string[]): Promise<CommandResult> =>
  run(...args, '--operator-key', file(`${operator}.json`), '--timeout', `${WAIT_MS}ms`);

async function approveTwice(...args: string[]): Promise<void> {
  expect(await runAs('second', ...args)).toMatchObject({ exitCode: PENDING });
  expect(await runAs('operator', ...args)).toMatchObject({ exitCode: 0 });
}

const healthHas = (guard: MemberProcess, field: string, value: string): Promise<true> =>
  until(`${field} of ${guard.name} is ${value}`, async () => (await guard.get('/health')).body[field] === value);

async function expectWitnessed(guard: MemberProcess): Promise<void> {
  const decided = sequenceOf(await swarm.member(0).decide('value'));
  const head = await until(`the members witness ${guard.name}`, async () => {
    const { witnessed } = (await guard.get('/api/v1/log/status')).body as { witnessed?: { sequence: number } };
    return (witnessed?.sequence ?? 0) > decided && witnessed;
  });
  await executedEverywhere(swarm, head.sequence);
  const witnesses = swarm.members.flatMap(({ url }) => ['--witness', url]);
  expect(
    await onceWitnessesAgree(() =>
      run('audit', 'log', 'export', file('log.json'), '--server', guard.url, ...witnesses),
    ),
  ).toMatchObject({
    exitCode: 0,
  });
  expect(await run('audit', 'log', 'verify', file('log.json'))).toMatchObject({ exitCode: 0 });
}

beforeAll(async () => {
  swarm = await Swarm.start({ checkpointInterval: 8 });
  logger = (await swarm.createGuard('memory-logger', { HEAD_INTERVAL_MS: '500' })).process;
  orchestrator = (await swarm.createGuard('orchestrator')).process;
  for (const guard of [logger, orchestrator]) guard.start();
  for (const guard of [logger, orchestrator]) await healthHas(guard, 'status', 'healthy');
});
afterAll(() => swarm.stop());

it('a monitoring service authorized by a single operator stays authorized when the number of required operator approvals rises to two', async () => {
  expect(
    await runAs('operator', 'operator', 'add', 'second', newKey('second'), '--operator-threshold', '2'),
  ).toMatchObject({
    exitCode: 0,
  });
  const { guards } = (await run('guard', 'list')).body as { guards: { node_id: string }[] };
  expect(guards.map((guard) => guard.node_id).sort()).toEqual(['memory-logger', 'orchestrator']);
  await expectWitnessed(logger);
});

it('members and the incident-response service reject a command from one operator when two must approve', async () => {
  const { publicKey, privateKey } = swarm.operator;
  const signer = { publicKey, sign: signatureSuite('ed25519').prepareSigner(privateKey) };
  const notes = new NoteWriter(swarmId(nativeHash, swarm.genesis), signer, Date.now);
  const refused = { status: 403, body: { error: { message: expect.stringContaining('threshold is 2') as unknown } } };
  expect(await swarm.member(0).post('/api/v1/control', notes.write('command', { kind: 'reconcile' }))).toMatchObject(
    refused,
  );
  expect(
    await orchestrator.post('/api/v1/override', notes.write('override', { kind: 'level', level: 'minimal' })),
  ).toMatchObject(refused);
});

it('the incident-response service executes a command approved by two operators exactly once, even if it was down when they approved', async () => {
  await approveTwice('guard', 'override', 'level', 'enhanced', '--orchestrator', orchestrator.url);
  expect((await orchestrator.get('/health')).body['protection_level']).toBe('enhanced');
  await orchestrator.end('SIGKILL');
  await approveTwice('guard', 'override', 'level', 'minimal');
  orchestrator.start();
  await healthHas(orchestrator, 'protection_level', 'minimal');
  expect((await orchestrator.get('/api/v1/protection/events')).body['events']).toMatchObject([
    { type: 'override', name: 'level' },
  ]);
});

it('`concordat guard override release`, which restores voting rights, is rejected for a member that has not lost them', async () => {
  const { body } = await runAs('second', 'guard', 'override', 'release', '--node-id', 'node-3');
  expect(body).toMatchObject({ error: { code: 'CHANGE_REFUSED' } });
});

it('the audit log names the operators that approved an admin change', async () => {
  const tail = [CLI, 'audit', 'log', 'tail', '--limit', '100', '--server', logger.url];
  await until('the change is logged', async () => {
    const { stdout } = await promisify(execFile)(process.execPath, tail);
    return /approved by the operators second, operator-1: override.*minimal/.test(stdout);
  });
});

it('operators can authorize a monitoring service that is already running, and later renew and revoke that authorization', async () => {
  const settings = { APPOINTMENT_FILE: '', NODE_ID: 'late', HEAD_INTERVAL_MS: '500' };
  const { process: late, identity } = await swarm.createGuard('memory-logger', settings, 'late');
  rmSync(file('late/appointment.json'));
  late.start();
  await healthHas(late, 'status', 'unappointed');
  const key = `--public-key=${toBase64Url(identity.signer.publicKey)}`;
  await approveTwice('guard', 'appoint', '--role', 'memory-logger', '--node-id', 'late', key, '--until', '2998-01-01');
  await expectWitnessed(late);
  await approveTwice('guard', 'renew', 'late', '--until', '2999-01-01');
  await until('the metric shows the new end', async () => {
    const metrics = await (await fetch(`${late.url}/metrics`)).text();
    return metrics.includes(` ${Date.parse('2999-01-01') / 1_000}\n`);
  });
  await approveTwice('guard', 'dismiss', 'late');
  await healthHas(late, 'status', 'unappointed');
});

it('the audit logger keeps working after the operator who authorized it changes to a new signing key', async () => {
  await approveTwice('operator', 'rotate', 'operator-1', newKey('rotated'));
  await logger.end('SIGTERM');
  logger.start();
  await expectWitnessed(logger);
});
