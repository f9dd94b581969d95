import { type LogEntry, type LogQuery, matchesQuery, summaryFilter, TicketGaps } from '@concordat/audit-log';
import { type AuditLogFiles } from '@concordat/storage';

/** The bounds of one page of a search. */
export interface PageBounds {
  /** Only entries below this index are searched. */
  readonly before: number | undefined;
  readonly limit: number;
  /** The size of the entries as JSON. The largest possible entry must fit. */
  readonly bytesMax: number;
}

/** One page of entries, newest first. `next` is the `before` of the next page, or null if there is none. */
export interface FoundEntries {
  readonly entries: LogEntry[];
  readonly next: number | null;
}

async function search(files: AuditLogFiles, query: LogQuery, bounds: PageBounds): Promise<FoundEntries> {
  const { before, limit, bytesMax } = bounds;
  const entries: LogEntry[] = [];
  let bytes = 0;
  for await (const stored of files.index.select(summaryFilter(query), { before, newestFirst: true })) {
    const entry = JSON.parse(stored.entry) as LogEntry;
    if (!matchesQuery(entry, query)) continue;
    bytes += Buffer.byteLength(stored.entry);
    if (entries.length === limit || bytes > bytesMax) return { entries, next: stored.index + 1 };
    entries.push(entry);
  }
  return { entries, next: null };
}

/** Returns the newest entries of the files and the archive that a query selects. Rejects with a StorageFailure. */
export const searchEntries = (files: AuditLogFiles, query: LogQuery, bounds: PageBounds): Promise<FoundEntries> =>
  files.index.withoutPruning(() => search(files, query, bounds));

/** Counts the entries which say that tickets or changes from `since` on may be missing. */
export async function countGaps(files: AuditLogFiles, { kind, since = 0 }: LogQuery): Promise<number> {
  if (kind !== 'finished')
    return (await files.index.find(({ topic, time }) => topic === 'loss' && time >= since)).length;
  return files.index.withoutPruning(async () => {
    const gaps = new TicketGaps();
    for await (const { entry } of files.index.select((summary) => summary.kind === 'gap' && summary.time >= since))
      gaps.add(JSON.parse(entry) as LogEntry, { since });
    return gaps.entries.length;
  });
}
