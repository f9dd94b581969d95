import { createHash } from 'node:crypto';
import { PageTree, type Version } from '@concordat/page-tree';
import { asciiBytes, type Hash } from '@concordat/protocol';
import { StorageCorruption, StorageFailure } from '../errors';
import { PageStore } from './page-store';
import { MemoryFileSystem, platformError, type Operation } from '../testing/memory-file-system';

const FOLDER = '/data';
const hash: Hash = (...parts) => parts.reduce((state, part) => state.update(part), createHash('sha256')).digest();
const open = (fileSystem: MemoryFileSystem, fileBytesMax = 8000) =>
  new PageStore({ folder: FOLDER, hash, fileSystem, fileBytesMax });
const pathsOf = (disk: MemoryFileSystem) => disk.list(FOLDER).map((name) => `${FOLDER}/${name}`);
const bytesOn = (disk: MemoryFileSystem) => pathsOf(disk).reduce((sum, path) => sum + disk.contents(path).length, 0);
const digestsOf = (versions: readonly Version[]) => versions.map(({ digest }) => digest);

/** Sets a key in a tree. */
const change = (tree: PageTree, key: number, fill: number, bytes = 700): void =>
  tree.put(asciiBytes(`key${key}`), new Uint8Array(bytes).fill(fill));

/**
 * Versions of a tree, indexed by sequence. The first version has twelve keys, and each later version changes one of
 * them.
 */
const VERSIONS = (() => {
  const tree = new PageTree(hash);
  for (let key = 0; key < 12; key++) change(tree, key, 255);
  return Array.from({ length: 30 }, (_, sequence) => {
    change(tree, (sequence * 5) % 12, sequence);
    return tree.commit();
  });
})();

const rootsOf = (sequences: readonly number[]) =>
  sequences.map((sequence) => ({ sequence, pages: VERSIONS[sequence]!.digest }));

/**
 * Stores tree versions in the same order as a real member does. Each version is flushed before a checkpoint refers to
 * it, and the second newest checkpoint counts as stable. The function keeps `named` up to date with the sequences whose
 * versions a restart needs.
 */
async function work(store: PageStore, named: number[], through = VERSIONS.length - 1): Promise<void> {
  for (let sequence = (named.at(-1) ?? -1) + 1; sequence <= through; sequence++) {
    store.keep(sequence, VERSIONS[sequence]!);
    await store.flush();
    if (named.push(sequence) > 2) named.shift();
    store.dropBelow(sequence - 1);
    if (sequence % 4 === 3) await store.settle();
  }
}

