/** A place on the live page, as the parameters of its query string. Undefined parameters are left out. */
export type PlaceParams = Readonly<Record<string, string | undefined>>;

const listeners = new Set<() => void>();

/** Returns the address of a place. It is relative, because a reverse proxy may serve the page under a path. */
export function hrefOf(params: PlaceParams): string {
  const given = Object.entries(params).filter((entry): entry is [string, string] => entry[1] !== undefined);
  // A query may contain slashes, and keys are easier to read with them.
  return given.length === 0 ? './' : `?${new URLSearchParams(given).toString().replaceAll('%2F', '/')}`;
}

/**
 * Goes to a place, and drops all parameters of the current one. Back returns to the current place, unless `replace` is
 * set, as it should be for each letter that the user types into a filter.
 */
export function navigate(params: PlaceParams, { replace = false } = {}): void {
  const href = hrefOf(params);
  if (replace || new URL(href, location.href).search === location.search) history.replaceState(null, '', href);
  else history.pushState(null, '', href);
  for (const listener of listeners) listener();
}

/** Returns the address without its fragment. Commands and clients link to a ticket with `#ticket=7`. */
export function withoutFragment({ pathname, search, hash }: Pick<URL, 'pathname' | 'search' | 'hash'>): string {
  const [, ticket] = /[#&]ticket=(\d{1,16})$/.exec(hash) ?? [];
  return ticket === undefined ? pathname + search : hrefOf({ view: 'tickets', ticket });
}

/** Moves the place of a link's fragment into the query string, now and whenever the browser changes the address. */
export function followAddress(): void {
  const read = (): void => {
    if (location.hash !== '') history.replaceState(null, '', withoutFragment(location));
    for (const listener of listeners) listener();
  };
  read();
  addEventListener('popstate', read);
}

/** Calls `listener` after each change of the place. Returns a function that stops the calls. */
export function watchPlace(listener: () => void): () => void {
  listeners.add(listener);
  return () => void listeners.delete(listener);
}
