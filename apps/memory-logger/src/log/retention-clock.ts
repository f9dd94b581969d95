import { type AuditLogFiles } from '@concordat/storage';

const BOOKMARK = 'retention-clock';
/** The clock catches up after a downtime at this multiple of real time. */
const SPEED_MAX = 10;

/**
 * The time by which finished tickets and changes expire. It follows the date at a limited speed. On one machine, the
 * logger and all members share a clock, and a date that is wrong for a minute would otherwise delete a year's entries.
 */
export class RetentionClock {
  private lastReadMs: number;

  constructor(
    private readonly files: Pick<AuditLogFiles, 'bookmark' | 'setBookmark'>,
    private readonly monotonicMs: () => number = () => performance.now(),
  ) {
    this.lastReadMs = monotonicMs();
  }

  /** Returns a time that is not after `date`. Rejects with a StorageFailure. */
  async follow(date: number): Promise<number> {
    const stored = Number((await this.files.bookmark(BOOKMARK)) ?? 0);
    const elapsedMs = this.monotonicMs() - this.lastReadMs;
    this.lastReadMs += elapsedMs;
    if (date <= stored) return date;
    const time = stored === 0 ? date : Math.min(date, Math.floor(stored + SPEED_MAX * elapsedMs));
    await this.files.setBookmark(String(time), BOOKMARK);
    return time;
  }
}
