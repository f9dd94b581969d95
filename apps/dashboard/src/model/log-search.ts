import type { RequestOf } from '@concordat/api';
import { SEARCHED_KINDS } from '@concordat/audit-log';
import { DAY_MS } from '@concordat/protocol';

/** A search in the audit log, as the server takes it. */
export type LogSearch = RequestOf<'search_page_log'>;

const MINUTE_MS = 60_000;

/** Returns the start and the end of a day or minute in UTC, which is written as `2027-01-09` or `2027-01-09T14:30`. */
function spanOf(name: string, text: string): { readonly start: number; readonly end: number } {
  const isDay = !text.includes('T');
  const start = Date.parse(`${text}${isDay ? 'T00:00' : ''}Z`);
  // `Date.parse` reads February 30 as a day in March.
  if (!(start >= 0) || new Date(start).toISOString().slice(0, isDay ? 10 : 16) !== text)
    throw new RangeError(`${name} must be a day such as 2027-03-31, or a minute such as 2027-03-31T14:30`);
  return { start, end: start + (isDay ? DAY_MS : MINUTE_MS) };
}

function wholeNumber(name: string, text: string): number {
  if (!/^\d{1,15}$/.test(text)) throw new RangeError(`${name} must be a whole number`);
  return Number(text);
}

/**
 * Returns the search that an address describes. Its period includes the day or minute `until`. Throws a RangeError for
 * an invalid parameter, because ignoring one would show entries that the reader has excluded.
 */
export function searchIn(place: URLSearchParams, fixedKind?: LogSearch['kind']): LogSearch {
  const given = <T>(name: string, parse: (text: string) => T): T | undefined => {
    const text = place.get(name) ?? '';
    return text === '' ? undefined : parse(text);
  };
  const wanted = fixedKind ?? given('kind', String) ?? 'events';
  const kind = SEARCHED_KINDS.find((each) => each === wanted);
  if (kind === undefined) throw new RangeError(`kind must be one of ${SEARCHED_KINDS.join(', ')}`);
  const since = given('since', (text) => spanOf('since', text).start);
  const until = given('until', (text) => spanOf('until', text).end);
  if ((since ?? 0) >= (until ?? Infinity)) throw new RangeError('the period ends before it begins');
  const text = (name: string): string | undefined => given(name, String);
  const number = (name: string): number | undefined => given(name, (digits) => wholeNumber(name, digits));
  return {
    kind,
    since,
    until,
    member: text('member'),
    person: text('person'),
    key: text('key'),
    cause: text('cause'),
    logger: text('logger'),
    ticket: number('ticket'),
    before: number('before'),
  };
}
