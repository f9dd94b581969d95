import { randomBytes } from 'node:crypto';
import { basename, join } from 'node:path';
import {
  decodeGroupHeader,
  encodeGroup,
  salvageSegment,
  scanSegment,
  type GroupPosition,
  type GroupRole,
  type LogRecord,
} from '@concordat/records';
import { BLOCK_PREFIX, blockSegmentName } from './block-location';
import { type FailureLatch, writeAll } from '../failure-latch';
import type { FileSystem } from '../file-system';
import { BLOCK_KINDS, decodeGap, encodeGap, type Gap } from './gaps';
import { firstUnpruned } from './prune-marks';
import { readPart } from '../segment-files';
import { listSegments, type SegmentName } from '../segment-names';

/** A contiguous list of records, and the gaps that were inserted for lost blocks. */
interface Repaired {
  readonly records: readonly LogRecord[];
  readonly lost: readonly Gap[];
}

/**
 * Inserts gap records where blocks are missing. `end` is the first sequence of the next file, or undefined for the
 * newest file.
 */
function insertGaps(records: readonly LogRecord[], first: number, end: number | undefined): Repaired {
  const repaired: LogRecord[] = [];
  const lost: Gap[] = [];
  let expected = first;
  /** If the previous record is a gap, the first sequence of that gap. The next record may fill or replace the gap. */
  let open: number | undefined;
  const lose = (from: number, before: number): void => {
    const gap = { from, through: before - 1 };
    lost.push(gap);
    repaired.push(encodeGap(gap));
  };
  for (const record of records) {
    const gap = record.kind === BLOCK_KINDS.gap ? decodeGap(record) : undefined;
    const from = gap?.from ?? record.sequence;
    if (from < (open ?? expected)) continue;
    const begin = from < expected ? (open ?? expected) : expected;
    if (from > begin) lose(begin, from);
    repaired.push(record);
    expected = record.sequence + 1;
    open = gap?.from;
  }
  if (end !== undefined && end > expected) lose(expected, end);
  return { records: repaired, lost };
}

const TEMPORARY_SUFFIX = '.mended';

/** Deletes the temporary files of repairs that failed or were interrupted. Throws the platform's error. */
export function removeUnfinishedRepairs(fileSystem: FileSystem, folder: string): void {
  for (const name of fileSystem.list(folder))
    if (name.endsWith(TEMPORARY_SUFFIX)) fileSystem.remove(join(folder, name));
}

/** Atomically replaces `target`: writes and syncs a temporary file, then renames it. Returns the file's length. */
function put(
  fileSystem: FileSystem,
  latch: FailureLatch,
  { path, folder }: SegmentName,
  target: string,
  parts: Iterable<Uint8Array>,
): number {
  const temporary = `${path}${TEMPORARY_SUFFIX}`;
  latch.run(folder, 'remove', () => removeUnfinishedRepairs(fileSystem, folder));
  const file = latch.run(temporary, 'create', () => fileSystem.create(temporary));
  let offset = 0;
  try {
    for (const part of parts) {
      writeAll(latch, temporary, file, part, offset);
      offset += part.length;
    }
    latch.run(temporary, 'sync', () => file.dataSyncNow());
  } finally {
    file.close();
  }
  latch.run(target, 'rename', () => fileSystem.rename(temporary, target));
  latch.run(folder, 'sync', () => fileSystem.syncFolder(folder));
  return offset;
}

/** Yields the encoded groups of a file. */
function* encode(
  position: Pick<GroupPosition, 'segment' | 'previousBytes' | 'oldestSegment'>,
  groups: readonly (readonly [GroupRole, readonly LogRecord[]])[],
): Generator<Uint8Array> {
  const salt = randomBytes(6).readUIntBE(0, 6);
  let offset = 0;
  for (const [role, records] of groups) {
    const group = encodeGroup({ ...position, role, salt, durableOffset: offset }, records);
    yield group;
    offset += group.length;
  }
}

