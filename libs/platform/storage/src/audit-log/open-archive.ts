import { existsSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { KeptEntry } from '@concordat/audit-log';
import { renameFile, syncFolder } from '@concordat/files';
import { canonicalJson } from '@concordat/protocol';
import { StorageCorruption } from '../errors';
import { intactRecords, type TableRecord } from '../level-table';
import { nodeFileSystem } from '../node-file-system';
import type { Inventory } from './inventory';
import { ARCHIVE, LogArchive, provenEntryIn } from './log-archive';
import { DAMAGED_FOLDER, type LogFolder } from './log-folder';
import { LogDamage } from './log-segment';

/** The subdirectory in which a new archive is built. */
const REBUILT = 'unfinished-archive';

/** An open archive, with the indexes of the entries that it has lost. */
interface OpenedArchive {
  readonly archive: LogArchive;
  readonly lost: readonly number[];
  /** Why the archive was rebuilt, if it was. */
  readonly rebuiltBecause?: string;
}

/**
 * Opens the archive. If it is damaged, or lacks a part of the inventory, builds a new one from its intact records, and
 * moves the old one to DAMAGED_FOLDER. Rejects with a LogDamage if that needs an inventory and there is none, or with a
 * FolderInUse or a StorageFailure.
 */
export async function openArchive(
  folder: LogFolder,
  inventory: Inventory | undefined,
  isPruned: boolean,
): Promise<OpenedArchive> {
  const { path, hash } = folder;
  const hasReceipts = inventory !== undefined && inventory.receipts.length > 0;
  // A crash has interrupted the exchange of the two archives.
  if (!existsSync(join(path, ARCHIVE)) && existsSync(join(path, REBUILT, ARCHIVE))) install(folder);
  let reason = 'it lacks entries or pruning receipts';
  try {
    const archive = await LogArchive.open(path, hash, !isPruned && !hasReceipts);
    if (inventory === undefined || hasAllOf(archive, inventory)) return { archive, lost: [] };
    await archive.close();
  } catch (error) {
    if (!(error instanceof StorageCorruption)) throw error;
    ({ reason } = error);
  }
  if (!hasReceipts) throw new LogDamage(join(path, ARCHIVE), 0, `${reason}, and the file inventory is lost too`);
  const lost = await rebuild(folder, inventory);
  setArchiveAside(folder);
  install(folder);
  return { archive: await LogArchive.open(path, hash), lost, rebuiltBecause: reason };
}

/** Moves the archive, if there is one, to DAMAGED_FOLDER. Throws a StorageFailure. */
export function setArchiveAside({ path, latch }: LogFolder): void {
  if (!existsSync(join(path, ARCHIVE))) return;
  const damaged = join(path, DAMAGED_FOLDER);
  let count = 1;
  while (existsSync(join(damaged, `${ARCHIVE}-${String(count)}`))) count++;
  latch.run(damaged, 'rename', () => {
    nodeFileSystem.createFolder(damaged);
    renameFile(join(path, ARCHIVE), join(damaged, `${ARCHIVE}-${String(count)}`));
    syncFolder(damaged);
  });
}

function install({ path, latch }: LogFolder): void {
  latch.run(path, 'rename', () => {
    renameFile(join(path, REBUILT, ARCHIVE), join(path, ARCHIVE));
    syncFolder(path);
    rmSync(join(path, REBUILT), { recursive: true });
  });
}

function hasAllOf(archive: LogArchive, { receipts, indexes }: Inventory): boolean {
  const own = archive.receipts;
  // The inventory is written after a pruning, and earlier releases do not write it.
  if ((own.at(-1)?.value.size ?? 0) > (receipts.at(-1)?.value.size ?? 0)) return true;
  const listed = new Set(archive.find(() => true, {}, Infinity).map(({ index }) => index));
  const recent = receipts.filter(({ value }) => value.size >= (own[0]?.value.size ?? 0));
  return canonicalJson(recent) === canonicalJson(own) && indexes.every((index) => listed.has(index));
}

/** Builds an archive from the intact blocks of the old one's tables. Returns the indexes that it could not find. */
async function rebuild({ path, hash, latch }: LogFolder, { receipts, indexes }: Inventory): Promise<number[]> {
  const old = join(path, ARCHIVE);
  const tables = latch.run(old, 'list', () => {
    rmSync(join(path, REBUILT), { recursive: true, force: true });
    nodeFileSystem.createFolder(join(path, REBUILT));
    return existsSync(old) ? readdirSync(old).filter((name) => /\.(ldb|sst)$/.test(name)) : [];
  });
  const missing = new Set(indexes);
  const others = new Map<string, TableRecord>();
  const archive = await LogArchive.open(join(path, REBUILT), hash);
  try {
    await archive.begin();
    for (const receipt of receipts) await archive.keep(receipt, []);
    for (const table of tables) {
      const entries: KeptEntry[] = [];
      for (const record of intactRecords(latch.run(old, 'read', () => readFileSync(join(old, table))))) {
        const name = Buffer.from(record.key).toString();
        const kept = name.startsWith('kept/') ? provenEntryIn(hash, receipts, record.value) : undefined;
        if (kept !== undefined && missing.delete(kept.index)) entries.push(kept);
        const isNewest = record.sequence > (others.get(name)?.sequence ?? 0) && record.sequence < 2 ** 53;
        if (/^(begun|bookmark(\/[a-z-]+)?)$/.test(name) && isNewest) others.set(name, record);
      }
      await archive.add(entries);
    }
    await archive.add(
      [],
      [...others.values()].flatMap(({ key, value }) => (value === undefined ? [] : [{ key, value }])),
    );
  } finally {
    await archive.close();
  }
  return [...missing];
}
