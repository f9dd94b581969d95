import {
  type LogEntry,
  namesIn,
  placeholderIn,
  rangesSince,
  summaryOf,
  type TicketQuery,
  timeProvenBy,
} from '@concordat/audit-log';
import { type ListedTicket, LoggedTickets, provenEpochs } from '@concordat/client/internal';
import { namedOperators } from '@concordat/protocol';
import { primitivesOf } from '@concordat/tooling';
import { FileCheck, type LogTrust } from '../check-log';
import { type OpenLog } from '../open-log';
import { kindsIn } from './list-kinds';
import { type FileNames } from './list-names';
import { type CheckedList } from './ticket-list';

/** Lists the tickets in an export of a whole log, which may be all that is left of a swarm. Throws like a FileCheck. */
export function ticketsInLog(
  { header, items }: OpenLog,
  trust: LogTrust,
  query: TicketQuery,
  take: (ticket: ListedTicket, period: TicketQuery) => void,
): CheckedList & { readonly known: FileNames } {
  const { genesis, across } = trust;
  const primitives = primitivesOf(genesis);
  const check = new FileCheck(header, trust);
  const epochs = provenEpochs(genesis, primitives, { chain: header.epochs, ...across });
  const tickets = new LoggedTickets(genesis, primitives, epochs);
  const names = new Set(epochs.all.flatMap(({ table }) => namedOperators(table)).map(({ name }) => `operator:${name}`));
  const kinds = new Set<string>();
  let coversUntil = 0;
  for (const item of check.verified(items)) {
    if (typeof item === 'string' && placeholderIn(item) !== undefined) continue;
    const entry = JSON.parse(typeof item === 'string' ? item : item.entry) as LogEntry;
    const ticket = tickets.add(entry, query);
    if (ticket !== undefined) take(ticket, query);
    for (const name of namesIn(entry)) names.add(name);
    for (const kind of kindsIn(entry)) kinds.add(kind);
    coversUntil = Math.max(coversUntil, timeProvenBy(summaryOf(entry)));
  }
  const oldest = header.receipts.at(-1)?.value.size;
  const damaged = rangesSince(header.damage?.value.ranges ?? [], query.since);
  return {
    ...tickets.proofFor(header.head.value, query),
    covers_until: coversUntil,
    ...(damaged.length > 0 && { damaged_ranges: damaged }),
    ...(oldest !== undefined && { oldest }),
    known: { names, areAll: true, kinds },
  };
}
