import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import timers from 'node:timers/promises';
import { logText } from '@concordat/client/internal';
import { type LogFile, readLogText } from '@concordat/client/verify';
import { nativeHash } from '@concordat/crypto';
import { AuditLogFiles, isImported, readLogKey } from '@concordat/storage';
import { genesisText } from '@concordat/tooling';
import { type FakeServer } from '@concordat/tooling/testing';
import { type Captured, run } from '../../testing/captured';
import { FakeLogger, LOGGER_GENESIS, refused } from '../../testing/fake-logger';

let folder: string;
let logger: FakeLogger;
let server: FakeServer;
const file = (name = 'log.json'): string => join(folder, name);
const log = (...args: string[]): Promise<Captured> =>
  run(['audit', 'log', ...args, '--server', server.url, '--genesis', file('genesis.json')]);
const DONE = { exitCode: 0, err: '' };

beforeEach(async () => {
  folder = mkdtempSync(join(tmpdir(), 'log-'));
  writeFileSync(file('genesis.json'), genesisText(LOGGER_GENESIS));
  logger = new FakeLogger().append(6).prune(2);
  server = await logger.listen();
  jest.spyOn(timers, 'setTimeout').mockResolvedValue(undefined);
});
afterEach(async () => {
  jest.restoreAllMocks();
  await server.close();
  rmSync(folder, { recursive: true });
});

/** Exports the log, verifies the file, and returns the texts of all its entries. */
async function exported(...args: string[]): Promise<string[]> {
  expect(await log('export', file(), ...args)).toMatchObject(DONE);
  expect(await log('verify', file(), '--earlier', file())).toMatchObject(DONE);
  const text = readFileSync(file(), 'utf8');
  const read = readLogText(text) as LogFile;
  expect(logText(read)).toBe(text);
  return [...(read.archive ?? []).map(({ entry }) => entry), ...read.entries];
}

describe('`concordat audit log export`', () => {
  it.each([1, 2, 3, 4, 5, 6, 7, 8])('has every entry once if the logger prunes after request %i', async (before) => {
    logger.onRequest = (count) => {
      if (count === before) logger.prune(5);
      return undefined;
    };
    expect(await exported()).toEqual(logger.texts);
    expect(logger.archivedSent).toBeLessThanOrEqual(5);
  });

  it('continues through more prunings than the logger has receipts for, past the witnessed head', async () => {
    logger.onRequest = (count) => {
      if (count < 40) logger.append(1).prune(count + 3);
      return undefined;
    };
    expect(await exported('--witness', server.url)).toEqual(logger.texts);
    expect(logger.archivedSent).toBe(42);
  });

  it('starts again if it has missed receipts', async () => {
    logger.onRequest = (count) => {
      for (let size = 3; count === 2 && size < 23; size++) logger.append(1).prune(size);
      return undefined;
    };
    expect(await exported()).toEqual(logger.texts);
  });

  it.each([429, 500])('repeats requests that fail with status %i, but not forever', async (status) => {
    logger.onRequest = (count) => (count % 3 < 2 ? refused(status, 'BUSY') : undefined);
    expect(await exported()).toEqual(logger.texts);
    logger.onRequest = () => refused(status, 'BUSY');
    expect((await log('export', file())).err).toContain('BUSY');
  });

  it.each([
    ['belongs to another swarm', { swarm_id: 'f'.repeat(64) }, 'swarm_id does not match'],
    ['has another name than its head', { log: 'other' }, 'its name changed'],
    ['does not advance', { next: 2 }, 'does not advance'],
  ])('keeps the earlier export if the log %s', async (_, overrides, reason) => {
    writeFileSync(file(), 'earlier');
    logger.overrides = overrides;
    const { exitCode, out, err } = await log('export', file());
    expect([exitCode, out + err]).toEqual([1, expect.stringContaining(reason)]);
    expect(readFileSync(file(), 'utf8')).toBe('earlier');
    expect(readdirSync(folder).sort()).toEqual(['genesis.json', 'log.json']);
  });

  it('keeps the earlier export if the log is always pruned first', async () => {
    writeFileSync(file(), 'earlier');
    logger.isArchived = () => false;
    logger.onRequest = () => void logger.append(1).prune(logger.texts.length - 1);
    expect(await log('export', file())).toMatchObject({
      exitCode: 1,
      err: expect.stringContaining('prunes entries faster') as string,
    });
    expect(readFileSync(file(), 'utf8')).toBe('earlier');
  });

  it.each([
    ['swarm', /"swarm_id":"\w+"/, `"swarm_id":"${'f'.repeat(64)}"`],
    ['log', /"log":"logger"/, '"log":"logger_restored_1"'],
  ])('keeps each export of another %s under a new name', async (_, field, other) => {
    await exported();
    const earlier = readFileSync(file(), 'utf8').replace(field, other);
    for (const text of [earlier, `${earlier}{"truncated`]) {
      writeFileSync(file(), text);
      const { exitCode, err } = await log('export', file());
      expect([exitCode, err]).toEqual([0, expect.stringContaining('is kept as')]);
      expect(readFileSync(/kept as (.+)\.\n/.exec(err)![1]!, 'utf8')).toBe(text);
    }
    logger.append(1);
    expect(await exported()).toEqual(logger.texts);
    expect(readdirSync(folder).filter((name) => name.endsWith('.old'))).toHaveLength(2);
  });

  it.each([
    ['an entry that the logger has changed since', (text: string) => text.replace(/é(?![^]*é)/, 'e')],
    ['another format', (text: string) => text.replace('concordat.log.v1', 'concordat.log-tickets.v1')],
  ])('keeps an export with %s', async (_, edit) => {
    await exported();
    const earlier = edit(readFileSync(file(), 'utf8'));
    writeFileSync(file(), earlier);
    const { exitCode, err } = await log('export', file());
    expect([exitCode, err]).toEqual([0, expect.stringContaining('is kept as')]);
    expect(readFileSync(/kept as (.+)\.\n/.exec(err)![1]!, 'utf8')).toBe(earlier);
  });

  it('keeps every pruned entry of daily exports, in one copy for each turnover of the log', async () => {
    logger.isArchived = (index) => index % 5 === 0;
    logger.pageLength = 100;
    for (let day = 0; day < 24; day++) {
      expect(await log('export', file())).toMatchObject({ exitCode: 0 });
      logger.append(1).prune(day + 3);
    }
    const names = readdirSync(folder).filter((name) => name.startsWith('log.json'));
    const texts = names.flatMap((name) => (readLogText(readFileSync(file(name), 'utf8')) as LogFile).entries);
    expect(logger.texts.slice(2, -1).filter((text, at) => (at + 2) % 5 !== 0 && !texts.includes(text))).toEqual([]);
    expect(names.length).toBeLessThanOrEqual(1 + 24 / 4);
  });

  it('replaces the target of a link with a file that only the owner can read', async () => {
    writeFileSync(file('target'), '', { mode: 0o644 });
    symlinkSync(file('target'), file());
    await exported();
    expect(statSync(file('target')).mode & 0o777).toBe(0o600);
  });

  it.each([
    ['missing/log.json', 'ENOENT'],
    ['.', 'EISDIR'],
  ])('rejects the path %s before the download', async (name, code) => {
    expect((await log('export', file(name))).err).toContain(`cannot be written (${code})`);
    expect(logger.archivedSent).toBe(0);
  });
});

