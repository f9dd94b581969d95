import { statSync } from 'node:fs';
import { join } from 'node:path';
import {
  type ArchiveProver,
  type EntrySummary,
  isProvenBy,
  keptShape,
  signedReceipt,
  summaryOf,
  type KeptEntry,
  type LogEntry,
  type PruningReceipt,
} from '@concordat/audit-log';
import type { Signed } from '@concordat/guards';
import {
  asciiBytes,
  equalBytes,
  errorMessage,
  unlessThrown,
  utf8Bytes,
  utf8Text,
  type Hash,
} from '@concordat/protocol';
import { validated } from '@concordat/protocol/checks';
import { StorageCorruption, StorageFailure } from '../errors';
import { FailureLatch } from '../failure-latch';
import { isLevelDamage, openIntactLevel, openOrRecreateLevel, type Level, writeDurably } from '../level';
import { ArchiveCatalog, type CatalogItem, type RetentionLimits } from './archive-catalog';
import { inBatches, type IndexRange } from './summary-list';

/** The archive's subdirectory. */
export const ARCHIVE = 'archive';
const CACHE_BYTES = 1 << 20;
/** The number of receipts that remain when old ones are deleted. An export contains this many. */
export const RECENT_RECEIPTS = 16;
const PAGE = 256;
const SUMMARIES_PER_READ = 4_096;
const BEGUN = asciiBytes('begun');
/** The value of the key BEGUN. Releases before 0.5.0 stored the key itself. */
const BEGUN_BY = asciiBytes('0.5.0');
/** An `item` is the catalog's summary of a `kept` entry, so that a start need not read the entries. */
type Sort = 'item' | 'kept' | 'receipt';
const bookmarkKey = (name?: string): Uint8Array => asciiBytes(name === undefined ? 'bookmark' : `bookmark/${name}`);
const keyOf = (sort: Sort, index: number): Uint8Array => asciiBytes(`${sort}/${String(index).padStart(16, '0')}`);
const rangeOf = (sort: Sort) => ({ gte: keyOf(sort, 0), lt: asciiBytes(`${sort}0`) });
const decodeKept = (bytes: Uint8Array): KeptEntry => validated(keptShape, JSON.parse(utf8Text(bytes)));
const decodeReceipt = (bytes: Uint8Array): Signed<PruningReceipt> =>
  validated(signedReceipt, JSON.parse(utf8Text(bytes)));
const encode = (value: object): Uint8Array => utf8Bytes(JSON.stringify(value));

/** Returns the entry in a stored value, unless the value is malformed or no receipt proves the entry. */
export function provenEntryIn(
  hash: Hash,
  receipts: readonly Signed<PruningReceipt>[],
  bytes: Uint8Array | undefined,
): KeptEntry | undefined {
  const kept = bytes && unlessThrown(() => decodeKept(bytes));
  return kept !== undefined && isProvenBy(hash, receipts, kept) ? kept : undefined;
}

/** Identifies a database's directory by its lock file, whose inode cannot be reused while the database is open. */
const lockOf = ({ location }: Level): bigint | undefined =>
  statSync(join(location, 'LOCK'), { bigint: true, throwIfNoEntry: false })?.ino;

function itemOf({ entry }: KeptEntry, bytes: number): CatalogItem {
  return { ...summaryOf(JSON.parse(entry) as LogEntry), bytes };
}

/** Lets the logger record a deletion before it happens. */
export interface DeletionObserver {
  readonly beforeDeletion?: (entries: readonly EntrySummary[]) => Promise<void>;
}

/**
 * A LevelDB that stores the pruning receipts, and the entries of pruned log files that are not routine. Each entry has
 * a proof for one of the stored receipts. The database's lock also prevents a second process from using the log's
 * directory.
 */
export class LogArchive {
  private readonly latch = new FailureLatch();
  private readonly catalog = new ArchiveCatalog();
  /** The bytes that were deleted or replaced since the last compaction. */
  private obsoleteBytes = 0;
  private readonly lock: bigint | undefined;
  /** The indexes of entries that were found damaged, and that `takeLost` has not returned yet. */
  private readonly lost: number[] = [];

