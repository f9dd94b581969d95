import { join } from 'node:path';
import { LayoutError, type Hash } from '@concordat/protocol';
import { decodeDecision, encodeDecision, type DecisionRecord } from '@concordat/records';
import { BlockFiles } from './block-files';
import { blockSegmentName, type BlockLocation, type StoredBlock } from './block-location';
import { repairBlocks } from './block-repair';
import { replayBlocks } from './block-replay';
import { Coalesced } from '../coalesced';
import { DecisionIndex } from './decision-index';
import { BufferFull, StorageCorruption } from '../errors';
import { FailureLatch } from '../failure-latch';
import type { FileSystem } from '../file-system';
import type { Gap } from './gaps';
import type { FoundRequest } from './find-request';
import { indexedBlock } from './index-layout';
import { nodeFileSystem } from '../node-file-system';
import type { Level } from '../level';
import { ScratchBuffer } from '../scratch-buffer';
import type { DecisionStatistics } from '../statistics';

/** The location and limits of a decision store. */
export interface DecisionStoreOptions {
  /** The directory of the files, which must exist. The index is in its subdirectory `index`. */
  readonly folder: string;
  /** The SHA-256 function, used to rebuild batches. */
  readonly hash: Hash;
  /**
   * If true, the store existed before, so a missing store counts as damage. Default: false, which creates a missing
   * store.
   */
  readonly mustExist?: boolean;
  /** The file size at which a new file is started. Default: 64 MiB. */
  readonly segmentBytesMax?: number;
  /** If set, a file contains only decisions from one period of this length in log time. */
  readonly segmentSpanMs?: number | undefined;
  /** The maximum delay before decisions are written to the index. Default: 1 s. */
  readonly indexIntervalMs?: number;
  /**
   * The maximum number of pending index entries (one per decision and one per envelope). Pending entries are written
   * without delay once there are 1024 of them, or a quarter of this maximum if that is fewer. Default: 65536.
   */
  readonly pendingEntriesMax?: number;
  /** Default: the operating system's file system. The index is a LevelDB and does not use this option. */
  readonly fileSystem?: FileSystem;
  /** Called once for each decision that a read finds damaged. The next start then checks all decisions. */
  readonly onDamaged?: (sequence: number, damage: StorageCorruption) => void;
}

/**
 * The number of pending entries at which the index is written immediately, because `find` scans pending entries
 * linearly.
 */
const INDEXED_AT_ONCE = 1024;

/** The maximum number of decisions that one call of `recent` returns. */
const RECENT_MAX = 1000;

/**
 * Stores a member's decisions in order. State transfers leave gaps and old decisions may be dropped, so reading an
 * unavailable decision is not an error. Only one writer is allowed. After the first failed write or fsync, every call
 * that needs the disk fails with the same StorageFailure.
 */
export class DecisionStore {
  private readonly scratch = new ScratchBuffer();
  private appended = 0;
  private lastLogTime: number | undefined;
  private timer: NodeJS.Timeout | undefined;
  private readonly indexing = new Coalesced(() => this.writeIndex());

  private constructor(
    private readonly folder: string,
    private readonly hash: Hash,
    private readonly latch: FailureLatch,
    private readonly files: BlockFiles,
    private readonly index: DecisionIndex,
    private readonly segmentSpanMs: number,
    private readonly indexIntervalMs: number,
    private readonly pendingEntriesMax: number,
    private readonly onDamaged: NonNullable<DecisionStoreOptions['onDamaged']>,
    /** One human-readable message for each repair that was made while opening. */
    readonly repairs: readonly string[],
  ) {}

