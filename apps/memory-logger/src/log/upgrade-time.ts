import { type AuditLogFiles } from '@concordat/storage';

const BOOKMARK = 'upgraded-at';

/**
 * Returns the time until which a release before 0.5.0 wrote the log, or 0 if none did. The first call stores `now` as
 * that time. Rejects with a StorageFailure.
 */
export async function upgradeTime(files: AuditLogFiles, now: number): Promise<number> {
  if (!files.archive.isFromEarlierRelease) return 0;
  const stored = await files.bookmark(BOOKMARK);
  if (stored === undefined) await files.setBookmark(String(now), BOOKMARK);
  return Number(stored ?? now);
}
