import type { ClientNames } from '@concordat/shared-state/display-names';
import type { ComponentChildren } from 'preact';
import { navigate } from '../feed/place';
import type { Refused } from '../feed/requests';
import { usePlace } from '../feed/use-place';
import { sentence } from '../model/format';
import { ownerText, visible } from '../model/state-text';
import { Link } from './link';

interface FilterProps {
  readonly label: string;
  /** The parameter that holds the filter. */
  readonly name: string;
  /** The parameters with the cursors of the filtered lists, which return to their first page. */
  readonly resets: readonly string[];
}

/** A text field that filters a list while the user types, and keeps its text in the address. */
export function Filter({ label, name, resets }: FilterProps) {
  const place = usePlace();
  const change = (text: string): void => {
    const kept = [...place].filter(([parameter]) => !resets.includes(parameter));
    navigate({ ...Object.fromEntries(kept), [name]: text === '' ? undefined : text }, { replace: true });
  };
  return (
    <label class="prefix">
      {label}
      <input
        type="search"
        autocomplete="off"
        autocapitalize="off"
        spellcheck={false}
        value={place.get(name) ?? ''}
        onInput={({ currentTarget }) => change(currentTarget.value)}
      />
    </label>
  );
}

interface UnreadProps {
  /** The data, such as `the clients`. */
  readonly what: string;
  readonly refusal: Refused | undefined;
  readonly isLoading: boolean;
}

/** Says why data is missing or outdated. Renders nothing if it is current. */
export function Unread({ what, refusal, isLoading }: UnreadProps) {
  if (refusal === undefined) return isLoading ? <p class="quiet">Loading {what}…</p> : null;
  return (
    <p class="refusal" role="alert">
      {sentence(what)} cannot be read: {visible(refusal.message)}.
    </p>
  );
}

export const Unverified = () => (
  <p class="hint">This data comes from one member, is not verified, and may lag slightly.</p>
);

/** Shows a client by its name, which links to it, or else by the start of its id. Only admitted clients have names. */
export const ClientLink = ({ id, names }: { readonly id: string; readonly names: ClientNames | undefined }) =>
  names !== undefined && Object.hasOwn(names, id) ? (
    <Link to={{ view: 'clients', client: id }}>{ownerText(id, names)}</Link>
  ) : (
    <span title={id}>{ownerText(id)}</span>
  );

interface RecordsProps {
  readonly titles: readonly string[];
  /** The first cell names the row. */
  readonly rows: readonly { readonly key: string; readonly cells: readonly ComponentChildren[] }[];
}

/** A table. On a phone each row becomes a block, so that no column is lost. */
export function Records({ titles, rows }: RecordsProps) {
  return (
    <table class="records">
      <thead>
        <tr>
          {titles.map((title) => (
            <th key={title} scope="col">
              {title}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        {rows.map(({ key, cells: [name, ...cells] }) => (
          <tr key={key}>
            <th scope="row">{name}</th>
            {cells.map((cell, index) => (
              <td key={titles[index + 1]} data-title={titles[index + 1]}>
                {cell}
              </td>
            ))}
          </tr>
        ))}
      </tbody>
    </table>
  );
}
