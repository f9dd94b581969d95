import { existsSync } from 'node:fs';
import type { LogChain } from '@concordat/audit-log';
import { nodeFileSystem } from '../node-file-system';
import { listSegments, segmentName } from '../segment-names';
import { LeafFile, LEAVES } from './leaf-file';
import type { LogFolder } from './log-folder';
import { beginsWithAlteredLine, type FoundLine, validLines } from './log-line';
import { ENTRIES, linesOf, LogDamage, LogSegment } from './log-segment';

/** Returns true if a directory has files with entries. */
export const hasLogFiles = (folder: string): boolean =>
  existsSync(folder) && listSegments(nodeFileSystem, folder, ENTRIES).length > 0;

/** Returns the index of each file's first entry, in ascending order. A file is listed even if only its hashes remain. */
export function listFiles({ fileSystem, path }: LogFolder): number[] {
  const names = [ENTRIES, LEAVES].flatMap((prefix) => listSegments(fileSystem, path, prefix));
  return [...new Set(names.map(({ number }) => number - 1))].sort((a, b) => a - b);
}

/**
 * Reads the log files and appends their entries to the chain. Of a damaged entry, it appends only the hash. If that is
 * lost too, it rejects with a LogDamage, or with `mayCut` ends the log there and keeps copies of the rest.
 */
export async function loadSegments(folder: LogFolder, chain: LogChain, mayCut: boolean): Promise<LogSegment[]> {
  const all = listFiles(folder).map((first) => new LogSegment(folder, chain, first));
  // Finish an interrupted pruning: delete the files that a durable pruning receipt already covers.
  const kept = all.findIndex((_, at) => (all[at + 1]?.first ?? Infinity) > chain.size);
  for (const segment of all.splice(0, Math.max(0, kept))) removeFiles(folder, segment);
  for (const [at, segment] of all.entries()) {
    const isMisplaced = segment.first !== chain.size;
    const damage = isMisplaced
      ? new LogDamage(segment.path, chain.size, `the file unexpectedly begins with entry ${String(segment.first)}`)
      : await load(folder, chain, segment, all[at + 1]);
    if (damage === undefined) continue;
    if (!mayCut) throw damage;
    for (const { path } of all.slice(at)) await folder.keepCopy(path);
    const remaining = all.slice(0, isMisplaced ? at : at + 1);
    for (const later of all.slice(remaining.length).toReversed()) removeFiles(folder, later);
    if (isMisplaced) return remaining;
    folder.write(segment.path, new Uint8Array(0), segment.bytes, true);
    await segment.leaves.restore(chain, segment.end);
    segment.leaves.finish(segment.end);
    return remaining;
  }
  return all;
}

/** Resolves with true if the files have whole lines, but the key authenticates none of them, and no hash either. */
export async function hasOtherKey(folder: LogFolder): Promise<boolean> {
  let hasLines = false;
  for (const first of listFiles(folder)) {
    const bytes = await folder.read(pathOf(folder, ENTRIES, first));
    const hashes = await new LeafFile(folder, first).read();
    if (hashes.end > first || validLines(folder.key, bytes).next().done !== true) return false;
    hasLines ||= beginsWithAlteredLine(folder.key, bytes);
  }
  return hasLines;
}

/** Deletes all log files, and keeps copies of their entries. Rejects with a StorageFailure. */
export async function setFilesAside(folder: LogFolder): Promise<void> {
  for (const first of listFiles(folder)) await folder.keepCopy(pathOf(folder, ENTRIES, first));
  for (const first of listFiles(folder)) removeFiles(folder, { first });
}

const pathOf = ({ path }: LogFolder, prefix: string, first: number): string =>
  segmentName(path, prefix, first + 1).path;

/** Deletes a file of entries and its hashes. Throws a StorageFailure. */
export function removeFiles(folder: LogFolder, { first }: Pick<LogSegment, 'first'>): void {
  for (const prefix of [ENTRIES, LEAVES]) folder.remove(pathOf(folder, prefix, first));
}

/** Loads one file. Returns a LogDamage if it can load only the entries before a lost hash. */
async function load(
  folder: LogFolder,
  chain: LogChain,
  segment: LogSegment,
  next: LogSegment | undefined,
): Promise<LogDamage | undefined> {
  const bytes = await folder.read(segment.path);
  const stored = await segment.leaves.read();
  const lines = linesOf(folder, bytes, segment.first, next?.first ?? Infinity);
  const end = next?.first ?? endOfLast(lines, stored.end);
  for (let index = segment.first; index < end; index++) {
    const line = lines.get(index);
    if (line?.previous === chain.previous) {
      chain.adopt(line.text);
      continue;
    }
    lines.delete(index);
    const leaf =
      stored.at(index) ?? (index + 1 === next?.first ? await firstLine(folder, next) : lines.get(index + 1))?.previous;
    if (leaf === undefined) {
      segment.layOut(lines, index, lines.get(index - 1)?.end ?? 0);
      const through = (lines.keys().find((later) => later > index) ?? end) - 1;
      return lostHashes(segment, through, lines.size);
    }
    chain.skip(leaf);
  }
  const size =
    next === undefined && end === segment.first ? 0 : ((next ? undefined : lines.get(end - 1)?.end) ?? bytes.length);
  segment.layOut(lines, end, size);
  if (beginsWithAlteredLine(folder.key, bytes.subarray(size))) return lostHashes(segment, end, lines.size);
  if (next === undefined) makeDurable(folder, segment, bytes, lines.get(end - 1)?.synced);
  await segment.leaves.restore(chain, end);
  return undefined;
}

const lostHashes = ({ path, end }: LogSegment, through: number, validLines: number): LogDamage =>
  new LogDamage(
    path,
    end,
    validLines === 0
      ? 'the file has no valid line, or LOG_KEY_FILE is not the key of this log'
      : `the lines up to entry ${String(through)} are damaged, and their hashes are lost too`,
  );

const firstLine = async (folder: LogFolder, { path, first }: LogSegment): Promise<FoundLine | undefined> =>
  linesOf(folder, await folder.read(path), first, first + 1).get(first);

/**
 * Returns the index after the last file's entries. They include all that are known to have been durable, and the lines
 * that directly follow those. The rest is an incomplete write, the normal result of a power loss.
 */
function endOfLast(lines: ReadonlyMap<number, FoundLine>, storedEnd: number): number {
  let end = lines.values().reduce((durable, { synced }) => Math.max(durable, synced), storedEnd);
  while (lines.has(end)) end++;
  return end;
}

/**
 * Truncates the file after its last entry, and rewrites the part that may not have reached the disk. After a failed
 * fsync, the page cache can contain data that reads correctly but would be lost in the next power loss.
 */
function makeDurable(folder: LogFolder, segment: LogSegment, bytes: Buffer, synced: number | undefined): void {
  if (synced === undefined && segment.end > segment.first) return;
  const from = segment.offsetOf(Math.max(synced ?? 0, segment.first));
  folder.write(segment.path, bytes.subarray(from, segment.bytes), from, true);
}
