import { type DamagedRange, describeRange } from '@concordat/audit-log';
import { cellText, type HttpApi } from '@concordat/tooling';
import { type Output } from '../output/output';
import { withRetries } from './logger-pages';

/** Returns one warning for each damaged range. */
export const damageWarnings = (ranges: readonly DamagedRange[] = []): string[] =>
  ranges.map((range) => `the log has a gap: the logger cannot read ${describeRange(range)}.`);

/** Warns if a logger does not log, or cannot read some entries. Rejects with a CliError. */
export async function warnOfLoggerState(api: HttpApi, output: Output): Promise<void> {
  const { damaged_ranges: ranges, not_logging_because: reason } = await withRetries(() => api.call('get_log_status'));
  for (const warning of damageWarnings(ranges)) output.warning(warning);
  if (typeof reason === 'string') output.warning(`the logger does not log: ${cellText(reason)}.`);
}
