import { type LogEntry, type TicketQuery } from '@concordat/audit-log';
import { type ListedTicket, LoggedTickets, provenEpochs } from '@concordat/client/internal';
import { primitivesOf } from '@concordat/tooling';
import { FileCheck, type LogTrust } from '../check-log';
import { type OpenLog } from '../open-log';
import { type CheckedList } from './ticket-list';

/** Lists the tickets in an export of a whole log, which may be all that is left of a swarm. Throws like a FileCheck. */
export function ticketsInLog(
  { header, items }: OpenLog,
  trust: LogTrust,
  query: TicketQuery,
  take: (ticket: ListedTicket) => void,
): CheckedList {
  const { genesis, across } = trust;
  const primitives = primitivesOf(genesis);
  const check = new FileCheck(header, trust);
  const tickets = new LoggedTickets(
    genesis,
    primitives,
    provenEpochs(genesis, primitives, { chain: header.epochs, ...across }),
  );
  for (const item of check.verified(items)) {
    const ticket = tickets.add(JSON.parse(typeof item === 'string' ? item : item.entry) as LogEntry, query);
    if (ticket !== undefined) take(ticket);
  }
  const oldest = header.receipts.at(-1)?.value.size;
  return { ...tickets.proofFor(header.head.value, query), ...(oldest !== undefined && { oldest }) };
}