  private constructor(
    private readonly level: Level,
    private readonly hash: Hash,
    private known: readonly Signed<PruningReceipt>[],
    /** True if the audit log has ever had files. Missing files then mean damage, not a new log. */
    readonly isBegun: boolean,
    /** True if a release before 0.5.0 began the log. That release deleted tickets without recording it. */
    readonly isFromEarlierRelease: boolean,
  ) {
    this.lock = lockOf(level);
  }

  /**
   * Opens the archive. Pass `canRecreate` if no log file was ever pruned; a damaged archive is then recreated. Rejects
   * with a FolderInUse, a StorageCorruption or a StorageFailure.
   */
  static async open(folder: string, hash: Hash, canRecreate = false): Promise<LogArchive> {
    const openArgs = [join(folder, ARCHIVE), CACHE_BYTES, folder] as const;
    const level = canRecreate ? (await openOrRecreateLevel(...openArgs)).level : await openIntactLevel(...openArgs);
    try {
      const receipts = (await level.values(rangeOf('receipt')).all()).map(decodeReceipt);
      const begun = await level.get(BEGUN);
      const archive = new LogArchive(level, hash, receipts, begun !== undefined, equalBytes(begun ?? BEGUN_BY, BEGUN));
      await archive.loadCatalog();
      return archive;
    } catch (error) {
      await level.close();
      if (error instanceof StorageFailure && !isLevelDamage(error.cause)) throw error;
      throw new StorageCorruption(level.location, 0, `a record of the archive is unreadable: ${errorMessage(error)}`);
    }
  }

  /** Throws a StorageFailure if the directory was deleted or replaced. Writes to its open files would still succeed. */
  checkInPlace(): void {
    this.latch.run(this.level.location, 'open', () => {
      if (lockOf(this.level) !== this.lock)
        throw new Error('the directory was deleted or replaced while it was in use');
    });
  }

  /** Returns the indexes of the entries that were found damaged since the last call. They are no longer listed. */
  takeLost(): number[] {
    return this.lost.splice(0);
  }

  /** The number of archived entries, and their size with their proofs. */
  get usage(): Pick<ArchiveCatalog, 'count' | 'bytes'> {
    return this.catalog;
  }

  /** Returns the last entry of each ticket that is started or unsure at the end of the archive, by ticket id. */
  openTickets(): ReadonlyMap<number, EntrySummary> {
    return this.catalog.openTickets();
  }

  /** The pruning receipts, oldest first. */
  get receipts(): readonly Signed<PruningReceipt>[] {
    return this.known;
  }

  /** Durably records that the log has files. Rejects with a StorageFailure. */
  begin(): Promise<void> {
    return this.latch.runLater(this.level.location, 'index', () =>
      writeDurably(this.level, (sync) => this.level.put(BEGUN, BEGUN_BY, sync)),
    );
  }

  /**
   * Moves all writes into table files, from which they can be salvaged block by block. One flipped bit in LevelDB's log
   * loses a whole write. Rejects with a StorageFailure.
   */
  settle(): Promise<void> {
    // A compaction first writes the memory table, and no key is in this range.
    const none = asciiBytes('~');
    return this.latch.runLater(this.level.location, 'index', () => this.level.compactRange(none, none));
  }

  /** Returns the last stored bookmark, or undefined if there is none. Rejects with a StorageFailure. */
  bookmark(name?: string): Promise<Uint8Array | undefined> {
    return this.latch.runLater(this.level.location, 'index', () => this.level.get(bookmarkKey(name)));
  }

  /** Replaces a bookmark without syncing; the next `keep` makes it durable. Rejects with a StorageFailure. */
  setBookmark(bookmark: Uint8Array, name?: string): Promise<void> {
    return this.latch.runLater(this.level.location, 'index', () => this.level.put(bookmarkKey(name), bookmark));
  }

  /**
   * Stores a pruning receipt and entries with proofs for that receipt, atomically and durably. Rejects with a
   * StorageFailure.
   */
  async keep(receipt: Signed<PruningReceipt>, entries: readonly KeptEntry[]): Promise<void> {
    await this.add(entries, [{ key: keyOf('receipt', receipt.value.size), value: encode(receipt) }]);
    this.known = [...this.known, receipt];
  }

