import { type Changes, type Entry } from '@concordat/shared-state';

/** Keys that follow each other, at one revision. */
export interface Page {
  readonly revision: number;
  readonly entries: readonly Entry[];
  readonly more: boolean;
}

/** The keys below a prefix, as a client reads them. */
export interface Listing {
  /** `after`: the last key of the page before. */
  readonly page: (after: { readonly after?: string }) => Promise<Page>;
  /** What changed after a revision, up to a later one. */
  readonly changes: (after: number) => Promise<Changes>;
}

/** All pages. Each has a revision of its own. */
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
 * All keys as they stood at one revision, that of the last page, however much is written meanwhile. A key that did not change since the first
 * page is the same in each; any other is as its last change left it.
 */
export async function atOneRevision({ page, changes }: Listing): Promise<Omit<Page, 'more'>> {
  const entries = new Map<string, Entry>();
  let [known, revision] = [Infinity, 0];
  for await (const each of pagesOf(page)) {
    [known, revision] = [Math.min(known, each.revision), Math.max(revision, each.revision)];
    for (const entry of each.entries) entries.set(entry.key, entry);
  }
  while (known < revision) {
    const told = await changes(known);
    for (const change of told.changes) {
      if (change.revision > revision) break;
      if (change.kind === 'put') {
        const { key, value, created, version, lease } = change;
        entries.set(key, { key, value, revision: change.revision, created, version, lease });
      } else entries.delete(change.key);
    }
    known = told.revision;
  }
  const sorted = [...entries.values()].map((entry) => [Buffer.from(entry.key), entry] as const);
  return { revision, entries: sorted.sort(([a], [b]) => a.compare(b)).map(([, entry]) => entry) };
}
