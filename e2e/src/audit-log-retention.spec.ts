import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { AnswerOf } from '@concordat/api';
import { isCovered, type LogEntry, ticketNoteIn } from '@concordat/audit-log';
import { connect } from '@concordat/client';
import { nativeHash } from '@concordat/crypto';
import { startNatsServer } from '@concordat/nats';
import { genesisToJson } from '@concordat/protocol';
import { AuditLogFiles, readLogKey } from '@concordat/storage';
import { until } from '@concordat/until';
import { connect as connectToBroker, type NatsConnection } from 'nats';
import { sequenceOf } from './testing/certificates';
import { Changes } from './testing/changes';
import { concordat } from './testing/command-line';
import { type MemberProcess, natsServerBinary, Swarm } from './testing/swarm';

type Status = AnswerOf<'get_log_status'>;

const LIMIT_BYTES = 16 << 20;
const STREAM = 'security_critical_e2e';
const store = mkdtempSync(join(tmpdir(), 'concordat-jetstream-'));
let swarm: Swarm;
let logger: MemberProcess;
let broker: NatsConnection;
/** The entries about the ticket and the operator's changes, as they were before the pruning. */
let important: LogEntry[];

const file = (name: string): string => join(swarm.folder, name);
const log = (...args: string[]) =>
  concordat(
    'audit',
    'log',
    ...args,
    '--genesis',
    file('genesis.json'),
    '--server',
    logger.url,
    '--witness',
    swarm.member(0).url,
  );
const importantIn = (entries: LogEntry[]): LogEntry[] =>
  entries.filter(({ event }) => ticketNoteIn(event) !== undefined);

/** Decides a value, and waits until the log has that decision, is witnessed and is within its limit. */
async function settled(): Promise<Status> {
  const decided = sequenceOf(await swarm.member(0).decide('value'));
  return until('the log is witnessed and within its limit', async () => {
    const status = (await logger.get('/api/v1/log/status')).body as Status;
    const { sequence, size, witnessed, bytes } = status;
    return sequence >= decided && witnessed?.size === size && bytes <= LIMIT_BYTES ? status : undefined;
  });
}

async function exportImportant(): Promise<LogEntry[]> {
  expect(await log('export', file('log.json'))).toMatchObject({ exitCode: 0 });
  const lines = readFileSync(file('log.json'), 'utf8').trimEnd().split('\n');
  return importantIn(lines.slice(1).map((line) => JSON.parse(line) as LogEntry));
}

/** Writes to the files of the stopped logger, because real traffic would need minutes to fill them. */
async function appendRoutineEntries(): Promise<void> {
  const key = readLogKey(file('logger/data/log-key'));
  const files = await AuditLogFiles.open({ folder: file('logger/data'), hash: nativeHash, key });
  const note = { value: { content: { action: 'level', detail: 'x'.repeat(100_000) } } };
  while (files.bytes <= LIMIT_BYTES) {
    files.append({ kind: 'note', subject: 'response', speaker: 'orchestrator', note }, Date.now(), false);
    await files.flush();
  }
  await files.close();
}

beforeAll(async () => {
  const server = await startNatsServer({ binary: natsServerBinary(), storeDir: store });
  swarm = await Swarm.start({ nodes: 1, broker: server });
  broker = await connectToBroker({ servers: swarm.nats.url });
  const settings = { HEAD_INTERVAL_MS: '100', LOG_MEBIBYTES_MAX: '16' };
  ({ process: logger } = await swarm.createGuard('memory-logger', settings, 'logger'));
  logger.start();
  const operator = await connect({
    servers: [swarm.member(0).url],
    genesis: genesisToJson(swarm.genesis),
    privateKey: swarm.operator.privateKey,
  });
  await operator.tickets.setPolicy({
    name: 'pay',
    kinds: ['pay'],
    requesters: 'anybody',
    executors: [operator.tickets.id!],
    approvers: [],
    rule: 0,
  });
  await operator.tickets.request({ kind: 'pay', key: 'invoice-17', arguments: {} });
  await operator.state.setNamespace('prod/', []);
  await operator.close();
  await new Changes(swarm).ask(swarm.member(0), {
    kind: 'reputation',
    node_id: 'node-0',
    behavior_score: 0.5,
    reason: 'test',
  });
  important = await until('the log has all six entries', async () => {
    const found = importantIn((await logger.get('/api/v1/log/entries?from=0')).body['entries'] as LogEntry[]);
    return found.length === 6 ? found : undefined;
  });
  await logger.end('SIGTERM');
  await appendRoutineEntries();
  logger.start();
  await settled();
});
afterAll(async () => {
  await broker.close();
  await swarm.stop();
  rmSync(store, { recursive: true, force: true });
});

