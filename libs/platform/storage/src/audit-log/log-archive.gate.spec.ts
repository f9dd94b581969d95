import { createHash } from 'node:crypto';
import { type EntryClass, isIncluded, type LogEntry, type LogEvent } from '@concordat/audit-log';
import { DAY_MS, digest, type Hash } from '@concordat/protocol';
import { MemoryFileSystem } from '../testing/memory-file-system';
import { removeTemporaryFolders, temporaryFolder } from '../testing/temporary-folder';
import { AuditLogFiles, type AuditLogOptions, type Retention } from './audit-log-files';

const hash: Hash = (...parts) => new Uint8Array(createHash('sha256').update(Buffer.concat(parts)).digest());
const signer = { swarmId: digest('a'.repeat(64)), log: 'logger', signer: { publicKey: hash(), sign: hash }, now: 1 };

const response = (note: Record<string, unknown>): LogEvent => ({
  kind: 'note',
  subject: 'response',
  speaker: 'a',
  note,
});
const threat = (id: string, over = false): LogEvent => ({
  kind: 'note',
  subject: 'threat',
  speaker: 'monitor',
  note: { value: { content: { id, over } } },
});
const DECISION: LogEvent = { kind: 'decision', epoch: 0, sequence: 1, view: 0, batch: 'b'.repeat(64), time: 0 };
const PROOF: LogEvent = { kind: 'proof', proof: 'b'.repeat(64), member: 'n1', fault: 'equivocation', epoch: 0 };
const TICKET = response({ about: 'ticket' });
const TERMS = response({ about: 'terms' });
const OVERRIDE = response({ value: { content: { action: 'level', operator: 'ann' } } });
const LEVEL = response({ value: { content: { action: 'level' } } });
const BYTES_MAX = 20_000;

let options: AuditLogOptions;
let log: AuditLogFiles;
let dropped: EntryClass[];
beforeEach(async () => {
  options = { folder: temporaryFolder(), hash, key: hash(), segmentBytesMax: 1, fileSystem: new MemoryFileSystem() };
  log = await AuditLogFiles.open(options);
  dropped = [];
});
afterEach(() => log.close());
afterAll(removeTemporaryFolders);

const times = (count: number, event: LogEvent): LogEvent[] => Array.from({ length: count }, () => event);

/** Writes one file. As in earlier releases, proofs and all reports are critical, and terms are not. */
async function write(events: readonly LogEvent[], at = 10): Promise<void> {
  for (const event of events)
    log.append(event, at, event === PROOF || ('subject' in event && event.subject === 'threat'));
  await log.flush();
}

function prune(limits: Partial<Retention> = {}): Promise<unknown> {
  const defaults = { before: 0, criticalBefore: 0, bytesMax: BYTES_MAX, witnessed: log.durableSize };
  return log.prune({ ...defaults, ...limits, onDroppedEarly: (entryClass) => dropped.push(entryClass) }, signer);
}

/** Writes events, and then so many decisions that the events are pruned. */
async function pushOut(events: readonly LogEvent[], at?: number): Promise<void> {
  await write(events, at);
  await write(times(100, DECISION));
  await prune();
}

const archived = async (): Promise<LogEvent[]> =>
  (await log.readArchived(0, 1_000)).map(({ entry }) => (JSON.parse(entry) as LogEntry).event);

async function reopen(): Promise<void> {
  await log.close();
  log = await AuditLogFiles.open(options);
}

describe("the audit log's archive", () => {
  const important = [TICKET, TERMS, OVERRIDE, PROOF];

  it.each([
    ['decisions', DECISION],
    ['repeated threat reports', threat('t')],
    ['repeated protection levels', LEVEL],
  ])('keeps tickets, changes and evidence when %s exceed the size limit', async (_, routine) => {
    await pushOut([...important, threat('t'), ...times(500, routine), threat('t', true)]);
    expect(await archived()).toEqual([...important, threat('t'), threat('t', true)]);
    expect(dropped).toEqual(Array(500).fill('routine'));
  });

  it('keeps one report per day of a threat that lasts', async () => {
    for (const at of [0, DAY_MS - 1, DAY_MS]) await pushOut([threat('t')], at);
    expect(await archived()).toHaveLength(2);
  });

  it.each([
    ['report', Array.from({ length: 99 }, (_, at) => threat(`t${at}`)), important],
    ['ticket', times(99, TICKET), [threat('t'), TERMS, PROOF]],
    ['change', times(99, TERMS), [threat('t'), TICKET, PROOF]],
  ])('drops and reports only entries of the class %s when that class fills it', async (flooding, flood, others) => {
    await pushOut(others);
    await reopen();
    await pushOut(flood);
    const left = await archived();
    expect(left.slice(0, others.length)).toEqual(others);
    expect(dropped.filter((each) => each !== 'routine')).toEqual(
      Array(others.length + 99 - left.length).fill(flooding),
    );
    expect(log.archive.usage.bytes).toBeLessThanOrEqual(BYTES_MAX);
    expect(log.archive.usage.bytes).toBeGreaterThan(0.9 * BYTES_MAX);
  });

  it('deletes tickets after the ordinary retention time, and changes and evidence after the long one, without a report', async () => {
    await pushOut([PROOF, TICKET, TERMS]);
    await write([DECISION]);
    await prune({ before: 11 });
    expect(await archived()).toEqual([PROOF, TERMS]);
    await prune({ before: 11, criticalBefore: 11 });
    expect([await archived(), log.archive.usage.bytes, dropped]).toEqual([[], 0, []]);
  });

  it('proves its entries against the newest root after 300 prunings, with a bounded number of receipts', async () => {
    for (let round = 0; round <= 300; round++) {
      await write([...times(round % 7, DECISION), round % 10 === 0 ? PROOF : DECISION, ...times(round % 3, DECISION)]);
      await prune({ before: 11, bytesMax: 1 << 20 });
      const root = log.chain.tree.root().toHex();
      const kept = await log.readArchived(0, 100, log.durableSize);
      expect(kept.filter((entry) => isIncluded(hash, { ...entry, root }))).toHaveLength(Math.ceil(round / 10));
    }
    await reopen();
    expect(log.archive.receipts.length).toBeLessThan(100);
    await log.verify();
    expect(log.damagedRanges).toEqual([]);
  }, 60_000);

  it('fails verification if one of its entries was altered', async () => {
    await pushOut([PROOF]);
    const [kept] = await log.archive.kept(0, 1);
    await log.archive.keep(log.archive.receipts[0]!, [{ ...kept!, entry: kept!.entry.replace('n1', 'n2') }]);
    await log.verify();
    expect(log.damagedRanges).toMatchObject([{ from: 0, through: 0 }]);
  });
});
