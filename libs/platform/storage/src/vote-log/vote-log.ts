import { RECORD_OVERHEAD_BYTES, type LogRecord } from '@concordat/records';
import type { EndMark } from '../end-marks';
import { BufferFull } from '../errors';
import { FailureLatch } from '../failure-latch';
import type { FileSystem, Synced } from '../file-system';
import { nodeFileSystem } from '../node-file-system';
import { Segment } from '../segment';
import {
  greatestSequence,
  logPosition,
  replayVoteLog,
  voteSegmentName,
  type OlderSegment,
  type Replay,
} from './vote-log-replay';

/** The location and limits of a vote log. */
export interface VoteLogOptions {
  /** The directory of the files, which must exist. */
  readonly folder: string;
  /**
   * If true, the log existed before, so a missing log counts as corruption. Default: false, which creates a missing
   * log.
   */
  readonly mustExist?: boolean;
  /** Records the end of the log after each sync. A log that ends before the mark counts as corrupt. */
  readonly mark?: EndMark;
  /** The file size at which `isSegmentFull` becomes true. Default: 64 MiB. */
  readonly segmentBytesMax?: number;
  /** The maximum bytes that may wait for a sync. Default: 64 MiB. */
  readonly pendingBytesMax?: number;
  /** Default: the operating system's file system. */
  readonly fileSystem?: FileSystem;
}

const DEFAULT_BYTES_MAX = 64 << 20;

/**
 * A member's write-ahead log of votes, in files named `votes-<number>.log` (Spec §6). The member must append and sync a
 * vote before it sends the vote. Only one writer is allowed. After the first failed write or fsync, every call fails
 * with the same StorageFailure.
 */
export class VoteLog {
  /**
   * True if opening the log discarded records whose sync never completed. The member must then not vote in its current
   * view (Spec §6).
   */
  readonly tornTail: boolean;
  /** True if no log existed. Only the caller knows whether the member is new or has lost its voting state. */
  readonly isNew: boolean;

  /** The number of records that `takeRecords` returns. */
  readonly replayedCount: number;

  private pending: LogRecord[] = [];
  private pendingBytes = 0;
  /** The size of the newest file just after `rotate` created it. */
  private baseBytes = 0;
  private replayed: LogRecord[] | undefined;
  private newest: Segment;
  private newestSequence: number;
  private readonly older: OlderSegment[];

  private constructor(
    private readonly fileSystem: FileSystem,
    private readonly latch: FailureLatch,
    private readonly folder: string,
    private readonly segmentBytesMax: number,
    private readonly pendingBytesMax: number,
    private readonly mark: EndMark | undefined,
    replay: Replay,
  ) {
    this.tornTail = replay.tornTail;
    this.isNew = replay.isNew;
    this.replayed = replay.records;
    this.replayedCount = replay.records.length;
    this.newest = replay.newest;
    this.newestSequence = replay.newestSequence;
    this.older = [...replay.older];
    this.markEnd();
  }

  /**
   * Opens and replays the log. Rejects with a StorageCorruption if durable data is damaged or missing, or with a
   * StorageFailure if the disk fails.
   */
  static async open(options: VoteLogOptions): Promise<VoteLog> {
    const { folder, mark, fileSystem = nodeFileSystem } = options;
    const { segmentBytesMax = DEFAULT_BYTES_MAX, pendingBytesMax = DEFAULT_BYTES_MAX } = options;
    const latch = new FailureLatch();
    const replay = await replayVoteLog(fileSystem, latch, folder, options.mustExist ?? false, mark?.found ?? 0n);
    return new VoteLog(fileSystem, latch, folder, segmentBytesMax, pendingBytesMax, mark, replay);
  }

  /**
   * Returns the replayed records in order. Their payloads are views into the file data, not copies. May be called only
   * once, because the log then releases the records.
   */
  takeRecords(): LogRecord[] {
    const records = this.replayed;
    if (records === undefined) throw new RangeError('takeRecords was already called');
    this.replayed = undefined;
    return records;
  }

  /**
   * True if the newest file has reached its size limit, so that the caller should `rotate`. The base grows with every
   * epoch and client. A file may reach twice its size, or a large base would be rewritten at every checkpoint.
   */
  get isSegmentFull(): boolean {
    return this.newest.bytes >= Math.max(this.segmentBytesMax, 2 * this.baseBytes);
  }

  /** The number of files in the log. */
  get segmentCount(): number {
    return this.older.length + 1;
  }

