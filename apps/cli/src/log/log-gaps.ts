import { type LogEntry, placeholderIn, summaryOf, TicketGaps, ticketNoteIn } from '@concordat/audit-log';
import { type LogItem } from '@concordat/client/internal';
import { cellText } from '@concordat/tooling';
import { describeEntry } from './entry-description';

const GAPS_SHOWN = 5;

/** Finds the entries in which a logger has recorded that it missed tickets or changes, and did not recover them. */
export class LogGaps {
  private readonly gaps = new TicketGaps();

  /** Returns one sentence for each of the newest gaps. Deletions by the retention rules are no gap of a whole log. */
  get omissions(): string[] {
    return this.gaps.entries
      .filter(({ event }) => ![undefined, 'deleted'].includes(ticketNoteIn(event)?.about))
      .slice(-GAPS_SHOWN)
      .map((gap) => `the log has a gap at entry ${gap.index}: ${cellText(describeEntry(gap).what)}.`);
  }

  /** Takes an item that a verifier has accepted. */
  add(item: LogItem): void {
    if (typeof item === 'string' && placeholderIn(item) !== undefined) return;
    const entry = JSON.parse(typeof item === 'string' ? item : item.entry) as LogEntry;
    if (['loss', 'recovery'].includes(summaryOf(entry).topic)) this.gaps.add(entry, {});
  }

  /** Passes items on to a verifier, and takes each one afterwards. */
  *tracking(items: Iterable<LogItem>): Generator<LogItem> {
    for (const item of items) {
      yield item;
      this.add(item);
    }
  }
}
