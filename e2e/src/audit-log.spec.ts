import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { LogChain, signHead, verifyLog, type LogEntry, type LogHead } from '@concordat/audit-log';
import { nativeHash } from '@concordat/crypto';
import { startNatsServer } from '@concordat/nats';
import { canonicalJson, fromHex, utf8Bytes, verifyMerklePath, subjectsOf } from '@concordat/protocol';
import type { GuardIdentity } from '@concordat/service';
import { NoteWriter, type Threat } from '@concordat/guards';
import { until } from '@concordat/until';
import { connect } from 'nats';
import { concordat } from './testing/command-line';
import { sequenceOf } from './testing/certificates';
import { natsServerBinary, Swarm, type MemberProcess } from './testing/swarm';
import { executedEverywhere } from './testing/swarm-checks';

interface Status {
  readonly status: string;
  readonly size: number;
  readonly sequence: number;
  readonly copy: string;
  readonly damage: string | null;
  readonly witnessed: (LogHead & { readonly sequence: number }) | null;
}

const THREAT: Threat = {
  ...{ id: 't-1', certainty: 'suspected', kind: 'slow-leader', level: 'critical', members: ['node-1'] },
  ...{ reasons: ['each view lasts 900 ms'], since: 1, seen: 2, over: false, score: 1 },
};

const store = mkdtempSync(join(tmpdir(), 'concordat-jetstream-'));
let swarm: Swarm;
let logger: MemberProcess;
let identity: GuardIdentity;

beforeAll(async () => {
  const broker = await startNatsServer({ binary: natsServerBinary(), storeDir: store });
  swarm = await Swarm.start({ broker });
  ({ process: logger, identity } = await swarm.createGuard('memory-logger', { HEAD_INTERVAL_MS: '500' }, 'logger'));
  logger.start();
});
afterAll(async () => {
  await swarm.stop();
  rmSync(store, { recursive: true, force: true });
});

const status = async (): Promise<Status> => (await logger.get('/api/v1/log/status')).body as unknown as Status;
/**
 * Waits until the audit log contains the given decision, and all members have executed a log head that covers all
 * entries. Returns the log's status.
 */
const witnessed = (sequence: number): Promise<Status> =>
  until(`the log has decision ${String(sequence)}, witnessed: ${logger.log().slice(-2_000)}`, async () => {
    const now = await status();
    if (now.sequence < sequence || now.size === 0 || now.witnessed?.size !== now.size) return undefined;
    await executedEverywhere(swarm, now.witnessed.sequence);
    return now;
  });
const entries = async (): Promise<LogEntry[]> =>
  (await logger.get('/api/v1/log/entries?from=0')).body['entries'] as LogEntry[];
const batches = async (): Promise<number[]> =>
  (await entries()).flatMap(({ event }) => (event.kind === 'decision' ? [event.sequence] : []));
const decide = async (value: unknown): Promise<number> => sequenceOf(await swarm.member(0).decide(value));

it('the audit log records every decision, except the decisions that store the signed Merkle root of the audit log itself', async () => {
  const sequences = [await decide(1), await decide(2), await decide(3)];
  const { witnessed: head, size } = await witnessed(sequences.at(-1)!);
  expect(await batches()).toEqual(sequences);
  const told = await Promise.all(swarm.members.map((member) => member.get('/api/v1/cluster/log-heads')));
  for (const { body } of told) expect(body['log_heads']).toEqual([head]);
  const texts = (await entries()).map((entry) => canonicalJson(entry));
  expect(verifyLog(nativeHash, texts, [head!])).toEqual({ holds: true, size, root: head!.root });
  // The members order each log head as a decision. The logger must process that decision without adding an entry for
  // it.
  await until('the log saw its own head decided', async () => (await status()).sequence >= head!.sequence);
  expect((await status()).size).toBe(size);
});

it("an audit log entry can be verified with only its Merkle proof and the log's signed Merkle root", async () => {
  const { witnessed: head } = await status();
  const { body } = await logger.get('/api/v1/log/prove?index=1');
  const path = (body['path'] as string[]).map(fromHex);
  const leaf = utf8Bytes(canonicalJson(body['entry']));
  expect(verifyMerklePath(nativeHash, leaf, 1, head!.size, path, fromHex(head!.root))).toBe(true);
});

it('the audit log records a signed threat report, ignores a forged one, and is copied to JetStream', async () => {
  const { size } = await status();
  const client = await connect({ servers: swarm.nats.url });
  try {
    const writer = new NoteWriter(identity.swarmId, identity.signer, Date.now, identity.appointment);
    const note = writer.write('threat', THREAT);
    const subject = subjectsOf('e2e').threat(identity.nodeId, 'report');
    // The second note is forged: it was changed after the guard signed it.
    client.publish(subject, JSON.stringify(note));
    client.publish(subject, JSON.stringify({ ...note, value: { ...note.value, at: note.value.at + 1 } }));
    await until('the report is witnessed', async () => (await status()).witnessed!.size > size);
    expect((await entries()).slice(size)).toMatchObject([{ critical: true, event: { kind: 'note', note } }]);
    const streams = await client.jetstreamManager();
    const messages = async (name: string): Promise<number> => (await streams.streams.info(name)).state.messages;
    await until('all is copied', async () =>
      (await messages('security_e2e')) === size && (await messages('security_critical_e2e')) === 1 ? true : undefined,
    );
    expect((await status()).copy).toBe('kept');
  } finally {
    await client.close();
  }
});

