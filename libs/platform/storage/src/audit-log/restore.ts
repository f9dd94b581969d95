import { equalBytes, leafHash, utf8Bytes, toHex } from '@concordat/protocol';
import { AuditLogFiles, type AuditLogOptions } from './audit-log-files';
import { StagedLog, type WrittenLog } from './staged-log';

interface RestoreOptions extends Pick<AuditLogOptions, 'folder' | 'hash'> {
  /** Returns the MAC key. It is called only for a valid log, so it may create the key. */
  readonly readKey: () => Uint8Array;
}

/** The directory already contains a log that is not a prefix of the log being restored. */
export class OtherLog extends Error {
  override readonly name = 'OtherLog';
}

/** The bookmark that contains the log's root at the end of an import. */
const IMPORTED = 'imported';

/** Resolves with true if the log is exactly as an import left it, and `endImport` has not been called since. */
export const isImported = async (files: AuditLogFiles): Promise<boolean> =>
  (await files.bookmark(IMPORTED)) === toHex(files.chain.tree.root());

/** Records that the logger has continued from an import. A later rollback to this state then counts as damage. */
export const endImport = (files: AuditLogFiles): Promise<void> => files.setBookmark('', IMPORTED);

/**
 * Restores a log into a directory, so that the logger can continue from it. Returns the number of entries added. Any
 * existing log must be a prefix of the restored one, so an interrupted call can be repeated. Rejects with an OtherLog
 * if the directory contains a newer or different log, with the error of `log.items`, or like `AuditLogFiles.open`.
 */
export async function restoreAuditLog({ readKey, ...options }: RestoreOptions, log: WrittenLog): Promise<number> {
  const staged = await StagedLog.write(options.folder, log);
  try {
    const key = readKey();
    staged.installArchive();
    const files = await AuditLogFiles.open({ ...options, key });
    try {
      return await appendEntries(files, staged, options);
    } finally {
      await files.close();
    }
  } finally {
    staged.remove();
  }
}

async function appendEntries(
  files: AuditLogFiles,
  staged: StagedLog,
  { folder, hash }: Omit<RestoreOptions, 'readKey'>,
): Promise<number> {
  const { size: known, tree } = files.chain;
  if (known < staged.begin || known > staged.end)
    throw new OtherLog(
      `${folder} already contains a log with ${String(known)} entries, and the restored log is not a continuation of it`,
    );
  let index = staged.begin;
  for (const group of staged.takeEntries()) {
    for (const text of group) {
      if (index >= known) files.adopt(text);
      else if (index >= tree.base.size && !equalBytes(tree.leaf(index), leafHash(hash, utf8Bytes(text))))
        throw new OtherLog(`${folder} contains a different log: entry ${String(index)} differs`);
      index++;
    }
    await files.flush();
  }
  await files.setBookmark(toHex(tree.root()), IMPORTED);
  return index - known;
}