  /**
   * Buffers a record for the next sync. The payload must not change until then. Throws a BufferFull if the buffer is
   * full, a RangeError if a field cannot be encoded, or a StorageFailure if the log has failed.
   */
  append(record: LogRecord): void {
    this.latch.check();
    const bytes = this.pendingBytes + RECORD_OVERHEAD_BYTES + record.payload.length;
    if (bytes > this.pendingBytesMax) throw new BufferFull(this.newest.name.path, this.pendingBytesMax, 'bytes');
    const { kind, sequence } = record;
    // Validate now, so that an invalid record fails only this call and not the write of the whole group.
    if (!Number.isInteger(kind) || kind < 0 || kind > 0xff || !Number.isSafeInteger(sequence) || sequence < 0) {
      throw new RangeError(
        `cannot store a record with kind ${String(kind)} and sequence ${String(sequence)}: a value is out of range`,
      );
    }
    this.pending.push(record);
    this.pendingBytes = bytes;
  }

  /**
   * Writes all buffered records as one group and makes them durable. Calls are not coalesced, so the caller decides
   * which records share a sync. Throws a StorageFailure, or passes one to `done`.
   */
  sync(done: Synced): void {
    this.latch.check();
    this.writePending();
    if (this.newest.durableBytes < this.newest.bytes) this.newest.dataSync((error) => done(error ?? this.tryMarkEnd()));
    else done();
  }

  /** The blocking form of `sync`: all records appended so far are durable when it returns. Throws a StorageFailure. */
  syncNow(): void {
    this.latch.check();
    this.writePending();
    if (this.newest.durableBytes < this.newest.bytes) this.newest.dataSyncNow();
    this.markEnd();
  }

  /**
   * Syncs the buffered records, and starts a new file with `base`: the records that a restart needs from all earlier
   * files. Blocks for four fsyncs, and the base is durable on return. Throws a StorageFailure.
   */
  rotate(base: readonly LogRecord[]): void {
    // Sync the old file before creating the new one, because a replay assumes that a file with a successor is fully
    // durable.
    this.syncNow();
    const old = this.newest;
    const oldest = this.oldest;
    const name = voteSegmentName(this.folder, old.name.number + 1);
    this.newest = Segment.create(this.fileSystem, this.latch, { name, previousBytes: old.bytes, oldest }, base);
    old.succeed(oldest);
    this.baseBytes = this.newest.bytes;
    this.older.push({ name: old.name, greatestSequence: this.newestSequence });
    this.newestSequence = greatestSequence(base);
    this.markEnd();
  }

  /**
   * Deletes the oldest files that contain only sequences up to `sequence`, but never the newest file. Syncs the
   * buffered records first. Returns the number of files deleted. Throws a StorageFailure.
   */
  dropBelow(sequence: number): number {
    const kept = this.older.findIndex(({ greatestSequence: greatest }) => greatest > sequence);
    const dropped = this.older.splice(0, kept === -1 ? this.older.length : kept);
    if (dropped.length === 0) return 0;
    // Record the deletion before deleting the files. If a file is missing and its deletion was not recorded, the next
    // start reports corruption.
    this.writePending(true);
    this.newest.dataSyncNow();
    this.markEnd();
    for (const { name } of dropped) this.latch.run(name.path, 'remove', () => this.fileSystem.remove(name.path));
    return dropped.length;
  }

  /** Discards the buffered records, as a crash would. */
  discard(): void {
    this.pending = [];
    this.pendingBytes = 0;
  }

  /** Syncs the buffered records and closes the file. After a storage failure, closes without syncing. */
  close(): void {
    if (this.latch.failure === undefined) this.syncNow();
    this.newest.close();
  }

  private markEnd(): void {
    const { name, durableBytes } = this.newest;
    this.latch.run(name.path, 'write', () => this.mark?.set(logPosition(name, durableBytes)));
  }

  /** Returns the failure instead of throwing it, for use in a callback. */
  private tryMarkEnd(): Error | undefined {
    try {
      this.markEnd();
      return undefined;
    } catch (error) {
      return error as Error;
    }
  }

  private get oldest(): number {
    return this.older[0]?.name.number ?? this.newest.name.number;
  }

  /**
   * Writes the buffered records as one group. If `always` is true, writes a group even if there are no records, because
   * the group's header records which file is the oldest.
   */
  private writePending(always = false): void {
    if (this.pending.length === 0 && !always) return;
    const records = this.pending;
    this.pending = [];
    this.pendingBytes = 0;
    this.newest.append(records, this.oldest);
    this.newestSequence = greatestSequence(records, this.newestSequence);
  }
}
