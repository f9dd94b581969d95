import { createHash } from 'node:crypto';
import { join } from 'node:path';
import { PageTree, type Version } from '@concordat/page-tree';
import { asciiBytes, memberIndex, NULL_DIGEST, sequence, Writer, type Hash } from '@concordat/protocol';
import { encodeDurableRecord, type LogRecord } from '@concordat/records';
import { DataFolder } from '../data-folder';
import { FolderInUse } from '../errors';
import { MemoryFileSystem, platformError } from '../testing/memory-file-system';
import { removeTemporaryFolders, temporaryFolder } from '../testing/temporary-folder';
import { VoteLog } from '../vote-log/vote-log';
import { storedBytes } from './page-files';
import { PageStore } from './page-store';
import { prunePages } from './prune-pages';

const KEYS = 40;
const hash: Hash = (...parts) => parts.reduce((state, part) => state.update(part), createHash('sha256')).digest();
const folder = temporaryFolder();
const fileNumbered = (number: number): string => join(folder, `pages-${number}.log`);
const keyOf = (key: number): Uint8Array => asciiBytes(`key${key}`);
const sizeOf = (version: Version): number => storedBytes(version.pagesBeyond());

let disk: MemoryFileSystem;
let tree: PageTree;
let store: PageStore;
let last: number;

const open = (fileSystem = disk): PageStore => new PageStore({ folder, hash, fileSystem, fileBytesMax: 8000 });
const put = (key: number): void => tree.put(keyOf(key), new Uint8Array(2100).fill(last));
const load = (fileSystem: MemoryFileSystem, version = tree.commit()): Promise<Version[]> =>
  open(fileSystem).load([{ sequence: last, pages: version.digest }]);

async function flush(): Promise<Version> {
  store.keep(++last, tree.commit());
  await store.flush();
  return tree.commit();
}

async function checkpoint(): Promise<void> {
  await flush();
  store.dropBelow(last);
  await store.settle();
}

beforeEach(async () => {
  disk = new MemoryFileSystem();
  tree = new PageTree(hash);
  store = open();
  last = 0;
  for (let key = 0; key < KEYS; key++) put(key);
  await flush();
});
afterAll(removeTemporaryFolders);

describe('the compaction of pages', () => {
  it('keeps up with overwrites on a disk that has no room for a second copy of the state', async () => {
    disk.sizeBytes = 1.35 * disk.usedBytes;
    for (let round = 0; round < KEYS; round++) {
      put((round * 7) % KEYS);
      await checkpoint();
    }
    await expect(load(disk.crash())).resolves.toHaveLength(1);
  });

  it('frees the pages of deleted keys without a further write', async () => {
    for (let key = 1; key < KEYS; key++) tree.delete(keyOf(key));
    await checkpoint();
    expect(store.liveBytes).toBe(sizeOf(tree.commit()));
    expect(disk.usedBytes).toBeLessThan(2 * store.liveBytes);
  });

  it('frees a smaller amount only on request', async () => {
    for (let key = 0; key < KEYS; key += 4) put(key);
    await checkpoint();
    expect(disk.usedBytes).toBeGreaterThan(1.2 * store.liveBytes);
    store.reclaim();
    await store.settle();
    expect(disk.usedBytes).toBe(store.liveBytes);
  });

  it('loses no page if the power fails at any step, and finishes after the restart', async () => {
    for (let key = 0; key < KEYS; key += 2) put(key);
    await flush();
    disk.sizeBytes = disk.usedBytes + 10_000;
    const crashes: MemoryFileSystem[] = [];
    disk.fault = (operation) => {
      if (!['open', 'read'].includes(operation)) crashes.push(disk.crash((unsynced) => unsynced >> 1));
      return undefined;
    };
    await checkpoint();
    expect(disk.count('truncate')).toBeGreaterThan(2);
    for (const left of crashes) {
      left.sizeBytes = left.usedBytes + 6000;
      await expect(load(left)).resolves.toHaveLength(1);
      expect(left.usedBytes).toBeLessThan(1.125 * store.liveBytes);
    }
  });

  it('deletes an aborted copy at the start, on a full disk', async () => {
    disk.put(fileNumbered(2), disk.contents(fileNumbered(1)).slice(0, 50_000));
    disk.sizeBytes = disk.usedBytes;
    await load(disk);
    expect(disk.freeBytes()).toBe(50_000);
  });

  it('makes the oldest copy of a page durable before it deletes a newer copy', async () => {
    const bytes = disk.contents(fileNumbered(1));
    disk = new MemoryFileSystem();
    store = open();
    disk.fault = (operation) => (operation === 'sync' ? platformError('EIO') : undefined);
    await expect(flush()).rejects.toThrow('EIO');
    disk.fault = () => undefined;
    disk.put(fileNumbered(2), bytes);
    disk.sizeBytes = disk.usedBytes;
    await load(disk);
    expect(disk.usedBytes).toBe(bytes.length);
    await expect(load(disk.crash())).resolves.toHaveLength(1);
  });

  it('restores from memory the pages that the disk has damaged', async () => {
    disk.contents(fileNumbered(1)).fill(7, 20_000, 60_000);
    for (let key = 0; key < KEYS; key += 4) put(key);
    await checkpoint();
    store.reclaim();
    await store.settle();
    await expect(load(disk)).resolves.toHaveLength(1);
  });
});

