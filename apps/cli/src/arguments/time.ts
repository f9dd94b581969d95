import { InvalidArgumentError } from 'commander';

/** Parses an ISO 8601 time into milliseconds since 1970. */
export function time(text: string): number {
  const parsed = /^\d{4}-\d\d-\d\dT[\d:.]+(Z|[+-]\d\d:\d\d)$/.test(text) ? Date.parse(text) : NaN;
  if (Number.isNaN(parsed))
    throw new InvalidArgumentError('It must be a time with a zone, such as 2026-03-01T14:30:00Z.');
  return parsed;
}

/** Returns a parser for a time with a zone, or a date. A date means `offsetMs` after the start of that day in UTC. */
export const dayOrTime =
  (offsetMs: number) =>
  (text: string): number => {
    const day = text.slice(0, 10);
    const start = Date.parse(`${day}T00:00:00Z`);
    // `Date.parse` reads February 30 as a day in March.
    if (!(start >= 0) || new Date(start).toISOString().slice(0, 10) !== day)
      throw new InvalidArgumentError('It must be a date, such as 2027-03-31, or a time, such as 2027-03-31T14:30:00Z.');
    return text === day ? start + offsetMs : time(text);
  };