  /** Returns at most `limit` intact archived entries, starting at index `from`. Rejects with a StorageFailure. */
  async kept(from: number, limit: number): Promise<KeptEntry[]> {
    const indexes = this.find(() => true, { from }, limit).map(({ index }) => index);
    const entries = await this.entriesAt(indexes);
    const last = indexes.at(-1);
    return entries.length > 0 || last === undefined ? entries : this.kept(last + 1, limit);
  }

  /** Returns the summaries of the first `limit` matching entries of a range. */
  find(matches: (summary: EntrySummary) => boolean, range: IndexRange, limit: number): EntrySummary[] {
    return this.catalog.find(matches, range, limit);
  }

  /** Yields the entries of a range whose summary matches, and reads no others. Rejects with a StorageFailure. */
  select(matches: (summary: EntrySummary) => boolean, range: IndexRange = {}): AsyncGenerator<KeptEntry> {
    return inBatches(
      (rest, limit) => this.find(matches, rest, limit),
      (indexes) => this.entriesAt(indexes),
      range,
    );
  }

  /** Verifies each entry's proof, because LevelDB reads its tables without verifying their checksums. */
  private async entriesAt(indexes: readonly number[], isLoading = false): Promise<KeptEntry[]> {
    const keys = indexes.map((index) => keyOf('kept', index));
    const { known } = this;
    const stored = await this.latch.runLater(this.level.location, 'index', () => this.level.getMany(keys));
    // A concurrent pruning may have added or deleted receipts.
    const receipts = known === this.known ? known : [...known, ...this.known];
    const damaged: CatalogItem[] = [];
    const entries = indexes.flatMap((index, at) => {
      const kept = provenEntryIn(this.hash, receipts, stored[at]);
      if (kept?.index === index) return [kept];
      // An entry that has expired during the read is no longer in the catalog.
      const listed = this.catalog.find(() => true, { from: index, before: index + 1 }, 1);
      damaged.push(...listed);
      if (listed.length > 0 || isLoading) this.lost.push(index);
      return [];
    });
    if (damaged.length > 0) this.catalog.delete(damaged);
    return entries;
  }

  /** Yields the stored entries from index `from` on, without the catalog and unverified. */
  private async *storedPages(from: number): AsyncGenerator<KeptEntry[]> {
    for (let next = from; ;) {
      const range = { ...rangeOf('kept'), gte: keyOf('kept', next), limit: PAGE };
      const stored = await this.latch.runLater(this.level.location, 'index', () => this.level.values(range).all());
      const page = stored.map(decodeKept);
      const last = page.at(-1);
      if (last === undefined) return;
      if (last.index < next) throw new RangeError(`entry ${String(last.index)} is stored under another index`);
      yield page;
      next = last.index + 1;
    }
  }

  /** Verifies one page of entries, and returns the index for the next call, or 0 at the end. */
  async check(from: number): Promise<number> {
    return ((await this.kept(from, PAGE)).at(-1)?.index ?? -1) + 1;
  }

  /**
   * Deletes the expired entries, and then those that exceed the size limit. Returns the latter. Waits for
   * `beforeDeletion` first. Rejects with a StorageFailure.
   */
  async expire(limits: RetentionLimits & DeletionObserver): Promise<readonly CatalogItem[]> {
    const { bytesMax, archiveBytesMax = bytesMax, beforeDeletion } = limits;
    const expired = this.catalog.expired(limits);
    await beforeDeletion?.(expired);
    await this.delete(expired);
    const excess = this.catalog.excess(archiveBytesMax);
    await beforeDeletion?.(excess);
    await this.delete(excess);
    // LevelDB frees space only when it compacts, and rarely compacts a range that gets no new keys.
    if (this.obsoleteBytes > Math.min(archiveBytesMax, this.catalog.bytes + bytesMax) / 4) {
      const { gte, lt } = rangeOf('kept');
      await this.latch.runLater(this.level.location, 'index', () => this.level.compactRange(gte, lt));
      this.obsoleteBytes = 0;
    }
    return excess;
  }

