import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { portableHash } from '@concordat/protocol';
import { DecisionStore, type DecisionStoreOptions } from './decision-store';
import { MemoryFileSystem, platformError } from '../testing/memory-file-system';
import { sketchDecision } from '../testing/decisions';
import { removeTemporaryFolders, temporaryFolder } from '../testing/temporary-folder';

// These tests use real disks and processes, so allow a long timeout for busy machines.
jest.setTimeout(120_000);

afterAll(removeTemporaryFolders);

const opened: DecisionStore[] = [];
afterEach(async () => {
  for (const store of opened.splice(0)) await store.close().catch(() => undefined);
});

let folder: string;
let disk: MemoryFileSystem;
beforeEach(() => {
  folder = temporaryFolder();
  disk = new MemoryFileSystem();
});

async function open(options: Partial<DecisionStoreOptions> = {}): Promise<DecisionStore> {
  const store = await DecisionStore.open({
    folder,
    hash: portableHash,
    fileSystem: disk,
    indexIntervalMs: 3_600_000,
    ...options,
  });
  opened.push(store);
  return store;
}

/** Stops a store as `kill -9` would: its in-memory data is lost, and its lock is released. */
async function die(store: DecisionStore): Promise<void> {
  disk.fault = (operation) => (operation === 'sync' ? platformError('EIO') : undefined);
  await store.close().catch(() => undefined);
  disk.fault = () => undefined;
}

const nonceOf = (sequence: number): bigint => BigInt(10 * sequence);
function append(store: DecisionStore, from: number, through = from): void {
  for (let at = from; at <= through; at++)
    store.append(sketchDecision(at, [{ firstNonce: Number(nonceOf(at)), outcomes: ['decided'] }]));
}
const sequencesOf = (records: readonly { readonly sequence: number }[]): number[] =>
  records.map(({ sequence }) => sequence);
const ALL = Number.MAX_SAFE_INTEGER;
const newest = async (store: DecisionStore, limit = 100, before?: number): Promise<number[]> =>
  sequencesOf(await store.recent(limit, before));
const WAYS = ['as it is', 'settled', 'closed', 'killed', 'killed after a flush', 'without its index'] as const;

/**
 * Stops the store in the way that `way` names, and returns the reopened store. For `as it is`, returns the same store
 * without stopping it.
 */
async function again(
  store: DecisionStore,
  way: (typeof WAYS)[number],
  options?: Partial<DecisionStoreOptions>,
): Promise<DecisionStore> {
  if (way === 'as it is') return store;
  if (way === 'settled') {
    await store.settle();
    return store;
  }
  if (way === 'killed after a flush') await store.flush();
  if (way === 'closed' || way === 'without its index') await store.close();
  else await die(store);
  if (way === 'without its index') rmSync(join(folder, 'index'), { recursive: true });
  return open(options);
}

