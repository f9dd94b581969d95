import { LayoutError } from '@concordat/protocol';
import type { LogRecord } from '@concordat/records';
import { BLOCK_PREFIX, blockSegmentName, type BlockLocation, type StoredBlock } from './block-location';
import { StorageCorruption } from '../errors';
import type { FailureLatch } from '../failure-latch';
import type { FileSystem } from '../file-system';
import { BLOCK_KINDS, decodeGap, type Gap } from './gaps';
import { firstUnpruned } from './prune-marks';
import { Segment } from '../segment';
import { lastHeader, load, loadNewest, readFirstHeader, type Loaded } from '../segment-files';
import { listSegments, type SegmentName } from '../segment-names';

/** The state of the decision files after a replay. */
export interface BlockReplay {
  readonly newest: Segment;
  /** The highest sequence in the files, including gaps; 0 if there is none. */
  readonly lastSequence: number;
  /** The gap at the end of the store, if no block follows it. */
  readonly tail: Gap | undefined;
  /** The numbers of all files, in ascending order. */
  readonly segments: readonly number[];
}

/** The index's current state, and the callbacks through which a replay updates the index. */
export interface BlockReplayOptions {
  /**
   * The last indexed block, or undefined if the index is empty. That block is durable, because only durable blocks are
   * indexed.
   */
  readonly indexed: { readonly sequence: number; readonly location: BlockLocation } | undefined;
  /** Returns a block's location from the index, or undefined if the block is not indexed. */
  readonly locate: (sequence: number) => Promise<BlockLocation | undefined>;
  /** Called for each block after the indexed ones, in order. */
  readonly onBlock: (block: StoredBlock, location: BlockLocation) => Promise<void>;
  /** Called for each gap in the replayed files, in order. The index may already contain the gap. */
  readonly onGap: (gap: Gap) => void;
  /** Called when the gap that starts at `from` turns out to have been filled with decisions. */
  readonly onVoid: (from: number) => void;
  /** True if the store existed before, so that finding no files means corruption. */
  readonly mustExist: boolean;
}

const missing = (name: SegmentName): StorageCorruption => new StorageCorruption(name.path, 0, 'the file is missing');

/**
 * Checks that no file is missing, without rereading the indexed files. For a file that starts at sequence s, asks the
 * index where block s - 1 is stored. That block must be in the previous file of `names`; otherwise a file between the
 * two is missing.
 */
async function checkPresence(
  folder: string,
  names: readonly SegmentName[],
  oldest: number,
  locate: BlockReplayOptions['locate'],
): Promise<void> {
  if (names[0]?.number !== oldest) throw missing(blockSegmentName(folder, oldest));
  for (const [i, { number }] of names.entries()) {
    const location = number === oldest ? undefined : await locate(number - 1);
    if (location !== undefined && location.segment !== names[i - 1]?.number) {
      throw missing(blockSegmentName(folder, location.segment));
    }
  }
}

/** The position that a replay has reached. */
interface Progress {
  readonly last: number;
  readonly tail: Gap | undefined;
}

/** Passes the blocks and gaps of one file to the callbacks, and returns the position at the end of the file. */
async function readBlocks(
  { name, scan }: Loaded,
  before: Progress,
  { indexed, onBlock, onGap, onVoid }: BlockReplayOptions,
): Promise<Progress> {
  let expected = before.last + 1;
  let { tail } = before;
  if (name.number !== expected) throw missing(blockSegmentName(name.folder, expected));
  let next = 0;
  for (const { offset, length, header } of scan.groups) {
    for (const record of scan.records.slice(next, next + header.recordCount)) {
      const gap = record.kind === BLOCK_KINDS.gap ? readGap(record, name, offset) : undefined;
      const from = gap?.from ?? record.sequence;
      // No block follows the previous gap yet, so this record may fill or extend that gap.
      if (from !== expected && from === tail?.from) expected = from;
      if (from !== expected) {
        const reason = `found ${gap === undefined ? 'block' : 'gap'} ${String(from)} where sequence ${String(expected)} was expected`;
        throw new StorageCorruption(name.path, offset, reason);
      }
      if (gap !== undefined) {
        onGap(gap);
        tail = gap;
        expected = gap.through + 1;
        continue;
      }
      if (tail?.from === expected) onVoid(expected);
      tail = undefined;
      if (indexed === undefined || expected > indexed.sequence) {
        await onBlock(record, { segment: name.number, offset, length });
      }
      expected++;
    }
    next += header.recordCount;
  }
  return { last: expected - 1, tail };
}

