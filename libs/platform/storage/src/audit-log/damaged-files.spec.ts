import { cpSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { StorageFailure } from '../errors';
import { LogOnDisk } from '../testing/audit-log-on-disk';
import { removeTemporaryFolders } from '../testing/temporary-folder';
import { LogDamage } from './log-segment';
import { OtherLog } from './restore';

afterAll(removeTemporaryFolders);

/** The files with the entries 0 to 8, 9 to 17, and 18 to 23. */
const [OLDEST, MIDDLE, NEWEST] = ['entries-1.log', 'entries-10.log', 'entries-19.log'];

let disk: LogOnDisk;
beforeEach(async () => {
  disk = await LogOnDisk.with(24);
});
afterEach(() => disk.log.archive.close());

/** Returns the offset of an entry's line. */
function lineOf(name: string, index: number): number {
  const bytes = readFileSync(disk.path(name));
  return bytes.lastIndexOf('\n', bytes.indexOf(`"index":${index},`)) + 1;
}
const zero = (name: string, from: number, to?: number): void => disk.edit(name, (bytes) => bytes.fill(0, from, to));
const removeHashes = (): void => {
  for (const name of readdirSync(disk.folder)) if (name.startsWith('hashes-')) rmSync(disk.path(name));
};

const DAMAGE: [what: string, change: () => void, ranges: number[][]][] = [
  ['a flipped bit in an old file', () => disk.flip(OLDEST, lineOf(OLDEST, 4) + 120), [[4, 4]]],
  ['a flipped bit in the last line of an old file', () => disk.flip(OLDEST, lineOf(OLDEST, 8) + 120), [[8, 8]]],
  ['a flipped bit in the newest file', () => disk.flip(NEWEST, lineOf(NEWEST, 19) + 120), [[19, 19]]],
  ['a flipped bit in the last line', () => disk.flip(NEWEST, lineOf(NEWEST, 23) + 120), [[23, 23]]],
  ['a flipped bit in a MAC', () => disk.flip(MIDDLE, lineOf(MIDDLE, 10) + 20), [[10, 10]]],
  ['a flipped bit in a line feed', () => disk.flip(MIDDLE, lineOf(MIDDLE, 11) - 1), [[10, 10]]],
  ['a zeroed block', () => zero(MIDDLE, lineOf(MIDDLE, 10) + 9, lineOf(MIDDLE, 14) + 9), [[10, 14]]],
  ['a zeroed end of the log', () => zero(NEWEST, lineOf(NEWEST, 21)), [[21, 23]]],
  ['an emptied newest file', () => writeFileSync(disk.path(NEWEST), ''), [[18, 23]]],
  ['a missing first file', () => rmSync(disk.path(OLDEST)), [[0, 8]]],
  ['a missing newest file', () => rmSync(disk.path(NEWEST)), [[18, 23]]],
  ['two missing files', () => [OLDEST, MIDDLE].forEach((name) => rmSync(disk.path(name))), [[0, 17]]],
  [
    'a removed line',
    () =>
      disk.edit(MIDDLE, (old) =>
        Buffer.concat([old.subarray(0, lineOf(MIDDLE, 12)), old.subarray(lineOf(MIDDLE, 13))]),
      ),
    [[12, 12]],
  ],
  ['bytes after an old file', () => disk.edit(OLDEST, (old) => Buffer.concat([old, Buffer.from('x\n')])), [[8, 8]]],
];

describe.each(DAMAGE)('with %s, the audit log', (_, change, ranges) => {
  it.each(['at startup', 'while running'])('names the range %s, serves the rest, and continues', async (when) => {
    const { root } = disk;
    if (when === 'at startup') await disk.restart(change);
    else {
      await disk.log.index.update();
      change();
      for (let file = 0; file < 3; file++) await disk.log.check();
    }
    expect([disk.ranges, disk.root]).toEqual([ranges, root]);
    expect(await disk.served()).toEqual(disk.intact);
    await disk.write(4);
    await disk.restart();
    const [[from = 0, through = 0] = []] = ranges;
    const times = { ...(from > 0 && { since: 999 + from }), until: 1_001 + through };
    expect(disk.log.damagedRanges).toEqual([{ from, through, ...times, accepted: false }]);
    expect(await disk.served()).toEqual(disk.intact);
  });

  it('is whole again after the import of an earlier export', async () => {
    // The later entries begin another file.
    await disk.write(3);
    const exported = await disk.exported();
    await disk.write(2);
    await disk.restart(async () => {
      change();
      expect(await disk.import(exported)).toMatchObject({ added: 0, damaged: [] });
    });
    expect([disk.ranges, (await disk.served()).length]).toEqual([[], 29]);
  });
});

it('a flipped bit anywhere in a line, including the last line feed, damages exactly that entry', async () => {
  const { root } = disk;
  const { length } = readFileSync(disk.path(NEWEST));
  for (let offset = lineOf(NEWEST, 22), bit = 0; offset < length; offset += offset > length - 9 ? 1 : 7, bit++) {
    const index = offset < lineOf(NEWEST, 23) ? 22 : 23;
    await disk.restart(() => disk.flip(NEWEST, offset, bit % 8));
    expect([offset, disk.ranges, disk.root]).toEqual([offset, [[index, index]], root]);
    disk.flip(NEWEST, offset, bit % 8);
  }
});

it('a read finds an altered entry by itself, and stops before it', async () => {
  disk.edit(OLDEST, (bytes) => Buffer.from(bytes.toString().replace('"epoch":4', '"epoch":5')));
  expect(await disk.log.read(2, 5)).toEqual(disk.texts.slice(2, 4));
  expect([await disk.log.read(4, 5), disk.log.nextIntact(4), disk.ranges]).toEqual([[], 5, [[4, 4]]]);
});

it('a file that is copied back ends its damage, also for searches', async () => {
  const bytes = readFileSync(disk.path(MIDDLE));
  await disk.restart(() => rmSync(disk.path(MIDDLE)));
  expect(await disk.served()).toHaveLength(15);
  writeFileSync(disk.path(MIDDLE), bytes);
  await disk.log.check();
  expect([disk.ranges, (await disk.served()).length]).toEqual([[], 24]);
});

it.each([
  ['deleted', () => rmSync(disk.path(NEWEST)), [[18, 23]]],
  ['emptied', () => writeFileSync(disk.path(NEWEST), ''), [[18, 23]]],
  [
    'replaced by an equal file',
    () => {
      cpSync(disk.path(NEWEST), disk.path('copy'));
      renameSync(disk.path('copy'), disk.path(NEWEST));
    },
    [],
  ],
])('entries are not lost if they are written after the newest file was %s', async (_, change, ranges) => {
  change();
  await disk.write(2);
  expect(disk.ranges).toEqual(ranges);
  await disk.restart();
  expect([disk.ranges, await disk.log.read(24, 9)]).toEqual([ranges, disk.texts.slice(24)]);
});

it.each([
  ['a check', () => disk.log.check()],
  ['a write', () => disk.write(1)],
])('%s fails after the content of the directory was deleted', async (_, act) => {
  for (const name of readdirSync(disk.folder)) rmSync(disk.path(name), { recursive: true });
  await expect(act()).rejects.toBeInstanceOf(StorageFailure);
  expect(readdirSync(disk.folder)).toEqual([]);
});

it('an import without an export restores an entry whose text is intact, accepts other losses, and keeps the files', async () => {
  await disk.restart(async () => {
    disk.flip(OLDEST, lineOf(OLDEST, 2) + 20);
    disk.flip(OLDEST, lineOf(OLDEST, 6) - 1);
    disk.flip(MIDDLE, lineOf(MIDDLE, 12) + 120);
    const damaged = [OLDEST, MIDDLE].map((name) => readFileSync(disk.path(name)));
    await disk.import();
    expect(disk.keptFiles.map((name) => readFileSync(disk.path('damaged', name)))).toEqual(damaged);
  });
  expect(disk.log.damagedRanges).toMatchObject([{ from: 12, through: 12, accepted: true }]);
  await disk.restart(() => disk.flip(MIDDLE, lineOf(MIDDLE, 13) + 120));
  expect(disk.log.damagedRanges).toMatchObject([{ from: 12, through: 13, accepted: false }]);
});

it('the import of another log restores no damaged entry', async () => {
  const exported = await disk.exported();
  const items = disk.texts.with(4, disk.texts[4]!.replace('"epoch":4', '"epoch":5'));
  await disk.restart(async () => {
    rmSync(disk.path(OLDEST));
    await expect(disk.import({ ...exported, items })).rejects.toBeInstanceOf(OtherLog);
  });
  expect(disk.log.damagedRanges).toMatchObject([{ from: 0, through: 8, accepted: false }]);
});

it('a damaged range outlasts its pruned file, of which a copy is kept, until it is accepted and has expired', async () => {
  disk.flip(OLDEST, lineOf(OLDEST, 4) + 120);
  const damaged = readFileSync(disk.path(OLDEST));
  await disk.prune(18);
  expect(disk.keptFiles.map((name) => readFileSync(disk.path('damaged', name)))).toEqual([damaged]);
  await disk.restart(() => disk.flip('inventory', 100));
  expect(disk.log.damagedRanges).toEqual([{ from: 4, through: 4, since: 1_003, until: 1_005, accepted: false }]);
  expect(await disk.served()).toEqual(disk.intact);
  await disk.prune(18, 1_010);
  expect(disk.ranges).toEqual([[4, 4]]);
  await disk.restart(() => disk.import());
  await disk.prune(18, 1_005);
  expect(disk.ranges).toEqual([[4, 4]]);
  await disk.prune(18, 1_010);
  await disk.restart();
  expect(disk.ranges).toEqual([]);
});

it('an import into an empty directory keeps the gaps and the root of the export', async () => {
  rmSync(disk.path(OLDEST));
  await disk.prune(9);
  zero(NEWEST, lineOf(NEWEST, 21));
  await disk.log.verify();
  const { root } = disk;
  const exported = await disk.exported();
  await disk.restart(async () => {
    rmSync(disk.folder, { recursive: true });
    await disk.import(exported);
  });
  expect([disk.root, disk.ranges, await disk.served()]).toEqual([
    root,
    [
      [0, 8],
      [21, 23],
    ],
    disk.intact,
  ]);
  expect(disk.log.damagedRanges.map(({ accepted }) => accepted)).toEqual([true, true]);
});

describe('without the files of hashes, as earlier releases left it, the audit log', () => {
  it.each([4, 8, 19])("takes the hash of the damaged entry %i from the next entry's line", async (index) => {
    const { root } = disk;
    const name = index < 9 ? OLDEST : NEWEST;
    await disk.restart(() => {
      removeHashes();
      disk.flip(name, lineOf(name, index) + 120);
    });
    expect([disk.ranges, disk.root]).toEqual([[[index, index]], root]);
  });

  it('writes those files at its first start', async () => {
    await disk.restart(removeHashes);
    await disk.restart(() => rmSync(disk.path(MIDDLE)));
    expect(disk.ranges).toEqual([[9, 17]]);
  });

  it.each([
    [
      'a zeroed block',
      () => zero(MIDDLE, lineOf(MIDDLE, 10) + 9, lineOf(MIDDLE, 14) + 9),
      'entry 10: the lines up to entry 14',
      10,
    ],
    [
      'a zeroed block in the newest file',
      () => zero(NEWEST, 9, lineOf(NEWEST, 20)),
      'entry 18: the lines up to entry 19',
      18,
    ],
    [
      'a flipped bit in the last line',
      () => disk.flip(NEWEST, lineOf(NEWEST, 23) + 120),
      'entry 23: the lines up to entry 23',
      23,
    ],
  ])('does not open after %s, until an import ends it there', async (_, change, message, size) => {
    const opening = disk.restart(() => {
      removeHashes();
      change();
    });
    await expect(opening).rejects.toBeInstanceOf(LogDamage);
    await expect(opening).rejects.toThrow(message);
    expect(await disk.import()).toMatchObject({ size, cut: expect.stringContaining(message) as string });
    await disk.open();
    expect([disk.ranges, (await disk.served()).length]).toEqual([[], size]);
    expect(disk.keptFiles).toContainEqual(expect.stringContaining(NEWEST));
  });
});

it('a hash without a valid MAC is not used for a damaged entry', async () => {
  const opening = disk.restart(() => {
    zero(MIDDLE, lineOf(MIDDLE, 10), lineOf(MIDDLE, 13));
    disk.flip('hashes-10.log', 48 + 3);
  });
  await expect(opening).rejects.toThrow('entry 10: the lines up to entry 12');
});
