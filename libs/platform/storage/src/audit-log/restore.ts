import type { KeptEntry, PruningReceipt } from '@concordat/audit-log';
import type { Signed } from '@concordat/guards';
import { equalBytes, leafHash, utf8Bytes, toHex } from '@concordat/protocol';
import { AuditLogFiles, type AuditLogOptions } from './audit-log-files';
import { LogArchive } from './log-archive';

/** A copy of an audit log to restore from. */
export interface WrittenLog {
  /** The pruning receipts, oldest first. The last receipt determines the index of the first entry. */
  readonly receipts: readonly Signed<PruningReceipt>[];
  /** The texts of the entries. */
  readonly entries: readonly string[];
  /** The archived entries, each with a proof for one of the receipts. */
  readonly archive?: readonly KeptEntry[] | undefined;
}

/** The directory already contains a log that is not a prefix of the log being restored. */
export class OtherLog extends Error {
  override readonly name = 'OtherLog';
}

/** The number of entries per flush. */
const GROUP = 4_096;
/** The bookmark that contains the log's root at the end of an import. */
const IMPORTED = 'imported';

/** Resolves with true if the log is exactly as an import left it, and `endImport` has not been called since. */
export const isImported = async (files: AuditLogFiles): Promise<boolean> =>
  (await files.bookmark(IMPORTED)) === toHex(files.chain.tree.root());

/** Records that the logger has continued from an import. A later rollback to this state then counts as damage. */
export const endImport = (files: AuditLogFiles): Promise<void> => files.setBookmark('', IMPORTED);

/**
 * Restores a verified log into a directory, so that the logger can continue from it. Returns the number of entries
 * added. Any existing log must be a prefix of the restored one. Rejects with an OtherLog if the directory contains a
 * newer or different log, and otherwise like `AuditLogFiles.open`.
 */
export async function restoreAuditLog(options: AuditLogOptions, log: WrittenLog): Promise<number> {
  const { receipts, entries } = log;
  await restoreArchive(options.folder, log);
  const files = await AuditLogFiles.open(options);
  try {
    const { chain } = files;
    const begin = receipts.at(-1)?.value.size ?? 0;
    const known = chain.size - begin;
    if (known < 0 || known > entries.length)
      throw new OtherLog(
        `${options.folder} already contains a log with ${String(chain.size)} entries, and the restored log is not a continuation of it`,
      );
    const { tree } = chain;
    for (let at = Math.max(begin, tree.base.size); at < chain.size; at++)
      if (!equalBytes(tree.leaf(at), leafHash(options.hash, utf8Bytes(entries[at - begin] ?? ''))))
        throw new OtherLog(`${options.folder} contains a different log: entry ${String(at)} differs`);
    const added = entries.slice(known);
    for (const [at, text] of added.entries()) {
      files.adopt(text);
      if (at % GROUP === GROUP - 1) await files.flush();
    }
    await files.flush();
    await files.setBookmark(toHex(tree.root()), IMPORTED);
    return added.length;
  } finally {
    await files.close();
  }
}

/** Stores the receipts and archived entries if the directory has no log yet. An existing log keeps its own. */
async function restoreArchive(folder: string, { receipts, archive: entries = [] }: WrittenLog): Promise<void> {
  const archive = await LogArchive.open(folder);
  try {
    if (archive.isBegun) return;
    for (const receipt of receipts.slice(archive.receipts.length))
      await archive.keep(
        receipt,
        entries.filter(({ size }) => size === receipt.value.size),
      );
  } finally {
    await archive.close();
  }
}