  /**
   * Opens the store, truncates an incomplete last write, and indexes the blocks that the index lacks. Durable decisions
   * that are damaged or missing are recorded as gaps, and the index is rebuilt. The loss is tolerable because other
   * members have copies. Rejects with a FolderInUse or a StorageFailure.
   */
  static async open(options: DecisionStoreOptions): Promise<DecisionStore> {
    try {
      return await DecisionStore.openIntact(options, []);
    } catch (error) {
      if (!(error instanceof StorageCorruption)) throw error;
      const { folder, fileSystem = nodeFileSystem } = options;
      const { lost, kept } = await repairBlocks(fileSystem, new FailureLatch(), folder);
      const ranges = lost.map(({ from, through }) =>
        from === through ? String(from) : `${String(from)} to ${String(through)}`,
      );
      const which = ranges.length === 0 ? 'the newest decisions' : `decisions ${ranges.join(', ')}`;
      const originals = kept.length === 0 ? '' : `. The damaged files were saved unchanged as: ${kept.join(', ')}`;
      const repair = `${error.message}. This member has lost ${which} and continues without them, because other members have copies${originals}`;
      return await DecisionStore.openIntact({ ...options, mustExist: false }, [repair]);
    }
  }

  /**
   * Opens the store without repairing its files. If `repairs` lists an earlier repair, the index is stale and is
   * rebuilt.
   */
  private static async openIntact(options: DecisionStoreOptions, repairs: readonly string[]): Promise<DecisionStore> {
    const { folder, hash, fileSystem = nodeFileSystem, mustExist = false, onDamaged = () => undefined } = options;
    const { segmentBytesMax = 64 << 20, indexIntervalMs = 1_000, pendingEntriesMax = 65_536 } = options;
    const latch = new FailureLatch();
    const index = await DecisionIndex.open(join(folder, 'index'), folder, latch, repairs.length > 0);
    try {
      const sequence = index.lastWritten;
      const location = await index.locate(sequence);
      const replay = await replayBlocks(fileSystem, latch, folder, {
        indexed: location === undefined ? undefined : { sequence, location },
        locate: (wanted) => index.locate(wanted),
        mustExist,
        onBlock: async (block, blockLocation) => {
          index.add(indexedBlock(decode(hash, folder, block, blockLocation), blockLocation));
          if (index.pendingEntries > pendingEntriesMax / 4) await index.write(block.sequence);
        },
        onGap: (gap) => index.addGap(gap),
        onVoid: (from) => index.voidGap(from),
      });
      const files = new BlockFiles(fileSystem, latch, folder, segmentBytesMax, replay);
      // A rebuilt index has only the requests of the remaining files.
      if (files.firstSequence > sequence + 1) await index.pruner.record(sequence === 0 ? files.firstSequence : 1);
      await index.write(files.durableSequence);
      const { damage } = index;
      const all =
        damage === undefined || repairs.length > 0
          ? repairs
          : [`${join(folder, 'index')} was damaged (${damage}) and has been rebuilt`];
      const { segmentSpanMs = Infinity } = options;
      const store = new DecisionStore(
        folder,
        hash,
        latch,
        files,
        index,
        segmentSpanMs,
        indexIntervalMs,
        pendingEntriesMax,
        onDamaged,
        all,
      );
      if (segmentSpanMs < Infinity) store.lastLogTime = (await store.recent(1))[0]?.logTime;
      return store;
    } catch (error) {
      await index.close();
      throw error;
    }
  }

  /** The lowest sequence from which all later decisions are available; `lastSequence + 1` if there is none. */
  get oldestSequence(): number {
    return Math.max(this.files.firstSequence, (this.index.gaps.last?.through ?? 0) + 1);
  }

  /** The first sequence of the oldest file. All earlier decisions were deleted. */
  get firstSequence(): number {
    return this.files.firstSequence;
  }

  /** The sequence below which `find` knows no requests. Undefined if no request has ever left the index. */
  get indexPrunedBelow(): number | undefined {
    return this.index.pruner.prunedBelow;
  }

  /** The size of the decisions that were appended since the store was opened. */
  get appendedBytes(): number {
    return this.appended;
  }

  /** The ranges of decisions that were skipped by a state transfer or lost, in ascending order. */
  get gaps(): readonly Gap[] {
    return this.index.gaps.all;
  }

