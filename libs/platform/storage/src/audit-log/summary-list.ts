import type { EntrySummary } from '@concordat/audit-log';

/** The entries from index `from` up to, but excluding, `before`. The default is all entries, oldest first. */
export interface IndexRange {
  readonly from?: number | undefined;
  readonly before?: number | undefined;
  readonly newestFirst?: boolean;
}

/** The number of entries that a search reads at once. */
const BATCH = 64;
/** The number of distinct lists of tags that are remembered for sharing. */
const SHARED_MAX = 4_096;

/** Returns the first `limit` matching elements at the positions of a range, in the range's order. */
export function findIn<T>(
  elementAt: (position: number) => T | undefined,
  matches: (element: T) => boolean,
  { from, before, newestFirst = false }: IndexRange & { readonly from: number; readonly before: number },
  limit: number,
): T[] {
  const found: T[] = [];
  const step = newestFirst ? -1 : 1;
  for (let at = newestFirst ? before - 1 : from; at >= from && at < before && found.length < limit; at += step) {
    const element = elementAt(at);
    if (element !== undefined && matches(element)) found.push(element);
  }
  return found;
}

/** Yields the entries of a range, a batch at a time. The log may change between two batches. */
export async function* inBatches<T>(
  find: (range: IndexRange, limit: number) => readonly EntrySummary[],
  read: (indexes: readonly number[]) => Promise<readonly T[]>,
  range: IndexRange,
): AsyncGenerator<T> {
  for (let rest = range; ;) {
    const indexes = find(rest, BATCH).map(({ index }) => index);
    const last = indexes.at(-1);
    if (last === undefined) return;
    yield* await read(indexes);
    rest = range.newestFirst === true ? { ...range, before: last } : { ...range, from: last + 1 };
  }
}

/** Saves memory by letting summaries with equal tags refer to one list. */
export class SharedTags {
  private readonly lists = new Map<string, readonly number[]>();

  /** Replaces the tags of a new summary, and returns that summary. */
  share<T extends EntrySummary>(summary: T): T {
    if (this.lists.size >= SHARED_MAX) this.lists.clear();
    const name = summary.tags.join();
    const tags = this.lists.get(name) ?? summary.tags;
    this.lists.set(name, tags);
    return Object.assign(summary, { tags });
  }
}
