import { createHash } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  validateAgainstHeads,
  isIncluded,
  readEntry,
  verifyLog,
  type LogEntry,
  type LogEvent,
} from '@concordat/audit-log';
import { digest, type Hash } from '@concordat/protocol';
import { platformError, MemoryFileSystem } from '../testing/memory-file-system';
import { removeTemporaryFolders, temporaryFolder } from '../testing/temporary-folder';
import { AuditLogFiles, type Retention } from './audit-log-files';
import { LogDamage } from './log-segment';

afterAll(removeTemporaryFolders);

const hash: Hash = (...parts) => {
  const sum = createHash('sha256');
  for (const part of parts) sum.update(part);
  return new Uint8Array(sum.digest());
};
const event = (sequence: number): LogEvent => ({ kind: 'gap', from: sequence, through: sequence });
const key = { publicKey: new Uint8Array(32), sign: (bytes: Uint8Array) => hash(bytes) };

/** An audit log on a simulated disk, which can lose power and be tampered with. */
class Bench {
  readonly folder = temporaryFolder();
  disk = new MemoryFileSystem();
  log!: AuditLogFiles;

  constructor(private readonly segmentBytesMax = 1_500) {}

  async open(): Promise<AuditLogFiles> {
    const key = new Uint8Array(32).fill(7);
    const { folder, segmentBytesMax, disk: fileSystem } = this;
    this.log = await AuditLogFiles.open({ folder, hash, key, segmentBytesMax, fileSystem });
    return this.log;
  }

  /** Writes entries in groups of three, and flushes after each group. */
  async write(count: number): Promise<this> {
    for (let at = 0; at < count; at++) {
      const { size } = this.log.chain;
      this.log.append(event(size + 1), size, size % 4 === 0);
      if (at % 3 === 2) await this.log.flush();
    }
    await this.log.flush();
    return this;
  }

  /** Simulates a restart of the process with the contents of `disk`. */
  async restart(disk: MemoryFileSystem): Promise<AuditLogFiles> {
    await this.log.archive.close();
    this.disk = disk;
    return this.open();
  }

  get files(): string[] {
    return this.disk
      .list(this.folder)
      .filter((name) => name.startsWith('entries-'))
      .map((name) => `${this.folder}/${name}`);
  }

  async texts(): Promise<string[]> {
    const all: string[] = [];
    for (
      let at = this.log.chain.tree.base.size;
      at < this.log.durableSize;
      at = this.log.chain.tree.base.size + all.length
    )
      all.push(...(await this.log.read(at, 1_000)));
    return all;
  }
}

const begun = async (count = 0): Promise<Bench> => {
  const bench = new Bench();
  await bench.open();
  return bench.write(count);
};
let bench: Bench;
afterEach(() => bench.log.archive.close());

it('flushed audit log entries survive a power loss with a torn write', async () => {
  bench = await begun(20);
  const { chain } = bench.log;
  const root = chain.tree.root().toHex();
  for (const arrived of [0, 1, 150, 400]) {
    const size = bench.log.durableSize;
    bench.disk.holdsSyncs = true;
    for (const more of [1, 2, 3]) bench.log.append(event(size + more), 0, false);
    void bench.log.flush().catch(() => undefined);
    const log = await bench.restart(bench.disk.crash((unsynced) => Math.min(arrived, unsynced)));
    expect(log.durableSize).toBeGreaterThanOrEqual(size);
    expect(log.durableSize).toBeLessThan(size + 3);
    expect(log.chain.tree.root(20).toHex()).toBe(root);
    await bench.write(2);
    expect(verifyLog(hash, await bench.texts(), [{ size: 20, root }])).toMatchObject({ holds: true });
  }
});

it('flushes all buffered audit log entries with one fsync', async () => {
  bench = await begun();
  const before = bench.disk.count('sync');
  for (let at = 0; at < 500; at++) bench.log.append(event(at + 1), at, false);
  await Promise.all([bench.log.flush(), bench.log.flush()]);
  expect([bench.log.durableSize, bench.disk.count('sync') - before]).toEqual([500, 1]);
});

it('the audit log rejects further appends after a failed fsync', async () => {
  bench = await begun(3);
  bench.disk.fault = (operation) => (operation === 'sync' ? platformError('EIO') : undefined);
  bench.log.append(event(4), 0, false);
  await expect(bench.log.flush()).rejects.toThrow('EIO');
  expect(() => bench.log.append(event(5), 0, false)).toThrow('EIO');
});

