import { decodeGroup, type LogRecord } from '@concordat/records';
import { Coalesced } from '../coalesced';
import { StorageCorruption } from '../errors';
import type { FailureLatch } from '../failure-latch';
import { untilSynced, type FileSystem } from '../file-system';
import { blockSegmentName, type BlockLocation, type StoredBlock } from './block-location';
import type { BlockReplay } from './block-replay';
import { BLOCK_KINDS, encodeGap, type Gap } from './gaps';
import { Segment, type Span } from '../segment';
import { load, readPart, type Loaded } from '../segment-files';

/**
 * Stores decided blocks, and the gaps between them, in files named `decisions-<first sequence>.log`, one record group
 * per block. Blocks are opaque to this class and are not cached in memory.
 */
export class BlockFiles {
  private newest: Segment;
  private last: number;
  private durable: number;
  /** The gap at the end of the store, if no block follows it. */
  private tail: Gap | undefined;
  /** The numbers of all files, in ascending order. */
  private readonly segments: number[];
  /**
   * The number of times that the gap at the end of the store was filled or replaced. A flush compares this counter
   * before and after its sync, because a sync that started before such a write does not make the new records durable.
   */
  private refills = 0;
  private isRollDue = false;
  private readonly flushes = new Coalesced(() => this.flushNewest());

  /** Continues writing where `replay` ended. */
  constructor(
    private readonly fileSystem: FileSystem,
    private readonly latch: FailureLatch,
    private readonly folder: string,
    private readonly segmentBytesMax: number,
    replay: BlockReplay,
  ) {
    this.newest = replay.newest;
    this.last = replay.lastSequence;
    this.durable = replay.lastSequence;
    this.tail = replay.tail;
    this.segments = [...replay.segments];
  }

  /** The first sequence of the oldest file. */
  get firstSequence(): number {
    return this.segments[0] ?? 1;
  }

  /** The highest sequence written; 0 if there is none. */
  get lastSequence(): number {
    return this.last;
  }

  /** The highest durable sequence; 0 if there is none. */
  get durableSequence(): number {
    return this.durable;
  }

  /**
   * Writes the next block without syncing. Throws a StorageFailure, or a RangeError if the sequence is not the next
   * one.
   */
  append({ sequence, payload }: StoredBlock): BlockLocation {
    const { offset, length } = this.write(sequence, sequence, { kind: BLOCK_KINDS.block, sequence, payload });
    this.tail = undefined;
    return { segment: this.newest.name.number, offset, length };
  }

  /**
   * Records a gap of missing blocks. The gap must start at the next sequence, or replace the gap at the end of the
   * store; otherwise this method throws a RangeError. Throws a StorageFailure if the write fails.
   */
  appendGap(gap: Gap): void {
    this.write(gap.from, gap.through, encodeGap(gap));
    this.tail = gap;
  }

  /**
   * Discards everything after a gap, newest file first. Each step first overwrites a record group with another of the
   * same length, and only then truncates or deletes a file. A crash at any point therefore leaves a valid store, in
   * which only some of the blocks are discarded. No other write may run concurrently. Rejects with a StorageCorruption
   * or a StorageFailure.
   */
  async truncateAfter(gap: Gap): Promise<void> {
    while (this.newest.name.number > gap.from) {
      const { name, previousBytes } = this.newest;
      this.segments.pop();
      // The previous file ends with a closing mark, which records that a later file exists. Overwrite that mark with an
      // empty group before deleting the later file.
      this.goBack(await this.loadLast(previousBytes), previousBytes, []);
      this.latch.run(name.path, 'remove', () => this.fileSystem.remove(name.path));
      this.latch.run(this.folder, 'sync', () => this.fileSystem.syncFolder(this.folder));
    }
    const file = await this.loadLast(0);
    this.goBack(file, offsetOf(gap, file), [encodeGap(gap)]);
    this.last = gap.through;
    this.durable = gap.through;
    this.tail = gap;
  }

  /** Makes the next record start a new file, unless the newest file is empty. */
  endFile(): void {
    this.isRollDue = this.last >= this.newest.name.number;
  }

  /** Returns the number of files that `dropBelow` would delete. */
  countBelow(sequence: number): number {
    let count = 0;
    while ((this.segments[count + 1] ?? Number.POSITIVE_INFINITY) <= sequence) count++;
    return count;
  }