it('members keep deciding while the audit logger is down, and the logger catches up after a restart', async () => {
  const before = (await status()).witnessed!;
  await logger.end('SIGKILL');
  const missed = [await decide('while'), await decide('it is'), await decide('away')];
  logger.start();
  const { size } = await witnessed(missed.at(-1)!);
  expect((await batches()).slice(-3)).toEqual(missed);
  const texts = (await entries()).map((entry) => canonicalJson(entry));
  expect(verifyLog(nativeHash, texts, [before])).toMatchObject({ holds: true, size });
});

it('a rollback of the audit log is detected, and importing an export repairs the log', async () => {
  const [data, older, exported] = ['logger/data', 'older', 'log.jsonl'].map((name) => join(swarm.folder, name)) as [
    string,
    string,
    string,
  ];
  const genesis = ['--genesis', join(swarm.folder, 'genesis.json')];
  const members = swarm.members.slice(0, 2).flatMap(({ url }) => ['--witness', url]);
  await logger.end('SIGTERM');
  cpSync(data, older, { recursive: true });
  logger.start();
  const { size } = await witnessed(await decide('soon to be forgotten'));
  const asked = ['--server', logger.url, ...genesis, ...members];
  const proven = { holds: true, log: 'logger', oldest: 0, size };
  expect(await concordat('audit', 'log', 'export', exported, ...asked)).toMatchObject({ exitCode: 0, body: proven });
  expect(await concordat('audit', 'log', 'verify', exported, ...genesis, ...members)).toMatchObject({
    exitCode: 0,
    body: proven,
  });
  expect(await concordat('audit', 'log', 'prove', '1', ...asked)).toMatchObject({
    exitCode: 0,
    body: { holds: true, size },
  });
  await logger.end('SIGTERM');
  rmSync(data, { recursive: true });
  cpSync(older, data, { recursive: true });
  logger.start();
  const damaged = await until('the rollback is found', async () => {
    const now = await status();
    return now.status === 'damaged' ? now : undefined;
  });
  expect(damaged.damage).toMatch(`a known log head shows that it had ${String(size)} entries`);
  expect(await concordat('audit', 'log', 'verify', ...asked)).toMatchObject({ exitCode: 1, body: { holds: false } });
  await logger.end('SIGTERM');
  const imported = await concordat('audit', 'log', 'import', exported, '--data', data, ...genesis, ...members);
  expect(imported).toMatchObject({ exitCode: 0, body: { added: size - damaged.size } });
  logger.start();
  expect((await witnessed(await decide('remembered'))).status).toBe('healthy');
});

it("members reject a rewritten audit log signed with the logger's stolen key, and keep deciding", async () => {
  const head = (await status()).witnessed!;
  const { nodeId, swarmId, signer, appointment } = identity;
  const forged = new LogChain(nativeHash);
  while (forged.size < head.size + 5) forged.append({ kind: 'gap', from: 1, through: 1 }, 0, false);
  const root = forged.tree.root().toHex();
  const growth = {
    head: signHead(swarmId, { log: nodeId, size: forged.size, root }, signer),
    appointment,
    proof: forged.tree.consistency(head.size).map((bytes) => bytes.toHex()),
  };
  const answers = await Promise.all(swarm.members.map((member) => member.post('/api/v1/cluster/log-heads', growth)));
  for (const { status: code, body } of answers)
    expect([code, body]).toMatchObject([409, { error: { code: 'HEAD_REFUSED' } }]);
  expect(await decide('as ever')).toBeGreaterThan(head.sequence);
  expect((await status()).witnessed!.size).toBeGreaterThanOrEqual(head.size);
});

it('the audit logger detects an entry appended with its stolen key, and members keep deciding', async () => {
  const known = (await witnessed(await decide('before the theft'))).witnessed!;
  const stolen = new LogChain(nativeHash);
  for (const entry of await entries()) stolen.take(canonicalJson(entry));
  stolen.append({ kind: 'gap', from: 1, through: 1 }, 0, false);
  const { nodeId, swarmId, signer, appointment } = identity;
  const head = { log: nodeId, size: stolen.size, root: stolen.tree.root().toHex() };
  const proof = stolen.tree.consistency(known.size).map((bytes) => bytes.toHex());
  const growth = { head: signHead(swarmId, head, signer), appointment, proof };
  expect(await swarm.member(1).post('/api/v1/cluster/log-heads', growth)).toMatchObject({ status: 200, body: head });
  await until('the logger finds out', async () => ((await status()).status === 'damaged' ? true : undefined));
  expect(await decide('as ever')).toBeGreaterThan(known.sequence);
});
