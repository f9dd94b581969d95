import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { type DamagedRange, isProvenBy, placeholderIn } from '@concordat/audit-log';
import { fromHex, equalBytes, leafHash, utf8Bytes } from '@concordat/protocol';
import { nodeFileSystem } from '../node-file-system';
import { AuditLogFiles, type AuditLogOptions } from './audit-log-files';
import { inventoryPath } from './inventory';
import { hasLogFiles, hasOtherKey, setFilesAside } from './load-segments';
import { ARCHIVE } from './log-archive';
import { LogFolder } from './log-folder';
import { LogDamage } from './log-segment';
import { setArchiveAside } from './open-archive';
import { StagedLog, type WrittenLog } from './staged-log';

interface RestoreOptions extends Pick<AuditLogOptions, 'folder' | 'hash'> {
  /** Returns the MAC key. It is called only for a valid log, so it may create the key. */
  readonly readKey: () => Uint8Array | Promise<Uint8Array>;
}

/** The directory already contains a log that is not a prefix of the log being restored, or that has another key. */
export class OtherLog extends Error {
  override readonly name = 'OtherLog';
}

/** The bookmark that contains the log's root at the end of an import. */
const IMPORTED = 'imported';

/** Resolves with true if the log is exactly as an import left it, and `endImport` has not been called since. */
export const isImported = async (files: AuditLogFiles): Promise<boolean> =>
  (await files.bookmark(IMPORTED)) === files.chain.tree.root().toHex();

/** Records that the logger has continued from an import. A later rollback to this state then counts as damage. */
export const endImport = (files: AuditLogFiles): Promise<void> => files.setBookmark('', IMPORTED);

/** Returns true if a directory has any part of a log. A logger creates the archive when it first starts. */
export const isLogFolder = (folder: string): boolean => hasLogFiles(folder) || existsSync(join(folder, ARCHIVE));

/** The result of an import. */
export interface Restored {
  /** The number of entries in the directory, including pruned and damaged ones. */
  readonly size: number;
  /** The number of entries that were appended. */
  readonly added: number;
  /** The ranges that were damaged before the import. */
  readonly found: readonly DamagedRange[];
  /** The ranges that remain damaged. Their loss is now accepted. */
  readonly damaged: readonly DamagedRange[];
  /** The damage at which the directory's log was cut, if any. */
  readonly cut?: string;
}

/**
 * Restores a log into a directory, so that the logger can continue from it. Without `log`, it only accepts what the
 * directory has lost. An intact existing log must be a prefix of the restored one, so an interrupted call can be
 * repeated. A damaged one may be longer. Rejects with an OtherLog if the directory contains a newer or different log,
 * with the error of `log.items`, or with a FolderInUse or a StorageFailure.
 */
export async function restoreAuditLog({ readKey, ...options }: RestoreOptions, log?: WrittenLog): Promise<Restored> {
  const staged = await StagedLog.write(options.folder, options.hash, log ?? { receipts: [], items: [] });
  try {
    const { files, cut, isNew } = await openForImport({ ...options, key: await readKey() }, staged);
    try {
      await files.verify();
      const found = files.damagedRanges;
      const known = files.chain.size;
      const mayBeLonger = log === undefined || found.length > 0 || cut !== undefined;
      if (known < staged.begin || (known > staged.end && !mayBeLonger))
        throw new OtherLog(
          `${options.folder} already contains a log with ${String(known)} entries, and the restored log is not a continuation of it`,
        );
      const damaged = log?.damaged ?? [];
      // A repeated import no longer finds a new log, so the export's ranges are stored first.
      if (isNew) await files.repair(new Map(), prunedOf(damaged, files));
      const supplied = await appendEntries(files, staged, options);
      const pruned = isNew ? prunedOf(damaged, files) : await restoreArchived(files, staged, damaged, options);
      await files.repair(supplied, pruned);
      await files.setBookmark(files.chain.tree.root().toHex(), IMPORTED);
      const { size } = files.chain;
      return { size, added: size - known, found, damaged: files.damagedRanges, ...(cut !== undefined && { cut }) };
    } finally {
      await files.close();
    }
  } finally {
    staged.remove();
  }
}

