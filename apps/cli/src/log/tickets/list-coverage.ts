import { type TicketQuery } from '@concordat/audit-log';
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

/**
 * Returns a warning for each part of the requested period that a list does not cover. A period without an end reaches
 * to the present, which needs no remark unless the list `isStored` in a file.
 */
export function coverageWarnings(list: CheckedList, isStored: boolean): string[] {
  const { query, behind, ahead_until: aheadUntil } = list;
  const { since = 0, until } = requestedPeriod(list);
  const { covers_until: end } = coverageOf(list);
  const warnings: string[] = [];
  if (since < (query.since ?? 0)) warnings.push(`the list covers no time before ${timeText(query.since ?? 0)}.`);
  if (end === null) {
    warnings.push(
      'release 0.5.0 made this list. It does not state when it was made, and omits the tickets that were running or unsure then.',
    );
    if (query.until !== undefined && (until ?? 0) > query.until)
      warnings.push(`the list covers no time from ${timeText(query.until)} on: its period ends then.`);
    if (behind === true)
      warnings.push('the list may lack the newest tickets, because the logger had not caught up with the members.');
  } else if (until === undefined ? isStored || behind === true : until > end) {
    const what = end === 0 ? 'may lack tickets of any time' : `covers no time from ${timeText(end)} on`;
    warnings.push(`the list ${what}: ${whyItEnds(list, end)}.`);
  }
  if (aheadUntil !== undefined && aheadUntil >= (until ?? Infinity))
    warnings.push(
      `log time is ahead of the clocks, so the list omits tickets that have run with times up to ${timeText(aheadUntil)}: omit --until to list them.`,
    );
  return warnings;
}
