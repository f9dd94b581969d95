import { logHeaderIn } from '@concordat/client/internal';
import { isMissing, systemCode } from '@concordat/files';
import { type Output } from '../output/output';
import { keepAsOld } from '../output/replaced-file';
import { jsonValuesIn } from './json-values';

/**
 * Renames `file` if it is an export of another log or swarm than the one in `header`. A restore begins a new log, so
 * the file may be the only copy of the old one.
 */
export function keepOtherExport(file: string, header: string, output: Output): void {
  if (mayBeOtherExport(file, header)) keepAsOld(file, 'the only export of another log or swarm', output);
}

function mayBeOtherExport(file: string, header: string): boolean {
  try {
    const [earlier = ''] = jsonValuesIn(file);
    return logOf(earlier) !== logOf(header);
  } catch (thrown) {
    // A malformed file is no export, but an unreadable one may be another user's export.
    const cause = thrown instanceof Error ? thrown.cause : undefined;
    return systemCode(cause) !== undefined && !isMissing(cause);
  }
}

function logOf(header: string): string {
  const { swarm_id, head } = logHeaderIn(header);
  return `${swarm_id} ${head.value.log}`;
}
