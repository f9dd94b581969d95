import { RECORD_OVERHEAD_BYTES, type LogRecord } from '@concordat/records';
import { untilSynced } from '../file-system';
import { BufferFull } from '../errors';
import { MemoryFileSystem, platformError } from '../testing/memory-file-system';
import { VoteLog, type VoteLogOptions } from './vote-log';

const FOLDER = '/data';
const VOTES_1 = `${FOLDER}/votes-1.log`;

const record = (sequence: number, size = 3): LogRecord => ({
  kind: 1,
  sequence,
  payload: new Uint8Array(size).fill(sequence),
});
const open = (fileSystem: MemoryFileSystem, options: Partial<VoteLogOptions> = {}): Promise<VoteLog> =>
  VoteLog.open({ folder: FOLDER, fileSystem, ...options });
const sequences = (log: VoteLog): number[] => log.takeRecords().map(({ sequence }) => sequence);

async function appendAndSync(log: VoteLog, ...numbers: number[]): Promise<void> {
  for (const number of numbers) log.append(record(number));
  await untilSynced((done) => log.sync(done));
}

describe("a member's write-ahead log of votes (VoteLog)", () => {
  it('starts empty, and reports isNew only at the first start', async () => {
    const disk = new MemoryFileSystem();
    const log = await open(disk);
    expect([log.isNew, log.tornTail, log.replayedCount]).toEqual([true, false, 0]);
    const again = await open(disk.crash());
    expect([again.isNew, again.tornTail, again.takeRecords()]).toEqual([false, false, []]);
  });

  it('replays every synced record once, in order', async () => {
    const disk = new MemoryFileSystem();
    const log = await open(disk);
    await appendAndSync(log, 1, 2);
    await appendAndSync(log, 3);
    const again = await open(disk.crash());
    const records = again.takeRecords();
    expect(records.map(({ payload }) => [...payload])).toEqual([1, 2, 3].map((n) => [n, n, n]));
    expect(() => again.takeRecords()).toThrow(RangeError);
    await appendAndSync(again, 4);
    expect(sequences(await open(disk.crash()))).toEqual([1, 2, 3]);
  });

  it('appends after the existing records across restarts', async () => {
    let disk = new MemoryFileSystem();
    for (let n = 1; n <= 5; n++) {
      await appendAndSync(await open(disk), n);
      disk = disk.crash();
    }
    expect(sequences(await open(disk))).toEqual([1, 2, 3, 4, 5]);
  });

  it('does not make a record durable through an fsync that was already running when the record was appended', async () => {
    const disk = new MemoryFileSystem();
    const log = await open(disk);
    disk.holdsSyncs = true;
    log.append(record(1));
    const first = untilSynced((done) => log.sync(done));
    log.append(record(2));
    disk.releaseSyncs();
    await first;
    expect(sequences(await open(disk.crash()))).toEqual([1]);
  });

  it('skips the disk sync if all records are already durable', async () => {
    const disk = new MemoryFileSystem();
    const log = await open(disk);
    await appendAndSync(log, 1);
    const before = disk.operations.length;
    await untilSynced((done) => log.sync(done));
    expect(disk.operations).toHaveLength(before);
  });

  it('makes all records durable with syncNow, even while another sync is running', async () => {
    const disk = new MemoryFileSystem();
    const log = await open(disk);
    disk.holdsSyncs = true;
    log.append(record(1));
    const first = untilSynced((done) => log.sync(done));
    log.append(record(2));
    log.syncNow();
    expect(sequences(await open(disk.crash()))).toEqual([1, 2]);
    disk.releaseSyncs();
    await first;
    expect(sequences(await open(disk.crash()))).toEqual([1, 2]);
  });

  it('throws BufferFull at the limit of unsynced bytes', async () => {
    const disk = new MemoryFileSystem();
    const log = await open(disk, { pendingBytesMax: 2 * (RECORD_OVERHEAD_BYTES + 3) });
    log.append(record(1));
    log.append(record(2));
    expect(() => log.append(record(3, 0))).toThrow(BufferFull);
    await untilSynced((done) => log.sync(done));
    await appendAndSync(log, 3);
    expect(sequences(await open(disk.crash()))).toEqual([1, 2, 3]);
  });

  it('rejects an invalid record without affecting other records', async () => {
    const disk = new MemoryFileSystem();
    const log = await open(disk);
    log.append(record(1));
    expect(() => log.append({ ...record(1), kind: 256 })).toThrow(RangeError);
    expect(() => log.append({ ...record(1), sequence: -1 })).toThrow(RangeError);
    await untilSynced((done) => log.sync(done));
    expect(sequences(await open(disk.crash()))).toEqual([1]);
  });

  it('completes a short write', async () => {
    const disk = new MemoryFileSystem();
    const log = await open(disk);
    disk.fault = (operation) => (operation === 'write' ? { bytesMax: 7 } : undefined);
    await appendAndSync(log, 1, 2);
    expect(sequences(await open(disk.crash()))).toEqual([1, 2]);
  });

  describe('rotation', () => {
    it("writes the caller's initial records to a new file, and syncs them to disk before it returns", async () => {
      const disk = new MemoryFileSystem();
      const log = await open(disk, { segmentBytesMax: 200 });
      expect(log.isSegmentFull).toBe(false);
      await appendAndSync(log, 1, 2, 3, 4, 5, 6, 7);
      expect(log.isSegmentFull).toBe(true);
      log.append(record(8));
      log.rotate([record(7), record(8)]);
      expect([log.isSegmentFull, log.segmentCount]).toEqual([false, 2]);
      const again = await open(disk.crash());
      expect(sequences(again)).toEqual([1, 2, 3, 4, 5, 6, 7, 8, 7, 8]);
      expect([again.segmentCount, again.tornTail]).toEqual([2, false]);
    });

    it('lets a file whose initial records exceed the size limit double before it counts as full', async () => {
      const log = await open(new MemoryFileSystem(), { segmentBytesMax: 200 });
      log.rotate([record(1, 10_000)]);
      const fullAfter = [9_000, 2_000].map((bytes) => {
        log.append(record(2, bytes));
        log.syncNow();
        return log.isSegmentFull;
      });
      expect(fullAfter).toEqual([false, true]);
    });

    it('does not close a file while its sync is running', async () => {
      const disk = new MemoryFileSystem();
      const log = await open(disk);
      disk.holdsSyncs = true;
      log.append(record(1));
      const sync = untilSynced((done) => log.sync(done));
      log.rotate([record(1)]);
      disk.releaseSyncs();
      await sync;
      log.append(record(2));
      log.close();
      expect(sequences(await open(disk.crash()))).toEqual([1, 1, 2]);
    });

    it('lets the oldest files be deleted up to a given sequence number, but always keeps the newest file', async () => {
      const disk = new MemoryFileSystem();
      const log = await open(disk);
      await appendAndSync(log, 5);
      log.rotate([]);
      await appendAndSync(log, 9);
      await appendAndSync(log, 2);
      log.rotate([record(3)]);
      await appendAndSync(log, 4);
      log.rotate([]);
      expect([log.dropBelow(4), log.segmentCount]).toEqual([0, 4]);
      expect([log.dropBelow(5), log.segmentCount]).toEqual([1, 3]);
      expect(log.dropBelow(8)).toBe(0);
      expect(sequences(await open(disk.crash()))).toEqual([9, 2, 3, 4]);
      expect([log.dropBelow(99), log.segmentCount, log.dropBelow(99)]).toEqual([2, 1, 0]);
      await appendAndSync(log, 10);
      const again = await open(disk.crash());
      expect([sequences(again), again.segmentCount]).toEqual([[10], 1]);
      expect(again.dropBelow(99)).toBe(0);
    });

    it("restores each file's highest sequence after a restart", async () => {
      const disk = new MemoryFileSystem();
      const log = await open(disk);
      await appendAndSync(log, 5);
      log.rotate([record(4)]);
      await appendAndSync(log, 7);
      const again = await open(disk);
      again.rotate([record(8)]);
      await appendAndSync(again, 6);
      again.rotate([]);
      expect([4, 6, 7, 8].map((sequence) => again.dropBelow(sequence))).toEqual([0, 1, 1, 1]);
    });
  });

  describe.each([
    { name: 'a full disk', operation: 'write', code: 'ENOSPC' },
    { name: 'a failed write', operation: 'write', code: 'EIO' },
    { name: 'a failed fsync', operation: 'sync', code: 'EIO' },
  ] as const)('after $name', ({ operation, code }) => {
    const failure = { name: 'StorageFailure', path: VOTES_1, operation, cause: { code } };

    it('rejects all further writes, and does not retry', async () => {
      const disk = new MemoryFileSystem();
      const log = await open(disk);
      await appendAndSync(log, 1);
      disk.fault = (done) => (done === operation ? platformError(code) : undefined);
      log.append(record(2));
      await expect(untilSynced((done) => log.sync(done))).rejects.toMatchObject(failure);
      disk.fault = () => undefined;
      const done = disk.operations.length;
      for (const use of [
        () => log.append(record(3)),
        () => untilSynced((done) => log.sync(done)),
        () => log.syncNow(),
        () => log.rotate([]),
      ]) {
        await expect(Promise.resolve().then(use)).rejects.toMatchObject(failure);
      }
      log.close();
      expect(disk.operations).toHaveLength(done);
      expect(sequences(await open(disk.crash()))).toEqual([1]);
    });
  });

  it('discards a partial write caused by a full disk', async () => {
    const disk = new MemoryFileSystem();
    const log = await open(disk);
    await appendAndSync(log, 1);
    let writes = 0;
    disk.fault = (operation) => {
      if (operation !== 'write') return undefined;
      return writes++ === 0 ? { bytesMax: 70 } : platformError('ENOSPC');
    };
    log.append(record(2));
    await expect(untilSynced((done) => log.sync(done))).rejects.toMatchObject({
      name: 'StorageFailure',
      operation: 'write',
    });
    disk.fault = () => undefined;
    const again = await open(disk);
    expect([again.tornTail, sequences(again)]).toEqual([true, [1]]);
    await appendAndSync(again, 3);
    expect(sequences(await open(disk.crash()))).toEqual([1, 3]);
  });

  it('syncs records to disk at restart if their fsync failed before the restart', async () => {
    const disk = new MemoryFileSystem();
    const log = await open(disk);
    await appendAndSync(log, 1);
    disk.fault = (operation) => (operation === 'sync' ? platformError('EIO') : undefined);
    log.append(record(2));
    await expect(untilSynced((done) => log.sync(done))).rejects.toThrow('EIO');
    disk.fault = () => undefined;
    const restarted = await open(disk);
    expect(sequences(restarted)).toEqual([1, 2]);
    expect(sequences(await open(disk.crash()))).toEqual([1, 2]);
  });
});
