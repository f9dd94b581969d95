import { existsSync, readFileSync, rmdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { DamagedRange, KeptEntry, PruningReceipt } from '@concordat/audit-log';
import { renameFile, syncFolder } from '@concordat/files';
import type { Signed } from '@concordat/guards';
import type { Hash } from '@concordat/protocol';
import { StorageCorruption } from '../errors';
import { FailureLatch } from '../failure-latch';
import { nodeFileSystem } from '../node-file-system';
import { ARCHIVE, LogArchive } from './log-archive';

/** A copy of an audit log to restore from. */
export interface WrittenLog {
  /** The pruning receipts, oldest first. The last receipt determines the index of the first entry. */
  readonly receipts: readonly Signed<PruningReceipt>[];
  /**
   * The archived entries, each with a proof for one of the receipts, and the texts or placeholders of the others. If
   * the log is invalid, the iteration must throw, at the latest after the last item.
   */
  readonly items: Iterable<KeptEntry | string>;
  /** The ranges that were damaged when the copy was made. */
  readonly damaged?: readonly DamagedRange[] | undefined;
}

/** The total length of the entries that are written together. */
const GROUP_LENGTH = 1 << 20;
const PAGE = 256;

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
    private readonly hash: Hash,
  ) {
    this.path = join(folder, 'unfinished-import');
  }

  /** Reads the whole log. On failure, it removes what it has created. Rejects like `restoreAuditLog`. */
  static async write(folder: string, hash: Hash, log: WrittenLog): Promise<StagedLog> {
    const hadFolder = existsSync(folder);
    const hadArchive = existsSync(join(folder, ARCHIVE));
    nodeFileSystem.createFolder(folder);
    // The open archive locks the directory against the logger and other imports.
    const own = await LogArchive.open(folder, hash).catch((error: unknown) => {
      if (!(error instanceof StorageCorruption)) throw error;
    });
    const staged = new StagedLog(folder, log.receipts.at(-1)?.value.size ?? 0, hash);
    try {
      await staged.fill(log).finally(() => own?.close());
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
    const target = join(this.folder, ARCHIVE);
    this.latch.run(target, 'create', () => {
      if (existsSync(target)) renameFile(target, join(this.path, 'replaced'));
      renameFile(join(this.path, ARCHIVE), target);
      syncFolder(this.folder);
    });
  }

  /** Yields the archived entries of the ranges. Call it only if the archive is not installed. */
  async *archived(ranges: readonly DamagedRange[]): AsyncGenerator<KeptEntry[]> {
    const archive = await LogArchive.open(this.path, this.hash);
    try {
      for (const { from, through } of ranges)
        for (let next = from; ;) {
          const page = (await archive.kept(next, PAGE)).filter(({ index }) => index <= through);
          const last = page.at(-1);
          if (last === undefined) break;
          yield page;
          next = last.index + 1;
        }
    } finally {
      await archive.close();
    }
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
    const archive = await LogArchive.open(this.path, this.hash);
    try {
      for (const receipt of receipts) await archive.keep(receipt, []);
      for (const group of groupsOf(items)) {
        const kept = group.filter((item) => typeof item !== 'string');
        if (kept.length > 0) await archive.add(kept);
        this.addEntries(group.filter((item) => typeof item === 'string'));
      }
    } finally {
      await archive.close();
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