/** Opens the part of the directory's log whose hashes are known. If there is none, it installs the staged archive. */
async function openForImport(
  options: AuditLogOptions,
  staged: StagedLog,
): Promise<{ readonly files: AuditLogFiles; readonly isNew: boolean; readonly cut: string | undefined }> {
  const folder = new LogFolder(options.folder, nodeFileSystem, options.key, options.hash);
  const tryOpen = (mayCut: boolean): Promise<AuditLogFiles | LogDamage> =>
    AuditLogFiles.open({ ...options, mayCut }).catch((error: unknown) => {
      if (error instanceof LogDamage) return error;
      throw error;
    });
  // With the wrong key, every intact entry would count as lost.
  if (await hasOtherKey(folder))
    throw new OtherLog(`the key is not that of the log in ${folder.path}: pass the logger's LOG_KEY_FILE`);
  const intact = await tryOpen(false);
  const cut = intact instanceof LogDamage ? intact.message : undefined;
  const own = intact instanceof LogDamage ? await tryOpen(true) : intact;
  if (own instanceof LogDamage || (own.chain.size === 0 && cut !== undefined)) {
    if (own instanceof AuditLogFiles) await own.close();
    setArchiveAside(folder);
  } else if (own.chain.size > 0) return { files: own, isNew: false, cut };
  else await own.close();
  await setFilesAside(folder);
  folder.remove(inventoryPath(folder));
  staged.installArchive();
  return { files: await AuditLogFiles.open(options), isNew: true, cut };
}

/** Appends the entries that the log does not have yet, and returns the texts of its damaged entries. */
async function appendEntries(
  files: AuditLogFiles,
  staged: StagedLog,
  { folder, hash }: Omit<RestoreOptions, 'readKey'>,
): Promise<Map<number, string>> {
  const { size: known, tree } = files.chain;
  const supplied = new Map<number, string>();
  let index = staged.begin;
  for (const group of staged.takeEntries()) {
    for (const text of group) {
      const placeholder = placeholderIn(text);
      if (index >= known) files.adopt(placeholder ?? text);
      else if (index >= tree.base.size) {
        const leaf = placeholder === undefined ? leafHash(hash, utf8Bytes(text)) : fromHex(placeholder.damaged);
        if (!equalBytes(tree.leaf(index), leaf))
          throw new OtherLog(`${folder} contains a different log: entry ${String(index)} differs`);
        if (files.nextIntact(index) > index) supplied.set(index, text);
      }
      index++;
    }
    await files.flush();
  }
  return supplied;
}

/** Returns the parts of the ranges that precede the log's oldest file. */
function prunedOf(ranges: readonly DamagedRange[], { chain }: AuditLogFiles): DamagedRange[] {
  const oldest = chain.tree.base.size;
  return ranges.flatMap((range) =>
    range.from < oldest ? [{ ...range, through: Math.min(range.through, oldest - 1) }] : [],
  );
}

/**
 * Copies the export's archived entries into the damaged ranges before the oldest file, and returns the ranges that
 * remain. A range ends if the export has archived all of it without damage, with proofs for the log's own receipts.
 */
async function restoreArchived(
  files: AuditLogFiles,
  staged: StagedLog,
  damaged: readonly DamagedRange[],
  { hash }: Pick<RestoreOptions, 'hash'>,
): Promise<DamagedRange[]> {
  const { archive } = files;
  const ranges = prunedOf(files.damagedRanges, files);
  const isComplete = ({ from, through }: DamagedRange): boolean =>
    through < staged.begin && !damaged.some((other) => other.from <= through && from <= other.through);
  const complete = ranges.filter(isComplete);
  const restored = new Set<number>();
  for await (const page of staged.archived(complete)) {
    if (!page.every((kept) => isProvenBy(hash, archive.receipts, kept))) return ranges;
    await archive.add(page);
    for (const { index } of page) restored.add(index);
  }
  // An export from which an end of the range was removed does not end it.
  return ranges.filter(({ from, through }) => !restored.has(from) || !restored.has(through));
}
