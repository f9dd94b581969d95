import type { LogEntry } from './entry';
import type { EntrySummary } from './entry-summary';
import { ENTRY_KINDS, termsOf } from './entry-terms';
import { termHash } from './term-hash';
import type { TicketQuery } from './ticket-query';

/**
 * The values of a query's `kind`. `events` is everything but decisions and arguments, `ticket` includes `finished`, and
 * only `all` includes the guards' repetitions.
 */
export const SEARCHED_KINDS = ['events', 'all', ...ENTRY_KINDS] as const;

/** Selects the entries that match all of the given fields (Spec §12.10). */
export interface LogQuery {
  readonly kind: (typeof SEARCHED_KINDS)[number];
  /** The period includes `since`, and excludes `until`. For the kind `finished`, it applies to the ticket's time. */
  readonly since?: number | undefined;
  readonly until?: number | undefined;
  readonly member?: string | undefined;
  readonly person?: string | undefined;
  readonly key?: string | undefined;
  readonly ticket?: number | undefined;
  /** The id of a threat or a proof. */
  readonly cause?: string | undefined;
}

type Filter = (summary: EntrySummary) => boolean;

function hasKind({ kind, entryClass }: EntrySummary, wanted: LogQuery['kind']): boolean {
  if (wanted === 'all') return true;
  if (entryClass === 'routine' && wanted !== 'decision') return false;
  if (wanted === 'events') return kind !== 'arguments';
  return kind === wanted || (wanted === 'ticket' && kind === 'finished');
}

const hashesOf = (field: Parameters<typeof termHash>[0], ...values: readonly (string | undefined)[]): number[] =>
  values.flatMap((value) => (value === undefined ? [] : [termHash(field, value)]));

function termsFilter(key: string | undefined, tags: readonly number[]): Filter {
  const [keyHash] = hashesOf('key', key);
  return (summary) =>
    (keyHash === undefined || summary.key === keyHash) && tags.every((tag) => summary.tags.includes(tag));
}

/** Returns a filter that accepts the summary of each entry that a query selects, and rarely that of another entry. */
export function summaryFilter({ kind, since = 0, until = Infinity, ticket, ...terms }: LogQuery): Filter {
  const { member, person, cause, key } = terms;
  const tags = [...hashesOf('member', member), ...hashesOf('person', person), ...hashesOf('cause', cause)];
  const mayHaveTerms = termsFilter(key, tags);
  return (summary) => {
    const time = kind === 'finished' ? summary.time : summary.at;
    if (time < since || time >= until || (ticket !== undefined && summary.ticket !== ticket)) return false;
    return hasKind(summary, kind) && mayHaveTerms(summary);
  };
}

/** Returns a filter that rejects the summaries of finished tickets which lack the key or a name of the query. */
export function ticketTermsFilter({ key, approver, agent }: TicketQuery): Filter {
  const mayHaveTerms = termsFilter(key, hashesOf('person', approver, agent));
  return (summary) => summary.kind !== 'finished' || mayHaveTerms(summary);
}

/** Compares the terms of an entry whose summary `summaryFilter` has accepted. The summary has only their hashes. */
export function matchesQuery(entry: LogEntry, { member, person, cause, key }: LogQuery): boolean {
  const terms = termsOf(entry);
  return (
    (key === undefined || terms.key === key) &&
    (member === undefined || terms.members.includes(member)) &&
    (person === undefined || terms.persons.includes(person)) &&
    (cause === undefined || terms.causes.includes(cause))
  );
}
