import fs, { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type LogHead, readEntry } from '@concordat/audit-log';
import { nativeHash, signatureSuite } from '@concordat/crypto';
import { appoint, NoteWriter, type KeySigner, type Threat } from '@concordat/guards';
import { type BusHandler } from '@concordat/nats';
import { createEpochTable, digest, nodeId, utf8Bytes } from '@concordat/protocol';
import { AuditLogFiles, StorageFailure } from '@concordat/storage';
import { until } from '@concordat/until';
import { TicketFeed } from './feeds/ticket-feed';
import { savePosition } from './log/decision-position';
import { createLoggerMetrics } from './metrics';
import { MemoryLogger, type MemoryLoggerOptions } from './memory-logger';

const suite = signatureSuite('ed25519');
const signerOf = (): KeySigner => {
  const { publicKey, privateKey } = suite.generate();
  return { publicKey, sign: suite.prepareSigner(privateKey) };
};
const [operator, monitor, logger] = [signerOf(), signerOf(), signerOf()];
const members = [0, 1, 2, 3].map((at) => ({ nodeId: nodeId(`n${at}`), publicKey: signerOf().publicKey }));
const table = createEpochTable({ members, operators: [operator.publicKey] });
const swarmId = digest('a'.repeat(64));
const identity = {
  ...{ nodeId: 'logger', swarmId, signer: logger },
  genesis: { swarm: 'test', random: digest('a'.repeat(64)), table },
} as unknown as MemoryLoggerOptions['identity'];
const settings = {
  RETENTION_DAYS: 7,
  CRITICAL_RETENTION_DAYS: 90,
  LOG_MEBIBYTES_MAX: 256,
  HEAD_INTERVAL_MS: 1_000,
  AUDIT_RETENTION_DAYS: 400,
  ARCHIVE_MEBIBYTES_MAX: 256,
};
const YEAR_MS = 365 * 86_400_000;

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'concordat-logger-'));
  jest.useFakeTimers({ doNotFake: ['setImmediate', 'nextTick', 'queueMicrotask'] });
});
afterEach(() => {
  jest.useRealTimers();
  rmSync(folder, { recursive: true });
});

/**
 * Creates a log with `count` proofs, and its logger. The fake members return `head`, and do not respond while `head` is
 * unset.
 */
async function begun(count: number) {
  const files = await AuditLogFiles.open({ folder, hash: nativeHash, key: new Uint8Array(32), segmentBytesMax: 500 });
  for (let epoch = 0; epoch < count; epoch++) {
    files.append(
      { kind: 'proof', proof: 'b'.repeat(64), member: 'n1', fault: 'equivocation', epoch },
      Date.now(),
      true,
    );
    await files.flush();
  }
  const swarm: { head?: LogHead; threats?: BusHandler } = {};
  const asked = new Set<string>();
  const fatal: string[] = [];
  const silent = (): void => undefined;
  const bus = {
    ...{ maxPayloadBytes: 1 << 20, status: () => 'connected', publish: () => true },
    subscribe: (subject: string, handler: BusHandler) => {
      if (subject.includes('threat')) swarm.threats = handler;
    },
    request: (subject: string) => {
      asked.add(subject);
      return subject.includes('log-heads') && swarm.head !== undefined
        ? Promise.resolve({ bytes: utf8Bytes(JSON.stringify({ log_heads: [{ ...swarm.head, sequence: 1 }] })) })
        : Promise.reject(new Error('away'));
    },
  } as unknown as MemoryLoggerOptions['bus'];
  const memoryLogger = new MemoryLogger({
    ...{
      identity,
      settings: { ...settings, DATA_DIR: folder },
      bus,
      files,
      metrics: createLoggerMetrics(),
      onFatal: (why: string) => void fatal.push(why),
    },
    logger: { info: silent, warn: silent, error: silent },
  });
  return { files, swarm, asked, fatal, memoryLogger };
}

