import { portableClientSigner } from '@concordat/crypto/portable';
import {
  asciiBytes,
  type Category,
  createEpochTable,
  type Millis,
  nodeId,
  portableHash,
  toBase64Url,
  ZERO_DIGEST,
} from '@concordat/protocol';
import { encodeStateRequest, type StateRequest } from '@concordat/shared-state';
import { type PageAnswers } from './page-answers';
import { pageTickets, passVoteOn } from './page-tickets';

type Fields = Readonly<Record<string, unknown>>;

function membersThat(answer: (name: string, question: Fields) => object) {
  const asked: [string, Fields][] = [];
  const ofMembers = (name: string, question: Fields): Promise<object> => {
    asked.push([name, question]);
    return Promise.resolve(answer(name, question));
  };
  return { asked, members: { ofMembers } as Pick<PageAnswers, 'ofMembers'> };
}

describe("the web dashboard's ticket list", () => {
  const ticket = (id: number, kind: string) => ({ id, kind, policy: 'p', policy_version: 1, waiting_for: ['a', 'b'] });
  const recorded = {
    rule: 2,
    kinds: ['pay', 'moved'],
    approvers: [{ id: 'a', name: 'Ada' }, { id: 'b' }, { id: 'c' }],
  };
  const NONE = { votes: [], omitted: 0, complete: true };
  const newest = { rule: 1, kinds: ['pay'], approvers: [{ id: 'a', keys: ['a', 'k'] }, { id: 'd' }] };
  const budgets = Array.from({ length: 30 }, (_, n) => ({ name: `b${n}`, limit: 100, spent: 0, reserved: n }));
  const answer = (name: string, { state, version, party }: Fields): object => {
    if (name === 'get_policy') return { policy: version === 1 ? recorded : newest };
    if (name === 'equal_tickets') return { tickets: [], next: null, indexed: true, rejections: NONE };
    if (name !== 'list_tickets') return { budgets, halts: [], policies: [newest], more: false };
    return state === 'asked' && party !== 'k'
      ? { tickets: [ticket(7, 'pay'), ticket(6, 'moved')], next: 6 }
      : { tickets: [], next: null };
  };

  it('lists the approvers who have not yet voted on a ticket, and marks those since removed from the approval policy', async () => {
    const { asked } = await pageTickets(membersThat(answer).members, {});
    const awaited = (isNamed: boolean) => [
      { id: 'a', name: 'Ada', may_vote: true },
      { id: 'b', name: '', may_vote: isNamed },
    ];
    expect(asked).toMatchObject({
      next: 6,
      tickets: [{ rule: 2, awaited: awaited(false) }, { awaited: awaited(true) }],
    });
  });

  it.each([
    ['equal tickets', { tickets: [{ id: 2, state: 'done', kind: 'pay' }] }, [{ id: 2, state: 'done' }]],
    ['no equal ticket', {}, undefined],
    ['a search with further pages', { next: 3 }, null],
    ['a search in an incomplete index', { indexed: false }, null],
  ])('reports %s', async (_name, result, equal) => {
    const { members } = membersThat((name, question) => ({
      ...answer(name, question),
      ...(name === 'equal_tickets' && result),
    }));
    expect((await pageTickets(members, {})).asked.tickets[0]?.equal).toEqual(equal);
  });

  const some = { ...NONE, votes: [{ ticket: 2, reason: 'fraud' }] };
  const rejected = { id: 2, kind: 'pay', votes: [{ approve: false, reason: 'fraud' }] };
  const fail = (): never => {
    throw new Error('no member responds');
  };
  it.each<[string, (question: Fields) => object, () => object, object | undefined]>([
    ['none', () => ({}), fail, undefined],
    ["the members' index", () => ({ rejections: some }), fail, some],
    ['the last page', ({ before }) => (before === 1 ? { rejections: some } : { next: 3 }), fail, some],
    ['a list', () => ({ rejections: undefined }), () => ({ tickets: [rejected], next: null }), some],
    [
      'a list that is cut off',
      () => ({ rejections: undefined }),
      () => ({ tickets: [], next: 3 }),
      { complete: false },
    ],
    ['a failed list', () => ({ rejections: undefined }), fail, { complete: false }],
    ['a failed search', fail, fail, { complete: false }],
  ])('reports the earlier rejections from %s', async (_name, search, list, rejections) => {
    const { members } = membersThat((name, question) => {
      if (name === 'list_tickets' && question['kind'] === 'pay') return list();
      return { ...answer(name, question), ...(name === 'equal_tickets' && search(question)) };
    });
    const [shown] = (await pageTickets(members, {})).asked.tickets;
    expect({ rejections: shown?.rejections }).toMatchObject({ rejections });
  });

  it("lists the tickets that wait for an approver's second key", async () => {
    const { asked } = await pageTickets(membersThat(answer).members, { party: 'k' });
    expect(asked.tickets).toMatchObject([{ id: 7, awaited: [{ id: 'a', keys: ['a', 'k'] }, { id: 'b' }] }]);
  });

  it('loads one page of tickets and the most used spending budgets, without fetching any approval policy version twice', async () => {
    const { asked, members } = membersThat(answer);
    const told = await pageTickets(members, { party: 'a', asked_before: 9, unsure_before: 3 });
    expect(told).toMatchObject({ budgets: budgets.slice(6), budgets_in_all: 30 });
    expect(asked.filter(([name]) => name !== 'equal_tickets')).toEqual([
      ['list_policies', {}],
      ['list_tickets', { state: 'unsure', before: 3, limit: 5 }],
      ['list_budgets', {}],
      ['list_halts', {}],
      ['list_tickets', { state: 'asked', party: 'a', before: 9, limit: 10 }],
      ['get_policy', { name: 'p', version: 1 }],
      ['get_policy', { name: 'p' }],
    ]);
  });
});

