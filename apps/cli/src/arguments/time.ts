import { InvalidArgumentError } from 'commander';

/** Parses an ISO 8601 time into milliseconds since 1970. */
export function time(text: string): number {
  const parsed = /^\d{4}-\d\d-\d\dT[\d:.]+(Z|[+-]\d\d:\d\d)$/.test(text) ? Date.parse(text) : NaN;
  if (Number.isNaN(parsed))
    throw new InvalidArgumentError('It must be a time with a zone, such as 2026-03-01T14:30:00Z.');
  return parsed;
}