const REPORTS = 'bft.test.threat.monitor.report';
/** Returns the security monitor's signed report of a critical threat, with the current time. */
function report(): Uint8Array {
  const guard = {
    nodeId: 'monitor',
    role: 'security-monitor',
    publicKey: monitor.publicKey,
    until: Date.now() + YEAR_MS,
  } as const;
  const threat: Threat = {
    ...{ id: 't', certainty: 'suspected', kind: 'network-partition', level: 'critical', members: [], reasons: [] },
    ...{ since: Date.now(), seen: Date.now(), over: false, score: 1 },
  };
  const note = new NoteWriter(swarmId, monitor, Date.now, appoint(swarmId, guard, operator)).write('threat', threat);
  return utf8Bytes(JSON.stringify(note));
}

/** Returns a probe that advances the fake clock by `stepMs` before each check. Disk operations take real time. */
const advancing = (stepMs: number, condition: () => boolean) => async (): Promise<boolean> => {
  await jest.advanceTimersByTimeAsync(stepMs);
  return condition();
};

it('the audit logger loses no log entries when the local clock temporarily jumps a year ahead', async () => {
  const { files, swarm, memoryLogger } = await begun(9);
  swarm.head = { log: 'logger', size: files.durableSize, root: files.chain.tree.root().toHex() };
  await memoryLogger.start();
  await until(
    'the witnessed head',
    advancing(0, () => memoryLogger.witnessed?.size === 9),
  );
  const prune = jest.spyOn(files, 'prune');
  jest.setSystemTime(Date.now() + YEAR_MS);
  // The second call starts only after the first has finished.
  await until(
    'two prunings',
    advancing(10_000, () => prune.mock.calls.length >= 2),
  );
  jest.setSystemTime(Date.now() - YEAR_MS);
  const left = 9 - files.chain.tree.base.size + (await files.archive.kept(0, 100)).length;
  await memoryLogger.stop();
  await files.close();
  expect(left).toBe(9);
});

it("the audit logger prunes log entries that are expired by both the local clock and the members' time", async () => {
  const { files, swarm, memoryLogger } = await begun(9);
  jest.setSystemTime(Date.now() + YEAR_MS);
  await savePosition(files, { next: 1, time: Date.now() });
  swarm.head = { log: 'logger', size: files.durableSize, root: files.chain.tree.root().toHex() };
  await memoryLogger.start();
  await until(
    'the pruning',
    advancing(10_000, () => files.chain.tree.base.size > 0),
  );
  await memoryLogger.stop();
  await files.close();
  expect(files.chain.tree.base.size).toBe(8);
});

it("the audit logger timestamps an entry with the members' time if the local clock is a year behind", async () => {
  const { files, swarm, memoryLogger } = await begun(1);
  const time = Date.now();
  await savePosition(files, { next: 1, time });
  swarm.head = { log: 'logger', size: 1, root: files.chain.tree.root().toHex() };
  await memoryLogger.start();
  await until(
    'the witnessed head',
    advancing(0, () => memoryLogger.witnessed !== undefined),
  );
  jest.setSystemTime(time - YEAR_MS);
  swarm.threats?.(report(), REPORTS);
  await memoryLogger.stop();
  const [text = ''] = await files.read(1, 1);
  await files.close();
  expect(readEntry(text)).toMatchObject({ at: time, event: { kind: 'note' } });
});

it("the audit logger appends nothing to a rolled-back log, even if the members' response that reveals the rollback arrives long after startup", async () => {
  const { files, swarm, memoryLogger } = await begun(1);
  await memoryLogger.start();
  await jest.advanceTimersByTimeAsync(30_000);
  swarm.threats?.(report(), REPORTS);
  // Simulate a logger that lost its original log. The members still report the head of that log, which has more entries
  // than the current log.
  swarm.head = { log: 'logger', size: 5, root: 'c'.repeat(64) };
  await until(
    'the damage report, or a new entry',
    advancing(10_000, () => memoryLogger.damage !== undefined || files.durableSize > 1),
  );
  expect(memoryLogger.damage ?? 'no damage').toMatch('a known log head shows that it had 5 entries');
  await memoryLogger.stop();
  const size = files.durableSize;
  await files.close();
  expect(size).toBe(1);
});

