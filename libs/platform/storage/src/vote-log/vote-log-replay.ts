import type { LogRecord } from '@concordat/records';
import { readVotesMark } from '../end-marks';
import { StorageCorruption } from '../errors';
import type { FailureLatch } from '../failure-latch';
import type { FileSystem } from '../file-system';
import { Segment } from '../segment';
import { firstHeader, lastHeader, load, loadNewest, type Loaded } from '../segment-files';
import { listSegments, segmentName, type SegmentName } from '../segment-names';

const PREFIX = 'votes';

/** The result of replaying a vote log, with its newest file open for appending. */
export interface Replay {
  /** The records of all files, in order. */
  readonly records: LogRecord[];
  /** True if a torn tail was removed from the newest file. */
  readonly tornTail: boolean;
  /** True if no log existed. */
  readonly isNew: boolean;
  readonly newest: Segment;
  /** The files before the newest, oldest first, each with its highest sequence. */
  readonly older: readonly OlderSegment[];
  /** The highest sequence in the newest file; 0 if there is none. */
  readonly newestSequence: number;
}

/** A file that is no longer appended to. */
export interface OlderSegment {
  readonly name: SegmentName;
  readonly greatestSequence: number;
}

/** Returns the highest sequence among the records, but at least `floor`. */
export const greatestSequence = (records: readonly LogRecord[], floor = 0): number =>
  records.reduce((greatest, { sequence }) => Math.max(greatest, sequence), floor);

export const voteSegmentName = (folder: string, number: number): SegmentName => segmentName(folder, PREFIX, number);

const OFFSET_BITS = 32;

/** Combines a file's number and an offset in it into one number that grows with the log. */
export const logPosition = ({ number }: SegmentName, offset: number): bigint =>
  (BigInt(number) << BigInt(OFFSET_BITS)) + BigInt(Math.min(offset, 2 ** OFFSET_BITS - 1));

/** Throws a StorageCorruption if the log ends before a position that was durable. */
function checkEnd({ name, scan }: Loaded, durableEnd: bigint): void {
  if (logPosition(name, scan.validBytes) >= durableEnd) return;
  const { path } = voteSegmentName(name.folder, Number(durableEnd >> BigInt(OFFSET_BITS)));
  const bytes = BigInt.asUintN(OFFSET_BITS, durableEnd);
  throw new StorageCorruption(
    name.path,
    scan.validBytes,
    `the vote log has lost its end: ${String(bytes)} bytes of ${path} had been synced to disk. The log was truncated, damaged or replaced with an older copy. If the complete log still exists, put it back`,
  );
}

/** Loads the files before the newest one, and returns them oldest first. */
async function loadOlder(
  fileSystem: FileSystem,
  names: readonly SegmentName[],
  newest: Loaded,
  oldest: number,
): Promise<Loaded[]> {
  const present = new Set(names.map((name) => name.number));
  const loaded: Loaded[] = [];
  let later = newest;
  for (let number = newest.name.number - 1; number >= oldest; number--) {
    const name = voteSegmentName(newest.name.folder, number);
    if (!present.has(number)) throw new StorageCorruption(name.path, 0, 'the file is missing');
    // Require only the part that the next file records as durable. After that part, the file may end with an incomplete
    // closing mark, if the process crashed just after creating the next file.
    later = await load(fileSystem, name, firstHeader(later)?.previousBytes ?? 'all');
    loaded.unshift(later);
  }
  return loaded;
}

/**
 * Replays the vote log in a directory, or creates a new log. Reads from the newest file to the oldest, because each
 * file records how much of the previous file was durable, and the newest file records which file is the oldest. Rejects
 * with a StorageCorruption if the log is damaged, or if it is missing although `mustExist` is true. Rejects with a
 * StorageFailure if the disk fails.
 */
export async function replayVoteLog(
  fileSystem: FileSystem,
  latch: FailureLatch,
  folder: string,
  mustExist: boolean,
  durableEnd: bigint,
): Promise<Replay> {
  const names = latch.run(folder, 'list', () => listSegments(fileSystem, folder, PREFIX));
  const newest = await loadNewest(fileSystem, latch, names);
  if (newest === undefined) {
    const place = { name: voteSegmentName(folder, 1), previousBytes: 0, oldest: 1 };
    if (mustExist || durableEnd > 0n) throw new StorageCorruption(place.name.path, 0, 'the file is missing');
    const first = Segment.create(fileSystem, latch, place, []);
    return { records: [], tornTail: false, isNew: true, newest: first, older: [], newestSequence: 0 };
  }
  const { number } = newest.name;
  const header = lastHeader(newest);
  if (header?.role === 'closing') {
    throw new StorageCorruption(voteSegmentName(folder, number + 1).path, 0, 'the file is missing');
  }
  checkEnd(newest, durableEnd);
  const oldest = header?.oldestSegment ?? number;
  const older = await loadOlder(fileSystem, names, newest, oldest);
  // Delete the files that `dropBelow` had not yet removed when the process crashed.
  for (const { path } of names.filter((name) => name.number < oldest)) {
    latch.run(path, 'remove', () => fileSystem.remove(path));
  }
  return {
    records: [...older, newest].flatMap(({ scan }) => scan.records),
    tornTail: newest.scan.verdict === 'torn-tail',
    isNew: false,
    newest: Segment.reopen(fileSystem, latch, newest.name, newest.scan, newest.bytes),
    older: older.map(({ name, scan }) => ({ name, greatestSequence: greatestSequence(scan.records) })),
    newestSequence: greatestSequence(newest.scan.records),
  };
}

/**
 * Returns all records, and those that the log itself shows to be durable, without changing any file. A power loss may
 * still remove the others. Rejects with a StorageCorruption or a StorageFailure.
 */
export async function readVotes(
  fileSystem: FileSystem,
  latch: FailureLatch,
  folder: string,
): Promise<{ all: LogRecord[]; durable: LogRecord[] }> {
  const mark = await readVotesMark(fileSystem, latch, folder);
  const names = latch.run(folder, 'list', () => listSegments(fileSystem, folder, PREFIX));
  if (names.length === 0) throw new StorageCorruption(voteSegmentName(folder, 1).path, 0, 'the file is missing');
  const files = await Promise.all(names.map((name) => load(fileSystem, name, 0)));
  const newest = files.at(-1);
  if (newest !== undefined && lastHeader(newest)?.role === 'closing')
    throw new StorageCorruption(voteSegmentName(folder, newest.name.number + 1).path, 0, 'the file is missing');
  // Pruning by a log that has lost its end would delete pages that the complete log needs.
  const last = files.findLast((file) => firstHeader(file) !== undefined) ?? files[0];
  if (last !== undefined) checkEnd(last, mark);
  const durable = files.flatMap((file) => {
    const durableBytes = lastHeader(file)?.durableOffset ?? 0;
    const groups = file.scan.groups.filter(({ offset, length }) => offset + length <= durableBytes);
    const count = groups.reduce((sum, { header }) => sum + header.recordCount, 0);
    return file.scan.records.slice(0, count);
  });
  return { all: files.flatMap(({ scan }) => scan.records), durable };
}