/**
 * Saves a copy of a damaged file for manual recovery, under a name that the store ignores. Returns the copy's path.
 * Earlier copies are never overwritten. If an identical copy already exists, its path is returned.
 */
async function keep(
  fileSystem: FileSystem,
  latch: FailureLatch,
  name: SegmentName,
  bytes: Uint8Array,
): Promise<string> {
  const names = latch.run(name.folder, 'list', () => fileSystem.list(name.folder));
  const first = `${name.path}.damaged`;
  let path = first;
  for (let n = 2; names.includes(basename(path)); n++) {
    const kept = await readPart(fileSystem, path, 0, Number.MAX_SAFE_INTEGER);
    if (Buffer.compare(kept, bytes) === 0) return path;
    path = `${first}-${String(n)}`;
  }
  put(fileSystem, latch, name, path, [bytes]);
  return path;
}

/** The result of repairing damaged decision files. */
export interface BlockRepair {
  /**
   * The ranges of lost blocks. Blocks that were lost at the end of the store are not listed, because no file shows that
   * they existed.
   */
  readonly lost: readonly Gap[];
  /** The paths of the unmodified copies of the damaged files. */
  readonly kept: readonly string[];
}

/**
 * Rewrites damaged or missing decision files. Lost blocks become gaps, and all readable blocks are kept. The store can
 * tolerate gaps, because decisions carry their own certificates and other members have copies. If the repair discards
 * any part of a file, the original is saved next to the new file. The caller must rebuild the index. Rejects with a
 * StorageFailure.
 */
export async function repairBlocks(fileSystem: FileSystem, latch: FailureLatch, folder: string): Promise<BlockRepair> {
  const names = latch.run(folder, 'list', () => listSegments(fileSystem, folder, BLOCK_PREFIX));
  const newest = names.at(-1);
  if (newest === undefined) return { lost: [], kept: [] };
  const read = (name: SegmentName): Promise<Uint8Array> =>
    names.includes(name)
      ? readPart(fileSystem, name.path, 0, Number.MAX_SAFE_INTEGER)
      : Promise.resolve(new Uint8Array(0));
  const recorded = salvageSegment(await read(newest), newest.number).last?.oldestSegment ?? names[0]?.number ?? 1;
  const oldest = Math.max(recorded, firstUnpruned(fileSystem, latch, folder));
  const files = names.filter(({ number }) => number >= oldest);
  if (files[0]?.number !== oldest) files.unshift(blockSegmentName(folder, oldest));
  const lost: Gap[] = [];
  const kept: string[] = [];
  let previousBytes = 0;
  for (const [i, name] of files.entries()) {
    const next = files[i + 1];
    const bytes = await read(name);
    const { records, last } = salvageSegment(bytes, name.number);
    const repaired = insertGaps(records, name.number, next?.number);
    const { verdict } = scanSegment(bytes, { segment: name.number });
    const isIntact =
      last !== undefined &&
      repaired.lost.length === 0 &&
      verdict !== 'corrupt' &&
      (next !== undefined || last.role !== 'closing') &&
      (decodeGroupHeader(bytes)?.previousBytes ?? Number.POSITIVE_INFINITY) <= previousBytes;
    if (isIntact) {
      previousBytes = bytes.length;
      continue;
    }
    const staysWhole = verdict === 'clean' && repaired.records.length - repaired.lost.length === records.length;
    if (!staysWhole) kept.push(await keep(fileSystem, latch, name, bytes));
    const position = { segment: name.number, previousBytes, oldestSegment: oldest };
    const groups = repaired.records.map((record) => ['records', [record]] as const);
    const end = next === undefined ? [] : [['closing', []] as const];
    previousBytes = put(fileSystem, latch, name, name.path, encode(position, [['base', []], ...groups, ...end]));
    lost.push(...repaired.lost);
  }
  return { lost, kept };
}