describe("the on-disk store of the state's Merkle tree nodes (pages)", () => {
  it('writes only the changed pages of each version, and loads the versions after a crash', async () => {
    const disk = new MemoryFileSystem();
    const store = open(disk, 1 << 20);
    await work(store, [], 0);
    const before = bytesOn(disk);
    await work(store, [0], 1);
    const added = VERSIONS[1]!.pagesBeyond(VERSIONS[0]);
    expect(bytesOn(disk) - before).toBe(added.reduce((sum, { bytes }) => sum + 36 + bytes.length, 0));
    expect([store.keep(1, VERSIONS[1]!), store.keep(2, VERSIONS[1]!)]).toEqual([false, false]);
    const loaded = await open(disk.crash()).load(rootsOf([0, 1]));
    expect(loaded.map((version) => [...version.entries()])).toEqual([0, 1].map((at) => [...VERSIONS[at]!.entries()]));
    expect(loaded[1]!.pagesBeyond(loaded[0])).toEqual(added);
  });

  it('reclaims the disk space of obsolete pages', async () => {
    const [tidy, ample] = [new MemoryFileSystem(), new MemoryFileSystem()];
    for (const store of [open(tidy), open(ample, 1 << 20)]) await work(store, []).then(() => store.close());
    expect(bytesOn(tidy)).toBeLessThan(bytesOn(ample) / 2);
  });

  it('can load every flushed tree version that is still in use, after a power loss during a flush or compaction', async () => {
    const disk = new MemoryFileSystem();
    const named: number[] = [];
    const losses: { left: MemoryFileSystem; named: number[] }[] = [];
    disk.fault = () => {
      const torn = disk.crash((unsynced) => (losses.length % 2 === 0 ? 0 : unsynced >> 1));
      // A file's deletion may reach the disk even before its directory is synced, so omit the files that were already
      // deleted.
      const left = torn.copy((path) => pathsOf(disk).includes(path));
      losses.push({ left, named: [...named] });
      return undefined;
    };
    await work(open(disk), named, 19);
    expect(disk.count('remove')).toBeGreaterThan(1);
    for (const { left, named: needed } of losses) {
      const store = open(left);
      expect(digestsOf(await store.load(rootsOf(needed)))).toEqual(digestsOf(needed.map((at) => VERSIONS[at]!)));
      await work(store, needed, (needed.at(-1) ?? 0) + 1);
      await store.close();
      await expect(open(left.crash()).load(rootsOf(needed))).resolves.toHaveLength(needed.length);
    }
  });

  it.each<Operation>(['create', 'syncFolder', 'write', 'sync', 'remove'])(
    'fails permanently, without data loss, if any "%s" file operation finds the disk full',
    async (failing) => {
      const whole = new MemoryFileSystem();
      await work(open(whole), [], 11);
      expect(whole.count(failing)).toBeGreaterThan(0);
      for (let nth = 1; nth <= whole.count(failing); nth++) {
        const disk = new MemoryFileSystem();
        disk.fault = (operation) =>
          operation === failing && disk.count(failing) === nth ? platformError('ENOSPC') : undefined;
        const [store, named]: [PageStore, number[]] = [open(disk), []];
        await expect(work(store, named)).rejects.toThrow(StorageFailure);
        await expect(store.close()).rejects.toThrow(/ENOSPC/);
        await expect(open(disk.crash()).load(rootsOf(named))).resolves.toHaveLength(named.length);
      }
    },
  );

  it('writes the remaining bytes after a partial disk write, but fails if a write makes no progress', async () => {
    const disk = new MemoryFileSystem();
    const store = open(disk);
    disk.fault = () => ({ bytesMax: 1000 });
    await work(store, [], 0);
    await expect(open(disk.crash()).load(rootsOf([0]))).resolves.toHaveLength(1);
    disk.fault = () => ({ bytesMax: 0 });
    await expect(work(store, [0], 1)).rejects.toThrow('no bytes were written');
  });

  it('flushes when it is closed', async () => {
    const disk = new MemoryFileSystem();
    const store = open(disk);
    store.keep(0, VERSIONS[0]!);
    await store.close();
    await expect(open(disk.crash()).load(rootsOf([0]))).resolves.toHaveLength(1);
  });

  it('keeps the old files if it is closed during compaction', async () => {
    const disk = new MemoryFileSystem();
    const store = open(disk);
    for (const [sequence, version] of VERSIONS.entries()) store.keep(sequence, version);
    await store.flush();
    const before = bytesOn(disk);
    store.dropBelow(29);
    await store.close();
    expect(bytesOn(disk)).toBe(before);
    await expect(open(disk).load(rootsOf([29]))).resolves.toHaveLength(1);
  });

  it('keeps the newest tree version even when told to delete all versions before a later checkpoint', async () => {
    const disk = new MemoryFileSystem();
    const store = open(disk);
    for (const [sequence, version] of VERSIONS.entries()) store.keep(sequence, version);
    await store.flush();
    store.dropBelow(100);
    await store.settle();
    expect(disk.count('remove')).toBe(1);
    await expect(open(disk).load(rootsOf([29]))).resolves.toHaveLength(1);
  });

  it('merges the small files left by many restarts', async () => {
    const disk = new MemoryFileSystem();
    for (let n = 1; n <= 70; n++) disk.put(`${FOLDER}/pages-${n}.log`, new Uint8Array(0));
    const store = open(disk, 1 << 20);
    await work(store, [], 3);
    expect(pathsOf(disk).length).toBeLessThanOrEqual(2);
  });

  it.each([0, 10, 36, 100, -1])(
    'reports corruption when loading a damaged page, unless another file has an intact copy (damaged byte offset: %i)',
    async (at) => {
      const disk = new MemoryFileSystem();
      await work(open(disk, 1 << 20), [], 0);
      const bytes = disk.contents(pathsOf(disk)[0]!);
      bytes[at < 0 ? bytes.length + at : at]! ^= 1;
      const load = () => open(disk).load(rootsOf([0]));
      await expect(load()).rejects.toThrow(StorageCorruption);
      await expect(load()).rejects.toThrow(/page [0-9a-f]{64} .*replace-node/);
      await work(open(disk, 1 << 20), [], 0);
      await expect(load()).resolves.toHaveLength(1);
      disk.put(pathsOf(disk)[1]!.replace('2.log', '3.log'), bytes);
      await expect(load()).resolves.toHaveLength(1);
    },
  );
});
