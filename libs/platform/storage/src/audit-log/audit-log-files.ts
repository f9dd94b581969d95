import {
  ArchiveProver,
  baseOf,
  changesOpenTickets,
  FIRST,
  isChainError,
  LogChain,
  openTicketsAfter,
  pruningReceipt,
  Repetitions,
  summaryOf,
  type ChainBase,
  type DamagedRange,
  type Placeholder,
  type EntryClass,
  type EntrySummary,
  type LogEntry,
  type KeptEntry,
  type LogEvent,
  type PruningReceipt,
} from '@concordat/audit-log';
import type { KeySigner, Signed } from '@concordat/guards';
import { utf8Bytes, utf8Text, type Digest, type Hash } from '@concordat/protocol';
import { Coalesced } from '../coalesced';
import { BufferFull } from '../errors';
import type { FileSystem } from '../file-system';
import { nodeFileSystem } from '../node-file-system';
import { hasExpired, type RetentionLimits } from './archive-catalog';
import { DamageRecord } from './damage-record';
import { EntryFiles } from './entry-files';
import { readInventory } from './inventory';
import { listFiles, loadSegments } from './load-segments';
import type { DeletionObserver, LogArchive } from './log-archive';
import { verifyBookmark, encodeBookmark } from './log-bookmark';
import { LogFolder } from './log-folder';
import { LogIndex } from './log-index';
import { LogDamage } from './log-segment';
import { openArchive } from './open-archive';

/** The location and limits of an audit log. */
export interface AuditLogOptions {
  readonly folder: string;
  /** The SHA-256 function. */
  readonly hash: Hash;
  /** The secret MAC key. Anyone who has it can forge lines of this log. */
  readonly key: Uint8Array;
  /** The file size at which a new file is started. Default: 4 MiB. */
  readonly segmentBytesMax?: number;
  /** Default: the operating system's file system. The archive is a LevelDB and does not use this option. */
  readonly fileSystem?: FileSystem;
  /** End the log before the first entry whose hash is lost, instead of rejecting with a LogDamage. */
  readonly mayCut?: boolean;
}

/** The rules that determine which entries may be pruned. */
export interface Retention extends RetentionLimits, DeletionObserver {
  /** The number of entries covered by a log head that the members have ordered. Later entries are never pruned. */
  readonly witnessed: number;
  /** Called for each entry that a size limit deletes before its retention time has ended. */
  readonly onDroppedEarly?: (entryClass: EntryClass) => void;
}

/** The identity and signer with which the logger signs a pruning receipt. */
export interface PruningSigner {
  readonly swarmId: Digest;
  readonly log: string;
  readonly signer: KeySigner;
  readonly now: number;
}

const PENDING_MAX = 65_536;
const READ_BYTES = 1 << 20;
/** One pruning ends after this many bytes of files, because it holds the entries to archive in memory. */
const PRUNING_BYTES_MAX = 16 << 20;
/** Above this number, old receipts are deleted. That rewrites the whole archive, so it must be rare. */
const RECEIPTS_MAX = 256;

/**
 * Stores an audit log in append-only files, one line per entry (Spec §12.6). A MAC binds each line to its position in
 * the log. Only one writer is allowed. After the first failed write or fsync, every call that needs the disk fails with
 * the same StorageFailure.
 */
export class AuditLogFiles {
  readonly index: LogIndex = new LogIndex(this);
  private readonly flushing = new Coalesced(() => this.write());
  private readonly repetitions = new Repetitions();
  /** The texts for the next write. A damaged entry of an imported log has none. */
  private pending: (string | undefined)[] = [];
  /** The index at which `check` continues in the archive. */
  private checkedArchive = 0;

  private constructor(
    private readonly folder: LogFolder,
    readonly archive: LogArchive,
    readonly chain: LogChain,
    private readonly files: EntryFiles,
    private readonly damage: DamageRecord,
    /** Why `open` has rebuilt the archive, if it has. */
    readonly rebuiltBecause: string | undefined,
  ) {}

