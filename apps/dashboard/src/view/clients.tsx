import { POOL } from '@concordat/shared-state';
import { ask } from '../feed/requests';
import { usePlace } from '../feed/use-place';
import { SLOW_POLL_MS, usePolled } from '../feed/use-polled';
import type { ClientsAnswer } from '../model/answers';
import {
  clientName,
  expiryText,
  forecastText,
  fullestOf,
  holderText,
  type Resource,
  RESOURCES,
  roleText,
  rulesText,
  type Standing,
  standingOf,
  useOf,
} from '../model/client-text';
import { grouped } from '../model/format';
import { Filter, Records, Unread, Unverified } from './browsing';
import { Link } from './link';
import { PlacePager } from './place-pager';

/** The facts on which a client's status depends. */
export interface StatusProps {
  /** The node ids of the members, if they are known. */
  readonly members: readonly string[] | undefined;
  /** Milliseconds since 1970. */
  readonly now: number;
}

const askClients = (place: URLSearchParams): Promise<ClientsAnswer> =>
  ask('get_page_clients', { search: place.get('search')?.trim() ?? '', after: place.get('after') ?? undefined });

export const Toned = ({ text, tone }: Standing) => <span class={`tone-${tone}`}>{text}</span>;

function ClientList({
  answer: { clients, next, quotas },
  place,
  members,
  now,
}: StatusProps & { readonly answer: ClientsAnswer; readonly place: URLSearchParams }) {
  const inAll = quotas.reduce((sum, { used }) => sum + used.clients, 0);
  const rows = clients.map((client) => ({
    key: client.id,
    cells: [
      <Link to={{ view: 'clients', client: client.id }}>{clientName(client)}</Link>,
      <Toned {...standingOf(client, members, now)} />,
      roleText(client),
      expiryText(client),
      client.report && <Toned {...fullestOf(client.report)} />,
    ],
  }));
  return (
    <section class="card" aria-label="Clients">
      <h2>
        Clients <span class="facts">{grouped(inAll)} in all</span>
      </h2>
      {rows.length > 0 && <Records titles={['Client', 'Status', 'Role', 'Expires', 'Fullest quota']} rows={rows} />}
      {rows.length === 0 && inAll > 0 && (
        <p class="quiet">{place.has('after') ? 'There are no more clients.' : 'No client matches this search.'}</p>
      )}
      {rows.length === 0 && inAll === 0 && (
        <p class="quiet">
          No party has admitted a client yet. <code>concordat client grant</code> does that.
        </p>
      )}
      <PlacePager what="clients" place={place} name="after" filter="search" next={next} />
      <Unverified />
    </section>
  );
}

function PartyShares({ answer }: { readonly answer: ClientsAnswer }) {
  const resources = Object.keys(RESOURCES) as Resource[];
  const hasForecast = answer.quotas.some(({ forecast }) => forecast !== undefined);
  const rows = answer.quotas.map((report) => {
    const { holder, forecast } = report;
    const name = holderText(holder);
    return {
      key: holder,
      cells: [
        holder === POOL ? name : <Link to={{ view: 'clients', search: `${holder}/` }}>{name}</Link>,
        ...resources.map((resource) => <Toned key={resource} {...useOf(report, resource)} />),
        ...(hasForecast ? [forecast === undefined ? '–' : forecastText(forecast)] : []),
      ],
    };
  });
  return (
    <section class="card" aria-label="Shares">
      <h2>Shares of the parties</h2>
      <Records
        titles={['Party', ...Object.values(RESOURCES), ...(hasForecast ? ['Room for tickets'] : [])]}
        rows={rows}
      />
      <p class="hint">{rulesText(answer)}</p>
    </section>
  );
}

/** The view of the admitted clients, and of the shares of their parties. */
export function Clients(props: StatusProps) {
  const { last, refusal } = usePolled(askClients, usePlace(), SLOW_POLL_MS);
  return (
    <>
      <Filter label="Find by id, or by the start of a name or party" name="search" resets={['after']} />
      <Unread what="the clients" refusal={refusal} isLoading={last === undefined} />
      {last && <ClientList {...last} {...props} />}
      {last && <PartyShares answer={last.answer} />}
    </>
  );
}
