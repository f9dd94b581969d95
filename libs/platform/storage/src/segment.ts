import { randomBytes } from 'node:crypto';
import { encodeGroup, type GroupRole, type LogRecord, type SegmentScan } from '@concordat/records';
import { type FailureLatch, writeAll } from './failure-latch';
import type { FileSystem, StorageFile, Synced } from './file-system';
import { ScratchBuffer } from './scratch-buffer';
import type { SegmentName } from './segment-names';

/** The name of a new file, and its relation to the earlier files of the log. */
export interface SegmentPosition {
  readonly name: SegmentName;
  /** The length of the previous file, which must be durable; 0 for the first file. */
  readonly previousBytes: number;
  /** The number of the oldest file that must still exist. */
  readonly oldest: number;
}

/** The byte range of a written group. */
export interface Span {
  readonly offset: number;
  readonly length: number;
}

const scratch = new ScratchBuffer();

const drawSalt = (): number => randomBytes(6).readUIntBE(0, 6);

/**
 * The file that a log currently appends to. Writes reach the operating system immediately, and become durable with a
 * sync.
 */
export class Segment {
  private syncsUnderWay = 0;
  private retired = false;

  private constructor(
    readonly name: SegmentName,
    private readonly file: StorageFile,
    private readonly latch: FailureLatch,
    private readonly salt: number,
    /** The length of the previous file when this file was created. */
    readonly previousBytes: number,
    private end: number,
    private durable: number,
  ) {}

  /**
   * Creates a file that starts with the `base` records. The file and its directory entry are durable when this method
   * returns.
   */
  static create(
    fileSystem: FileSystem,
    latch: FailureLatch,
    { name, previousBytes, oldest }: SegmentPosition,
    base: readonly LogRecord[],
  ): Segment {
    const file = latch.run(name.path, 'create', () => fileSystem.create(name.path));
    const segment = new Segment(name, file, latch, drawSalt(), previousBytes, 0, 0);
    segment.append(base, oldest, 'base');
    segment.dataSyncNow();
    latch.run(name.folder, 'sync', () => fileSystem.syncFolder(name.folder));
    return segment;
  }

  /**
   * Opens a scanned file, truncates any torn tail (an incomplete last write), and makes the rest durable. The first
   * byte of the torn tail is kept until the next write overwrites it. If this process ends before that write, the next
   * process therefore detects the torn tail too.
   *
   * Data that was not known to be durable is rewritten before the sync. The reason is that the kernel marks pages clean
   * after a failed fsync. Such pages can be read back, but a later sync skips them, so a power loss would lose them.
   */
  static reopen(
    fileSystem: FileSystem,
    latch: FailureLatch,
    name: SegmentName,
    scan: SegmentScan,
    bytes: Uint8Array,
  ): Segment {
    const first = scan.groups[0]?.header;
    const last = scan.groups.at(-1)?.header;
    if (first === undefined || last === undefined) throw new RangeError(`${name.path} contains no record group`);
    const file = latch.run(name.path, 'open', () => fileSystem.open(name.path));
    const { durableOffset } = last;
    const segment = new Segment(name, file, latch, first.salt, first.previousBytes, durableOffset, durableOffset);
    const kept = scan.validBytes + 1;
    if (kept < bytes.length) latch.run(name.path, 'truncate', () => file.truncate(kept));
    segment.write(bytes.subarray(durableOffset, scan.validBytes));
    segment.dataSyncNow();
    latch.run(name.folder, 'sync', () => fileSystem.syncFolder(name.folder));
    return segment;
  }

  /** The length of the file. */
  get bytes(): number {
    return this.end;
  }

  /** The length of the prefix that is known to be durable. */
  get durableBytes(): number {
    return this.durable;
  }

  /** Appends the records as one group. Throws a StorageFailure. */
  append(records: readonly LogRecord[], oldest: number, role: GroupRole = 'records'): Span {
    const position = {
      role,
      segment: this.name.number,
      salt: this.salt,
      durableOffset: this.durable,
      previousBytes: this.previousBytes,
      oldestSegment: oldest,
    };
    const group = encodeGroup(position, records, scratch.take);
    const offset = this.end;
    this.write(group);
    return { offset, length: group.length };
  }

  private write(bytes: Uint8Array): void {
    writeAll(this.latch, this.name.path, this.file, bytes, this.end);
    this.end += bytes.length;
  }

  /** Makes everything written so far durable. Passes a StorageFailure to `done` if the sync fails. */
  dataSync(done: Synced): void {
    const covered = this.end;
    this.syncsUnderWay++;
    this.latch.sync(this.name.path, this.file, (error) => {
      if (error === undefined) this.durable = Math.max(this.durable, covered);
      this.syncsUnderWay--;
      this.closeWhenRetired();
      done(error);
    });
  }

  /** The blocking form of `dataSync`. Throws a StorageFailure. */
  dataSyncNow(): void {
    this.latch.run(this.name.path, 'sync', () => this.file.dataSyncNow());
    this.durable = this.end;
  }

  /** Syncs the file, and then truncates it after the last write. Throws a StorageFailure. */
  cut(): void {
    this.dataSyncNow();
    this.latch.run(this.name.path, 'truncate', () => this.file.truncate(this.end));
    this.dataSyncNow();
  }

  /**
   * Appends a closing mark, which records that a later file is durable, and closes this file. The mark lets a replay
   * detect that the later file is missing.
   */
  succeed(oldest: number): void {
    this.append([], oldest, 'closing');
    this.dataSyncNow();
    this.close();
  }

  /**
   * Closes the file as soon as no sync is in progress. A descriptor must not be closed while another thread uses it.
   */
  close(): void {
    this.retired = true;
    this.closeWhenRetired();
  }

  private closeWhenRetired(): void {
    if (this.retired && this.syncsUnderWay === 0) {
      this.retired = false;
      this.file.close();
    }
  }
}
