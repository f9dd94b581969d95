import type { LogEntry } from './entry';
import { ticketNoteIn } from './ticket-note';
import { isSelected, type TicketQuery } from './ticket-query';

/** Collects the entries which say that tickets of a query's period may be missing (Spec §12.8). */
export class TicketGaps {
  private found: LogEntry[] = [];

  get entries(): readonly LogEntry[] {
    return this.found;
  }

  /** Takes the next entry that is not a ticket's. A recovery ends its gap, unless the period has a part that it lacks. */
  add(entry: LogEntry, query: TicketQuery): void {
    if (!isSelected(entry, query)) return;
    const recovery = ticketNoteIn(entry.event);
    if (recovery?.about !== 'recovery') this.found.push(entry);
    else if (recovery.complete_from <= (query.since ?? 0))
      this.found = this.found.filter(({ event }) => {
        const gap = event.kind === 'note' ? event.note : {};
        return gap['about'] !== 'gap' || gap['from'] !== recovery.from || gap['through'] !== recovery.through;
      });
  }
}
