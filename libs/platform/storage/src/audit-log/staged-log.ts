import { existsSync, readFileSync, rmdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { KeptEntry, PruningReceipt } from '@concordat/audit-log';
import { renameFile, syncFolder } from '@concordat/files';
import type { Signed } from '@concordat/guards';
import { FailureLatch } from '../failure-latch';
import { nodeFileSystem } from '../node-file-system';
import { LogArchive } from './log-archive';

/** A copy of an audit log to restore from. */
export interface WrittenLog {
  /** The pruning receipts, oldest first. The last receipt determines the index of the first entry. */
  readonly receipts: readonly Signed<PruningReceipt>[];
  /**
   * The archived entries, each with a proof for one of the receipts, and the texts of the other entries. If the log is
   * invalid, the iteration must throw, at the latest after the last item.
   */
  readonly items: Iterable<KeptEntry | string>;
}

/** The total length of the entries that are written together. */
const GROUP_LENGTH = 1 << 20;
const ARCHIVE = 'archive';

/**
 * A log that waits in a subdirectory, which the logger ignores, until all of it is verified. Verifying the source first
 * and reading it again would not work with a pipe, and the source could change in between.
 */
export class StagedLog {
  private readonly latch = new FailureLatch();
  private readonly path: string;
  private groups = 0;
  private entries = 0;

  private constructor(
    private readonly folder: string,
    /** The index of the first entry that is not pruned. */
    readonly begin: number,
    /** False if the directory already has a log, which keeps its own archive. */
    private readonly hasArchive: boolean,
  ) {
    this.path = join(folder, 'unfinished-import');
  }

  /** Reads the whole log. On failure, it removes what it has created. Rejects like `restoreAuditLog`. */
  static async write(folder: string, log: WrittenLog): Promise<StagedLog> {
    const hadFolder = existsSync(folder);
    const hadArchive = existsSync(join(folder, ARCHIVE));
    nodeFileSystem.createFolder(folder);
    // The open archive locks the directory against the logger and other imports.
    const own = await LogArchive.open(folder);
    const staged = new StagedLog(folder, log.receipts.at(-1)?.value.size ?? 0, !own.isBegun);
    try {
      await staged.fill(log).finally(() => own.close());
      return staged;
    } catch (error) {
      staged.remove();
      if (!hadArchive) rmSync(join(folder, ARCHIVE), { recursive: true });
      if (!hadFolder) rmdirSync(folder);
      throw error;
    }
  }

  /** The index after the last entry. */
  get end(): number {
    return this.begin + this.entries;
  }

  /** Moves the complete archive into a directory that has no log yet. Throws a StorageFailure. */
  installArchive(): void {
    if (!this.hasArchive) return;
    const target = join(this.folder, ARCHIVE);
    this.latch.run(target, 'create', () => {
      renameFile(target, join(this.path, 'replaced'));
      renameFile(join(this.path, ARCHIVE), target);
      syncFolder(this.folder);
    });
  }

  /** Yields the entries that are not pruned, in groups, and frees their disk space. Throws a StorageFailure. */
  *takeEntries(): Generator<string[]> {
    for (let group = 0; group < this.groups; group++) {
      const file = join(this.path, String(group));
      yield this.latch.run(file, 'read', () => readFileSync(file, 'utf8')).split('\n');
      this.latch.run(file, 'remove', () => rmSync(file));
    }
  }

  remove(): void {
    rmSync(this.path, { recursive: true, force: true });
  }

  private async fill({ receipts, items }: WrittenLog): Promise<void> {
    // An interrupted import may have left entries that were never verified.
    this.remove();
    nodeFileSystem.createFolder(this.path);
    const archive = this.hasArchive ? await LogArchive.open(this.path) : undefined;
    const last = receipts.at(-1);
    try {
      for (const receipt of receipts) await archive?.keep(receipt, []);
      for (const group of groupsOf(items)) {
        const kept = group.filter((item) => typeof item !== 'string');
        // All receipts are stored, so storing the last one again changes nothing on disk.
        if (last !== undefined && kept.length > 0) await archive?.keep(last, kept);
        this.addEntries(group.filter((item) => typeof item === 'string'));
      }
    } finally {
      await archive?.close();
    }
  }

  private addEntries(texts: readonly string[]): void {
    if (texts.length === 0) return;
    const file = join(this.path, String(this.groups++));
    this.latch.run(file, 'write', () => writeFileSync(file, texts.join('\n'), { mode: 0o600 }));
    this.entries += texts.length;
  }
}

function* groupsOf(items: WrittenLog['items']): Generator<(KeptEntry | string)[]> {
  let group: (KeptEntry | string)[] = [];
  let length = 0;
  for (const item of items) {
    group.push(item);
    length += (typeof item === 'string' ? item : item.entry).length;
    if (length < GROUP_LENGTH) continue;
    yield group;
    group = [];
    length = 0;
  }
  yield group;
}
