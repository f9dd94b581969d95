import type { StateAnswer } from './answers';

/** The name of a paginated list of the shared state. Its cursor is the parameter `NAME_after` of the place. */
export type List = 'keys' | 'locks' | 'leases';

/** Returns the cursor of a list's next page, which is the last item of this one, or undefined on the last page. */
export function nextCursor(list: List, answer: StateAnswer): string | number | undefined {
  const { keys, locks, leases } = answer;
  const last = { keys: keys.entries.at(-1)?.key, locks: locks.locks.at(-1)?.name, leases: leases.leases.at(-1)?.lease };
  return answer[list].more ? last[list] : undefined;
}

/** Returns the text for an empty list. */
export function emptyText(place: URLSearchParams, list: List): string {
  if (place.has(`${list}_after`)) return `There are no more ${list}.`;
  return `There are no ${list}${list !== 'leases' && place.has('prefix') ? ' with this prefix' : ''}.`;
}
