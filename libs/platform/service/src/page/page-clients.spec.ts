import { type AnswerOf } from '@concordat/api';
import { CLIENT_BOUNDS, POOL } from '@concordat/shared-state';
import { type PageAnswers } from './page-answers';
import { CLIENTS_LISTED, pageClient, pageClients } from './page-clients';

type Answer = AnswerOf<'get_page_clients'>;
interface Question {
  readonly party?: string;
  readonly after?: string;
  readonly client?: string;
  readonly clients?: readonly string[];
}

/** A member with the clients of these full names. It lists them like the shared state, and counts the requests. */
function memberWith(names: readonly string[]) {
  const all = names
    .map((fullName, index) => {
      const [party = '', name = ''] = fullName.split('/');
      const id = String(index).padStart(43, 'i');
      return { party, name, id, position: `${fullName} ${id}` };
    })
    .sort((a, b) => (a.position < b.position ? -1 : 1));
  const parties = Map.groupBy(all, ({ party }) => party);
  const shares = [...parties.keys(), 'empty', POOL]
    .toReversed()
    .map((holder) => ({ holder, used: { clients: parties.get(holder)?.length ?? 0 } }));
  const operations: Readonly<Record<string, (question: Question) => object>> = {
    get_quotas: ({ client }) => ({ quotas: client === undefined ? shares : [{ holder: client }] }),
    get_clients: ({ clients = [] }) => ({ clients: clients.map((id) => all.find((each) => each.id === id) ?? null) }),
    list_clients: ({ party = '', after = '' }) => ({
      clients: (parties.get(party) ?? []).filter(({ position }) => position > after).slice(0, CLIENT_BOUNDS.listed),
    }),
    get_state_usage: () => ({
      namespaces: [
        { prefix: 'own/', writers: [all[0]?.id] },
        { prefix: 'read/', writers: [], readers: [all[0]?.id] },
        { prefix: 'other/', writers: ['other'] },
      ],
    }),
  };
  const asked: string[] = [];
  const ofMembers = (name: string, question: Question): Promise<object | undefined> => {
    asked.push(name);
    return Promise.resolve(operations[name]?.(question));
  };
  return { ofMembers: ofMembers as PageAnswers['ofMembers'], asked, all };
}

const namesIn = ({ clients }: Answer): string[] => clients.map(({ party, name }) => `${party}/${name}`);

describe("the live page's list of clients", () => {
  const member = memberWith(['a/bill', 'a/billing', 'a/pay', 'a-b/bill', 'bill/zed', 'Zeta/pay']);

  it.each([
    ['', ['Zeta/pay', 'a-b/bill', 'a/bill', 'a/billing', 'a/pay', 'bill/zed']],
    ['bill', ['a-b/bill', 'a/bill', 'a/billing', 'bill/zed']],
    ['Pay', ['Zeta/pay', 'a/pay']],
    ['a/', ['a/bill', 'a/billing', 'a/pay']],
    ['a/billi', ['a/billing']],
    ['i'.repeat(42) + '2', ['a/pay']],
    ['illing', []],
    ['i'.repeat(43), []],
    ['a/bill ', []],
    ['\u202e'.repeat(500), []],
  ])('has the clients that match the search of case %#', async (search, names) => {
    expect(namesIn(await pageClients(member, { search }))).toEqual(names);
  });

  it('has the quota of each client', async () => {
    const { clients } = await pageClients(member, { search: 'a/' });
    expect(clients.map(({ report }) => report?.holder)).toEqual(clients.map(({ id }) => id));
  });

  it.each(['', 'c'])('has each client that matches %j on one page, also if many have the same name', async (search) => {
    const names = ['p', 'p-1', 'q', 'r'].flatMap((party, index) =>
      Array.from({ length: [CLIENTS_LISTED, 300, 1, 39][index] ?? 0 }, (_, n) => `${party}/${'cbcd'[n % 4]}${n % 3}`),
    );
    const many = memberWith(names);
    const ids: string[] = [];
    let after: string | undefined;
    do {
      const { clients, next } = await pageClients(many, { search, after });
      expect(clients).toHaveLength(
        next === null ? ((ids.length + clients.length - 1) % CLIENTS_LISTED) + 1 : CLIENTS_LISTED,
      );
      ids.push(...clients.map(({ id }) => id));
      after = next ?? undefined;
    } while (after !== undefined);
    expect(ids).toEqual(many.all.filter(({ name }) => name.startsWith(search)).map(({ id }) => id));
  });

  it('finds one of the most clients that a swarm admits with one list for each party', async () => {
    const full = memberWith(Array.from({ length: CLIENT_BOUNDS.clients }, (_, n) => `p${n % 4}/agent-${n}`));
    expect(namesIn(await pageClients(full, { search: 'agent-99999' }))).toEqual(['p3/agent-99999']);
    expect(full.asked.filter((name) => name === 'list_clients')).toHaveLength(4);
  });
});

describe("the live page's view of one client", () => {
  const member = memberWith(['a/bill']);

  it('has only the namespaces that name the client', async () => {
    expect((await pageClient(member, member.all[0]!.id)).namespaces).toEqual([
      { prefix: 'own/', writes: true },
      { prefix: 'read/', writes: false },
    ]);
  });

  it('fails for a client that no party has admitted', async () => {
    await expect(pageClient(member, 'a/none')).rejects.toMatchObject({ status: 404, code: 'UNKNOWN_CLIENT' });
  });
});