it("the audit log records a single operator's change of a namespace and of the member table", () => {
  const notes = important.map(({ event }) => ticketNoteIn(event)!);
  expect(notes.find(({ about }) => about === 'request')).toHaveProperty('request', {
    op: 'set_namespace',
    prefix: 'prod/',
    writers: [],
  });
  expect(notes.find(({ about }) => about === 'epoch')).toHaveProperty(['changed', 'member/node-0']);
});

describe('after routine entries have exceeded the size limit of the audit log', () => {
  it('the status reports that only routine entries were dropped early', async () => {
    const { oldest, archived, dropped_early } = await settled();
    expect([archived, dropped_early]).toEqual([6, { routine: oldest - 6 }]);
  });

  it('`concordat audit log` shows, proves, exports and verifies the ticket and the changes', async () => {
    expect(await concordat('audit', 'log', 'tail', '--archive', '--server', logger.url)).toMatchObject({
      body: { entries: important },
    });
    expect(await log('prove', String(important[0]!.index))).toMatchObject({
      exitCode: 0,
      body: { entry: important[0] },
    });
    expect(await exportImportant()).toMatchObject(important);
    expect(await log('verify', file('log.json'))).toMatchObject({ exitCode: 0, body: { archived: 6 } });
  });

  it('an import restores the ticket and the changes once, and copies the changes to JetStream', async () => {
    await exportImportant();
    await logger.end('SIGKILL');
    const { streams } = await broker.jetstreamManager();
    await streams.delete(STREAM);
    rmSync(file('logger/data'), { recursive: true });
    expect(await log('import', file('log.json'), '--data', file('logger/data'))).toMatchObject({ exitCode: 0 });
    logger.start();
    await settled();
    expect(await exportImportant()).toMatchObject(important);
    await until('the stream is refilled', async () => (await streams.info(STREAM)).state.messages === 5);
    const copied = await Promise.all([1, 2, 3, 4, 5].map((seq) => streams.getMessage(STREAM, { seq })));
    expect(copied.map((message) => message.json())).toEqual(
      important.filter(({ event }) => ticketNoteIn(event)?.about !== 'ticket'),
    );
  });

  it('a flipped bit in the archive is stated in an export, and an earlier export restores the entries', async () => {
    const data = file('logger/data');
    await logger.end('SIGTERM');
    const tables = readdirSync(join(data, 'archive')).filter((name) => name.endsWith('.ldb'));
    const [largest = ''] = tables
      .map((name) => join(data, 'archive', name))
      .sort((a, b) => statSync(b).size - statSync(a).size);
    // The first block has the first entry.
    const bytes = readFileSync(largest);
    writeFileSync(largest, bytes.with(200, bytes[200]! ^ 1));
    logger.start();
    const { status, damaged_ranges: ranges = [] } = await settled();
    expect([status, isCovered(ranges, important[0]!.index)]).toEqual(['damaged', true]);
    expect(await log('export', file('damaged.json'))).toMatchObject({ exitCode: 7, body: { damaged_ranges: ranges } });
    await logger.end('SIGTERM');
    expect(await log('import', file('log.json'), '--data', data)).toMatchObject({ body: { damaged_ranges: [] } });
    logger.start();
    expect(await settled()).toMatchObject({ status: 'healthy', damaged_ranges: [] });
    // Meanwhile, the logger may have fetched lost entries from the members again.
    expect((await exportImportant()).slice(0, important.length)).toMatchObject(important);
  });
});
