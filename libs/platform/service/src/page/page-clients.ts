import { type AnswerOf, ApiError, type InputOf } from '@concordat/api';
import { isClientId } from '@concordat/shared-state/display-names';
import { type PageAnswers } from './page-answers';

type Members = Pick<PageAnswers, 'ofMembers'>;
type Client = AnswerOf<'list_clients'>['clients'][number];

/** The number of clients per result page. The quota of each costs one request to a member. */
export const CLIENTS_LISTED = 20;
/** The beginning of a client's name. */
const NAME_START = /^[a-z0-9-]{0,40}$/;

/** Returns a client's position in the order of `list_clients`, which is the form of that operation's `after`. */
const positionOf = ({ party, name, id }: Client): string => `${party}/${name} ${id}`;

/** Returns the start of the names that a search selects among a party's clients, or undefined if it selects none. */
function nameStartIn(party: string, search: string): string | undefined {
  if (party.startsWith(search)) return '';
  const start = (search.startsWith(`${party}/`) ? search.slice(party.length + 1) : search).toLowerCase();
  return NAME_START.test(start) ? start : undefined;
}

/**
 * Returns the clients after a position whose party, name or `party/name` begins with `search`, until there are more than
 * fit a page. Members keep the clients in the order of their names, so each party costs at most one request.
 */
async function findClients(
  members: Members,
  parties: readonly string[],
  search: string,
  after = '',
): Promise<Client[]> {
  const found: Client[] = [];
  for (const party of parties.toSorted((a, b) => (`${a}/` < `${b}/` ? -1 : 1))) {
    if (found.length > CLIENTS_LISTED) break;
    const start = nameStartIn(party, search);
    if (start === undefined) continue;
    const first = `${party}/${start}`;
    const hasPassed = after > first && !after.startsWith(first);
    if (hasPassed) continue;
    const { clients } = await members.ofMembers('list_clients', { party, after: after > first ? after : first });
    found.push(...clients.filter(({ name }) => name.startsWith(start)));
  }
  return found;
}

async function lookUp(members: Members, client: string): Promise<Client | undefined> {
  const { clients } = await members.ofMembers('get_clients', { clients: [client] });
  return clients[0] ?? undefined;
}

async function withUse(members: Members, client: Client): Promise<AnswerOf<'get_page_client'>['client']> {
  const [report] = (await members.ofMembers('get_quotas', { client: client.id })).quotas;
  return report === undefined ? client : { ...client, report };
}

/** Returns one result page of the clients with their quotas, and the parties' shares. Rejects with an ApiError. */
export async function pageClients(
  members: Members,
  { search, after }: InputOf<'get_page_clients'>,
): Promise<AnswerOf<'get_page_clients'>> {
  const shares = await members.ofMembers('get_quotas', {});
  const parties = shares.quotas.filter(({ used }) => used.clients > 0).map(({ holder }) => holder);
  const byId = isClientId(search) ? await lookUp(members, search) : undefined;
  const found = byId === undefined ? await findClients(members, parties, search, after) : [byId];
  const listed = found.slice(0, CLIENTS_LISTED);
  const last = listed.at(-1);
  return {
    ...shares,
    clients: await Promise.all(listed.map((client) => withUse(members, client))),
    next: last !== undefined && found.length > listed.length ? positionOf(last) : null,
  };
}

/** Returns one client with its quota, and the namespaces that name it. Rejects with an ApiError. */
export async function pageClient(members: Members, idOrName: string): Promise<AnswerOf<'get_page_client'>> {
  const found = isClientId(idOrName) || idOrName.includes('/') ? await lookUp(members, idOrName) : undefined;
  if (found === undefined) throw new ApiError(404, 'UNKNOWN_CLIENT', `no party has admitted the client ${idOrName}`);
  const [client, { namespaces }] = await Promise.all([
    withUse(members, found),
    members.ofMembers('get_state_usage', {}),
  ]);
  return {
    client,
    namespaces: namespaces.flatMap(({ prefix, writers, readers = [] }) => {
      const writes = writers.includes(found.id);
      return writes || readers.includes(found.id) ? [{ prefix, writes }] : [];
    }),
  };
}
