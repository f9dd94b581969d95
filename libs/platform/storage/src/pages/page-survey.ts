import { childrenOf, isLeaf, pageDigest, type Page } from '@concordat/page-tree';
import type { Digest, Hash } from '@concordat/protocol';
import type { SegmentName } from '../segment-names';
import { fileSize, readPages, rewrite, shorten, type PageDisk, type PageLocation } from './page-files';

/** A file to which nothing is appended any more, and the pages that it must keep. */
export interface SurveyedFile {
  readonly name: SegmentName;
  readonly bytes: number;
  /** The needed pages of which this file has the oldest valid copy, in the order of their offsets. */
  readonly kept: PageLocation[];
  /** Those of the kept pages that have another copy. */
  readonly duplicated: readonly PageLocation[];
}

/** Returns the digests of the roots, and of all pages that can be reached from them through valid branches. */
export async function reachableDigests(
  disk: PageDisk,
  names: readonly SegmentName[],
  hash: Hash,
  roots: readonly Digest[],
): Promise<Set<Digest>> {
  const branches = new Map<Digest, Uint8Array>();
  for (const name of names)
    for (const { digest, bytes } of await readPages(disk, name))
      if (!isLeaf(bytes) && pageDigest(hash, bytes) === digest) branches.set(digest, new Uint8Array(bytes));
  const reachable = new Set(roots);
  for (const digest of reachable) {
    const branch = branches.get(digest);
    if (branch !== undefined) for (const child of childrenOf(branch)) reachable.add(child);
  }
  return reachable;
}

/**
 * Assigns each needed page to the oldest file that has it, so an aborted copy keeps no page. `isNeeded` must return
 * false for a damaged copy.
 */
export async function surveyFiles(
  disk: PageDisk,
  names: Iterable<SegmentName>,
  isNeeded: (page: Page) => boolean,
): Promise<{ files: SurveyedFile[]; found: Pick<ReadonlySet<Digest>, 'has'> }> {
  const found = new Map<Digest, { readonly location: PageLocation; readonly duplicated: PageLocation[] }>();
  const files: SurveyedFile[] = [];
  for (const name of names) {
    const kept: PageLocation[] = [];
    const duplicated: PageLocation[] = [];
    for (const { digest, start, end } of (await readPages(disk, name)).filter(isNeeded)) {
      const older = found.get(digest);
      if (older === undefined) {
        const location = { digest, start, end };
        kept.push(location);
        found.set(digest, { location, duplicated });
      } else older.duplicated.push(older.location);
    }
    files.push({ name, bytes: fileSize(disk, name), kept, duplicated });
  }
  return { files, found };
}

/** Returns the size to which a file can be cut. */
export const keptEnd = ({ kept }: SurveyedFile): number => kept.at(-1)?.end ?? 0;

/** Cuts each file after its last kept page. Needs no free space. */
export async function trimFiles(disk: PageDisk, files: readonly SurveyedFile[]): Promise<void> {
  // The oldest copy may come from a process whose sync failed or never ran, and may exist only in the kernel's cache.
  for (const { name, duplicated } of files) if (duplicated.length > 0) await rewrite(disk, name, duplicated);
  for (const file of files)
    if (keptEnd(file) < file.bytes || file.bytes === 0) await shorten(disk, file.name, keptEnd(file));
}