describe("the web dashboard's relay for approvers' votes on tickets", () => {
  const members = ['n0', 'n1', 'n2', 'n3'].map((name) => ({
    nodeId: nodeId(name),
    publicKey: portableHash(asciiBytes(name)),
  }));
  const genesis = { swarm: 'test', random: ZERO_DIGEST, table: createEpochTable({ members }) };
  const VOTE = { op: 'vote', ticket: 5, digest: ZERO_DIGEST, cost_max: 0, approve: true } as const;
  const signed = (category: Category, ...all: readonly StateRequest[]): Uint8Array => {
    const terms = {
      category,
      priority: 'normal',
      proposer: '',
      expiresAt: 1 as Millis,
      metadata: new Uint8Array(0),
    } as const;
    const requests = all.map((request) => ({ ...terms, value: encodeStateRequest(request) }));
    return portableClientSigner(genesis).signEnvelope({ firstNonce: 1n, requests }).bytes;
  };

  it('forwards a signed vote to a member unchanged', async () => {
    const [swarm, envelope] = [membersThat(() => ({ results: [] })), signed('state', VOTE)];
    expect(await passVoteOn(swarm.members, genesis, envelope)).toEqual({ results: [] });
    expect(swarm.asked).toEqual([['submit_state', { envelope: toBase64Url(envelope) }]]);
  });

  it.each([
    [
      'a signed group of requests with both a vote and a write',
      () => signed('state', VOTE, { op: 'put', key: 'a', value: '' }),
    ],
    ['a proposal that looks like a vote', () => signed('general', VOTE)],
    ['a malformed signed request', () => new Uint8Array(3)],
  ])('rejects %s', async (_, envelope) => {
    const swarm = membersThat(() => ({}));
    await expect(passVoteOn(swarm.members, genesis, envelope())).rejects.toMatchObject({ code: 'MALFORMED_ENVELOPE' });
    expect(swarm.asked).toEqual([]);
  });
});