  /** The highest sequence in the store, including a gap at the end; 0 if there is none. */
  get lastSequence(): number {
    return this.files.lastSequence;
  }

  /** The highest durable sequence; 0 if there is none. */
  get durableSequence(): number {
    return this.files.durableSequence;
  }

  /** The index's database. It also stores backup copies of the member's nonce and message counters. */
  get database(): Level {
    return this.index.level;
  }

  /** The statistics over all decisions in the store. */
  get statistics(): DecisionStatistics {
    return this.index.statistics;
  }

  /**
   * Writes the next decision without syncing; `flush` makes it durable. Queries see the decision immediately. The
   * decision must either have the next sequence, or be the first one of a gap at the end of the store.
   *
   * Throws a RangeError for any other sequence or for an inconsistent record. Throws a BufferFull if too many index
   * entries are pending (`settle` waits for them), or a StorageFailure.
   */
  append(record: DecisionRecord): void {
    this.latch.check();
    if (this.index.pendingEntries >= this.pendingEntriesMax) {
      throw new BufferFull(join(this.folder, 'index'), this.pendingEntriesMax, 'entries');
    }
    const payload = encodeDecision(record, this.scratch.take);
    const periodOf = (logTime: number): number => Math.floor(logTime / this.segmentSpanMs);
    if (periodOf(record.logTime) > periodOf(this.lastLogTime ?? record.logTime)) this.files.endFile();
    const location = this.files.append({ sequence: record.sequence, payload });
    this.lastLogTime = record.logTime;
    this.appended += location.length;
    if (this.index.gaps.last?.from === record.sequence) this.index.voidGap(record.sequence);
    this.index.add(indexedBlock(record, location));
    if (this.index.pendingEntries >= Math.min(INDEXED_AT_ONCE, this.pendingEntriesMax / 4)) this.indexSoon();
    else this.timer ??= setTimeout(() => this.indexSoon(), this.indexIntervalMs).unref();
  }

  /**
   * Records a gap: the next decisions are missing because the member skips them by state transfer. The gap can still be
   * filled as long as no decision follows it. The member needs to fill the gap if the transferred state does not become
   * durable. Throws a RangeError unless the gap follows the last decision or replaces the gap at the end. May also
   * throw a StorageFailure.
   */
  appendGap(gap: Gap): void {
    this.latch.check();
    if (gap.through < gap.from)
      throw new RangeError(`the gap ends at ${String(gap.through)}, which is before its start`);
    this.files.appendGap(gap);
    this.index.addGap(gap);
  }

  /**
   * Discards everything after the gap that contains `from`, so that the gap can be filled starting at `from`. A member
   * needs this if a transferred state did not become durable, or if it lost decisions that follow its newest state.
   * Does nothing if no gap contains `from`. No append may run concurrently. Rejects with a StorageCorruption or a
   * StorageFailure.
   */
  async reopenGap(from: number): Promise<void> {
    const gap = this.index.gaps.at(from);
    if (gap === undefined) return;
    if (gap.through < this.lastSequence) await this.discardAfter(gap);
    if (gap.from < from) this.appendGap({ from: gap.from, through: from - 1 });
  }

  private async discardAfter(gap: Gap): Promise<void> {
    await this.settle();
    const behind: DecisionRecord[] = [];
    let [last] = await this.recent(1);
    while (last !== undefined && last.sequence > gap.through) {
      behind.push(last);
      [last] = await this.recent(1, last.sequence);
    }
    // Update the index first, because the index must never refer to blocks that the files lack. After a crash, the
    // blocks that remain in the files are indexed again.
    await this.index.forget(behind, gap, last?.sequence ?? 0);
    await this.files.truncateAfter(gap);
  }

  /**
   * Deletes the files that contain only decisions below `sequence`. `find` still returns the outcomes of their
   * requests until `pruneIndex` is called. Rejects with a StorageFailure.
   */
  async dropBelow(sequence: number): Promise<void> {
    if (this.files.countBelow(sequence) === 0) return;
    // Index the blocks before deleting them, because the next start replays from the last indexed block.
    await this.settle();
    if (this.files.dropBelow(sequence) > 0) await this.index.dropBelow(this.files.firstSequence);
  }

