import { cpSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { portableHash } from '@concordat/protocol';
import type { DecisionRecord } from '@concordat/records';
import { DecisionStore, type DecisionStoreOptions } from './decision-store';
import { MemoryFileSystem, platformError } from '../testing/memory-file-system';
import { sketchDecision } from '../testing/decisions';
import { removeTemporaryFolders, temporaryFolder } from '../testing/temporary-folder';

// These tests run thousands of cases, so allow a long timeout for busy machines.
jest.setTimeout(120_000);

afterAll(removeTemporaryFolders);

const folder = temporaryFolder();
const open = (
  fileSystem: MemoryFileSystem,
  mustExist = false,
  onDamaged: DecisionStoreOptions['onDamaged'] = () => undefined,
): Promise<DecisionStore> =>
  DecisionStore.open({ folder, hash: portableHash, fileSystem, mustExist, segmentBytesMax: 1500, onDamaged });
const eighth = (n: number): DecisionRecord => sketchDecision(n, [{ firstNonce: n, outcomes: ['decided'] }]);
const path = (first: number): string => join(folder, `decisions-${String(first)}.log`);
const forgetIndex = (): void => rmSync(join(folder, 'index'), { recursive: true, force: true });
const keptIndex = join(temporaryFolder(), 'index');

/** Returns a disk with decisions 1 to 8, spread over several files. */
async function eightDecisions(settled: boolean): Promise<MemoryFileSystem> {
  forgetIndex();
  const disk = new MemoryFileSystem();
  const store = await open(disk);
  for (let n = 1; n <= 8; n++) store.append(eighth(n));
  if (settled) await store.settle();
  else disk.fault = (operation) => (operation === 'sync' ? platformError('EIO') : undefined);
  await store.close().catch(() => undefined);
  disk.fault = () => undefined;
  return disk.copy();
}

const files = (disk: MemoryFileSystem): number[] =>
  disk
    .list(folder)
    .map((name) => Number(/[0-9]+/.exec(name)?.[0]))
    .sort((a, b) => a - b);

describe('a damaged decision store', () => {
  it('truncates a torn record that was never durable', async () => {
    const disk = await eightDecisions(false);
    const newest = files(disk).at(-1)!;
    disk.put(path(newest), disk.contents(path(newest)).subarray(0, -1));
    const store = await open(disk);
    expect(store.lastSequence).toBe(7);
    store.append(sketchDecision(8));
    await store.close();
    const again = await open(disk.crash());
    expect(again.lastSequence).toBe(8);
    await again.close();
  });

  /** Expects each decision to be either intact or reported as missing, and returns the missing sequences. */
  async function missingIn(store: DecisionStore): Promise<number[]> {
    const missing: number[] = [];
    for (let n = 1; n <= 8; n++) {
      const record = await store.get(n);
      if (record !== undefined) expect(record).toEqual(eighth(n));
      else missing.push(n);
      if (record !== undefined) expect(await store.find('g:gateway', BigInt(n))).toMatchObject({ sequence: n });
      expect(store.lacks(n)).toBe(record === undefined && n <= store.lastSequence);
    }
    expect((await store.recent(8)).map(({ sequence }) => sequence)).toEqual(
      [8, 7, 6, 5, 4, 3, 2, 1].filter((n) => !missing.includes(n)),
    );
    expect(store.statistics.requests.decided).toBe(8 - missing.length);
    return missing;
  }

  /** Opens the store twice, and expects that the second open has nothing left to repair. */
  async function mended(
    disk: MemoryFileSystem,
    mustExist = false,
  ): Promise<[missing: number[], repairs: readonly string[]]> {
    const store = await open(disk, mustExist);
    const missing = await missingIn(store);
    await store.close();
    const again = await open(disk, mustExist);
    expect(again.repairs).toEqual([]);
    expect(await missingIn(again)).toEqual(missing);
    await again.close();
    return [missing, store.repairs];
  }

  it('reports its last decision as lost if that record is truncated although the index shows it had been flushed', async () => {
    const disk = await eightDecisions(true);
    const newest = files(disk).at(-1)!;
    disk.put(path(newest), disk.contents(path(newest)).subarray(0, -1));
    const [missing, repairs] = await mended(disk);
    expect(missing).toEqual([8]);
    expect(repairs).toEqual([expect.stringContaining(`${path(newest)} is corrupt`)]);
  });

  it.each([true, false])('opens and reports the loss if any one file is missing (index kept: %s)', async (kept) => {
    const whole = await eightDecisions(true);
    cpSync(join(folder, 'index'), keptIndex, { recursive: true });
    const numbers = files(whole);
    expect(numbers.length).toBeGreaterThan(2);
    for (const [i, number] of numbers.entries()) {
      forgetIndex();
      if (kept) cpSync(keptIndex, join(folder, 'index'), { recursive: true });
      const disk = whole.copy((name) => name !== path(number));
      const [missing, repairs] = await mended(disk);
      const end = numbers[i + 1] ?? 9;
      expect(missing).toEqual(Array.from({ length: end - number }, (_, n) => number + n));
      expect(repairs).toEqual([expect.stringContaining(`${path(number)} is corrupt at offset 0: the file is missing`)]);
    }
  });

  it('saves one backup of each damaged file, and reports its path', async () => {
    const disk = await eightDecisions(true);
    const second = path(files(disk)[1]!);
    const spoil = (): Uint8Array => {
      const bytes = disk.contents(second);
      bytes[bytes.length >> 1]! ^= 0x10;
      return bytes.slice();
    };
    const keptAs = async (name: string, damaged: Uint8Array): Promise<void> => {
      forgetIndex();
      const [, repairs] = await mended(disk);
      expect(repairs).toEqual([expect.stringMatching(new RegExp(`were saved unchanged as: ${name}$`))]);
      expect(Buffer.from(disk.contents(name)).equals(damaged)).toBe(true);
    };
    const first = spoil();
    await keptAs(`${second}.damaged`, first);
    // Simulate a crash before the repaired file was renamed.
    disk.put(second, first);
    await keptAs(`${second}.damaged`, first);
    disk.put(second, first.subarray(0, -30));
    await keptAs(`${second}.damaged-2`, first.subarray(0, -30));
    expect(disk.list(folder).filter((name) => name.includes('.damaged'))).toHaveLength(2);
    expect(Buffer.from(disk.contents(`${second}.damaged`)).equals(first)).toBe(true);
  });

  it('opens empty and reports data loss if all files of a previously used store are missing', async () => {
    await eightDecisions(true);
    forgetIndex();
    const store = await open(new MemoryFileSystem(), true);
    expect(store.lastSequence).toBe(0);
    expect(store.repairs).toEqual([expect.stringContaining('the file is missing')]);
    await store.close();
  });

  it('loses at most one decision if a corrupted byte is found at startup', async () => {
    const whole = await eightDecisions(true);
    const first = whole.contents(path(1));
    const inFirst = files(whole)[1]! - 1;
    for (let at = 0; at < first.length - 57; at += 23) {
      forgetIndex();
      const disk = whole.copy();
      disk.contents(path(1))[at]! ^= 0x10;
      const [missing, repairs] = await mended(disk);
      // The first 57 bytes are the file's header, so damage there loses no decision.
      expect(missing.length).toBe(at < 57 ? 0 : 1);
      for (const sequence of missing) expect(sequence).toBeLessThanOrEqual(inFirst);
      expect(repairs).toEqual([expect.stringContaining(path(1))]);
    }
  });

  it('detects a corrupted old decision on read, serves the others, and repairs the file at restart', async () => {
    const disk = await eightDecisions(true);
    const bytes = disk.contents(path(1));
    bytes[bytes.length >> 1]! ^= 1;
    const told: unknown[] = [];
    const store = await open(disk, false, (sequence, { path: file }) => told.push([sequence, file]));
    const missing: number[] = [];
    for (let n = 1; n <= 8; n++) if ((await store.get(n)) === undefined) missing.push(n);
    expect(told).toEqual([[missing[0], path(1)]]);
    expect(missing).toHaveLength(1);
    expect((await store.recent(8)).map(({ sequence }) => sequence)).toHaveLength(7);
    await store.close();
    const [lost, repairs] = await mended(disk);
    expect(lost).toEqual(missing);
    expect(repairs).toEqual([expect.stringContaining(`has lost decisions ${String(missing[0])} and`)]);
  });

  it('does not treat a decision appended during a running flush as durable', async () => {
    forgetIndex();
    const disk = new MemoryFileSystem();
    const store = await open(disk);
    disk.holdsSyncs = true;
    store.append(sketchDecision(1));
    const flush = store.flush();
    const second = disk.contents(path(1)).length;
    store.append(sketchDecision(2));
    disk.releaseSyncs();
    await flush;
    store.append(sketchDecision(3));
    expect(store.durableSequence).toBe(1);
    const survivor = disk.copy();
    survivor.contents(path(1))[second]! ^= 1;
    disk.holdsSyncs = false;
    await store.close();
    forgetIndex();
    const again = await open(survivor);
    expect(again.lastSequence).toBe(1);
    await again.close();
  });

  it('keeps flushed decisions after a crash at any step of file rotation', async () => {
    forgetIndex();
    const run = async (disk: MemoryFileSystem): Promise<number> => {
      const store = await open(disk);
      let flushed = 0;
      try {
        for (let n = 1; n <= 6; n++) {
          store.append(sketchDecision(n, [{ firstNonce: n, outcomes: ['decided'] }]));
          if (n % 3 !== 0) continue;
          await store.flush();
          flushed = n;
        }
      } catch {
        // Ignore the fault that this test injects.
      }
      await store.close().catch(() => undefined);
      return flushed;
    };
    const complete = new MemoryFileSystem();
    expect(await run(complete)).toBe(6);
    for (let fatal = 0; fatal < complete.operations.length; fatal++) {
      forgetIndex();
      const disk = new MemoryFileSystem();
      let left = fatal;
      disk.fault = () => (left-- <= 0 ? platformError('EIO') : undefined);
      const flushed = await run(disk).catch(() => 0);
      const store = await open(disk.crash());
      expect(store.lastSequence).toBeGreaterThanOrEqual(flushed);
      await store.close();
    }
  });
});