  /**
   * Opens the log or creates it, truncates a torn tail, and finds the damaged ranges. Rejects with a LogDamage if the
   * Merkle tree cannot be computed, or with a FolderInUse or a StorageFailure.
   */
  static async open(options: AuditLogOptions): Promise<AuditLogFiles> {
    const { hash, key, segmentBytesMax = 4 << 20, fileSystem = nodeFileSystem, mayCut = false } = options;
    const folder = new LogFolder(options.folder, fileSystem, key, hash);
    fileSystem.createFolder(folder.path);
    const inventory = await readInventory(folder);
    const [first] = listFiles(folder);
    const { archive, lost, rebuiltBecause } = await openArchive(folder, inventory, first !== 0);
    try {
      const chain = new LogChain(hash, baseIn(archive, hash, folder.path));
      if (archive.isBegun && first === undefined && !mayCut)
        throw new LogDamage(folder.path, chain.size, 'the log files are missing');
      const files = new EntryFiles(folder, chain, segmentBytesMax, await loadSegments(folder, chain, mayCut));
      const damage = new DamageRecord(folder, archive, files);
      if (!archive.isBegun) await archive.begin();
      await damage.load(inventory, lost);
      return new AuditLogFiles(folder, archive, chain, files, damage, rebuiltBecause);
    } catch (error) {
      await archive.close();
      throw error;
    }
  }

  /** The number of durable entries, including pruned ones. */
  get durableSize(): number {
    return this.files.durable;
  }

  /** The entries that are known to be damaged, in ascending order. Any read may find more. */
  get damagedRanges(): DamagedRange[] {
    return this.damage.ranges;
  }

  /** Returns the first index from `index` on that is not known to be a damaged entry of the files. */
  nextIntact(index: number): number {
    const range = this.files.segmentOf(index)?.damage.find(({ from, through }) => from <= index && index <= through);
    return range === undefined ? index : this.nextIntact(range.through + 1);
  }

  /** The number of entries that are buffered for the next write. */
  get waiting(): number {
    return this.pending.length;
  }

  /** The total size of all files. */
  get bytes(): number {
    return this.files.segments.reduce((sum, segment) => sum + segment.bytes, 0);
  }

  /**
   * Appends an entry, which `flush` makes durable. Throws a RangeError if the entry is too long, or a BufferFull or a
   * StorageFailure.
   */
  append(event: LogEvent, at: number, critical: boolean): string {
    this.checkRoom();
    const text = this.chain.append(event, at, critical);
    this.pending.push(text);
    return text;
  }

  /**
   * Appends an existing entry from another copy of the log, or the placeholder of a damaged one. Throws a RangeError if
   * it is not the next entry, and otherwise throws like `append`.
   */
  adopt(item: string | Placeholder): void {
    this.checkRoom();
    const { size } = this.chain;
    if (typeof item === 'string') {
      const taken = this.chain.take(item);
      if (isChainError(taken)) throw new RangeError(`entry ${String(size)}: ${taken.reason}`);
    } else this.chain.skip(item.damaged);
    this.pending.push(typeof item === 'string' ? item : undefined);
  }

  /**
   * Resolves when all entries appended before the call are durable. Concurrent calls share one write and fsync. Rejects
   * with a StorageFailure.
   */
  flush(): Promise<void> {
    return this.flushing.run();
  }

  /**
   * Stores a named bookmark, such as the logger's progress. The write is not synced, so a power loss may restore an
   * earlier bookmark. Rejects with a StorageFailure if this write or an earlier flush has failed, so that a bookmark
   * never points past lost entries.
   */
  async setBookmark(text: string, name?: string): Promise<void> {
    this.folder.latch.check();
    await this.archive.setBookmark(utf8Bytes(encodeBookmark(this.folder.key, text)), name);
  }

  /**
   * Returns the last stored bookmark, or undefined if there is none or its MAC is invalid. Rejects with a
   * StorageFailure.
   */
  async bookmark(name?: string): Promise<string | undefined> {
    const stored = await this.archive.bookmark(name);
    return stored && verifyBookmark(this.folder.key, utf8Text(stored));
  }

  /**
   * Returns the texts of durable entries, starting at index `from`: at most `limit` entries and `bytesMax` bytes, but
   * at least one entry if any exists. It stops before a damaged entry, so it returns none if `from` is damaged or
   * pruned. Rejects with a StorageFailure.
   */
  async read(from: number, limit: number, bytesMax = READ_BYTES): Promise<string[]> {
    return (await this.files.segmentOf(from)?.read(from, Math.min(from + limit, this.durableSize), bytesMax)) ?? [];
  }