  /**
   * Removes the requests of deleted decisions from the index, and frees their space. Reads the whole index in small
   * steps, during which the store stays usable. Rejects with a StorageFailure.
   */
  pruneIndex(): Promise<void> {
    return this.index.pruner.prune(this.files.firstSequence);
  }

  /** Returns true if requests that were executed at this log time or later may have been removed from the index. */
  async hasPrunedSince(logTime: number): Promise<boolean> {
    if (this.indexPrunedBelow === undefined) return false;
    const oldest = (await this.get(this.firstSequence)) ?? (await this.get(this.oldestSequence));
    return oldest === undefined || oldest.logTime >= logTime;
  }

  /** Returns true if the sequence was decided but its decision is not in this store. */
  lacks(sequence: number): boolean {
    if (sequence < 1 || sequence > this.lastSequence) return false;
    return sequence < this.files.firstSequence || this.index.gaps.at(sequence) !== undefined;
  }

  /** Resolves when all decisions appended before the call are durable. Rejects with a StorageFailure. */
  flush(): Promise<void> {
    return this.files.flush();
  }

  /** Resolves when all decisions appended before the call are durable and indexed. Rejects with a StorageFailure. */
  settle(): Promise<void> {
    return this.indexing.run();
  }

  /**
   * Returns one decision, or undefined if it is not in this store. Rejects with a StorageCorruption or a
   * StorageFailure.
   */
  async get(sequence: number): Promise<DecisionRecord | undefined> {
    return (await this.read(sequence, sequence, 0))[0];
  }

  /**
   * Returns the decisions `from..to` (inclusive) in order, stopping at the first missing one. Returns as many as fit
   * into `bytesMax` stored bytes, but at least one if it exists. A decision that is found damaged counts as missing
   * from then on. Rejects with a StorageFailure.
   */
  async read(from: number, to: number, bytesMax: number): Promise<DecisionRecord[]> {
    const first = Math.max(1, from);
    if (this.lacks(first)) return [];
    const last = this.index.gaps.endOfRun(first, Math.min(to, this.lastSequence));
    try {
      return await this.readRun(first, last, bytesMax);
    } catch (error) {
      // The decisions were dropped while they were being read.
      if (this.lacks(first)) return [];
      if (!(error instanceof StorageCorruption)) throw error;
      await this.markFirstDamaged(first, last);
      return this.read(from, to, bytesMax);
    }
  }

  /** Finds the first damaged decision in a range, marks it as lost, and reports it. */
  private async markFirstDamaged(first: number, last: number): Promise<void> {
    for (let sequence = first; sequence <= last; sequence++) {
      try {
        await this.readRun(sequence, sequence, 0);
      } catch (error) {
        if (!(error instanceof StorageCorruption)) throw error;
        if (this.lacks(sequence)) return;
        this.index.gaps.addLost(sequence);
        await this.index.distrust();
        this.onDamaged(sequence, error);
        return;
      }
    }
  }

  private async readRun(first: number, last: number, bytesMax: number): Promise<DecisionRecord[]> {
    const locations: BlockLocation[] = [];
    let bytes = 0;
    let ahead: (BlockLocation | undefined)[] = [];
    for (let sequence = first; sequence <= last; sequence++) {
      if (ahead.length === 0) {
        // Each wait for the index takes a turn of the event loop, which is long in a busy member.
        const length = Math.min(last - sequence + 1, locations.length === 0 ? 16 : 256);
        ahead = await Promise.all(Array.from({ length }, (_, at) => this.index.locate(sequence + at)));
      }
      const location = ahead.shift();
      if (location === undefined) throw this.indexError(sequence);
      bytes += location.length;
      if (locations.length > 0 && bytes > bytesMax) break;
      locations.push(location);
    }
    const records: DecisionRecord[] = [];
    for (const run of neighbours(locations)) {
      for (const [i, block] of (await this.files.read(run)).entries()) {
        const blockLocation = run[i];
        if (blockLocation !== undefined) records.push(decode(this.hash, this.folder, block, blockLocation));
      }
    }
    const wrong = records.findIndex(({ sequence }, i) => sequence !== first + i);
    if (wrong !== -1) throw this.indexError(first + wrong);
    return records;
  }

