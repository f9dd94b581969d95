import { navigate } from '../feed/place';
import { PageTrail } from '../model/page-trail';
import { Pager } from './parts';

interface PlacePagerProps {
  /** The name of the list, for screen readers. */
  readonly what: string;
  /** The place whose page the list shows. */
  readonly place: URLSearchParams;
  /** The parameter that holds the list's cursor. */
  readonly name: string;
  /** The parameter that filters the list. */
  readonly filter?: string;
  /** The cursor of the next page, if there is one. */
  readonly next: string | number | null | undefined;
}

const trail = new PageTrail();

/** Pages through a list whose cursor is in the address, so that a link and Back lead to the same page. */
export function PlacePager({ what, place, name, filter = '', next }: PlacePagerProps) {
  const list = `${what} ${place.get(filter) ?? ''}`;
  const page = trail.at(list, place.get(name) ?? undefined);
  const following = next?.toString();
  const turn = ({ cursor }: { readonly cursor: string | undefined }): void => {
    if (cursor !== undefined && cursor === following) trail.follow(list, page, cursor);
    navigate({ ...Object.fromEntries(place), [name]: cursor });
  };
  return (
    <Pager
      what={what}
      page={page.number}
      previous={page.back}
      next={following === undefined ? undefined : { cursor: following }}
      onPlace={turn}
    />
  );
}