  /**
   * Returns at most `limit` archived entries from index `from`, with proofs for the log of `size` entries (default: the
   * last receipt). Rejects with a RangeError if the log has no root for that size, or with a StorageFailure.
   */
  async readArchived(from: number, limit: number, size?: number): Promise<KeptEntry[]> {
    const { receipts } = this.archive;
    const found = await this.archive.kept(from, limit);
    // A concurrent pruning may have deleted receipts that these proofs need.
    if (receipts !== this.archive.receipts) return this.readArchived(from, limit, size);
    const pruned = receipts.at(-1)?.value.size ?? 0;
    const prover = this.proverFor(size ?? pruned);
    return found.filter(({ index }) => index < pruned).map((kept) => prover.extend(kept));
  }

  /**
   * Rereads one file and one page of the archive, different ones on each call, and updates `damagedRanges`. Rejects
   * with a StorageFailure, also if the directory was deleted.
   */
  async check(): Promise<void> {
    this.archive.checkInPlace();
    await this.files.check();
    this.checkedArchive = await this.archive.check(this.checkedArchive);
    await this.damage.saveLosses();
  }

  /** Like `check`, for the whole log. */
  async verify(): Promise<void> {
    this.archive.checkInPlace();
    for (const segment of this.files.segments) await this.files.inspect(segment);
    for (let next = await this.archive.check(0); next > 0;) next = await this.archive.check(next);
    await this.damage.saveLosses();
  }

  /**
   * Restores each damaged entry of the files whose text is still in its file or in `supplied`, and accepts the loss of
   * the others. `pruned` replaces the ranges before the oldest file. Rejects with a StorageFailure.
   */
  async repair(supplied: ReadonlyMap<number, string>, pruned: readonly DamagedRange[]): Promise<void> {
    for (const segment of this.files.segments) if (segment.damage.length > 0) await segment.repair(supplied);
    await this.archive.settle();
    await this.damage.save([...pruned, ...this.files.damage].map((range) => ({ ...range, accepted: true })));
  }

  /**
   * Deletes the oldest files that `retention` allows, after archiving their entries that are not routine. Returns the
   * signed pruning receipt if any file was deleted; a further call may then delete more. A damaged range outlasts its
   * file, of which a copy is kept. Rejects with a StorageFailure.
   */
  async prune(retention: Retention, signer: PruningSigner): Promise<Signed<PruningReceipt> | undefined> {
    const { archive, chain, damage } = this;
    const receipt = await this.pruneFiles(retention, signer);
    if (archive.receipts.length > RECEIPTS_MAX) await archive.deleteOldReceipts(this.proverFor(chain.tree.base.size));
    const beforeDeletion = async (entries: readonly EntrySummary[]): Promise<void> => {
      await retention.beforeDeletion?.(entries);
      for (const { index } of entries) damage.leaving.add(index);
      if (entries.length > 0) await damage.save();
    };
    const excess = await archive.expire({ ...retention, beforeDeletion });
    damage.leaving.clear();
    for (const { entryClass } of excess) retention.onDroppedEarly?.(entryClass);
    await damage.expire(Math.min(retention.before, retention.criticalBefore, retention.auditBefore ?? Infinity));
    return receipt;
  }

  /** Returns a prover for archived entries, which is valid until the next pruning. */
  proverFor(size: number): ArchiveProver {
    const receipts = this.archive.receipts.map(({ value }) => value);
    return new ArchiveProver(this.folder.hash, this.chain.tree, receipts, size);
  }

  private async pruneFiles(retention: Retention, signer: PruningSigner): Promise<Signed<PruningReceipt> | undefined> {
    const count = this.countToDrop(retention);
    const size = this.files.segments[count]?.first ?? 0;
    if (count === 0 || size === 0) return undefined;
    const { swarmId, log, signer: messageSigner, now: at } = signer;
    const receipt = pruningReceipt(swarmId, log, this.chain, { size, at }, messageSigner);
    const dropped = this.files.segments.slice(0, count);
    for (const segment of dropped) await segment.inspect();
    const kept = await this.selectForArchive(size, retention);
    // The trace of an alteration must not be deleted together with the file.
    const unaccepted = this.damagedRanges.filter(({ accepted }) => !accepted);
    for (const { path, first, end } of dropped)
      if (unaccepted.some(({ from, through }) => from < end && through >= first)) await this.folder.keepCopy(path);
    await this.damage.beforePruning();
    await this.archive.keep(receipt, kept);
    // Only the files have the entries until the inventory lists them.
    const paths = this.files.drop(count);
    await this.archive.settle();
    await this.damage.save();
    for (const path of paths) this.folder.remove(path);
    return receipt;
  }

