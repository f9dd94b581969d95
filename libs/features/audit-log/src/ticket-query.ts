import { integer, recordWith, type Shaped, text } from '@concordat/guards';
import type { LogEntry } from './entry';
import { type EntrySummary, summaryOf } from './entry-summary';
import { type FinishedTicket, finishedTicketIn } from './finished-ticket';
import { ticketNoteIn } from './ticket-note';

const term = text(512);

/** Validates a TicketQuery. */
export const queryShape = recordWith(
  {},
  {
    /** The period in milliseconds since 1970. It includes `since`, and excludes `until`. */
    since: integer(0),
    until: integer(0),
    kind: term,
    key: term,
    /** A client id, `party/name` or name that has voted, or its label in the policy. */
    approver: term,
    /** The client id, `party/name` or name of the requester or the executor. */
    agent: term,
  },
);
/** Selects the finished tickets that match all of the given fields. */
export type TicketQuery = Shaped<typeof queryShape>;

/** Returns false if an entry's summary already shows that the query does not select it. */
export function mayBeSelected({ topic, time }: EntrySummary, query: TicketQuery): boolean {
  const { since = 0, until = Infinity, approver } = query;
  if (time < since) return false;
  if (topic === 'loss') return true;
  return time < until && (topic === 'voted' || (topic === 'unvoted' && approver === undefined));
}

function matches({ note, ticket }: FinishedTicket, { kind, key, approver, agent }: TicketQuery): boolean {
  const termsOf = (id: string | null): (string | null | undefined)[] => {
    const names = [note.names?.[id ?? ''], note.persons?.[id ?? '']];
    return [id, ...names, ...names.map((name) => name?.split(/[/:]/)[1])];
  };
  const voters = [
    ...[...note.approved_by, ...note.rejected_by].flatMap(termsOf),
    ...(ticket?.votes ?? []).flatMap(({ voter, name }) => [...termsOf(voter), name]),
  ];
  return (
    (kind === undefined || kind === note.kind) &&
    (key === undefined || key === ticket?.key) &&
    (approver === undefined || voters.includes(approver)) &&
    (agent === undefined || [note.requester, note.executor].flatMap(termsOf).includes(agent))
  );
}

/** Returns true for a finished ticket that matches the query, and for a loss that may include such tickets. */
export function isSelected(entry: LogEntry, query: TicketQuery): boolean {
  if (!mayBeSelected(summaryOf(entry), query)) return false;
  const finished = finishedTicketIn(entry);
  return finished === undefined ? ticketNoteIn(entry.event)?.about !== 'change-gap' : matches(finished, query);
}
