import { validateAgainstHeads, readEntry } from '@concordat/audit-log';
import { type AuditLogFiles } from '@concordat/storage';
import { z } from 'zod';
import { type FeedPosition } from '../feeds/decision-feed';
import { newestFinding } from './newest-finding';

const BEGINNING = { place: { next: 1, time: 0 }, size: 0 };
const bookmarkSchema = z.object({
  next: z.number().int().min(1),
  time: z.number().int().min(0),
  /**
   * The log's size and root when the bookmark was saved. The bookmark is ignored if the current log does not match
   * them.
   */
  size: z.number().int().min(0),
  root: z.string(),
});

/**
 * Saves the position of the decision feed in a bookmark. The entries alone do not give the position, because some
 * batches are not logged. Rejects with a StorageFailure.
 */
export async function savePosition(files: AuditLogFiles, { next, time }: FeedPosition): Promise<void> {
  const { durableSize: size, chain } = files;
  const bookmark: z.output<typeof bookmarkSchema> = { next, time, size, root: chain.tree.root(size).toHex() };
  await files.setBookmark(JSON.stringify(bookmark));
}

/**
 * Returns the position of the decision feed, from the bookmark and any entries written after it. Rejects with a
 * StorageFailure.
 */
export async function findPosition(files: AuditLogFiles): Promise<FeedPosition> {
  const { size, place: known } = await remembered(files);
  return (await newestFinding<FeedPosition>(files, size, (text, before) => positionIn(text, before ?? known))) ?? known;
}

async function remembered(files: AuditLogFiles): Promise<typeof BEGINNING> {
  const text = await files.bookmark();
  if (text === undefined) return BEGINNING;
  const { next, time, ...head } = bookmarkSchema.parse(JSON.parse(text));
  return validateAgainstHeads(files.chain, [head]) === undefined
    ? { place: { next, time }, size: head.size }
    : BEGINNING;
}

function positionIn(text: string, { time }: FeedPosition): FeedPosition | undefined {
  const entry = readEntry(text);
  if (typeof entry === 'string') return undefined;
  const { event } = entry;
  if (event.kind === 'decision') return { next: event.sequence + 1, time: event.time };
  return event.kind === 'gap' ? { next: event.through + 1, time } : undefined;
}
