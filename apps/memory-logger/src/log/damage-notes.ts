import {
  type DamagedRange,
  damageEvent,
  describeRange,
  isCovered,
  limitRanges,
  type LogEvent,
} from '@concordat/audit-log';
import { type AuditLogFiles } from '@concordat/storage';

/** The bookmark with the ranges that the log already has entries about. */
const NOTED = 'noted-damage';
const RANGES_SHOWN = 3;

/** Describes the damage that no operator has accepted yet, if there is any. */
export function describeDamage(ranges: readonly DamagedRange[]): string | undefined {
  const open = ranges.filter(({ accepted }) => !accepted);
  if (open.length === 0) return undefined;
  const more = open.length > RANGES_SHOWN ? `, and ${open.length - RANGES_SHOWN} more ranges` : '';
  return `the logger cannot read ${open.slice(0, RANGES_SHOWN).map(describeRange).join(', ')}${more}`;
}

/**
 * Logs each new damaged range, so that the members witness the damage, and no later change of the directory can hide
 * it. `record` resolves when the events are on disk. Rejects with a StorageFailure.
 */
export async function noteDamage(
  files: AuditLogFiles,
  record: (events: readonly LogEvent[]) => Promise<void>,
): Promise<void> {
  const ranges = limitRanges(files.damagedRanges);
  const noted = JSON.parse((await files.bookmark(NOTED)) ?? '[]') as DamagedRange[];
  const added = ranges.filter(({ from, through }) => !isCovered(noted, from, through));
  if (added.length > 0) await record(added.map(damageEvent));
  if (added.length > 0 || ranges.length < noted.length) await files.setBookmark(JSON.stringify(ranges), NOTED);
}
