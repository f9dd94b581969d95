import { type TicketQuery, validateGrowth } from '@concordat/audit-log';
import {
  type ListedTicket,
  must,
  parseExactly,
  TICKET_LIST_FORMAT,
  TicketListCheck,
  type TicketListProof,
} from '@concordat/client/internal';
import { nativeHash } from '@concordat/crypto';
import { canonicalJson } from '@concordat/protocol';
import { CliError, EXIT, type HttpApi, primitivesOf } from '@concordat/tooling';
import { type LogTrust } from '../check-log';
import { withRetries } from '../logger-pages';

/** The JSON values of a list of tickets, unverified. */
export type ListValues = Iterable<unknown> | AsyncIterable<unknown>;

/** A valid list. `witnessed` is the number of the log's entries that the members confirm, if they were asked. */
export interface CheckedList extends TicketListProof {
  readonly witnessed?: number;
  /** In a list from a whole log: the index before which no signature shows that the file is complete. */
  readonly oldest?: number;
  /** In a selection from an exported list: the reader's query. `query` is that of the list. */
  readonly requested?: TicketQuery;
}

/** Yields a logger's list. The consumer must verify each value before it takes the next. Rejects with a CliError. */
export async function* fetchedValues(api: HttpApi, query: TicketQuery, isExport = false): AsyncGenerator {
  const status = await withRetries(() => api.call('get_log_status'));
  const { size, damage, damaged_ranges: ranges = [] } = status;
  if (damage !== null && ranges.length === 0)
    throw new CliError(EXIT.no, 'LOG_DAMAGED', `the audit log is damaged: ${damage}.`);
  if (size === 0) throw new CliError(EXIT.no, 'EMPTY_LOG', `${api.server} has logged nothing yet.`);
  const needsNames = isExport || (query.approver ?? query.agent) !== undefined;
  const request = { ...query, with_open: true, ...(needsNames && { with_names: true }) } as const;
  const first = await withRetries(() => api.call('list_log_tickets', request));
  const { head, appointment, epochs } = first;
  yield { format: TICKET_LIST_FORMAT, head, appointment, epochs };
  for (let { page, entries } = first; ;) {
    yield page;
    must(canonicalJson(page.value.query) === canonicalJson(query), 'the logger answered another query');
    yield* entries;
    const rest = { from: page.value.next, size: head?.value.size ?? 0 };
    if (rest.from >= rest.size) return;
    ({ page, entries } = await withRetries(() => api.call('list_log_tickets', { ...request, ...rest })));
  }
}

/** Returns true if the first JSON text of an export begins a list of tickets, and not a whole log. */
export const isTicketList = (first: string): boolean => first.includes(`"${TICKET_LIST_FORMAT}"`);

/** Parses the JSON texts of an export, and rejects those that another program could read differently. */
export function* parsedValues(first: string, rest: Iterable<string>): Generator {
  yield parseExactly(first);
  for (const text of rest) yield parseExactly(text);
}

/** Compares the list's log with the head that the members witnessed. The logger proves that one extends the other. */
async function witnessedSize({ head }: TicketListCheck, trust: LogTrust, logger: () => HttpApi): Promise<number> {
  const own = head.value;
  const known = trust.witnessed?.(own.log).at(-1);
  if (known === undefined) return 0;
  must(known.log === own.log, `it is from the log ${own.log}, but the members have witnessed ${known.log}`);
  const [earlier, later] = known.size < own.size ? [known, own] : [own, known];
  const range = { from: earlier.size, to: later.size };
  const isConsistent =
    range.from === range.to
      ? known.root === own.root
      : validateGrowth(nativeHash, earlier, later, (await logger().call('prove_log_consistency', range)).proof) ===
        undefined;
  must(isConsistent, 'it does not match the log head that the members witnessed');
  return earlier.size;
}

/** Verifies a list, and passes each valid value to `take`. Rejects like a TicketListCheck at the first fault. */
export async function checkList(
  values: ListValues,
  trust: LogTrust,
  logger: () => HttpApi,
  take?: (value: unknown, ticket: ListedTicket | undefined, query: TicketQuery) => unknown,
): Promise<CheckedList> {
  let check: TicketListCheck | undefined;
  let witnessed: number | undefined;
  for await (const value of values) {
    const ticket = check?.add(value);
    check ??= new TicketListCheck(value, trust.genesis, primitivesOf(trust.genesis), trust.across);
    if (trust.witnessed !== undefined) witnessed ??= await witnessedSize(check, trust, logger);
    take?.(value, ticket, check.query);
  }
  must(check !== undefined, 'the file is empty');
  return { ...check.end(), ...(witnessed !== undefined && { witnessed }) };
}
