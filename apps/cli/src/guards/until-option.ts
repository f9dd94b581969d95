import { usageError } from '@concordat/tooling';
import { InvalidArgumentError, Option } from 'commander';

/** A time without a zone is UTC, so that operators in different zones approve the same change. */
function dateArgument(text: string): number {
  const hasNoZone = /^[\d-]+[T ][\d:.]+$/.test(text);
  const ms = /^\d{4}-\d{2}-\d{2}/.test(text) ? Date.parse(hasNoZone ? `${text}Z` : text) : NaN;
  if (Number.isNaN(ms)) throw new InvalidArgumentError('It must be a date such as 2031-12-31.');
  return ms;
}

/** Creates the required option `--until`. */
export const untilOption = (): Option =>
  new Option('--until <date>', 'expiry date of the appointment in UTC, such as 2031-12-31')
    .argParser(dateArgument)
    .makeOptionMandatory();

/** Throws a CliError unless the value of `--until` is in the future. */
export function checkUntil(until: number): void {
  if (until <= Date.now()) throw usageError('--until must be in the future.');
}
