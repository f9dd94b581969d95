import type { Page } from '@concordat/page-tree';
import { sumOf } from '@concordat/protocol';
import type { SegmentName } from '../segment-names';
import { PageWriter, shorten, storedBytes, type PageFilesOptions } from './page-files';
import { keptEnd, surveyFiles, trimFiles, type SurveyedFile } from './page-survey';

/** The maximum bytes that exist twice at any time. */
const STEP_BYTES_MAX = 4 << 20;
/** A file below this share of the maximum size is merged with others. */
export const SMALL_FILE_SHARE = 1 / 4;

/** The input of one compaction. */
export interface CompactionPlan {
  /** The files to compact, oldest first. Nothing may be appended to them any more. */
  readonly names: readonly SegmentName[];
  /** The pages of all versions that a restart may need. */
  readonly live: readonly Page[];
  /** The live pages that a later flush writes. */
  readonly pending: readonly Page[];
  /** The unused bytes that may remain in the files. */
  readonly unusedBytesMax: number;
  readonly isAborted: () => boolean;
}

/**
 * Frees the space of unused pages (ADR 49). After trimming the files, it empties those with the largest unused share.
 * Each step copies some pages from the end of a file, syncs them, and cuts them off. Rejects with a StorageFailure.
 */
export async function compactPages(options: PageFilesOptions, plan: CompactionPlan): Promise<void> {
  const live = new Map(plan.live.map((page) => [page.digest, page]));
  const isNeeded = ({ digest, bytes }: Page): boolean => {
    const page = live.get(digest);
    return page !== undefined && Buffer.compare(page.bytes, bytes) === 0;
  };
  const { files, found } = await surveyFiles(options, untilAborted(plan), isNeeded);
  if (plan.isAborted()) return;
  await trimFiles(options, files);
  const writer = new PageWriter(options);
  /** Moves the last of `pages` to a new file. Returns false if it moved none. */
  const moveLast = async (pages: Page[]): Promise<boolean> => {
    const step = plan.isAborted() ? [] : takeStep(options, pages);
    if (step.length > 0) await writer.write(step);
    return step.length > 0;
  };
  try {
    // A page that the disk has damaged since the start is still intact in memory.
    const pending = new Set(plan.pending.map(({ digest }) => digest));
    const damaged = plan.live.filter(({ digest }) => !found.has(digest) && !pending.has(digest));
    while (await moveLast(damaged));
    for (const { name, kept } of filesToEmpty(files, plan.unusedBytesMax, options.fileBytesMax)) {
      const pages = kept.flatMap(({ digest }) => live.get(digest) ?? []);
      while (await moveLast(pages)) await shorten(options, name, kept[pages.length - 1]?.end ?? 0);
    }
  } finally {
    writer.close();
  }
}

function* untilAborted({ names, isAborted }: CompactionPlan): Generator<SegmentName> {
  for (const name of names) if (!isAborted()) yield name;
}

/** Removes and returns the last pages. Half of the free space is left for the votes that are written meanwhile. */
function takeStep({ fileSystem, folder }: PageFilesOptions, pages: Page[]): Page[] {
  let roomBytes = Math.min(STEP_BYTES_MAX, fileSystem.freeBytes(folder) / 2);
  const lastLeft = pages.findLastIndex((page) => (roomBytes -= storedBytes([page])) < 0);
  return pages.splice(lastLeft + 1);
}

function filesToEmpty(files: readonly SurveyedFile[], unusedBytesMax: number, fileBytesMax: number): SurveyedFile[] {
  const candidates = files
    .filter(({ kept }) => kept.length > 0)
    .map((file) => ({ file, unused: keptEnd(file) - sumOf(file.kept.map(({ start, end }) => end - start)) }))
    .sort((a, b) => b.unused / keptEnd(b.file) - a.unused / keptEnd(a.file));
  let unusedBytes = sumOf(candidates.map(({ unused }) => unused));
  const chosen: SurveyedFile[] = [];
  for (const { file, unused } of candidates) {
    if (unusedBytes <= unusedBytesMax && keptEnd(file) >= fileBytesMax * SMALL_FILE_SHARE) continue;
    unusedBytes -= unused;
    chosen.push(file);
  }
  return chosen;
}
