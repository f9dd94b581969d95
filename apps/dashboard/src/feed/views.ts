/** The views of the live page. */
export const VIEWS = [
  { name: 'swarm', title: 'Overview' },
  { name: 'state', title: 'Shared state' },
  { name: 'tickets', title: 'Tickets' },
  { name: 'operators', title: 'Operators' },
] as const;
/** One of VIEWS. */
export type View = (typeof VIEWS)[number]['name'];

/** Returns the id in a ticket's link, which ends with `#ticket=7`. */
export function linkedTicket(): number | undefined {
  const [, id] = /[#&]ticket=(\d{1,16})$/.exec(location.hash) ?? [];
  return id === undefined ? undefined : Number(id);
}

/** Returns the part of the URL's fragment that names a ticket, after `separator`, or an empty string. */
export function ticketFragment(separator: '#' | '&'): string {
  const id = linkedTicket();
  return id === undefined ? '' : `${separator}ticket=${id}`;
}

/** Returns the view that the URL selects. */
export const currentView = (): View =>
  linkedTicket() !== undefined
    ? 'tickets'
    : (VIEWS.find(({ name }) => name === new URLSearchParams(location.search).get('view'))?.name ?? 'swarm');

/** Writes the view into the URL, so that it survives links, reloads and a move to another server. */
export const keepView = (view: View): void =>
  history.replaceState(null, '', view === 'swarm' ? location.pathname : `?view=${view}`);