  /**
   * Deletes the oldest files that contain only sequences below `sequence`, but never the newest file. Returns the
   * number deleted. Throws a StorageFailure.
   */
  dropBelow(sequence: number): number {
    this.latch.check();
    const count = this.countBelow(sequence);
    if (count === 0) return 0;
    const dropped = this.segments.splice(0, count);
    // Record the deletion before deleting the files. If a file is missing and its deletion was not recorded, the next
    // start reports corruption.
    this.newest.append([], this.firstSequence);
    this.newest.dataSyncNow();
    this.durable = this.last;
    for (const number of dropped) {
      const { path } = blockSegmentName(this.folder, number);
      this.latch.run(path, 'remove', () => this.fileSystem.remove(path));
    }
    return count;
  }

  /** Resolves when all blocks written before the call are durable. Rejects with a StorageFailure. */
  flush(): Promise<void> {
    if (this.durable === this.last && this.latch.failure === undefined) return Promise.resolve();
    return this.flushes.run();
  }

  /**
   * Reads blocks at adjacent locations of one file with a single read. Rejects with a StorageCorruption if a block is
   * damaged, or with a StorageFailure.
   */
  async read(locations: readonly BlockLocation[]): Promise<StoredBlock[]> {
    const [first] = locations;
    const last = locations.at(-1);
    if (first === undefined || last === undefined) return [];
    const { path } = blockSegmentName(this.folder, first.segment);
    const bytes = await readPart(this.fileSystem, path, first.offset, last.offset + last.length - first.offset);
    return locations.map(({ offset }) => {
      const record = decodeGroup(bytes, offset - first.offset)?.records[0];
      if (record === undefined) throw new StorageCorruption(path, offset, 'the block is damaged');
      return record;
    });
  }

  /** Closes the newest file. Call `flush` first. */
  close(): void {
    this.newest.close();
  }

  private write(from: number, through: number, record: LogRecord): Span {
    this.latch.check();
    const fills = from === this.tail?.from;
    if (from !== this.last + 1 && !fills)
      throw new RangeError(`cannot append block ${String(from)}: the last stored sequence is ${String(this.last)}`);
    // A file is named after its first sequence, so a record that fills a gap must go into the same file as the gap.
    if ((this.isRollDue || this.newest.bytes >= this.segmentBytesMax) && !fills) this.roll(from);
    const span = this.newest.append([record], this.firstSequence);
    if (fills) {
      this.refills++;
      this.durable = Math.min(this.durable, from - 1);
    }
    this.last = through;
    return span;
  }

  private loadLast(durableBytes: number): Promise<Loaded> {
    return load(this.fileSystem, blockSegmentName(this.folder, this.segments.at(-1) ?? 1), durableBytes);
  }

  /** Reopens a file as the newest one, writes a group at `offset`, and truncates the file after that group. */
  private goBack({ name, bytes, scan }: Loaded, offset: number, records: readonly LogRecord[]): void {
    const kept = { ...scan, groups: scan.groups.filter((group) => group.offset < offset), validBytes: offset };
    const left = this.newest;
    this.newest = Segment.reopen(this.fileSystem, this.latch, name, kept, bytes.subarray(0, offset));
    left.close();
    this.newest.append(records, this.firstSequence);
    this.newest.cut();
  }

  private async flushNewest(): Promise<void> {
    this.latch.check();
    const upTo = this.last;
    const { refills } = this;
    await untilSynced((done) => this.newest.dataSync(done));
    if (refills === this.refills) this.durable = Math.max(this.durable, upTo);
  }

  /** Starts a new file. This blocks for a few fsyncs, but happens only once per file. */
  private roll(first: number): void {
    const old = this.newest;
    old.dataSyncNow();
    this.durable = this.last;
    const oldest = this.firstSequence;
    const position = { name: blockSegmentName(this.folder, first), previousBytes: old.bytes, oldest };
    this.newest = Segment.create(this.fileSystem, this.latch, position, []);
    old.succeed(oldest);
    this.segments.push(first);
    this.isRollDue = false;
  }
}

/**
 * Returns the byte offset of a gap's record. Searches from the end, because an earlier gap that was since filled may
 * end at the same sequence.
 */
function offsetOf({ through }: Gap, { name, bytes, scan }: Loaded): number {
  const group = scan.groups.findLast(({ offset }) => {
    const record = decodeGroup(bytes, offset)?.records[0];
    return record?.kind === BLOCK_KINDS.gap && record.sequence === through;
  });
  if (group === undefined)
    throw new StorageCorruption(
      name.path,
      0,
      `the record of the gap that ends at sequence ${String(through)} is missing`,
    );
  return group.offset;
}
