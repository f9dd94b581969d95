import type { FailureLatch } from '../failure-latch';
import type { FileSystem } from '../file-system';
import { listSegments, segmentName, type SegmentName } from '../segment-names';
import { BLOCK_PREFIX } from './block-location';

// An open store records a deletion by appending to its newest file, which is impossible on a full disk. A closed store
// records it in a file name instead: `pruned-below-N.log` marks the decision files below N as deleted on purpose.

const PREFIX = 'pruned-below';

export const pruneMarkName = (folder: string, oldest: number): SegmentName => segmentName(folder, PREFIX, oldest);

export const listPruneMarks = (fileSystem: FileSystem, latch: FailureLatch, folder: string): SegmentName[] =>
  latch.run(folder, 'list', () => listSegments(fileSystem, folder, PREFIX));

/**
 * Returns the first sequence that the marks do not cover. A mark counts only while a decision file starts at its
 * sequence, because a store that has lost all its files starts again at sequence 1.
 */
export function firstUnpruned(fileSystem: FileSystem, latch: FailureLatch, folder: string): number {
  const files = latch.run(folder, 'list', () => listSegments(fileSystem, folder, BLOCK_PREFIX));
  const marks = listPruneMarks(fileSystem, latch, folder);
  return marks.findLast((mark) => files.some(({ number }) => number === mark.number))?.number ?? 1;
}
