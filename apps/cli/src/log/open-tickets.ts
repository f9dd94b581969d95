import {
  changesOpenTickets,
  type LogEntry,
  type LoggedTicket,
  placeholderIn,
  runningTicketIn,
  summaryOf,
} from '@concordat/audit-log';
import { type LogItem } from '@concordat/client/internal';

/**
 * Passes a log's items on to a verifier, and keeps the tickets that are still started or unsure in `open`. It reads an
 * item only after the verifier has accepted it.
 */
export function* trackOpenTickets(items: Iterable<LogItem>, open: Map<number, LoggedTicket>): Generator<LogItem> {
  for (const item of items) {
    yield item;
    if (typeof item === 'string' && placeholderIn(item) !== undefined) continue;
    const entry = JSON.parse(typeof item === 'string' ? item : item.entry) as LogEntry;
    const summary = summaryOf(entry);
    if (!changesOpenTickets(summary)) continue;
    const running = runningTicketIn(entry);
    if (running === undefined) open.delete(summary.ticket);
    else open.set(summary.ticket, running);
  }
}
