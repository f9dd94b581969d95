import { join } from 'node:path';
import { pageDigest, type Page } from '@concordat/page-tree';
import { sumOf, type Hash } from '@concordat/protocol';
import { recoverPageRoots, recoverPrunableSequence } from '@concordat/records';
import { FailureLatch } from '../failure-latch';
import { assertNotInUse } from '../level';
import { nodeFileSystem } from '../node-file-system';
import type { PruneOptions } from '../prune';
import { readVotes } from '../vote-log/vote-log-replay';
import { listPageFiles } from './page-files';
import { keptEnd, reachableDigests, surveyFiles, trimFiles } from './page-survey';

/**
 * Deletes those unused pages of a stopped member that can be deleted without free space, which include all aborted
 * copies. Resolves with their size. Rejects like `pruneDecisions`.
 *
 * The directory's lock is not held, because that needs free space. A member that starts meanwhile loses no page: it
 * also keeps the oldest copy of each, and writes only to files that were not listed before the lock was checked.
 */
export async function prunePages(
  folder: string,
  hash: Hash,
  { dryRun = false, fileSystem = nodeFileSystem }: Pick<PruneOptions, 'dryRun' | 'fileSystem'> = {},
): Promise<number> {
  const disk = { folder, fileSystem, latch: new FailureLatch() };
  const names = listPageFiles(disk);
  for (const database of ['state', 'index']) await assertNotInUse(join(folder, database), folder);
  const votes = await readVotes(fileSystem, disk.latch, folder);
  // The next start may or may not find the records that are not known to be durable.
  const roots = recoverPageRoots(votes.all, recoverPrunableSequence(votes.durable));
  const needed = await reachableDigests(disk, names, hash, roots);
  const isNeeded = ({ digest, bytes }: Page): boolean => needed.has(digest) && pageDigest(hash, bytes) === digest;
  const { files, found } = await surveyFiles(disk, names, isNeeded);
  // An older state may have been compacted away. If the newest is incomplete, the next start reports the damage.
  const newest = await reachableDigests(disk, names, hash, roots.slice(-1));
  if ([...newest].some((digest) => !found.has(digest))) return 0;
  if (!dryRun) await trimFiles(disk, files);
  return sumOf(files.map((file) => file.bytes - keptEnd(file)));
}