function readGap(record: LogRecord, { path }: SegmentName, offset: number): Gap {
  try {
    return decodeGap(record);
  } catch (error) {
    if (!(error instanceof LayoutError)) throw error;
    throw new StorageCorruption(path, offset, error.message);
  }
}

/**
 * Throws if the valid part of the file ends before the last indexed block. Indexed blocks were durable, even if the
 * file's own headers do not show it.
 */
function checkIndexed({ name, scan }: Loaded, indexed: BlockReplayOptions['indexed']): void {
  if (indexed?.location.segment !== name.number) return;
  const end = indexed.location.offset + indexed.location.length;
  if (scan.validBytes >= end) return;
  throw new StorageCorruption(
    name.path,
    scan.validBytes,
    `the file is truncated or damaged: according to the index, its first ${String(end)} bytes had been synced to disk`,
  );
}

/**
 * Finds the end of the decided blocks in a directory, or creates an empty store. Reads the files one at a time,
 * starting with the file of the last indexed block. Rejects with a StorageCorruption or a StorageFailure.
 */
export async function replayBlocks(
  fileSystem: FileSystem,
  latch: FailureLatch,
  folder: string,
  options: BlockReplayOptions,
): Promise<BlockReplay> {
  const { indexed, mustExist } = options;
  let names = latch.run(folder, 'list', () => listSegments(fileSystem, folder, BLOCK_PREFIX));
  const newest = await loadNewest(fileSystem, latch, names);
  if (newest === undefined) {
    const first = blockSegmentName(folder, indexed?.location.segment ?? 1);
    if (mustExist || indexed !== undefined) throw missing(first);
    const place = { name: first, previousBytes: 0, oldest: 1 };
    return { newest: Segment.create(fileSystem, latch, place, []), lastSequence: 0, tail: undefined, segments: [1] };
  }
  if (lastHeader(newest)?.role === 'closing') {
    throw missing(blockSegmentName(folder, newest.name.number + newest.scan.records.length));
  }
  const oldest = Math.max(lastHeader(newest)?.oldestSegment ?? 1, firstUnpruned(fileSystem, latch, folder));
  // The last indexed block is below the oldest file if the store was pruned while its index lagged.
  const first = blockSegmentName(folder, Math.max(indexed?.location.segment ?? oldest, oldest));
  // Delete the files that `dropBelow` had not yet removed when the process crashed.
  for (const { path } of names.filter(({ number }) => number < oldest)) {
    latch.run(path, 'remove', () => fileSystem.remove(path));
  }
  // Also exclude an incomplete last file, which `loadNewest` has deleted.
  names = names.filter(({ number }) => number >= oldest && number <= newest.name.number);
  if (!names.some(({ number }) => number === first.number)) throw missing(first);
  await checkPresence(folder, names, oldest, options.locate);
  let progress: Progress = { last: first.number - 1, tail: undefined };
  const unread = names.filter(({ number }) => number >= first.number);
  for (const [i, name] of unread.slice(0, -1).entries()) {
    const next = await readFirstHeader(fileSystem, unread[i + 1] ?? newest.name);
    const file = await load(fileSystem, name, next.previousBytes);
    progress = await readBlocks(file, progress, options);
  }
  checkIndexed(newest, indexed);
  // Make the newest file durable before indexing its blocks, because the index must only refer to durable blocks. The
  // older files are already durable: each was synced before the next was created.
  const segment = Segment.reopen(fileSystem, latch, newest.name, newest.scan, newest.bytes);
  try {
    const { last, tail } = await readBlocks(newest, progress, options);
    return { newest: segment, lastSequence: last, tail, segments: names.map(({ number }) => number) };
  } catch (error) {
    segment.close();
    throw error;
  }
}
