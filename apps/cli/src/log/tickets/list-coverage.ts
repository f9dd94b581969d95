import { type TicketQuery } from '@concordat/audit-log';
import { cellText } from '@concordat/tooling';
import { type CheckedList } from './ticket-list';

/** The part of a period for which a list names every ticket, apart from the log's gaps. */
export interface ListCoverage {
  /** When the logger made the list. Null for a whole log, and for a list of release 0.5.0. */
  readonly made_at: number | null;
  /** The first millisecond that the list does not cover. Null for a list of release 0.5.0, which does not state it. */
  readonly covers_until: number | null;
  /** True if the requested period has an end, and the list covers all of it without damaged entries. */
  readonly covers_period: boolean;
}

/** Formats a time for a message. A valid list may have a time beyond the range of a Date. */
export const timeText = (time: number): string => new Date(time).toJSON() || `${time} ms after 1970`;

/** Returns the period that a reader requests from a list. A bound that the reader omits is that of the list. */
export const requestedPeriod = ({ query, requested }: CheckedList): TicketQuery => ({ ...query, ...requested });

export function coverageOf(list: CheckedList): ListCoverage {
  const { query, made_at: madeAt = null, covers_until: stated } = list;
  if (stated === undefined) return { made_at: madeAt, covers_until: null, covers_period: false };
  const { since = 0, until = Infinity } = requestedPeriod(list);
  const end = Math.min(stated, query.until ?? Infinity);
  const isCovered = since >= (query.since ?? 0) && until <= end && list.damaged_ranges === undefined;
  return { made_at: madeAt, covers_until: end, covers_period: isCovered };
}

function whyItEnds({ query, made_at: madeAt, behind }: CheckedList, end: number): string {
  if (end === query.until) return 'its period ends then';
  if (madeAt === undefined)
    return 'an exported log does not state when it was made, so it covers only the time before its last ticket';
  return behind === true
    ? `the logger had not caught up with the members at ${timeText(madeAt)}. Export it again later`
    : 'it was made then';
}

function endText(list: CheckedList, end: number): string {
  const what = end === 0 ? 'may lack tickets of any time' : `covers no time from ${timeText(end)} on`;
  return `the list ${what}: ${whyItEnds(list, end)}.`;
}

/**
 * Returns a sentence for each part of the request that a list does not cover. A period without an end reaches to the
 * time at which the list was made.
 */
export function uncoveredParts(list: CheckedList): string[] {
  const { query, requested = {}, behind, ahead_until: aheadUntil } = list;
  const { since = 0, until } = requestedPeriod(list);
  const { covers_until: end } = coverageOf(list);
  const parts: string[] = [];
  if (since < (query.since ?? 0)) parts.push(`the list covers no time before ${timeText(query.since ?? 0)}.`);
  if (end === null) {
    if (query.until !== undefined && (until ?? 0) > query.until)
      parts.push(`the list covers no time from ${timeText(query.until)} on: its period ends then.`);
    if (behind === true)
      parts.push('the list may lack the newest tickets, because the logger had not caught up with the members.');
  } else if (until === undefined ? behind === true : until > end) {
    const advice = behind !== true && query.until !== end ? ' A list without --until ends at that time.' : '';
    parts.push(endText(list, end) + advice);
  }
  if (aheadUntil !== undefined && aheadUntil >= (until ?? Infinity))
    parts.push(
      `log time is ahead of the clocks, so the list omits tickets that have run with times up to ${timeText(aheadUntil)}: omit --until to list them.`,
    );
  for (const term of ['kind', 'key', 'approver', 'agent'] as const) {
    const own = query[term];
    if (own !== undefined && (requested[term] ?? own) !== own)
      parts.push(`the list has only the tickets of the ${term} ${cellText(own)}.`);
  }
  return parts;
}

/** Returns what the reader of a file must know about the time at which a list without a requested end was made. */
export function ageWarnings(list: CheckedList): string[] {
  const { covers_until: end } = coverageOf(list);
  if (end === null)
    return [
      'release 0.5.0 made this list. It does not state when it was made, and omits the tickets that were running or unsure then.',
    ];
  return requestedPeriod(list).until === undefined && list.behind !== true ? [endText(list, end)] : [];
}