  /**
   * Deletes all but the recent receipts, after `prover` has extended every proof to the last receipt. An interruption
   * is harmless, because the old receipts remain until all new proofs are durable. Rejects with a StorageFailure.
   */
  async deleteOldReceipts(prover: ArchiveProver): Promise<void> {
    for (
      let page = await this.kept(0, PAGE);
      page.length > 0;
      page = await this.kept((page.at(-1)?.index ?? 0) + 1, PAGE)
    )
      await this.add(page.map((kept) => prover.extend(kept)));
    await this.settle();
    this.obsoleteBytes += this.catalog.bytes;
    this.known = this.known.slice(-RECENT_RECEIPTS);
    const old = { ...rangeOf('receipt'), lt: keyOf('receipt', this.known[0]?.value.size ?? 0) };
    await this.latch.runLater(this.level.location, 'index', () => this.level.clear(old));
  }

  close(): Promise<void> {
    return this.level.close();
  }

  private async loadCatalog(): Promise<void> {
    let next = 0;
    for (let stored = await this.summaries(next); stored.length > 0; stored = await this.summaries(next)) {
      const outdated: number[] = [];
      for (const bytes of stored) {
        const item = JSON.parse(utf8Text(bytes)) as CatalogItem | Omit<CatalogItem, 'tags'>;
        if (!(item.index >= next)) throw new RangeError(`entry ${String(item.index)} is stored under another index`);
        if ('tags' in item) this.catalog.set(item);
        else outdated.push(item.index);
        next = item.index + 1;
      }
      await this.renewSummaries(outdated);
    }
    // Releases before 0.5.0 stored no summaries.
    for await (const page of this.storedPages(next)) await this.add(page);
  }

  /** Release 0.5.0 stored summaries without search terms. The next start repeats a write that a power loss has undone. */
  private async renewSummaries(indexes: readonly number[]): Promise<void> {
    for (let at = 0; at < indexes.length; at += PAGE) {
      const entries = await this.entriesAt(indexes.slice(at, at + PAGE), true);
      const items = entries.map((kept) => itemOf(kept, encode(kept).length));
      const puts = items.map((item) => ({ type: 'put' as const, key: keyOf('item', item.index), value: encode(item) }));
      await this.latch.runLater(this.level.location, 'index', () => this.level.batch(puts));
      for (const item of items) this.catalog.set(item);
    }
  }

  private summaries(from: number): Promise<Uint8Array[]> {
    const range = { ...rangeOf('item'), gte: keyOf('item', from), limit: SUMMARIES_PER_READ };
    return this.latch.runLater(this.level.location, 'index', () => this.level.values(range).all());
  }

  /** Durably stores entries with proofs for stored receipts, and other records. Rejects with a StorageFailure. */
  async add(
    entries: readonly KeptEntry[],
    others: readonly { readonly key: Uint8Array; readonly value: Uint8Array }[] = [],
  ): Promise<void> {
    const items: CatalogItem[] = [];
    const records = entries.flatMap((kept) => {
      const value = encode(kept);
      const item = itemOf(kept, value.length);
      items.push(item);
      return [
        { key: keyOf('kept', kept.index), value },
        { key: keyOf('item', kept.index), value: encode(item) },
      ];
    });
    const puts = [...records, ...others].map((record) => ({ type: 'put' as const, ...record }));
    await this.latch.runLater(this.level.location, 'index', () =>
      writeDurably(this.level, (sync) => this.level.batch(puts, sync)),
    );
    for (const item of items) this.catalog.set(item);
  }

  /** Deletes durably: an entry that came back after a power loss could refer to a deleted receipt. */
  private async delete(items: readonly CatalogItem[]): Promise<void> {
    if (items.length === 0) return;
    const keys = items.flatMap(({ index }) => [keyOf('kept', index), keyOf('item', index)]);
    const deletions = keys.map((key) => ({ type: 'del' as const, key }));
    // A read would report an entry as damaged if it were listed but no longer stored.
    this.catalog.delete(items);
    await this.latch.runLater(this.level.location, 'index', () =>
      writeDurably(this.level, (sync) => this.level.batch(deletions, sync)),
    );
    for (const { bytes } of items) this.obsoleteBytes += bytes;
  }
}
