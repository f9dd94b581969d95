import { type Change, type Entry } from '@concordat/shared-state';
import { atOneRevision, type Listing } from './listing';

type Write = readonly [key: string, value?: string];

/**
 * Returns a fake shared state that changes while it is listed. After each page of two keys, the state applies the next
 * list of writes from `afterPages`. A watch returns three changes per response.
 */
function busyState(keys: readonly string[], afterPages: readonly (readonly Write[])[]): Listing {
  const [entries, changes, later] = [new Map<string, Entry>(), [] as Change[], [...afterPages]];
  const write = ([key, value]: Write): void => {
    const revision = changes.length + 1;
    const entry = { key, value: value ?? '', revision, created: 1, version: 1, lease: null };
    if (value === undefined) entries.delete(key);
    else entries.set(key, entry);
    changes.push(value === undefined ? { kind: 'delete', key, revision } : { kind: 'put', ...entry });
  };
  for (const key of keys) write([key, 'old']);
  return {
    page: ({ after = '' }) => {
      const rest = [...entries.values()].filter(({ key }) => key > after).sort((a, b) => (a.key < b.key ? -1 : 1));
      const page = { revision: changes.length, entries: rest.slice(0, 2), more: rest.length > 2 };
      later.shift()?.forEach(write);
      return Promise.resolve(page);
    },
    changes: (after) => {
      const told = changes.slice(after, after + 3);
      return Promise.resolve({ revision: after + told.length, changes: told });
    },
  };
}

describe('a paginated export of the key-value store', () => {
  it('is consistent at one revision despite writes between pages', async () => {
    const listing = busyState(
      ['b', 'c', 'd', 'e', 'f', 'g'],
      [
        [['b', 'new'], ['c'], ['a', 'new']],
        [['g', 'new'], ['d']],
        [['e', 'too late'], ['f']],
      ],
    );
    const { revision, entries } = await atOneRevision(listing);
    expect(revision).toBe(11);
    expect(entries.map(({ key, value }) => `${key} ${value}`)).toEqual(['a new', 'b new', 'e old', 'f old', 'g new']);
    expect(entries[0]).toEqual({ key: 'a', value: 'new', revision: 9, created: 1, version: 1, lease: null });
  });

  it('does not fetch the change history if nothing was written between two page requests', async () => {
    const changes = jest.fn();
    expect((await atOneRevision({ ...busyState(['a', 'b', 'c'], []), changes })).entries).toHaveLength(3);
    expect(changes).not.toHaveBeenCalled();
  });
});
