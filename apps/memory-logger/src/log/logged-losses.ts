import { isCovered, type LogEntry, type TicketNote, ticketNoteIn, timeProvenBy } from '@concordat/audit-log';
import { type AuditLogFiles } from '@concordat/storage';

/** A gap in the history of tickets, with the index and the time of its entry. */
export interface OpenGap extends Pick<LogEntry, 'index' | 'at'> {
  readonly from: number;
  readonly through: number;
}

/** What the log has, for a comparison with the members' tickets. */
export interface LoggedLosses {
  /** The gaps that have no `recovery` note yet. */
  readonly gaps: readonly OpenGap[];
  /** The logger has deleted finished tickets from before this time. */
  readonly deletedBefore: number;
  /** Whether the ticket has finished, for the id of each ticket that has an intact entry. */
  readonly isFinishedById: ReadonlyMap<number, boolean>;
}

type Filter = Parameters<AuditLogFiles['index']['select']>[0];

/** Reads the notes of the matching entries. Rejects with a StorageFailure. */
export const loggedNotes = (files: AuditLogFiles, matches: Filter): Promise<[TicketNote, LogEntry][]> =>
  files.index.withoutPruning(async () => {
    const notes: [TicketNote, LogEntry][] = [];
    for await (const stored of files.index.select(matches)) {
      const entry = JSON.parse(stored.entry) as LogEntry;
      const note = ticketNoteIn(entry.event);
      if (note !== undefined) notes.push([note, entry]);
    }
    return notes;
  });

/** Rejects with a StorageFailure. */
export async function loggedLosses(files: AuditLogFiles): Promise<LoggedLosses> {
  const gaps = new Map<string, OpenGap>();
  let deletedBefore = 0;
  for (const [note, { index, at }] of await loggedNotes(files, ({ kind }) => kind === 'gap'))
    if (note.about === 'gap') gaps.set(`${note.from} ${note.through}`, { ...note, index, at });
    else if (note.about === 'recovery') gaps.delete(`${note.from} ${note.through}`);
    else if (note.about === 'deleted') deletedBefore = Math.max(deletedBefore, note.before);
  const tickets = await files.index.find(({ kind }) => kind === 'ticket' || kind === 'finished');
  const { damagedRanges } = files;
  const isFinishedById = new Map<number, boolean>();
  for (const { index, ticket, kind } of tickets)
    if (!isCovered(damagedRanges, index)) isFinishedById.set(ticket, kind === 'finished');
  return { gaps: [...gaps.values()], deletedBefore, isFinishedById };
}

/** Returns the latest time of a ticket that was logged before an index, or 0. Rejects with a StorageFailure. */
export async function timeProvenBefore(files: AuditLogFiles, before: number): Promise<number> {
  const tickets = await files.index.find(({ kind }) => kind === 'finished', { before });
  return tickets.reduce((latest, summary) => Math.max(latest, timeProvenBy(summary)), 0);
}

/**
 * Returns the time of the swarm's first decision, or 0 if the log cannot have that decision. Returns undefined if the
 * logger has yet to fetch it. Rejects with a StorageFailure.
 */
export const firstDecisionTime = (files: AuditLogFiles): Promise<number | undefined> =>
  files.index.withoutPruning(async () => {
    if (files.chain.tree.base.size > 0 || files.damagedRanges.length > 0) return 0;
    for await (const { entry } of files.index.select(({ kind }) => kind === 'decision' || kind === 'gap')) {
      const { event } = JSON.parse(entry) as LogEntry;
      if (event.kind !== 'note') return event.kind === 'decision' ? event.time : 0;
    }
    return undefined;
  });
