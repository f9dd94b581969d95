import {
  isSelected,
  type LogEntry,
  mayBeSelected,
  ticketNoteIn,
  type TicketQuery,
  ticketTermsFilter,
} from '@concordat/audit-log';
import { toHex } from '@concordat/protocol';
import { type AuditLogFiles, type StoredEntry } from '@concordat/storage';

/** The selected entries before `next`, each with its inclusion proof. */
export interface SearchResult {
  readonly entries: { readonly entry: LogEntry; readonly path: string[] }[];
  readonly next: number;
}

/** A search ends after the entry with which it has read or found this many characters. */
const LENGTH_MAX = { read: 16 << 20, found: 1 << 20 };

const candidates = (
  files: AuditLogFiles,
  query: TicketQuery,
  from: number,
  size: number,
): AsyncGenerator<StoredEntry> => {
  const mayHaveTerms = ticketTermsFilter(query);
  return files.index.select((summary) => mayBeSelected(summary, query) && mayHaveTerms(summary), {
    from,
    before: size,
  });
};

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

async function search(files: AuditLogFiles, query: TicketQuery, from: number, size: number): Promise<SearchResult> {
  const found: StoredEntry[] = [];
  const length = { read: 0, found: 0 };
  let next = size;
  for await (const stored of candidates(files, query, from, size)) {
    const entry = JSON.parse(stored.entry) as LogEntry;
    const selected = isSelected(entry, query) ? [...(await argumentsBefore(files, entry)), stored] : [];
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
    path: 'path' in stored ? [...prover.extend(stored).path] : files.chain.tree.path(stored.index, size).map(toHex),
  }));
  return { entries, next };
}

/**
 * Searches a bounded part of the log's first `size` entries, from index `from` on. Rejects with a RangeError if the log
 * no longer has a root for that size, or with a StorageFailure.
 */
export const searchTickets = (
  files: AuditLogFiles,
  query: TicketQuery,
  from: number,
  size: number,
): Promise<SearchResult> => files.index.withoutPruning(() => search(files, query, from, size));
