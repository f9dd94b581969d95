import {
  ArchiveProver,
  baseOf,
  changesOpenTickets,
  FIRST,
  isChainError,
  LogChain,
  openTicketsAfter,
  pruningReceipt,
  readEntry,
  Repetitions,
  summaryOf,
  type ChainBase,
  type EntryClass,
  type EntrySummary,
  type LogEntry,
  type KeptEntry,
  type LogEvent,
  type PruningReceipt,
} from '@concordat/audit-log';
import type { KeySigner, Signed } from '@concordat/guards';
import { equalBytes, leafHash, toHex, utf8Bytes, utf8Text, type Digest, type Hash } from '@concordat/protocol';
import { Coalesced } from '../coalesced';
import { BufferFull, StorageCorruption, StorageFailure } from '../errors';
import { FailureLatch, writeAll } from '../failure-latch';
import { untilSynced, type FileSystem, type StorageFile } from '../file-system';
import { nodeFileSystem } from '../node-file-system';
import { listSegments, segmentName } from '../segment-names';
import { hasExpired, type RetentionLimits } from './archive-catalog';
import { type DeletionObserver, LogArchive } from './log-archive';
import { verifyBookmark, encodeBookmark } from './log-bookmark';
import { LogIndex } from './log-index';
import { encodeLine } from './log-line';
import { lineBytes, loadSegment, LogDamage, LogSegment } from './log-segment';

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