describe('`concordat audit log import`', () => {
  const imported = (): Promise<Captured> => log('import', file(), '--data', file('data'));

  async function expectRestored(): Promise<void> {
    expect(await imported()).toMatchObject(DONE);
    expect(readdirSync(file('data'))).not.toContain('unfinished-import');
    const files = await AuditLogFiles.open({
      folder: file('data'),
      hash: nativeHash,
      key: readLogKey(file('data/log-key')),
    });
    const archived = (await files.readArchived(0, 256)).map(({ entry }) => entry);
    const texts = [...archived, ...(await files.read(archived.length, 256, Infinity))];
    const isComplete = await isImported(files);
    await files.close();
    expect([texts, isComplete]).toEqual([logger.texts, true]);
  }

  it('writes nothing if only the last entry was changed', async () => {
    await exported();
    writeFileSync(file(), readFileSync(file(), 'utf8').replace(/é(?=[^é]*$)/, 'e'));
    expect((await imported()).out).toContain('The log is invalid');
    expect(readdirSync(folder)).not.toContain('data');
  });

  it('can be repeated after it failed halfway, and with a newer export', async () => {
    logger.append(40, '中'.repeat(100) + 'x'.repeat(60_000)).prune(26);
    await exported();
    jest.spyOn(AuditLogFiles.prototype, 'flush').mockRejectedValueOnce(new Error('the disk is full'));
    expect((await imported()).err).toContain('the disk is full');
    await expectRestored();
    logger.append(1);
    await exported();
    await expectRestored();
  });

  it('accepts no loss in a directory that has no log', async () => {
    mkdirSync(file('data'));
    const { exitCode, err } = await log('import', '--without-export', '--data', file('data'));
    expect([exitCode, err, readdirSync(file('data'))]).toEqual([2, expect.stringContaining('has no log'), []]);
  });

  it('repairs a damaged key from its copy', async () => {
    await exported();
    await expectRestored();
    writeFileSync(file('data/log-key'), 'a'.repeat(64));
    expect(await log('import', '--without-export', '--data', file('data'))).toMatchObject(DONE);
    await expectRestored();
  });

  it('changes no entry if the key is lost, and continues once the entries are moved away', async () => {
    await exported();
    await expectRestored();
    const entries = file('data/entries-3.log');
    const before = readFileSync(entries);
    writeFileSync(file('data/log-key'), 'a'.repeat(64));
    rmSync(file('data/log-key.copy'));
    for (const source of [file(), '--without-export']) {
      const { exitCode, err } = await log('import', source, '--data', file('data'));
      expect([exitCode, err]).toEqual([1, expect.stringContaining('is not the key of the log')]);
    }
    expect(readFileSync(entries)).toEqual(before);
    for (const path of [entries, file('data/log-key')]) rmSync(path);
    await expectRestored();
  });

  it('ignores the entries that a killed import has left', async () => {
    await exported();
    logger.prune(4);
    await log('export', file('other.json'));
    expect(await log('import', file('other.json'), '--data', file('data/unfinished-import'))).toMatchObject(DONE);
    await expectRestored();
  });
});

it.each([0, 2, 3_000])('`concordat audit log tail --archive` downloads only the end of %i entries', async (count) => {
  logger.append(4_000).prune(4_000);
  logger.pageLength = 256;
  logger.isArchived = (index) => index < count;
  const { out } = await run([
    'audit',
    'log',
    'tail',
    '--archive',
    '--all',
    '--limit=3',
    '--json',
    '--server',
    server.url,
  ]);
  const newest = logger.texts.slice(0, count).slice(-3);
  expect(JSON.parse(out)).toEqual({ entries: newest.map((text) => JSON.parse(text) as unknown) });
  expect(logger.archivedSent).toBeLessThan(300);
});