describe('audit log damage detection', () => {
  it.each([
    ['one file', (path: string) => !path.endsWith('-1.log')],
    ['all files', () => false],
  ])('refuses to open the log after the deletion of %s with the hashes', async (_, keep) => {
    bench = await begun(20);
    await expect(bench.restart(bench.disk.copy(keep))).rejects.toBeInstanceOf(LogDamage);
  });

  it.each([
    ['is tolerated if no entries were pruned', false],
    ['prevents opening a pruned log that has no inventory', true],
  ])('damage to the archive database, which pruning writes to, %s', async (_, isPruned) => {
    bench = await begun(20);
    const before = await bench.texts();
    if (isPruned)
      await bench.log.prune(
        { before: 12, criticalBefore: 0, bytesMax: 1 << 20, witnessed: 20 },
        { swarmId: digest('a'.repeat(64)), log: 'logger', signer: key, now: 99 },
      );
    await bench.log.archive.close();
    writeFileSync(join(bench.folder, 'archive', 'CURRENT'), 'MANIFEST-999999\n');
    bench.disk = bench.disk.copy((path) => !path.endsWith('inventory'));
    const again = bench.open();
    if (isPruned) await expect(again).rejects.toBeInstanceOf(LogDamage);
    else {
      await again;
      expect(await bench.texts()).toEqual(before);
    }
  });

  it('detects a removed last entry by comparison with a previously known log size and Merkle root', async () => {
    bench = await begun(20);
    const head = { size: 20, root: bench.log.chain.tree.root().toHex() };
    const last = bench.files.at(-1)!;
    const left = bench.disk.copy((path) => !path.includes('hashes-'));
    left.put(last, left.contents(last).subarray(0, left.contents(last).lastIndexOf(10, -2) + 1));
    const log = await bench.restart(left);
    expect(validateAgainstHeads(log.chain, [head])).toMatchObject({
      reason: expect.stringMatching(/^the log ends here/) as string,
    });
  });
});

describe('audit log pruning', () => {
  const retention: Retention = { before: 12, criticalBefore: 0, bytesMax: 1 << 20, witnessed: 20 };
  const signer = { swarmId: digest('a'.repeat(64)), log: 'logger', signer: key, now: 99 };

  it('leaves the Merkle root unchanged, and archives the removed entries that are marked critical, with proofs of their inclusion', async () => {
    bench = await begun(20);
    const root = bench.log.chain.tree.root().toHex();
    const receipt = await bench.log.prune(retention, signer);
    const size = receipt!.value.size;
    expect(size).toBeGreaterThan(4);
    expect(size).toBeLessThanOrEqual(12);
    const kept = await bench.log.archive.kept(0, 100);
    expect(kept.map(({ index }) => index)).toEqual([0, 4, 8].filter((at) => at < size));
    expect(kept.every((entry) => entry.root === receipt!.value.root && isIncluded(hash, entry))).toBe(true);
    const log = await bench.restart(bench.disk.crash());
    expect([log.chain.tree.base.size, log.chain.tree.root().toHex()]).toEqual([size, root]);
    await log.verify();
    expect(log.damagedRanges).toEqual([]);
    await bench.write(5);
    expect((await bench.texts()).map((text) => (readEntry(text) as LogEntry).index)[0]).toBe(size);
  });

  it('removes only entries that the cluster has confirmed, and only if they are old or the log is too large', async () => {
    bench = await begun(20);
    expect(await bench.log.prune({ ...retention, witnessed: 2 }, signer)).toBeUndefined();
    expect(await bench.log.prune({ ...retention, before: 0 }, signer)).toBeUndefined();
    const receipt = await bench.log.prune({ ...retention, before: 0, bytesMax: 2_000 }, signer);
    expect(receipt?.value.size).toBeGreaterThan(4);
    expect(bench.log.bytes).toBeLessThan(4_000);
  });

  it('does not make a concurrent verification report damage', async () => {
    bench = await begun(40);
    const { disk, log } = bench;
    const open = disk.open.bind(disk);
    let go = (): void => undefined;
    const dropped = new Promise<void>((resolve) => (go = resolve));
    jest.spyOn(disk, 'open').mockImplementationOnce((path) => {
      const file = open(path);
      return { ...file, read: (length, offset) => dropped.then(() => file.read(length, offset)) };
    });
    const verifying = log.verify();
    await log.prune({ ...retention, before: 24, witnessed: 40 }, signer);
    go();
    await verifying;
    expect(log.damagedRanges).toEqual([]);
  });

  it('stays in effect after a power loss that left the pruned files on disk', async () => {
    bench = await begun(20);
    const disk = bench.disk.copy();
    const receipt = await bench.log.prune(retention, signer);
    const kept = bench.disk.list(bench.folder);
    expect(disk.list(bench.folder).length).toBeGreaterThan(kept.length);
    const log = await bench.restart(disk);
    expect([log.chain.tree.base.size, log.durableSize]).toEqual([receipt?.value.size, 20]);
    expect(disk.list(bench.folder)).toEqual(kept);
  });
});
