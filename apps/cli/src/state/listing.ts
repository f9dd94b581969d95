import { type Changes, type Entry } from '@concordat/shared-state';

/** Consecutive keys, read at one revision. */
export interface Page {
  readonly revision: number;
  readonly entries: readonly Entry[];
  readonly more: boolean;
}

/** The functions that read the keys under a prefix. */
export interface Listing {
  /** Reads one page. `after` is the last key of the previous page. */
  readonly page: (after: { readonly after?: string }) => Promise<Page>;
  /** Reads the changes after a revision. The result may end before the current revision. */
  readonly changes: (after: number) => Promise<Changes>;
}

/** Yields all pages of a listing. Each page may have a different revision. */
export async function* pagesOf(ask: Listing['page']): AsyncGenerator<Page> {
  for (let from = {}; ;) {
    const page = await ask(from);
    yield page;
    const last = page.entries.at(-1);
    if (!page.more || last === undefined) return;
    from = { after: last.key };
  }
}

/**
 * Returns a consistent snapshot of all keys at the revision of the last page, even during concurrent writes. It reads
 * all pages, and then applies the changes that happened between the first page and the last.
 */
export async function atOneRevision({ page, changes }: Listing): Promise<Omit<Page, 'more'>> {
  const entries = new Map<string, Entry>();
  let [known, revision] = [Infinity, 0];
  for await (const each of pagesOf(page)) {
    [known, revision] = [Math.min(known, each.revision), Math.max(revision, each.revision)];
    for (const entry of each.entries) entries.set(entry.key, entry);
  }
  while (known < revision) {
    const changed = await changes(known);
    for (const change of changed.changes) {
      if (change.revision > revision) break;
      if (change.kind === 'put') {
        const { key, value, created, version, lease } = change;
        entries.set(key, { key, value, revision: change.revision, created, version, lease });
      } else entries.delete(change.key);
    }
    known = changed.revision;
  }
  return { revision, entries: sortedByKey([...entries.values()]) };
}

/** Sorts items as members do, by their keys' UTF-8 bytes. */
export function sortedByKey<Item extends Pick<Entry, 'key'>>(items: readonly Item[]): Item[] {
  const withBytes = items.map((item) => [Buffer.from(item.key), item] as const);
  return withBytes.sort(([a], [b]) => a.compare(b)).map(([, item]) => item);
}
