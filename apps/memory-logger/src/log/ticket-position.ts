import { validateAgainstHeads, readEntry, TICKET_SOURCE, ticketNoteIn } from '@concordat/audit-log';
import { type Genesis, hadFeature } from '@concordat/protocol';
import { type AuditLogFiles } from '@concordat/storage';
import { z } from 'zod';
import { newestFinding } from './newest-finding';

/** The feed that a position refers to, and the name of its bookmark. The revision of `epochs` is an epoch's number. */
type Source = 'tickets' | 'changes' | 'epochs';

interface Position {
  readonly revision: number;
  readonly size: number;
}

const bookmarkSchema = z.object({
  revision: z.number().int().min(0),
  /**
   * The log's size and root when the bookmark was saved. The bookmark is ignored if the current log does not match
   * them.
   */
  size: z.number().int().min(0),
  root: z.string(),
});

/**
 * Saves, in a bookmark file, the last revision that the logger has processed. The entries alone do not show this
 * revision, because most revisions change no ticket and produce no entry. Rejects with a StorageFailure.
 */
export async function rememberRevision(files: AuditLogFiles, revision: number, of: Source = 'tickets'): Promise<void> {
  const { durableSize: size, chain } = files;
  const bookmark: z.output<typeof bookmarkSchema> = { revision, size, root: chain.tree.root(size).toHex() };
  await files.setBookmark(JSON.stringify(bookmark), of);
}

/** Returns the last revision that the log covers, from the bookmark or a later entry. Rejects with a StorageFailure. */
export async function findRevision(files: AuditLogFiles, of: Source = 'tickets'): Promise<number> {
  const { revision, size } = await remembered(files, of);
  return (await newestFinding(files, size, (text) => revisionIn(text, of))) ?? revision;
}

/**
 * Gives the feed of changes its first bookmark, in a swarm that was founded without pending changes. Release 0.2.0 had no
 * such feed. The revisions that it read contain no change, so their compaction must not count as a gap. Call this before
 * the feeds start, so that a bookmark of tickets without one of changes can only be from that release.
 */
export async function initChangesBookmark(files: AuditLogFiles, { table }: Pick<Genesis, 'table'>): Promise<void> {
  if (hadFeature(table, 'pendingChanges') || (await files.bookmark('changes')) !== undefined) return;
  const logged = await findRevision(files, 'changes');
  const isBeforeChanges = logged === 0 && (await files.bookmark('tickets')) !== undefined;
  await rememberRevision(files, isBeforeChanges ? await findRevision(files) : logged, 'changes');
}

async function remembered(files: AuditLogFiles, of: Source): Promise<Position> {
  const bookmark = bookmarkSchema.safeParse(JSON.parse((await files.bookmark(of)) ?? 'null')).data;
  return bookmark !== undefined && validateAgainstHeads(files.chain, [bookmark]) === undefined
    ? bookmark
    : lastArchived(files, of);
}

/** An imported log has no bookmarks, and its last entry of a feed may be in the archive. */
async function lastArchived({ archive }: AuditLogFiles, of: Source): Promise<Position> {
  let revision = 0;
  const entries = archive.select(({ entryClass }) => of === 'tickets' || entryClass !== 'ticket');
  for await (const { entry } of entries) revision = revisionIn(entry, of) ?? revision;
  return { revision, size: 0 };
}

function revisionIn(text: string, of: Source): number | undefined {
  // A substring search is cheaper than parsing every entry.
  const entry = text.includes(`"speaker":"${TICKET_SOURCE}"`) ? readEntry(text) : '';
  const note = typeof entry === 'string' ? undefined : ticketNoteIn(entry.event);
  if (note === undefined || note.recovered === true || note.about === 'recovery') return undefined;
  if (note.about === 'epoch') return of === 'epochs' ? note.epoch : undefined;
  const source = ['change', 'access', 'change-gap'].includes(note.about) ? 'changes' : 'tickets';
  if (source !== of) return undefined;
  if ('through' in note) return note.through;
  return 'revision' in note ? note.revision : undefined;
}
