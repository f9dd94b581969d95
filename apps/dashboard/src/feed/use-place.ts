import { useLayoutEffect, useMemo, useState } from 'preact/hooks';
import { watchPlace } from './place';

/** Returns the current place, and renders the component again when it changes. The object changes only with the place. */
export function usePlace(): URLSearchParams {
  const { search } = location;
  const [, setSearch] = useState(search);
  useLayoutEffect(() => watchPlace(() => setSearch(location.search)), []);
  return useMemo(() => new URLSearchParams(search), [search]);
}