  private indexError(sequence: number): StorageCorruption {
    return new StorageCorruption(
      join(this.folder, 'index'),
      0,
      `the index has no valid location for decision ${String(sequence)}`,
    );
  }

  /**
   * Returns the newest decisions below `before` (default: no bound), newest first, at most `limit` and at most
   * RECENT_MAX. Rejects like `read`.
   */
  async recent(limit: number, before = Number.MAX_SAFE_INTEGER): Promise<DecisionRecord[]> {
    const found: DecisionRecord[] = [];
    const wanted = Math.min(limit, RECENT_MAX);
    let last = Math.min(before - 1, this.lastSequence);
    while (found.length < wanted && last >= this.files.firstSequence) {
      const gap = this.index.gaps.at(last);
      if (gap !== undefined) {
        last = gap.from - 1;
        continue;
      }
      const above = this.index.gaps.all.findLast(({ through }) => through < last)?.through ?? 0;
      const first = Math.max(this.files.firstSequence, above + 1, last - (wanted - found.length) + 1);
      const run = await this.read(first, last, Number.POSITIVE_INFINITY);
      // A decision was damaged, or was dropped during the read. Retry with the updated gaps.
      if (run.length <= last - first) continue;
      found.push(...run.reverse());
      last = first - 1;
    }
    return found;
  }

  /**
   * Looks up a request by signer and nonce. If the request was decided, returns that position. Otherwise returns its
   * most informative outcome, or undefined if the request is not found. If many envelopes have overlapping nonces, only
   * the nearest 32 are examined.
   *
   * Rejects with a StorageFailure, or with a StorageCorruption if the index is damaged. The next start rebuilds a
   * damaged index.
   */
  async find(signerKey: string, nonce: bigint): Promise<FoundRequest | undefined> {
    try {
      return await this.index.find(signerKey, nonce);
    } catch (error) {
      if (error instanceof StorageCorruption) await this.index.distrust();
      throw error;
    }
  }

  /** Flushes and closes the files. After a storage failure, closes without flushing. */
  async close(): Promise<void> {
    clearTimeout(this.timer);
    try {
      if (this.latch.failure === undefined) await this.settle();
    } finally {
      this.files.close();
      await this.index.close();
    }
  }

  private indexSoon(): void {
    clearTimeout(this.timer);
    this.timer = undefined;
    // The error can be ignored here: the failure latch stores it, and the next append throws it.
    this.settle().catch(() => undefined);
  }

  private async writeIndex(): Promise<void> {
    await this.files.flush();
    await this.index.write(this.files.durableSequence);
  }
}

/** Groups locations by file. Within a file, blocks with consecutive sequences are adjacent. */
function neighbours(locations: readonly BlockLocation[]): BlockLocation[][] {
  const runs: BlockLocation[][] = [];
  for (const location of locations) {
    const run = runs.at(-1);
    if (run?.[0]?.segment === location.segment) run.push(location);
    else runs.push([location]);
  }
  return runs;
}

function decode(hash: Hash, folder: string, block: StoredBlock, { segment, offset }: BlockLocation): DecisionRecord {
  const { path } = blockSegmentName(folder, segment);
  try {
    const record = decodeDecision(hash, block.payload);
    if (record.sequence === block.sequence) return record;
    throw new LayoutError(`the block contains decision ${String(record.sequence)} instead`);
  } catch (error) {
    if (!(error instanceof LayoutError)) throw error;
    throw new StorageCorruption(path, offset, `block ${String(block.sequence)}: ${error.message}`);
  }
}
