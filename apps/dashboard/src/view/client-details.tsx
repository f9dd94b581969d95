import type { AnswerOf } from '@concordat/api';
import { ask } from '../feed/requests';
import { SLOW_POLL_MS, usePolled } from '../feed/use-polled';
import type { Client, QuotaReport } from '../model/answers';
import {
  CLIENT_RESOURCES,
  clientName,
  expiryText,
  forecastText,
  limitedUse,
  RESOURCES,
  rightsText,
  roleText,
  standingOf,
  useOf,
} from '../model/client-text';
import { grouped } from '../model/format';
import { visible } from '../model/state-text';
import { Unread, Unverified } from './browsing';
import { type StatusProps, Toned } from './clients';
import { Link } from './link';
import { Fact, Shares, Whole } from './parts';

type ClientAnswer = AnswerOf<'get_page_client'>;

const askClient = (client: string): Promise<ClientAnswer> => ask('get_page_client', { client });

function Identity({ client, members, now }: StatusProps & { readonly client: Client }) {
  const { id, party, passkey, person, key, replaced_at: replacedAt, revision } = client;
  return (
    <section class="card" aria-label="Client">
      <h2 class="item-title client">{clientName(client)}</h2>
      <dl class="item-facts">
        <Fact name="Status">
          <Toned {...standingOf(client, members, now)} />
        </Fact>
        <Fact name="Role">
          {roleText(client)} <span class="facts whole">{rightsText(client)}</span>
        </Fact>
        <Fact name="Party">
          <Link to={{ view: 'clients', search: `${party}/` }}>{visible(party)}</Link>
        </Fact>
        {passkey && <Fact name="Passkey">{visible(`${passkey.algorithm}, at ${passkey.origin}`)}</Fact>}
        {person !== undefined && <Fact name="Person">{visible(person)}</Fact>}
        <Fact name="Expires">{expiryText(client)}</Fact>
        <Fact name="Id">
          <code>{visible(id)}</code>
        </Fact>
        <Fact name="Public key">
          <code>{visible(key)}</code>
        </Fact>
        {replacedAt !== undefined && <Fact name="Key replaced">at revision {replacedAt}</Fact>}
        <Fact name="Last change">at revision {revision}</Fact>
      </dl>
      <Unverified />
    </section>
  );
}

function Quota({ report }: { readonly report: QuotaReport }) {
  const { max, forecast } = report;
  const limited = CLIENT_RESOURCES.flatMap((resource) => limitedUse(report, resource) ?? []);
  const unlimited = CLIENT_RESOURCES.filter((resource) => max[resource] === undefined);
  return (
    <section class="card" aria-label="Quota">
      <h2>Quota</h2>
      {limited.length > 0 && <Shares shares={limited} />}
      <dl class="item-facts">
        {unlimited.map((resource) => (
          <Fact key={resource} name={RESOURCES[resource]}>
            {useOf(report, resource).text}, within the swarm's limit
          </Fact>
        ))}
        {max.records !== undefined && <Fact name="Session keys">at most {grouped(max.records)}</Fact>}
        {forecast && <Fact name="Room for tickets">{forecastText(forecast)}</Fact>}
        {forecast && <Fact name="Remembered keys">{grouped(forecast.remembered_keys)}</Fact>}
      </dl>
    </section>
  );
}

function Scope({ client: { id, role, passkey }, namespaces }: ClientAnswer) {
  const own = passkey === undefined ? [{ prefix: `~${id}/`, name: 'Own prefix' }] : [];
  const named = namespaces.map(({ prefix, writes }) => ({ prefix, name: writes ? 'Writer of' : 'Reader of' }));
  return (
    <section class="card" aria-label="Scope">
      <h2>Scope</h2>
      <dl class="item-facts">
        {[...own, ...named].map(({ prefix, name }) => (
          <Fact key={prefix} name={name}>
            <Link to={{ view: 'state', prefix }}>
              <code>
                <Whole text={prefix === '' ? '(all keys)' : prefix} />
              </code>
            </Link>
          </Fact>
        ))}
        <Fact name="Tickets">
          <Link to={{ view: 'tickets', party: id }}>Waiting for its vote</Link>
        </Fact>
        <Fact name="Audit log">
          <Link to={{ view: 'log', person: id }}>Its tickets and changes of access</Link>
        </Fact>
      </dl>
      {role === 'restricted' && (
        <p class="hint">The ticket policies and applications that name this client give it further rights.</p>
      )}
    </section>
  );
}

/** The view of one client, which `client` gives by id or as `party/name`. */
export function ClientDetails({ client, ...status }: StatusProps & { readonly client: string }) {
  const { last, refusal } = usePolled(askClient, client, SLOW_POLL_MS);
  const report = last?.answer.client.report;
  return (
    <>
      <p>
        <Link to={{ view: 'clients' }}>All clients</Link>
      </p>
      <Unread what="the client" refusal={refusal} isLoading={last === undefined} />
      {last && (
        <div class="cards">
          <div class="column">
            <Identity client={last.answer.client} {...status} />
            <Scope {...last.answer} />
          </div>
          <div class="column">{report && <Quota report={report} />}</div>
        </div>
      )}
    </>
  );
}
