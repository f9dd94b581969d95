import {
  changesOpenTickets,
  type LogEntry,
  type LoggedTicket,
  openTicketsAfter,
  runningTicketIn,
} from '@concordat/audit-log';
import { type AuditLogFiles } from '@concordat/storage';

/** All pages of a list have one size, and the result for a size never changes. */
const lastResults = new WeakMap<AuditLogFiles, { readonly size: number; readonly indexes: ReadonlySet<number> }>();

/**
 * Returns the index of the last entry of each ticket that is started or unsure in the log of `size` entries. It reads
 * only summaries. Call it inside `withoutPruning`. Rejects with a StorageFailure.
 */
export async function openEntries(files: AuditLogFiles, size: number): Promise<ReadonlySet<number>> {
  const last = lastResults.get(files);
  if (last?.size === size) return last.indexes;
  const { receipts } = files.archive;
  const open = openTicketsAfter(await files.index.find(changesOpenTickets, { before: size }));
  const indexes = new Set(Array.from(open.values(), ({ index }) => index));
  if (receipts === files.archive.receipts) lastResults.set(files, { size, indexes });
  return indexes;
}

/** Returns the tickets that are started or unsure according to the log. Rejects with a StorageFailure. */
export const loggedOpenTickets = (files: AuditLogFiles): Promise<LoggedTicket[]> =>
  files.index.withoutPruning(async () => {
    const open = await openEntries(files, files.durableSize);
    const tickets: (LoggedTicket | undefined)[] = [];
    for await (const { entry } of files.index.select(({ index }) => open.has(index)))
      tickets.push(runningTicketIn(JSON.parse(entry) as LogEntry));
    return tickets.filter((ticket) => ticket !== undefined);
  });
