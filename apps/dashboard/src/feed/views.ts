/** The views of the live page. */
export const VIEWS = [
  { name: 'swarm', title: 'Overview' },
  { name: 'state', title: 'Shared state' },
  { name: 'tickets', title: 'Tickets' },
  { name: 'operators', title: 'Operators' },
] as const;
/** One of VIEWS. */
export type View = (typeof VIEWS)[number]['name'];

/** Returns the view that the URL selects. */
export const currentView = (): View =>
  VIEWS.find(({ name }) => name === new URLSearchParams(location.search).get('view'))?.name ?? 'swarm';

/** Writes the view into the URL, so that it survives links, reloads and a move to another server. */
export const keepView = (view: View): void =>
  history.replaceState(null, '', view === 'swarm' ? location.pathname : `?view=${view}`);