it.each([
  ['behind', 0],
  ['full', 2 ** 40],
])('an audit logger that fetches no decisions for 30 s reports that it is %s', async (status, bytes) => {
  const { files, swarm, memoryLogger } = await begun(1);
  jest.spyOn(files, 'bytes', 'get').mockReturnValue(bytes);
  jest.spyOn(memoryLogger.standing, 'check').mockReturnValue(undefined);
  swarm.head = { log: 'logger', size: 1, root: files.chain.tree.root().toHex() };
  await memoryLogger.start();
  await jest.advanceTimersByTimeAsync(29_000);
  const early = memoryLogger.stoppage;
  await jest.advanceTimersByTimeAsync(2_000);
  const late = memoryLogger.stoppage;
  await memoryLogger.stop();
  await files.close();
  expect([early, late?.status]).toEqual([undefined, status]);
});

it('on a full disk the audit logger deletes nothing and reports it, and logs again when there is room', async () => {
  const disk = { blocks: 2 ** 30, bavail: 2 ** 20, bsize: 1 };
  const statfs = jest.spyOn(fs, 'statfsSync').mockImplementation((() => disk) as never);
  const { files, swarm, memoryLogger } = await begun(1);
  jest.spyOn(memoryLogger.standing, 'check').mockReturnValue(undefined);
  swarm.head = { log: 'logger', size: 1, root: files.chain.tree.root().toHex() };
  await memoryLogger.start();
  await until(
    'the witnessed head',
    advancing(0, () => memoryLogger.witnessed !== undefined),
  );
  swarm.threats?.(report(), REPORTS);
  const whileFull = [memoryLogger.stoppage?.reason, files.chain.size];
  disk.bavail = 2 ** 29;
  await until(
    'the next check',
    advancing(10_000, () => memoryLogger.roomBytes > 0),
  );
  swarm.threats?.(report(), REPORTS);
  await memoryLogger.stop();
  statfs.mockRestore();
  const entries = await files.index.find(() => true);
  await files.close();
  expect([...whileFull, entries.length]).toEqual([expect.stringContaining('its disk is full'), 1, 2]);
});

it('the audit logger requests the current membership if no member from the genesis responds', async () => {
  const { files, asked, memoryLogger } = await begun(1);
  await memoryLogger.start();
  await jest.advanceTimersByTimeAsync(60_000);
  await memoryLogger.stop();
  await files.close();
  expect([...asked].filter((subject) => subject.includes('epochs'))).not.toEqual([]);
});

it('the audit logger treats a disk failure during pruning as fatal', async () => {
  const { files, fatal, memoryLogger } = await begun(1);
  // After this failure the archive rejects all operations, even if disk space becomes available again.
  const full = new StorageFailure(folder, 'index', new Error('ENOSPC'));
  const prune = jest.spyOn(files, 'prune').mockRejectedValue(full);
  await memoryLogger.start();
  await jest.advanceTimersByTimeAsync(200_000);
  await memoryLogger.stop();
  prune.mockRestore();
  await files.close();
  expect(fatal).not.toEqual([]);
});

it('the audit logger asks the members for evidence that was published while the logger was down', async () => {
  const { files, swarm, asked, memoryLogger } = await begun(1);
  swarm.head = { log: 'logger', size: 1, root: files.chain.tree.root().toHex() };
  await memoryLogger.start();
  await jest.advanceTimersByTimeAsync(60_000);
  await memoryLogger.stop();
  await files.close();
  expect([...asked].filter((subject) => subject.includes('.api.evidence'))).not.toEqual([]);
});

it.each([
  ['fetches a backlog of tickets without a pause', { isBehind: true, withinMs: 0 }],
  ['follows 20 MiB of writes a second, which take ten pages', { isBehind: false, withinMs: 1_000 }],
])('the audit logger %s', async (_, { isBehind, withinMs }) => {
  const { files, memoryLogger } = await begun(1);
  const pages = new Map<TicketFeed, number>();
  const spies = [
    jest.spyOn(TicketFeed.prototype, 'isBehind', 'get').mockReturnValue(isBehind),
    jest.spyOn(TicketFeed.prototype, 'pull').mockImplementation(function (this: TicketFeed) {
      pages.set(this, Math.min(10, (pages.get(this) ?? 0) + 1));
      return Promise.resolve(pages.get(this)! < 10);
    }),
  ];
  await memoryLogger.start();
  await jest.advanceTimersByTimeAsync(withinMs);
  const [ofTickets] = pages.values();
  await memoryLogger.stop();
  for (const spy of spies) spy.mockRestore();
  await files.close();
  expect(ofTickets).toBe(10);
});
