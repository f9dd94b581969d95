import { existsSync, readdirSync, rmSync } from 'node:fs';
import { open as openFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { systemCode } from '@concordat/files';
import type * as Binding from 'classic-level';
import { asFailure, FolderInUse, StorageCorruption, StorageFailure } from './errors';
import { inspectLevel, type LevelFiles } from './level-files';

/** A LevelDB with byte arrays as keys and values. */
export type Level = Binding.ClassicLevel<Uint8Array, Uint8Array>;

/** An open database, and any damage that was found in its files. */
export interface OpenedLevel extends LevelFiles {
  readonly level: Level;
}

/** Returns true if the error is LevelDB's report of corruption. */
export const isLevelDamage = (error: unknown): boolean => systemCode(error) === 'LEVEL_CORRUPTION';

/**
 * Loads LevelDB's native binding. Loading on first use lets a platform without a native build run every command that
 * stores nothing. Throws an Error that names the module and the platform.
 */
export function loadLevelBinding(): typeof Binding {
  try {
    return createRequire(__filename)('classic-level') as typeof Binding;
  } catch (cause) {
    const platform = `${process.platform}-${process.arch}`;
    const advice = 'reinstall Concordat on this machine, or use a supported platform';
    throw new Error(`storage needs the native module classic-level, which does not load on ${platform}: ${advice}`, {
      cause,
    });
  }
}

/**
 * Flushes the drive's write cache on macOS, where LevelDB's fsync does not flush it. The fsync of Node.js uses
 * F_FULLFSYNC, which also persists everything that was synced earlier on the same device (fcntl(2)). This function
 * syncs the directory instead of a file, because LevelDB may replace any of its files.
 */
async function flushDriveCache({ location }: Level): Promise<void> {
  if (process.platform !== 'darwin') return;
  const directory = await openFile(location, 'r');
  await directory.sync().finally(() => directory.close());
}

/** Runs a write with the options that make it durable, and resolves once it would survive a power loss. */
export async function writeDurably(level: Level, write: (options: { sync: true }) => Promise<void>): Promise<void> {
  await write({ sync: true });
  await flushDriveCache(level);
}

async function open(location: string, cacheBytes: number, dataFolder: string): Promise<Level> {
  const { ClassicLevel } = loadLevelBinding();
  const level: Level = new ClassicLevel(location, {
    keyEncoding: 'view',
    valueEncoding: 'view',
    cacheSize: cacheBytes,
    writeBufferSize: cacheBytes,
    // Each open table keeps its index in memory. With the default of 1000, memory use would grow with the history.
    maxOpenFiles: 128,
  });
  try {
    await level.open();
    // Opening moves the previous run's writes into a new table and deletes their log, so the table must be durable.
    await flushDriveCache(level);
    return level;
  } catch (error) {
    await level.close();
    const cause = error instanceof Error && error.cause !== undefined ? error.cause : error;
    if (systemCode(cause) === 'LEVEL_LOCKED') throw new FolderInUse(dataFolder, cause);
    if (isLevelDamage(cause)) throw new StorageCorruption(location, 0, (cause as Error).message);
    throw new StorageFailure(location, 'index', cause);
  }
}

/**
 * Opens or creates a LevelDB. LevelDB holds a kernel lock on its file LOCK, which is released when the process ends for
 * any reason. POSIX also releases the lock when any descriptor of that file is closed, so other code must never open
 * LOCK.
 *
 * Rejects with a FolderInUse that names `dataFolder` if this or another process already has the database open, with a
 * StorageCorruption if the database is damaged, or with a StorageFailure.
 */
export async function openLevel(location: string, cacheBytes: number, dataFolder: string): Promise<Level> {
  // Load the binding first, so that a missing binding is not reported as damage.
  loadLevelBinding();
  const { damage } = await inspectLevel(location);
  const asDamage = (error: unknown): unknown =>
    damage === undefined || error instanceof FolderInUse ? error : new StorageCorruption(location, 0, damage);
  // Try to open the database even if the inspection found damage. Another process may have the database open, and files
  // that change during the inspection can look damaged. In that case, opening fails with a FolderInUse, which is the
  // correct error.
  const level = await open(location, cacheBytes, dataFolder).catch((error: unknown) => {
    throw asDamage(error);
  });
  if (damage === undefined) return level;
  await level.close();
  throw new StorageCorruption(location, 0, damage);
}

/**
 * Like `openLevel`, but leaves a damaged database unopened, so that its records can be salvaged. LevelDB would drop
 * damaged log records, and delete the tables that a damaged manifest no longer lists.
 */
export async function openIntactLevel(location: string, cacheBytes: number, dataFolder: string): Promise<Level> {
  loadLevelBinding();
  const { damage } = await inspectLevel(location);
  if (damage === undefined) return open(location, cacheBytes, dataFolder);
  await assertNotInUse(location, dataFolder);
  throw new StorageCorruption(location, 0, damage);
}

/**
 * Like `openLevel`, for data that can be rebuilt. Empties the database if it is damaged or if `isStale` is true, and
 * reports the reason in `damage`. Rejects with a FolderInUse or a StorageFailure.
 */
export async function openOrRecreateLevel(
  location: string,
  cacheBytes: number,
  dataFolder: string,
  isStale = false,
): Promise<OpenedLevel> {
  // Load the native binding first. Without the binding, this process cannot take the database's lock, and it must not
  // empty the database without that lock.
  loadLevelBinding();
  const found = await inspectLevel(location);
  const files = isStale ? { damage: 'the database refers to damaged data', isTorn: true } : found;
  try {
    const level = await open(location, cacheBytes, dataFolder);
    if (files.damage === undefined) return { ...files, level };
    await level.close();
  } catch (error) {
    if (error instanceof FolderInUse) throw error;
    if (!(error instanceof StorageCorruption) && files.damage === undefined) throw error;
  }
  empty(location);
  const damage = files.damage ?? 'LevelDB cannot open the database';
  return { damage, isTorn: true, level: await open(location, cacheBytes, dataFolder) };
}

/**
 * Rejects with a FolderInUse if a process has the database open. Needs no free space, and does not change the data:
 * with these options, LevelDB takes its lock and then always fails, before it replays its log.
 */
export async function assertNotInUse(location: string, dataFolder: string): Promise<void> {
  if (!existsSync(join(location, 'LOCK'))) return;
  const { ClassicLevel } = loadLevelBinding();
  const level = new ClassicLevel(location, { createIfMissing: false, errorIfExists: true });
  await level.open().catch((error: unknown) => {
    const { cause } = error as Error;
    if (systemCode(cause) === 'LEVEL_LOCKED') throw new FolderInUse(dataFolder, cause);
  });
}

/**
 * Deletes all files of a database except LOCK. If LOCK were deleted and recreated, two processes could each lock a
 * different file, and both would use the database.
 */
function empty(location: string): void {
  try {
    for (const name of readdirSync(location)) if (name !== 'LOCK') rmSync(join(location, name), { recursive: true });
  } catch (error) {
    throw asFailure(location, 'remove', error);
  }
}