describe('a range of sequence numbers marked as skipped in the on-disk decision log', () => {
  it.each(WAYS)('returns no decisions, and no error, when it is read (with the database %s)', async (way) => {
    let store = await open();
    append(store, 1, 3);
    store.appendGap({ from: 4, through: 9 });
    append(store, 10, 12);
    store = await again(store, way);
    expect(store.gaps).toEqual([{ from: 4, through: 9 }]);
    expect([store.lastSequence, store.oldestSequence]).toEqual([12, 10]);
    expect(sequencesOf(await store.read(1, 12, ALL))).toEqual([1, 2, 3]);
    expect(await store.read(4, 12, ALL)).toEqual([]);
    expect(await store.read(9, 12, ALL)).toEqual([]);
    expect(sequencesOf(await store.read(10, 12, ALL))).toEqual([10, 11, 12]);
    expect(await store.get(5)).toBeUndefined();
    expect([3, 4, 9, 10, 13].map((at) => store.lacks(at))).toEqual([false, true, true, false, false]);
    expect(await newest(store)).toEqual([12, 11, 10, 3, 2, 1]);
    expect(await newest(store, 4)).toEqual([12, 11, 10, 3]);
    expect(await newest(store, 2, 8)).toEqual([3, 2]);
    expect(await newest(store, 2, 11)).toEqual([10, 3]);
    expect(store.statistics.requests.decided).toBe(6);
    expect(await store.find('g:gateway', nonceOf(11))).toMatchObject({ sequence: 11 });
    expect(await store.find('g:gateway', nonceOf(5))).toBeUndefined();
    append(store, 13);
    expect(await newest(store, 2)).toEqual([13, 12]);
  });

  it.each(WAYS)(
    'can still receive its missing decisions if it is at the end of the log (with the database %s)',
    async (way) => {
      let store = await open();
      append(store, 1, 3);
      store.appendGap({ from: 4, through: 9 });
      store = await again(store, way);
      expect([store.lastSequence, store.oldestSequence]).toEqual([9, 10]);
      append(store, 4, 5);
      store = await again(store, way);
      expect(store.gaps).toEqual([]);
      expect([store.lastSequence, store.oldestSequence]).toEqual([5, 1]);
      expect(sequencesOf(await store.read(1, 12, ALL))).toEqual([1, 2, 3, 4, 5]);
      expect(store.statistics.requests.decided).toBe(5);
      expect(() => append(store, 10)).toThrow('cannot append block 10: the last stored sequence is 5');
    },
  );

  it.each(WAYS)(
    'can be extended while it is at the end of the log, and does not prevent later skips (with the database %s)',
    async (way) => {
      let store = await open();
      store.appendGap({ from: 1, through: 8 });
      store.appendGap({ from: 1, through: 16 });
      append(store, 17);
      store.appendGap({ from: 18, through: 32 });
      store = await again(store, way);
      append(store, 33);
      store = await again(store, way);
      expect(store.gaps).toEqual([
        { from: 1, through: 16 },
        { from: 18, through: 32 },
      ]);
      expect(store.oldestSequence).toBe(33);
      expect(await newest(store)).toEqual([33, 17]);
      expect(store.statistics.requests.decided).toBe(2);
    },
  );

  it('is rejected unless it starts directly after the last stored sequence number', async () => {
    const store = await open();
    append(store, 1, 3);
    expect(() => store.appendGap({ from: 3, through: 9 })).toThrow(
      'cannot append block 3: the last stored sequence is 3',
    );
    expect(() => store.appendGap({ from: 5, through: 9 })).toThrow(
      'cannot append block 5: the last stored sequence is 3',
    );
    expect(() => store.appendGap({ from: 4, through: 3 })).toThrow('before its start');
    store.appendGap({ from: 4, through: 9 });
    append(store, 10);
    expect(() => append(store, 4)).toThrow('cannot append block 4: the last stored sequence is 10');
    expect(() => store.appendGap({ from: 4, through: 12 })).toThrow(
      'cannot append block 4: the last stored sequence is 10',
    );
  });

  it('can lie at a file boundary', async () => {
    let store = await open({ segmentBytesMax: 200 });
    append(store, 1, 2);
    store.appendGap({ from: 3, through: 6 });
    append(store, 3);
    store.appendGap({ from: 4, through: 8 });
    append(store, 9, 10);
    await store.close();
    store = await open({ segmentBytesMax: 200 });
    expect(store.gaps).toEqual([{ from: 4, through: 8 }]);
    expect(await newest(store)).toEqual([10, 9, 3, 2, 1]);
  });
});

describe('truncating the decision log back to a gap in its sequence numbers', () => {
  const options = { segmentBytesMax: 200 };

  /**
   * Returns a store with a gap (a range of skipped sequences). After the gap, the store has decisions in several files,
   * a second gap, and a record that old files were deleted.
   */
  async function withMuchBehind(): Promise<DecisionStore> {
    const store = await open(options);
    append(store, 1, 5);
    store.appendGap({ from: 6, through: 9 });
    store.appendGap({ from: 6, through: 12 });
    append(store, 13);
    await store.dropBelow(4);
    store.appendGap({ from: 14, through: 20 });
    append(store, 21);
    return store;
  }

  async function expectReopened(store: DecisionStore): Promise<void> {
    expect(store.gaps).toEqual([{ from: 6, through: 12 }]);
    expect([store.lastSequence, store.durableSequence]).toEqual([12, 12]);
    expect(await newest(store)).toEqual([5, 4]);
    expect(store.statistics.requests.decided).toBe(5);
    expect(store.statistics.durations.count).toBe(5);
    expect([...store.statistics.decidedByView.values()]).toEqual([5]);
  }

  it.each(WAYS.filter((way) => way !== 'without its index'))(
    'discards the records after the gap, so that the missing decisions can be appended (store state: %s)',
    async (way) => {
      let store = await again(await withMuchBehind(), way, options);
      await store.reopenGap(6);
      await expectReopened(store);
      // Requests that were decided are still found.
      expect(await store.find('g:gateway', nonceOf(21))).toMatchObject({ sequence: 21 });
      store = await again(store, way, options);
      await expectReopened(store);
      append(store, 6, 14);
      store = await again(store, way, options);
      expect(store.gaps).toEqual([]);
      expect(sequencesOf(await store.read(4, 30, ALL))).toEqual([4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14]);
      expect(store.statistics.requests.decided).toBe(14);
    },
  );

  it.each(WAYS)(
    'lets one larger gap replace two adjacent gaps at the end of the log (store state: %s)',
    async (way) => {
      let store = await open();
      store.appendGap({ from: 1, through: 8 });
      store.appendGap({ from: 9, through: 16 });
      store = await again(store, way);
      await store.reopenGap(1);
      store.appendGap({ from: 1, through: 24 });
      append(store, 25);
      store = await again(store, way);
      expect(store.gaps).toEqual([{ from: 1, through: 24 }]);
      expect(await newest(store)).toEqual([25]);
      expect(store.statistics.requests.decided).toBe(1);
    },
  );

  it('allows appending from a sequence inside the gap', async () => {
    let store = await open(options);
    append(store, 1, 3);
    store.appendGap({ from: 4, through: 9 });
    append(store, 10, 12);
    await store.reopenGap(7);
    expect([store.gaps, store.lastSequence]).toEqual([[{ from: 4, through: 6 }], 6]);
    append(store, 7, 8);
    store = await again(store, 'closed', options);
    expect(await newest(store)).toEqual([8, 7, 3, 2, 1]);
  });

  it('does nothing if the given sequence number is not in a gap, or if nothing is stored after that gap', async () => {
    const store = await open();
    append(store, 1, 2);
    store.appendGap({ from: 3, through: 8 });
    append(store, 9);
    store.appendGap({ from: 10, through: 16 });
    await store.settle();
    const before = disk.operations.length;
    for (const sequence of [2, 9, 10, 17]) await store.reopenGap(sequence);
    expect(disk.operations.length).toBe(before);
    expect([store.gaps.length, store.lastSequence]).toEqual([2, 16]);
  });

  it.each([
    ['a process kill', (torn: MemoryFileSystem) => torn.copy()],
    ['a power loss', (torn: MemoryFileSystem) => torn.crash()],
  ])('can be repeated after %s at any disk operation', async (_, restart) => {
    for (let fatal = 0, isOver = false; !isOver; fatal++) {
      rmSync(join(folder, 'index'), { recursive: true, force: true });
      disk = new MemoryFileSystem();
      let store = await withMuchBehind();
      await store.settle();
      let left = fatal;
      disk.fault = () => (left-- <= 0 ? platformError('EIO') : undefined);
      isOver = await store.reopenGap(6).then(
        () => true,
        () => false,
      );
      disk.fault = () => platformError('EIO');
      await store.close().catch(() => undefined);
      disk = restart(disk);
      store = await open(options);
      await store.reopenGap(6);
      await expectReopened(store);
      append(store, 6, 7);
      await store.close();
      store = await open(options);
      expect(await newest(store)).toEqual([7, 6, 5, 4]);
      await store.close();
      if (isOver) expect(fatal).toBeGreaterThan(20);
    }
  });
});

