import type { StateAnswer } from './answers';
import { emptyText, nextCursor } from './state-pages';

const answer = {
  keys: { entries: [{ key: 'a/3' }, { key: 'a/4' }], more: true },
  locks: { locks: [{ name: 'a/lock' }], more: false },
  leases: { leases: [{ lease: 7 }], more: true },
} as unknown as StateAnswer;

describe("pagination of the dashboard's key, lock and lease lists", () => {
  it('continues each list after its last item, and stops at the last page', () => {
    expect(nextCursor('keys', answer)).toBe('a/4');
    expect(nextCursor('leases', answer)).toBe(7);
    expect(nextCursor('locks', answer)).toBeUndefined();
  });

  it.each([
    ['', 'locks', 'There are no locks.'],
    ['prefix=b/', 'keys', 'There are no keys with this prefix.'],
    ['prefix=b/', 'leases', 'There are no leases.'],
    ['prefix=a/&keys_after=a/2', 'keys', 'There are no more keys.'],
  ] as const)('says why the list is empty at the place %j', (place, list, text) => {
    expect(emptyText(new URLSearchParams(place), list)).toBe(text);
  });
});
