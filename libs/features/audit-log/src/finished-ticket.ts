import { isFinal, type Ticket, type TicketState } from '@concordat/shared-state';
import type { LogEntry } from './entry';
import { type TicketNote, ticketNoteIn } from './ticket-note';

/** The entry of a ticket's last change. */
export interface FinishedTicket {
  readonly note: Extract<TicketNote, { about: 'ticket' }>;
  /** The ticket in the note's receipt, unverified. Releases before 0.5.0 logged no receipt. */
  readonly ticket: Ticket | undefined;
  /** When the ticket started, or else when it was requested. Without a receipt, it is the time of the entry. */
  readonly time: number;
}

/** Returns the finished ticket that an entry records, or undefined for any other entry. */
export function finishedTicketIn({ event, at }: LogEntry): FinishedTicket | undefined {
  const note = ticketNoteIn(event);
  if (note?.about !== 'ticket' || !isFinal(note.state as TicketState)) return undefined;
  const ticket = note.receipt?.['ticket'] as Ticket | undefined;
  return { note, ticket, time: ticket?.started_at ?? ticket?.asked_at ?? at };
}
