import { type EntryClass, type EntrySummary, openTicketsAfter, type Topic } from '@concordat/audit-log';
import { findIn, type IndexRange, SharedTags } from './summary-list';

/** The retention times and the size limit of an audit log. Times are in milliseconds since 1970. */
export interface RetentionLimits {
  /** Entries older than this time have expired, except critical entries and operators' changes. */
  readonly before: number;
  /** Critical entries and operators' changes older than this time have expired. */
  readonly criticalBefore: number;
  /** Finished tickets, changes and their gaps are also kept back to this time. Default: `before`. */
  readonly auditBefore?: number;
  /** The maximum size of the log files. */
  readonly bytesMax: number;
  /** The maximum size of the archive, or Infinity. Default: `bytesMax`. */
  readonly archiveBytesMax?: number;
}

/** Returns true if an entry's retention time has ended. */
export function hasExpired({ at, critical, entryClass, topic }: EntrySummary, limits: RetentionLimits): boolean {
  const { before, criticalBefore, auditBefore = before } = limits;
  if (at >= auditBefore && (entryClass === 'change' || (topic !== 'other' && topic !== 'running'))) return false;
  const isLongTerm = entryClass === 'change' || (critical && entryClass !== 'routine');
  return at < (isLongTerm ? Math.min(before, criticalBefore) : before);
}

/** An archived entry, without its content. */
export interface CatalogItem extends EntrySummary {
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

/**
 * The order in which a class loses its entries. An agent can cause any number of tickets that need no vote, and a party
 * any number of admissions, so neither may displace what approvers and operators have decided.
 */
const RANKS: Readonly<Record<Topic, number>> = {
  party: 0,
  other: 2,
  running: 2,
  arguments: 4,
  unvoted: 6,
  voted: 8,
  loss: 10,
  recovery: 12,
};
const rankOf = ({ topic, critical }: CatalogItem): number => RANKS[topic] + Number(critical);

/** Lists the archived entries in memory, and selects those to delete. */
export class ArchiveCatalog {
  /** In log order. */
  private items: CatalogItem[] = [];
  private total = 0;
  private readonly tags = new SharedTags();

  get count(): number {
    return this.items.length;
  }

  get bytes(): number {
    return this.total;
  }

  /** Adds an entry, or updates its size. */
  set(item: CatalogItem): void {
    const at = this.positionOf(item.index);
    const [replaced] = this.items.splice(at, Number(this.items[at]?.index === item.index), this.tags.share(item));
    this.total += item.bytes - (replaced?.bytes ?? 0);
  }

  delete(items: readonly CatalogItem[]): void {
    const deleted = new Set(items);
    for (const item of this.items) if (deleted.has(item)) this.total -= item.bytes;
    this.items = this.items.filter((item) => !deleted.has(item));
  }

  /** Returns the first `limit` matching entries of a range, in the range's order. */
  find(matches: (item: CatalogItem) => boolean, range: IndexRange, limit: number): CatalogItem[] {
    const { from = 0, before = Infinity } = range;
    const positions = { ...range, from: this.positionOf(from), before: this.positionOf(before) };
    return findIn((at) => this.items[at], matches, positions, limit);
  }

  /**
   * Returns the last entry of each ticket that is started or unsure at the end of the archive, by ticket id. No limit
   * deletes these entries, because lists must name their tickets. That includes a ticket whose end is in the files,
   * because a list that is being exported may be from before that end.
   */
  openTickets(): ReadonlyMap<number, CatalogItem> {
    return openTicketsAfter(this.items);
  }

  /** Returns the entries whose retention time has ended. */
  expired(limits: RetentionLimits): CatalogItem[] {
    const open = this.openTickets();
    return this.items.filter((item) => hasExpired(item, limits) && open.get(item.ticket) !== item);
  }

  /** Returns the entries to delete so that the rest fits into `bytesMax`. */
  excess(bytesMax: number): CatalogItem[] {
    const selected: CatalogItem[] = [];
    let { total } = this;
    const open = total > bytesMax ? this.openTickets() : undefined;
    for (const [entryClass, share] of SHARES) {
      if (total <= bytesMax) break;
      const items = this.items.filter((item) => item.entryClass === entryClass);
      let used = items.reduce((sum, { bytes }) => sum + bytes, 0);
      // The sort is stable: within a rank, the oldest entries go first.
      for (const item of items.sort((a, b) => rankOf(a) - rankOf(b))) {
        if (total <= bytesMax || used <= share * bytesMax) break;
        if (open?.get(item.ticket) === item) continue;
        selected.push(item);
        used -= item.bytes;
        total -= item.bytes;
      }
    }
    return selected;
  }

  /** Returns the position of the first entry whose index is at least `index`. */
  private positionOf(index: number): number {
    let low = 0;
    let high = this.items.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.items[middle]?.index ?? index) < index) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
