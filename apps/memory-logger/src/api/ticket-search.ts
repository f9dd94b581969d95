import {
  type EntrySummary,
  isCarried,
  isSelected,
  type LogEntry,
  mayBeCarried,
  mayBeSelected,
  ticketNoteIn,
  type TicketQuery,
  ticketTermsFilter,
} from '@concordat/audit-log';
import { type AuditLogFiles, type StoredEntry } from '@concordat/storage';
import { openEntries } from '../log/open-tickets';

/** The selected entries before `next`, each with its inclusion proof. */
export interface SearchResult {
  readonly entries: { readonly entry: LogEntry; readonly path: string[] }[];
  readonly next: number;
}

/** A search of the log's first `size` entries, from index `from` on. */
export interface Search {
  readonly query: TicketQuery;
  readonly from: number;
  readonly size: number;
  /** Also selects open tickets, and earlier ones that ended in the period. */
  readonly withOpen: boolean;
}

/** A search ends after the entry with which it has read or found this many characters. */
const LENGTH_MAX = { read: 16 << 20, found: 1 << 20 };

async function* candidates(files: AuditLogFiles, { query, from, size, withOpen }: Search): AsyncGenerator<StoredEntry> {
  const mayHaveTerms = ticketTermsFilter(query);
  const open = withOpen ? await openEntries(files, size) : undefined;
  const mayBeAdded = (summary: EntrySummary): boolean =>
    open !== undefined && mayBeCarried(summary, query) && (summary.topic !== 'running' || open.has(summary.index));
  yield* files.index.select(
    (summary) => (mayBeSelected(summary, query) || mayBeAdded(summary)) && mayHaveTerms(summary),
    {
      from,
      before: size,
    },
  );
}

/** Returns those entries with a ticket's large arguments that the log still has. */
async function argumentsBefore(files: AuditLogFiles, { index: end, event }: LogEntry): Promise<StoredEntry[]> {
  const parts: StoredEntry[] = [];
  for (let index = end - (ticketNoteIn(event)?.parts ?? 0); index < end; index++) {
    const [entry] = await files.read(index, 1);
    const stored = entry === undefined ? (await files.archive.kept(index, 1))[0] : { index, entry };
    if (stored?.index === index) parts.push(stored);
  }
  return parts;
}

async function searchOnce(files: AuditLogFiles, search: Search): Promise<SearchResult> {
  const { query, size, withOpen } = search;
  const found: StoredEntry[] = [];
  const length = { read: 0, found: 0 };
  let next = size;
  for await (const stored of candidates(files, search)) {
    const entry = JSON.parse(stored.entry) as LogEntry;
    const isListed = isSelected(entry, query) || (withOpen && isCarried(entry, query));
    const selected = isListed ? [...(await argumentsBefore(files, entry)), stored] : [];
    found.push(...selected);
    for (const each of selected) length.found += each.entry.length;
    length.read += stored.entry.length;
    if (length.read < LENGTH_MAX.read && length.found < LENGTH_MAX.found) continue;
    next = stored.index + 1;
    break;
  }
  const prover = files.proverFor(size);
  const entries = found.map((stored) => ({
    entry: JSON.parse(stored.entry) as LogEntry,
    path:
      'path' in stored
        ? [...prover.extend(stored).path]
        : files.chain.tree.path(stored.index, size).map((bytes) => bytes.toHex()),
  }));
  return { entries, next };
}

/**
 * Searches a bounded part of the log. Rejects with a RangeError if the log no longer has a root for the search's size,
 * or with a StorageFailure.
 */
export const searchTickets = (files: AuditLogFiles, search: Search): Promise<SearchResult> =>
  files.index.withoutPruning(() => searchOnce(files, search));
