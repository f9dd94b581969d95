import { join } from 'node:path';
import { GROUP_HEADER_BYTES, recoverPrunableSequence } from '@concordat/records';
import { BLOCK_PREFIX } from './decisions/block-location';
import { removeUnfinishedRepairs } from './decisions/block-repair';
import { firstUnpruned, listPruneMarks, pruneMarkName } from './decisions/prune-marks';
import { FailureLatch } from './failure-latch';
import { withFile, type FileSystem } from './file-system';
import { assertNotInUse } from './level';
import { nodeFileSystem } from './node-file-system';
import { listSegments, type SegmentName } from './segment-names';
import { readVotes } from './vote-log/vote-log-replay';

/** The options of `pruneDecisions`. */
export interface PruneOptions {
  /** The minimum number of decisions to keep up to the stable checkpoint; at least 1. Later ones are always kept. */
  readonly keep: number;
  /** If set, the decisions from this sequence on are also kept. */
  readonly keepFrom?: number;
  /** If true, only computes the result. */
  readonly dryRun?: boolean;
  /** Default: the operating system's file system. */
  readonly fileSystem?: FileSystem;
}

/** The deleted decision files. */
export interface Pruned {
  readonly files: number;
  readonly bytes: number;
  /** The first sequence of the oldest remaining file. */
  readonly oldestSequence: number;
  /** The checkpoint from which `keep` was counted; 0 if there is none. */
  readonly checkpoint: number;
}

/** Deletes `files`, which are all decision files below `oldest`. Also completes a run that was interrupted. */
function deleteFiles(
  fileSystem: FileSystem,
  latch: FailureLatch,
  files: readonly SegmentName[],
  oldest: SegmentName,
): void {
  const { folder } = oldest;
  const [first, ...rest] = files;
  // Renaming a file needs neither a data block nor an inode. The mark must be durable before any other file is deleted.
  if (first !== undefined)
    latch.run(first.path, 'rename', () => fileSystem.rename(first.path, pruneMarkName(folder, oldest.number).path));
  latch.run(folder, 'sync', () => fileSystem.syncFolder(folder));
  const marks = listPruneMarks(fileSystem, latch, folder);
  for (const { path } of marks)
    latch.run(path, 'truncate', () => withFile(fileSystem, path, (file) => file.truncate(0)));
  for (const { path } of [...rest, ...marks.filter(({ number }) => number < oldest.number)])
    latch.run(path, 'remove', () => fileSystem.remove(path));
  latch.run(folder, 'sync', () => fileSystem.syncFolder(folder));
}

/**
 * Deletes the old decision files of a stopped member. Writes no data, so it works on a full disk, and only reads the
 * vote log. Rejects with a FolderInUse, with a StorageCorruption if the vote log is missing or damaged, or with a
 * StorageFailure.
 *
 * The directory's lock is checked but not held, because holding it needs free space. A member that starts meanwhile may
 * stop on a missing file, but cannot lose data that it needs: its checkpoint only advances.
 */
export async function pruneDecisions(folder: string, options: PruneOptions): Promise<Pruned> {
  const { keep, keepFrom = Infinity, dryRun = false, fileSystem = nodeFileSystem } = options;
  const latch = new FailureLatch();
  const sizeOf = ({ path }: SegmentName): number =>
    latch.run(path, 'read', () => withFile(fileSystem, path, (file) => file.size()));
  for (const database of ['state', 'index']) await assertNotInUse(join(folder, database), folder);
  const checkpoint = recoverPrunableSequence((await readVotes(fileSystem, latch, folder)).durable);
  const firstKept = Math.max(Math.min(checkpoint - keep + 1, keepFrom), firstUnpruned(fileSystem, latch, folder));
  const names = latch.run(folder, 'list', () => listSegments(fileSystem, folder, BLOCK_PREFIX));
  // The disk may have filled while the newest file was created. The next start then continues with the file before it.
  const oldest = names.findLast((name) => name.number <= firstKept && sizeOf(name) > GROUP_HEADER_BYTES) ?? names[0];
  const oldestSequence = oldest?.number ?? 1;
  const files = names.filter(({ number }) => number < oldestSequence);
  const bytes = files.reduce((sum, name) => sum + sizeOf(name), 0);
  if (!dryRun && oldest !== undefined) deleteFiles(fileSystem, latch, files, oldest);
  if (!dryRun) latch.run(folder, 'remove', () => removeUnfinishedRepairs(fileSystem, folder));
  return { files: files.length, bytes, oldestSequence, checkpoint };
}