  /** Flushes pending entries and closes the files. After a storage failure, closes without flushing. */
  async close(): Promise<void> {
    try {
      if (this.folder.latch.failure === undefined) await this.flush();
    } finally {
      await this.archive.close();
    }
  }

  private countToDrop({ before, bytesMax, witnessed }: Retention): number {
    let { bytes } = this;
    for (const [at, segment] of this.files.segments.entries()) {
      const isOver = bytes > bytesMax;
      // Never prune the last file, which is still being written. Also keep any file with entries that no ordered log
      // head covers yet.
      if (at === this.files.segments.length - 1 || segment.end > witnessed) return at;
      if (this.bytes - bytes >= PRUNING_BYTES_MAX) return at;
      const lastAt = segment.damage.at(-1)?.through === segment.end - 1 ? this.timeAfter(at) : segment.lastAt;
      if (!isOver && (lastAt ?? Infinity) >= before) return at;
      bytes -= segment.bytes;
    }
    return 0;
  }

  /** Returns the time of the first intact entry after the file at this position. */
  private timeAfter(position: number): number | undefined {
    return this.files.segments.slice(position + 1).find(({ firstAt }) => firstAt !== undefined)?.firstAt;
  }

  private async selectForArchive(size: number, retention: Retention): Promise<KeptEntry[]> {
    const { tree } = this.chain;
    const root = tree.root(size).toHex();
    const dropped: { readonly summary: EntrySummary; readonly text: string }[] = [];
    for (let at = this.nextIntact(tree.base.size); at < size; at = this.nextIntact(at)) {
      const texts = await this.read(at, size - at);
      for (const text of texts) {
        at++;
        const entry = JSON.parse(text) as LogEntry;
        const entryClass = this.repetitions.classify(entry.event, entry.at);
        dropped.push({ summary: { ...summaryOf(entry), entryClass }, text });
      }
    }
    const wasOpen = this.archive.openTickets();
    const staysOpen = openTicketsAfter(dropped.map(({ summary }) => summary));
    const kept: KeptEntry[] = [];
    const expired: EntrySummary[] = [];
    for (const { summary, text } of dropped) {
      const { index, ticket, entryClass } = summary;
      // The archive must see the end of a ticket, or it would retain that ticket as open.
      const isNeeded = staysOpen.get(ticket) === summary || (wasOpen.has(ticket) && changesOpenTickets(summary));
      if (!isNeeded && hasExpired(summary, retention)) expired.push(summary);
      else if (entryClass === 'routine') retention.onDroppedEarly?.(entryClass);
      else kept.push({ size, root, index, path: tree.path(index, size).map((bytes) => bytes.toHex()), entry: text });
    }
    await retention.beforeDeletion?.(expired);
    return kept;
  }

  private checkRoom(): void {
    this.folder.latch.check();
    if (this.pending.length >= PENDING_MAX) throw new BufferFull(this.folder.path, PENDING_MAX, 'entries');
  }

  private async write(): Promise<void> {
    const texts = this.pending;
    if (texts.length === 0) return;
    this.pending = [];
    this.folder.latch.run(this.folder.path, 'write', () => this.archive.checkInPlace());
    await this.files.write(texts);
  }
}

/** Returns the start of the log's files. Throws a LogDamage if the last pruning receipt is invalid. */
export function baseIn({ receipts }: LogArchive, hash: Hash, folder: string): ChainBase {
  const last = receipts.at(-1);
  const base = last === undefined ? FIRST : baseOf(hash, last.value);
  if (typeof base === 'string')
    throw new LogDamage(folder, last?.value.size ?? 0, `the pruning receipt is damaged: ${base}`);
  return base;
}