const PREFIX = 'entries';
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
  private readonly latch = new FailureLatch();
  private readonly flushing = new Coalesced(() => this.write());
  private readonly repetitions = new Repetitions();
  private pending: { readonly text: string; readonly previous: string }[] = [];
  private file: StorageFile | undefined;
  private durable: number;
  /** A counter that selects the file that `check` verifies next. */
  private checked = 0;

  private constructor(
    private readonly options: Required<AuditLogOptions>,
    readonly archive: LogArchive,
    readonly chain: LogChain,
    private segments: readonly LogSegment[],
  ) {
    this.durable = chain.size;
  }

  /**
   * Opens the log or creates it, and truncates a torn tail. Rejects with a LogDamage if the log was altered, or with a
   * FolderInUse or a StorageFailure.
   */
  static async open(input: AuditLogOptions): Promise<AuditLogFiles> {
    const options = { segmentBytesMax: 4 << 20, fileSystem: nodeFileSystem, ...input };
    const { folder, hash, key, fileSystem } = options;
    fileSystem.createFolder(folder);
    const all = listSegments(fileSystem, folder, PREFIX);
    const archive = await LogArchive.open(folder, all[0]?.number === 1).catch((error: unknown) => {
      throw error instanceof StorageCorruption ? new LogDamage(error.path, 0, error.reason) : error;
    });
    try {
      const chain = new LogChain(hash, baseIn(archive, hash, folder));
      const latch = new FailureLatch();
      // Finish an interrupted pruning: delete the files that a durable pruning receipt already covers.
      const kept = all.findIndex((_, at) => (all[at + 1]?.number ?? Infinity) > chain.size + 1);
      const dropped = all.slice(0, Math.max(0, kept));
      for (const { path } of dropped) latch.run(path, 'remove', () => fileSystem.remove(path));
      const names = all.slice(dropped.length);
      if (archive.isBegun && names.length === 0) throw new LogDamage(folder, chain.size, 'the log files are missing');
      const segments: LogSegment[] = [];
      for (const [at, name] of names.entries())
        segments.push(await loadSegment(fileSystem, latch, name, at === names.length - 1, { chain, key }));
      const log = new AuditLogFiles(options, archive, chain, segments);
      if (!archive.isBegun) await log.begin();
      return log;
    } catch (error) {
      await archive.close();
      throw error;
    }
  }

  /** The number of durable entries, including pruned ones. */
  get durableSize(): number {
    return this.durable;
  }

  /** The number of entries that are buffered for the next write. */
  get waiting(): number {
    return this.pending.length;
  }

  /** The total size of all files. */
  get bytes(): number {
    return this.segments.reduce((sum, segment) => sum + segment.bytes, 0);
  }

  /**
   * Appends an entry, which `flush` makes durable. Throws a RangeError if the entry is too long, or a BufferFull or a
   * StorageFailure.
   */
  append(event: LogEvent, at: number, critical: boolean): string {
    this.checkRoom();
    const { previous } = this.chain;
    const text = this.chain.append(event, at, critical);
    this.pending.push({ text, previous });
    return text;
  }

  /**
   * Appends an existing entry from another copy of the log. Throws a RangeError if it is not the next entry, and
   * otherwise throws like `append`.
   */
  adopt(text: string): void {
    this.checkRoom();
    const { previous, size } = this.chain;
    const taken = this.chain.take(text);
    if (isChainError(taken)) throw new RangeError(`entry ${String(size)}: ${taken.reason}`);
    this.pending.push({ text, previous });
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
    this.latch.check();
    await this.archive.setBookmark(utf8Bytes(encodeBookmark(this.options.key, text)), name);
  }

  /**
   * Returns the last stored bookmark, or undefined if there is none or its MAC is invalid. Rejects with a
   * StorageFailure.
   */
  async bookmark(name?: string): Promise<string | undefined> {
    const stored = await this.archive.bookmark(name);
    return stored && verifyBookmark(this.options.key, utf8Text(stored));
  }

  /**
   * Returns the texts of durable entries, starting at index `from`: at most `limit` entries and `bytesMax` bytes, but
   * at least one entry if any exists. Rejects with a StorageFailure.
   */
  async read(from: number, limit: number, bytesMax = READ_BYTES): Promise<string[]> {
    const segment = this.segments.findLast(({ first }) => first <= from);
    const to = Math.min(from + limit, this.durable);
    if (segment === undefined || from >= to) return [];
    const lines = await segment.read(this.options.fileSystem, from, to, bytesMax);
    return lines.map((line) => line.slice(line.indexOf('{')));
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
   * Rereads one file, a different one on each call, and compares it with the hashes in memory. Returns a LogDamage for
   * the first entry that differs. Rejects with a StorageFailure.
   */
  async check(): Promise<LogDamage | undefined> {
    const segment = this.segments[this.checked++ % this.segments.length];
    return segment && this.checkSegment(segment);
  }

  /**
   * Rereads all files, and the entries archived from pruned files. Returns a LogDamage for the first entry
   * that differs. Rejects with a StorageFailure.
   */
  async verify(): Promise<LogDamage | undefined> {
    for (const segment of this.segments) {
      const damage = await this.checkSegment(segment);
      if (damage !== undefined) return damage;
    }
    const { folder, hash } = this.options;
    const kept = await this.archive.findInvalidEntry(hash);
    return kept && new LogDamage(folder, kept.index, 'the archived entry differs from the entry that was written');
  }

  private async checkSegment(segment: LogSegment): Promise<LogDamage | undefined> {
    try {
      return await this.compare(segment);
    } catch (error) {
      const isGone =
        error instanceof StorageFailure && (error.cause as { code?: unknown } | undefined)?.code === 'ENOENT';
      if (isGone && segment.first < this.chain.tree.base.size) return undefined;
      if (isGone) return new LogDamage(segment.name.path, segment.first, 'the file is missing');
      throw error;
    }
  }

  private async compare(segment: LogSegment): Promise<LogDamage | undefined> {
    const { tree } = this.chain;
    const end = Math.min(segment.end, this.durable);
    for (let at = segment.first; at < end;) {
      const lines = await segment.read(this.options.fileSystem, at, end, READ_BYTES);
      for (const line of lines) {
        // The file was pruned while it was being read.
        if (at < tree.base.size) return undefined;
        const leaf = leafHash(this.options.hash, utf8Bytes(line.slice(line.indexOf('{'))));
        if (!equalBytes(leaf, tree.leaf(at)))
          return new LogDamage(segment.name.path, at, 'the entry differs from the entry that was written');
        at++;
      }
    }
    return undefined;
  }

  /**
   * Deletes the oldest files that `retention` allows, after archiving their entries that are not routine. Returns the
   * signed pruning receipt if any file was deleted; a further call may then delete more. Rejects with a LogDamage if
   * one of those files was altered, or with a StorageFailure.
   */
  async prune(retention: Retention, signer: PruningSigner): Promise<Signed<PruningReceipt> | undefined> {
    const { archive, chain } = this;
    const receipt = await this.pruneFiles(retention, signer);
    if (archive.receipts.length > RECEIPTS_MAX) await archive.deleteOldReceipts(this.proverFor(chain.tree.base.size));
    for (const { entryClass } of await archive.expire(retention)) retention.onDroppedEarly?.(entryClass);
    return receipt;
  }

  /** Returns a prover for archived entries, which is valid until the next pruning. */
  proverFor(size: number): ArchiveProver {
    const receipts = this.archive.receipts.map(({ value }) => value);
    return new ArchiveProver(this.options.hash, this.chain.tree, receipts, size);
  }

  private async pruneFiles(retention: Retention, signer: PruningSigner): Promise<Signed<PruningReceipt> | undefined> {
    const count = await this.countToDrop(retention);
    const size = this.segments[count]?.first ?? 0;
    if (count === 0 || size === 0) return undefined;
    const { swarmId, log, signer: messageSigner, now: at } = signer;
    const receipt = pruningReceipt(swarmId, log, this.chain, { size, at }, messageSigner);
    const dropped = this.segments.slice(0, count);
    // An entry that was altered to look routine would otherwise be deleted together with the trace of the alteration.
    for (const segment of dropped) {
      const altered = await this.checkSegment(segment);
      if (altered !== undefined) throw altered;
    }
    await this.archive.keep(receipt, await this.selectForArchive(size, retention));
    this.segments = this.segments.slice(count);
    this.chain.tree.forget(size);
    const { fileSystem } = this.options;
    for (const { name } of dropped) this.latch.run(name.path, 'remove', () => fileSystem.remove(name.path));
    return receipt;
  }

  /** Flushes pending entries and closes the files. After a storage failure, closes without flushing. */
  async close(): Promise<void> {
    try {
      if (this.latch.failure === undefined) await this.flush();
    } finally {
      this.file?.close();
      await this.archive.close();
    }
  }

  private async countToDrop({ before, bytesMax, witnessed }: Retention): Promise<number> {
    let { bytes } = this;
    for (const [at, segment] of this.segments.entries()) {
      const isOver = bytes > bytesMax;
      // Never prune the last file, which is still being written. Also keep any file with entries that no ordered log
      // head covers yet.
      if (at === this.segments.length - 1 || segment.end > witnessed) return at;
      if (this.bytes - bytes >= PRUNING_BYTES_MAX) return at;
      const [last] = await this.read(segment.end - 1, 1);
      const entry = readEntry(last ?? '');
      if (!isOver && (typeof entry === 'string' || entry.at >= before)) return at;
      bytes -= segment.bytes;
    }
    return 0;
  }

  private async selectForArchive(size: number, retention: Retention): Promise<KeptEntry[]> {
    const { tree } = this.chain;
    const root = toHex(tree.root(size));
    const dropped: { readonly summary: EntrySummary; readonly text: string }[] = [];
    for (let at = tree.base.size; at < size;) {
      const texts = await this.read(at, size - at);
      for (const text of texts) {
        at++;
        const entry = JSON.parse(text) as LogEntry;
        const entryClass = this.repetitions.classify(entry.event, entry.at);
        dropped.push({ summary: { ...summaryOf(entry), entryClass }, text });
      }
      if (texts.length === 0) throw new LogDamage(this.options.folder, at, 'the entry is missing');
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
      else kept.push({ size, root, index, path: tree.path(index, size).map(toHex), entry: text });
    }
    await retention.beforeDeletion?.(expired);
    return kept;
  }

  private checkRoom(): void {
    this.latch.check();
    if (this.pending.length >= PENDING_MAX) throw new BufferFull(this.options.folder, PENDING_MAX, 'entries');
  }

  private async begin(): Promise<void> {
    if (this.segments.length === 0) this.beginSegment(this.chain.size);
    await this.archive.begin();
  }

  private beginSegment(first: number): LogSegment {
    const { folder, fileSystem } = this.options;
    const name = segmentName(folder, PREFIX, first + 1);
    this.file?.close();
    this.file = this.latch.run(name.path, 'create', () => fileSystem.create(name.path));
    this.latch.run(folder, 'sync', () => fileSystem.syncFolder(folder));
    const segment = new LogSegment(name);
    this.segments = [...this.segments, segment];
    return segment;
  }

  private async write(): Promise<void> {
    const entries = this.pending;
    if (entries.length === 0) return;
    this.pending = [];
    const { key, segmentBytesMax, fileSystem } = this.options;
    const { durable: synced } = this;
    const last = this.segments.at(-1);
    const segment = last === undefined || last.bytes >= segmentBytesMax ? this.beginSegment(synced) : last;
    const { path } = segment.name;
    const file = (this.file ??= this.latch.run(path, 'open', () => fileSystem.open(path)));
    const start = segment.bytes;
    const lines = entries.map(({ text, previous }, at) => {
      const line = lineBytes(encodeLine(key, { index: synced + at, previous }, { synced, text }));
      segment.add(line.length);
      return line;
    });
    writeAll(this.latch, path, file, Buffer.concat(lines), start);
    await untilSynced((done) => this.latch.sync(path, file, done));
    this.durable = synced + entries.length;
  }
}

function baseIn({ receipts }: LogArchive, hash: Hash, folder: string): ChainBase {
  const last = receipts.at(-1);
  const base = last === undefined ? FIRST : baseOf(hash, last.value);
  if (typeof base === 'string')
    throw new LogDamage(folder, last?.value.size ?? 0, `the pruning receipt is damaged: ${base}`);
  return base;
}
