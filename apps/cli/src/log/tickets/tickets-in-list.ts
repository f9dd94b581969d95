import { listedAs, namesIn, namesInQuery, type TicketQuery } from '@concordat/audit-log';
import { type ListedTicket } from '@concordat/client/internal';
import { type HttpApi } from '@concordat/tooling';
import { type LogTrust } from '../check-log';
import { type FileNames } from './list-names';
import { type CheckedList, checkList, type ListValues } from './ticket-list';

/** Returns a reader's query, with its period reduced to that of the list. */
export function withinList(requested: TicketQuery, { since = 0, until = Infinity }: TicketQuery): TicketQuery {
  return {
    ...requested,
    since: Math.max(requested.since ?? 0, since),
    until: Math.min(requested.until ?? Infinity, until),
  };
}

/** Verifies an exported list, and selects tickets from it. Rejects like `checkList`. */
export async function ticketsInList(
  values: ListValues,
  trust: LogTrust,
  logger: () => HttpApi,
  requested: TicketQuery,
  take: (ticket: ListedTicket, period: TicketQuery) => void,
): Promise<CheckedList & { readonly known: FileNames }> {
  const names = new Set<string>();
  const kinds = new Set<string>();
  const earlier: ListedTicket[] = [];
  let count = 0;
  const select = (ticket: ListedTicket, listQuery: TicketQuery): boolean => {
    for (const name of namesIn(ticket.entry)) names.add(name);
    kinds.add(ticket.note.kind);
    const period = withinList(requested, listQuery);
    const role = listedAs(ticket, period);
    if (role === 'earlier') earlier.push(ticket);
    if (role === 'finished') take(ticket, period);
    count += Number(role === 'finished');
    return role === 'open';
  };
  const list = await checkList(values, trust, logger, (_, ticket, query) => ticket && select(ticket, query));
  for (const ticket of list.earlier) select(ticket, list.query);
  const open = list.open.filter((ticket) => select(ticket, list.query));
  for (const name of [...(list.names ?? []), ...namesInQuery(list.query).map((each) => each.name)]) names.add(name);
  return { ...list, requested, count, open, earlier, known: { names, areAll: list.names !== undefined, kinds } };
}