describe('pruning the pages of a stopped member', () => {
  /** A state of the layout `paged`, with an empty header. */
  const state = (at: number, { digest }: Version): LogRecord =>
    encodeDurableRecord({
      kind: 'state',
      sequence: sequence(at),
      state: new Writer().u8(6).raw(new Uint8Array(96)).digest(digest).u64(0).bytes(),
    });
  const stable = (at: number): LogRecord => {
    const content = { stateDigest: NULL_DIGEST, boundary: sequence(0), nextTableHash: NULL_DIGEST };
    const signatures = [{ sender: memberIndex(0), signature: new Uint8Array(64) }];
    return encodeDurableRecord({ kind: 'stable', certificate: { sequence: sequence(at), content, signatures } });
  };
  const prune = (dryRun = false): Promise<number> => prunePages(folder, hash, { fileSystem: disk, dryRun });
  let versions: Version[];

  // Three versions without common pages, and an aborted copy. The log does not show that the last version is durable.
  beforeEach(async () => {
    versions = [tree.commit()];
    while (versions.length < 3) {
      for (let key = 0; key < KEYS; key++) put(key);
      versions.push(await flush());
    }
    disk.put(fileNumbered(4), disk.contents(fileNumbered(3)).slice(0, 50_000));
    const log = await VoteLog.open({ folder, fileSystem: disk });
    for (const [index, version] of versions.entries()) {
      log.append(state(index + 1, version));
      log.append(stable(index + 1));
      log.syncNow();
    }
    log.close();
  });

  it('frees old versions and aborted copies on a full disk, and keeps every version that a restart may need', async () => {
    disk.fault = (operation) => (['write', 'create'].includes(operation) ? platformError('ENOSPC') : undefined);
    const before = disk.usedBytes;
    const unused = sizeOf(versions[0]!) + 50_000;
    expect([await prune(true), disk.usedBytes]).toEqual([unused, before]);
    expect([await prune(), disk.usedBytes]).toEqual([unused, before - unused]);
    for (const version of versions.slice(1)) await expect(load(disk, version)).resolves.toHaveLength(1);
  });

  it('keeps the newer copy of a damaged page', async () => {
    disk.contents(fileNumbered(3))[100]! ^= 1;
    expect(await prune()).toBeGreaterThan(0);
    await expect(load(disk)).resolves.toHaveLength(1);
  });

  it('deletes nothing if the newest version is incomplete', async () => {
    disk.remove(fileNumbered(3));
    const before = disk.usedBytes;
    expect([await prune(), disk.usedBytes]).toEqual([0, before]);
  });

  it('refuses while the member runs', async () => {
    const running = await DataFolder.open(temporaryFolder(), { hash });
    await expect(prunePages(running.folder, hash).finally(() => running.close())).rejects.toThrow(FolderInUse);
  });
});
