import { visible } from '../model/state-text';

/** The views of the live page. `item` is the parameter that opens one item of the view. */
export const VIEWS = [
  { name: 'swarm', title: 'Overview' },
  { name: 'state', title: 'Shared state', item: 'key' },
  { name: 'tickets', title: 'Tickets', item: 'ticket' },
  { name: 'finished', title: 'Finished tickets', item: 'key' },
  { name: 'log', title: 'Audit log', item: 'entry' },
  { name: 'clients', title: 'Clients', item: 'client' },
  { name: 'apps', title: 'Applications', item: 'app' },
  { name: 'operators', title: 'Operators' },
] as const;
/** The name of one of VIEWS. */
export type View = (typeof VIEWS)[number]['name'];

const entryOf = (place: URLSearchParams): (typeof VIEWS)[number] =>
  VIEWS.find(({ name }) => name === place.get('view')) ?? VIEWS[0];

/** Returns the view of a place. The default is the overview. */
export const viewOf = (place: URLSearchParams): View => entryOf(place).name;

/** Returns a parameter that is a whole number, or undefined if it is missing or anything else. */
export function numberIn(place: URLSearchParams, name: string): number | undefined {
  const text = place.get(name) ?? '';
  return /^\d{1,16}$/.test(text) ? Number(text) : undefined;
}

/** Returns the item of its view that a place opens, if any. */
export function itemOf(place: URLSearchParams): string | undefined {
  const entry = entryOf(place);
  return ('item' in entry && place.get(entry.item)) || undefined;
}

/** Returns the title of the browser's tab, with the most specific part first. */
export const titleOf = (place: URLSearchParams, swarm: string | undefined): string =>
  [visible(itemOf(place) ?? ''), entryOf(place).title, swarm, 'Concordat'].filter(Boolean).join(' · ');
