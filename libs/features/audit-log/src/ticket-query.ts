import { canonicalInteger, type Checked, record, string } from '@concordat/protocol/checks';
import type { LogEntry } from './entry';
import { type EntrySummary, summaryOf } from './entry-summary';
import { type FinishedTicket, finishedTicketIn, type LoggedTicket, runningTicketIn } from './finished-ticket';
import { ticketNoteIn } from './ticket-note';

const term = string(512);

/** Validates a TicketQuery. */
export const queryShape = record(
  {},
  {
    /** The period in milliseconds since 1970. It includes `since`, and excludes `until`. */
    since: canonicalInteger(0),
    until: canonicalInteger(0),
    kind: term,
    key: term,
    /** A client id, `party/name` or name that has voted, or its label in the policy. */
    approver: term,
    /** The client id, `party/name` or name of the requester or the executor. */
    agent: term,
  },
);
/** Selects the finished tickets that match all of the given fields. */
export type TicketQuery = Checked<typeof queryShape>;

/** Returns false if an entry's summary already shows that the query does not select it. */
export function mayBeSelected({ topic, time }: EntrySummary, query: TicketQuery): boolean {
  const { since = 0, until = Infinity, approver } = query;
  if (time < since) return false;
  if (topic === 'loss') return true;
  if (topic === 'recovery') return true;
  return time < until && (topic === 'voted' || (topic === 'unvoted' && approver === undefined));
}

/** Returns true if a time is in the query's period. */
export const isInPeriod = (time: number, { since = 0, until = Infinity }: TicketQuery): boolean =>
  time >= since && time < until;

const isEarlier = (time: number, endedAt: number, query: TicketQuery): boolean =>
  time < (query.since ?? 0) && isInPeriod(endedAt, query);

/** Returns false if an entry's summary already shows that the query does not list it as `open` or `earlier`. */
export function mayBeCarried({ topic, kind, time, endedAt, at }: EntrySummary, query: TicketQuery): boolean {
  if (topic === 'running') return time < (query.until ?? Infinity);
  return kind === 'finished' && isEarlier(time, endedAt || at, query);
}

function matches({ note, ticket }: LoggedTicket, { kind, key, approver, agent }: TicketQuery): boolean {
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

/** Returns true for a finished ticket that matches the query, and for a loss of such tickets or its recovery. */
export function isSelected(entry: LogEntry, query: TicketQuery): boolean {
  if (!mayBeSelected(summaryOf(entry), query)) return false;
  const finished = finishedTicketIn(entry);
  return finished === undefined ? ticketNoteIn(entry.event)?.about !== 'change-gap' : matches(finished, query);
}

/**
 * How a list names a ticket (Spec §12.8):
 *
 * - `finished`: its time is in the period, and it has ended.
 * - `open`: its time is before the end of the period, and it is still started or unsure.
 * - `earlier`: its time is before the period, and it ended in the period. An earlier list may have named it as `open`.
 */
export type ListedAs = 'finished' | 'open' | 'earlier';

/** Returns how the query lists a ticket if this is its last entry, or undefined if the query does not list it. */
export function listedAs(logged: LoggedTicket | FinishedTicket, query: TicketQuery): ListedAs | undefined {
  const { time } = logged;
  if (!matches(logged, query) || time >= (query.until ?? Infinity)) return undefined;
  if (!('endedAt' in logged)) return 'open';
  if (isInPeriod(time, query)) return 'finished';
  return isEarlier(time, logged.endedAt, query) ? 'earlier' : undefined;
}

/** Returns true if the query lists the entry's ticket as `open` or `earlier`, provided that it has no later entry. */
export function isCarried(entry: LogEntry, query: TicketQuery): boolean {
  const logged = finishedTicketIn(entry) ?? runningTicketIn(entry);
  const role = logged && listedAs(logged, query);
  return role === 'open' || role === 'earlier';
}
