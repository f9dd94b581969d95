import { classOf, type EntryClass, type LogEntry } from '@concordat/audit-log';

/** The retention times and the size limit of an audit log. Times are in milliseconds since 1970. */
export interface RetentionLimits {
  /** Entries older than this time have expired, except critical entries and operators' changes. */
  readonly before: number;
  /** Critical entries and operators' changes older than this time have expired. */
  readonly criticalBefore: number;
  /** The maximum size of the log files, and separately of the archive. */
  readonly bytesMax: number;
}

/** The properties of an entry that determine how long it is retained. */
interface Dated extends Pick<LogEntry, 'at' | 'critical'> {
  readonly entryClass: EntryClass;
}

/** Returns true if an entry's retention time has ended. */
export function hasExpired({ at, critical, entryClass }: Dated, { before, criticalBefore }: RetentionLimits): boolean {
  const isLongTerm = entryClass === 'change' || (critical && entryClass !== 'routine');
  return at < (isLongTerm ? Math.min(before, criticalBefore) : before);
}

/** An archived entry, without its content. */
export interface CatalogItem extends Dated {
  readonly index: number;
  readonly bytes: number;
}

/**
 * The order in which a full archive deletes entries, and the share of the limit below which a class loses none. The
 * shares add up to 1. A class may exceed its share while the archive has room.
 */
const SHARES: readonly (readonly [EntryClass, number])[] = [
  ['routine', 0],
  ['report', 1 / 16],
  ['ticket', 1 / 2],
  ['change', 5 / 16],
  ['evidence', 1 / 8],
];

/** Lists the archived entries in memory, and selects those to delete. */
export class ArchiveCatalog {
  /** In log order, because entries are first added in that order. */
  private readonly items = new Map<number, CatalogItem>();
  private total = 0;

  get count(): number {
    return this.items.size;
  }

  get bytes(): number {
    return this.total;
  }

  /** Adds an entry, or updates its size. */
  set({ index, at, critical, event }: LogEntry, bytes: number): void {
    this.total += bytes - (this.items.get(index)?.bytes ?? 0);
    this.items.set(index, { index, at, critical, entryClass: classOf(event), bytes });
  }

  delete({ index, bytes }: CatalogItem): void {
    if (this.items.delete(index)) this.total -= bytes;
  }

  /** Returns the entries whose retention time has ended. */
  expired(limits: RetentionLimits): CatalogItem[] {
    return [...this.items.values()].filter((item) => hasExpired(item, limits));
  }

  /** Returns the entries to delete so that the rest fits into `bytesMax`. */
  excess(bytesMax: number): CatalogItem[] {
    const selected: CatalogItem[] = [];
    let { total } = this;
    for (const [entryClass, share] of SHARES) {
      if (total <= bytesMax) break;
      const items = [...this.items.values()].filter((item) => item.entryClass === entryClass);
      let used = items.reduce((sum, { bytes }) => sum + bytes, 0);
      // The sort is stable: the oldest entries go first, and critical entries after all others.
      for (const item of items.sort((a, b) => Number(a.critical) - Number(b.critical))) {
        if (total <= bytesMax || used <= share * bytesMax) break;
        selected.push(item);
        used -= item.bytes;
        total -= item.bytes;
      }
    }
    return selected;
  }
}
