import type { StateAnswer } from './answers';
import { BEGINNING, emptyText, nextPage, previousPage, requestOf, withPrefix } from './state-pages';

const answer = {
  keys: { entries: [{ key: 'a/3' }, { key: 'a/4' }], more: true },
  locks: { locks: [{ name: 'a/lock' }], more: false },
  leases: { leases: [{ lease: 7 }], more: true },
} as unknown as StateAnswer;
const second = { prefix: 'a/', keys: ['a/2'], locks: ['a/k'], leases: [5] };

describe("pagination of the dashboard's key, lock and lease lists", () => {
  it('requests the items after the last item of the previous page', () => {
    expect(requestOf(BEGINNING)).toEqual({ prefix: '' });
    expect(requestOf({ ...second, keys: ['a/2', 'a/4'] })).toEqual({
      ...{ prefix: 'a/', keys_after: 'a/4', locks_after: 'a/k', leases_after: 5 },
    });
  });

  it('pages each list separately, and stops at the first and last page', () => {
    expect(nextPage(second, 'keys', answer)).toEqual({ ...second, keys: ['a/2', 'a/4'] });
    expect(nextPage(second, 'leases', answer)).toEqual({ ...second, leases: [5, 7] });
    expect(nextPage(second, 'locks', answer)).toBeUndefined();
    expect(previousPage(second, 'locks')).toEqual({ ...second, locks: [] });
    expect(previousPage(BEGINNING, 'keys')).toBeUndefined();
  });

  it('resets the key and lock lists, but not the lease list, when the prefix changes', () => {
    expect(withPrefix(second, 'b/')).toEqual({ prefix: 'b/', keys: [], locks: [], leases: [5] });
  });

  it.each([
    [BEGINNING, 'locks', 'There are no locks.'],
    [withPrefix(BEGINNING, 'b/'), 'keys', 'There are no keys with this prefix.'],
    [withPrefix(BEGINNING, 'b/'), 'leases', 'There are no leases.'],
    [second, 'keys', 'There are no more keys.'],
  ] as const)(
    'says whether an empty page means no items, no prefix matches or no further items (case %#)',
    (place, list, text) => {
      expect(emptyText(place, list)).toBe(text);
    },
  );
});
