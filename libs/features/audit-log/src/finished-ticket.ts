import { isFinal, type Ticket, type TicketState, type TicketVote } from '@concordat/shared-state';
import type { LogEntry } from './entry';
import { type TicketNote, ticketNoteIn } from './ticket-note';

/** The entry of a ticket's change. */
export interface LoggedTicket {
  readonly note: Extract<TicketNote, { about: 'ticket' }>;
  /** The ticket in the note's receipt, unverified. Finished tickets have one since 0.5.0, and running ones since 0.6.0. */
  readonly ticket: Ticket | undefined;
  /** When the ticket started, or else when it was requested. Without a receipt, it is the time of the entry. */
  readonly time: number;
}

/** The entry of a ticket's last change. */
export interface FinishedTicket extends LoggedTicket {
  /** When the ticket ended. Before protocol 6, it is the time of the entry. */
  readonly endedAt: number;
}

/** Returns true for the open states in which a ticket's action may have run. */
export const isRunning = (state: string): boolean => state === 'started' || state === 'unsure';

function ticketIn({ event, at }: LogEntry, hasState: (state: TicketState) => boolean): LoggedTicket | undefined {
  // This test is cheaper than the validation of a note.
  if (event.kind !== 'note' || event.note['about'] !== 'ticket' || !hasState(event.note['state'] as TicketState))
    return undefined;
  const note = ticketNoteIn(event);
  if (note?.about !== 'ticket') return undefined;
  const ticket = note.receipt?.['ticket'] as Ticket | undefined;
  return { note, ticket, time: ticket?.started_at ?? ticket?.asked_at ?? at };
}

/** Returns the finished ticket that an entry records, or undefined for any other entry. */
export function finishedTicketIn(entry: LogEntry): FinishedTicket | undefined {
  const logged = ticketIn(entry, isFinal);
  return logged && { ...logged, endedAt: logged.ticket?.ended_at ?? entry.at };
}

/** Returns the started or unsure ticket that an entry records, or undefined for any other entry. */
export const runningTicketIn = (entry: LogEntry): LoggedTicket | undefined => ticketIn(entry, isRunning);

/** Returns the started, unsure or finished ticket that an entry records, or undefined for any other entry. */
export const loggedTicketIn = (entry: LogEntry): LoggedTicket | undefined =>
  ticketIn(entry, (state) => isFinal(state) || isRunning(state));

/** Returns the votes in a ticket's receipt. Without a receipt, the log says only who voted. */
export function votesOf({ note, ticket }: LoggedTicket): readonly TicketVote[] {
  const voteOf = (approve: boolean) => (voter: string) => ({ voter, approve, name: '', reason: '' });
  return ticket?.votes ?? [...note.approved_by.map(voteOf(true)), ...note.rejected_by.map(voteOf(false))];
}