describe('decision store retention', () => {
  it.each(WAYS)(
    'deletes the files below a sequence number, and keeps the later decisions (state of the store before the check: %s)',
    async (way) => {
      const options = { segmentBytesMax: 200 };
      let store = await open(options);
      append(store, 1, 9);
      await store.dropBelow(6);
      expect(disk.list(folder).filter((name) => name.startsWith('decisions-1.'))).toEqual([]);
      store = await again(store, way, options);
      expect([store.oldestSequence, store.lastSequence]).toEqual([6, 9]);
      expect(await store.get(5)).toBeUndefined();
      expect(store.lacks(5)).toBe(true);
      expect(await store.read(1, 9, ALL)).toEqual([]);
      expect(sequencesOf(await store.read(6, 9, ALL))).toEqual([6, 7, 8, 9]);
      expect(await newest(store)).toEqual([9, 8, 7, 6]);
      if (way !== 'without its index') {
        expect(store.statistics.requests.decided).toBe(9);
        expect(await store.find('g:gateway', nonceOf(2))).toMatchObject({ sequence: 2 });
      }
      append(store, 10);
      await store.dropBelow(100);
      // The newest file is never dropped.
      expect(await newest(store)).toEqual([10]);
    },
  );

  it('keeps old decisions that share a file with newer ones', async () => {
    const store = await open();
    append(store, 1, 9);
    await store.dropBelow(9);
    expect(store.oldestSequence).toBe(1);
  });

  it('completes an interrupted deletion at the next start', async () => {
    let store = await open({ segmentBytesMax: 200 });
    append(store, 1, 5);
    disk.fault = (operation) => (operation === 'remove' ? platformError('EIO') : undefined);
    await expect(store.dropBelow(4)).rejects.toThrow();
    disk.fault = () => undefined;
    await store.close().catch(() => undefined);
    store = await open({ segmentBytesMax: 200 });
    expect([store.oldestSequence, store.lastSequence]).toEqual([4, 5]);
    expect(
      disk
        .list(folder)
        .filter((name) => name.startsWith('decisions-'))
        .sort(),
    ).toEqual(['decisions-4.log', 'decisions-5.log']);
  });

  it('reports data loss at restart if a file that should have been kept is missing, and still serves the later decisions', async () => {
    const store = await open({ segmentBytesMax: 200 });
    append(store, 1, 5);
    await store.dropBelow(3);
    await store.close();
    disk.remove(join(folder, 'decisions-3.log'));
    const again = await open({ segmentBytesMax: 200 });
    expect(again.repairs).toEqual([expect.stringMatching(/decisions-3\.log.*has lost decisions 3 and/)]);
    expect(await newest(again)).toEqual([5, 4]);
    expect(again.gaps).toEqual([{ from: 3, through: 3 }]);
  });
});
