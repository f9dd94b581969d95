import { readdirSync, rmSync, statSync } from 'node:fs';
import { asciiBytes, utf8Bytes, utf8Text } from '@concordat/protocol';
import { type Level, openLevel } from '../level';
import { LogOnDisk } from '../testing/audit-log-on-disk';
import { removeTemporaryFolders } from '../testing/temporary-folder';
import type { WrittenLog } from './staged-log';

afterAll(removeTemporaryFolders);

/** A closed log whose first 198 entries are in the archive. */
let original: LogOnDisk;
let exported: WrittenLog;
let root: string;
let disk: LogOnDisk;
beforeAll(async () => {
  original = await LogOnDisk.with(205);
  for (const index of [90, 200]) await original.prune(index);
  await original.log.setBookmark('kept', 'tickets');
  await original.restart();
  exported = await original.exported();
  ({ root } = original);
  await original.log.close();
});
beforeEach(() => {
  disk = original.copy();
});
afterEach(() => disk.log.close());

const sizeOf = (name: string): number => statSync(original.path(name)).size;
const archiveFiles = (): string[] => readdirSync(original.path('archive')).map((name) => `archive/${name}`);
const largestTable = (): string => archiveFiles().reduce((a, b) => (sizeOf(a) > sizeOf(b) ? a : b));
const keyOf = (sort: string, index: number): Uint8Array => asciiBytes(`${sort}/${String(index).padStart(16, '0')}`);

/** Changes the archive as a compaction does after a flipped bit, or as an intruder does: all checksums stay valid. */
async function rewrite(change: (level: Level) => Promise<void>): Promise<void> {
  const level = await openLevel(disk.path('archive'), 1 << 20, disk.folder);
  await change(level).finally(() => level.close());
}

it('after a flipped bit in any file of the archive, the log names the few lost entries and serves all others', async () => {
  const lost: number[] = [];
  for (const name of archiveFiles().filter((each) => sizeOf(each) > 0 && !each.includes('LOG')))
    for (const share of name.endsWith('.ldb') && sizeOf(name) > 9_000 ? [0, 0.3, 0.6, 0.9, 0.997, 0.9999] : [0.5]) {
      if (lost.length > 0) await disk.log.close();
      disk = original.copy();
      disk.flip(name, Math.floor(share * sizeOf(name)), 3);
      await disk.open();
      expect([name, share, disk.root, await disk.served()]).toEqual([name, share, root, disk.intact]);
      lost.push(205 - disk.intact.length);
    }
  expect(Math.max(...lost)).toBeGreaterThan(0);
  expect(Math.max(...lost)).toBeLessThan(10);
});

it('a rebuilt archive keeps the bookmarks and the damaged files, and states the same range after a restart', async () => {
  const table = largestTable();
  disk.flip(table, Math.floor(sizeOf(table) / 2));
  await disk.open();
  const [range] = disk.log.damagedRanges;
  expect(range).toMatchObject({ since: 999 + range!.from, until: 1_001 + range!.through, accepted: false });
  expect([disk.log.rebuiltBecause, await disk.log.bookmark('tickets')]).toEqual([
    expect.stringMatching(/damaged/),
    'kept',
  ]);
  expect(readdirSync(disk.path('damaged', 'archive-1'))).toContain(table.slice('archive/'.length));
  await disk.write(20);
  await disk.prune(220);
  await disk.restart();
  expect([disk.log.damagedRanges, disk.keptFiles, await disk.served()]).toEqual([[range], ['archive-1'], disk.intact]);
  expect(await disk.log.readArchived(0, 1, 225)).toMatchObject([{ index: 0, root: disk.root }]);
});

const LOSSES: [what: string, change: () => unknown, ranges: number[][]][] = [
  ['a deleted archive', () => rmSync(disk.path('archive'), { recursive: true }), [[0, 197]]],
  ['a deleted entry', () => rewrite((level) => level.del(keyOf('kept', 7))), [[7, 7]]],
  [
    'an entry that was deleted with its summary',
    () =>
      rewrite((level) =>
        level
          .batch(['kept', 'item'].map((sort) => ({ type: 'del', key: keyOf(sort, 7) })))
          .then(() => level.compactRange(keyOf('item', 0), keyOf('kept', 999))),
      ),
    [[7, 7]],
  ],
  [
    'an altered entry',
    () =>
      rewrite(async (level) => {
        const text = utf8Text((await level.get(keyOf('kept', 100)))!);
        await level.put(keyOf('kept', 100), utf8Bytes(text.replace('n1', 'n2')));
      }),
    [[100, 100]],
  ],
  ['a deleted pruning receipt', () => rewrite((level) => level.del(keyOf('receipt', 198))), []],
];

it.each(LOSSES)('the log states what it has lost by %s, and an export restores that', async (_, change, ranges) => {
  await change();
  await disk.open();
  await disk.log.check();
  await disk.restart();
  expect([disk.ranges, disk.root, await disk.served()]).toEqual([ranges, root, disk.intact]);
  await disk.restart(() => disk.import(exported));
  await disk.log.verify();
  expect([disk.ranges, (await disk.served()).length]).toEqual([[], 205]);
});

it('an export that lacks the lost entries too does not end their range', async () => {
  await rewrite((level) => level.del(keyOf('kept', 7)));
  const items = [...exported.items].filter((item) => typeof item === 'string' || item.index !== 7);
  expect(await disk.import({ ...exported, items })).toMatchObject({
    damaged: [{ from: 7, through: 7, accepted: true }],
  });
  await disk.open();
});

it('expired entries are not reported as lost', async () => {
  await disk.open();
  await disk.prune(200, 1_050);
  await disk.restart();
  expect([disk.ranges, disk.log.rebuiltBecause, (await disk.served())[0]]).toEqual([[], undefined, 50]);
});

it('an import replaces a damaged archive that has no inventory, and keeps the old files', async () => {
  rmSync(disk.path('inventory'));
  disk.flip(largestTable(), 99);
  await expect(disk.open()).rejects.toThrow('the file inventory is lost too');
  await disk.import(exported);
  await disk.open();
  expect([disk.root, (await disk.served()).length]).toEqual([root, 205]);
  expect(disk.keptFiles).toEqual(['archive-1', expect.stringMatching(/^entries-199/)]);
});
