import { type Decision, RefusedRequest, type SwarmClient, type Ticket } from '@concordat/client';
import { BOUNDS } from '@concordat/shared-state';
import { LoneMember } from '@concordat/tooling/testing';
import { type Answer } from './answer';
import { servedTools } from './served-tools';

/** Uses the longest address that the command accepts, because links count toward the size of a result. */
const linkOf = (id: number): string => `${'https://page.test/'.padEnd(256, 'x')}/#ticket=${id}`;

type Server = (name: string, given: object) => Promise<Answer>;

/**
 * A character that is 3 bytes long in UTF-8, and grows to 33 bytes when a model's tokenizer applies Unicode
 * normalization.
 */
const LIGATURE = '\ufdfa';

/**
 * Creates a function that calls an MCP tool. The function asserts that the response has a text form and a structured
 * form, each at most 24,000 bytes long.
 */
function serverOf(swarm: SwarmClient): Server {
  const tools = servedTools({ use: (work) => work(swarm) }, 5000, linkOf);
  return async (name, given) => {
    const tool = tools.find((each) => each.name === name)!;
    const { content, structuredContent } = await tool.call(given, new AbortController().signal);
    const { text } = content[0]!;
    expect(JSON.stringify(structuredContent) === text).toBe(true);
    expect(Buffer.byteLength(text.normalize('NFKC'))).toBeLessThanOrEqual(24_000);
    return JSON.parse(text) as Answer;
  };
}

async function joinedParts(call: Server, name: string, given: object, field: string): Promise<string> {
  let text = '';
  for (let offset: unknown = 0; offset !== null;) {
    const answer = await call(name, { ...given, offset });
    expect(answer[field]).not.toMatch(/\p{Cs}/u);
    text += answer[field] as string;
    offset = answer['next_offset'];
  }
  return text;
}

describe('MCP server tools', () => {
  it('name the admitted clients that take part in a ticket', async () => {
    const member = new LoneMember();
    const { id } = await member.admit('alice');
    const clients = { requesters: 'anybody', approvers: [{ id }], executors: [] } as const;
    await member.operator.tickets.setPolicy({ name: 'pay', kinds: ['pay'], rule: 1, ...clients });
    const call = serverOf(member.client());
    const names = { [id]: 'n0/alice' };
    expect(await call('ticket_ask', { kind: 'pay', idempotency_key: 'k', arguments: {} })).toMatchObject({ names });
    expect(await call('ticket_list', {})).toMatchObject({ names });
  });

  let requester: SwarmClient;
  let agent: SwarmClient;
  let call: Server;

  const ask = (key: string, given: unknown): Promise<Ticket> =>
    requester.tickets.request({ kind: 'pay', key, arguments: given });
  const voteOn = ({ id, digest }: Ticket, approve: unknown) => ({ ticket: id, digest, cost_max: 0, approve });

  beforeEach(async () => {
    const member = new LoneMember();
    requester = member.client();
    agent = member.client();
    call = serverOf(agent);
    const approvers = [{ id: agent.tickets.id! }, { id: member.operator.tickets.id! }];
    const parties = { requesters: 'anybody', approvers, executors: [] } as const;
    await member.operator.tickets.setPolicy({ name: 'pay', kinds: ['pay'], rule: 1, ...parties });
  });

  it.each([19.99, '19.99'])(
    'reject a ticket request with a fractional cost, and suggest counting in cents (cost: %j)',
    async (cost) => {
      const answer = await call('ticket_ask', { kind: 'pay', idempotency_key: 'k', arguments: {}, cost_max: cost });
      expect(answer['message']).toMatch(/^cost_max: .* in cents/);
    },
  );

  it('include a link to the ticket in each ticket that they return', async () => {
    const { id } = await ask('k', {});
    expect(await call('ticket_wait', { ticket: id, wait_ms: 0 })).toMatchObject({ ticket: { link: linkOf(id) } });
    expect(await call('ticket_list', {})).toMatchObject({ tickets: [{ link: linkOf(id) }] });
  });

  it('accept a numeric ticket id that is passed as a string', async () => {
    const { id } = await ask('k', {});
    expect(await call('ticket_wait', { ticket: String(id), wait_ms: 0 })).toMatchObject({ ticket: { id } });
  });

  it('declare one type per argument, and use only schema keywords that all model providers accept', () => {
    const keywords = ['type', 'description', 'enum', 'minimum', 'maximum', 'minLength', 'maxLength'];
    for (const { inputSchema } of servedTools({ use: (work) => work(agent) }, 5000)) {
      expect(['type', 'properties', 'required']).toEqual(expect.arrayContaining(Object.keys(inputSchema)));
      for (const field of Object.values(inputSchema.properties)) {
        expect(['string', 'integer', 'boolean', 'object']).toContain(field.type);
        expect(keywords).toEqual(expect.arrayContaining(Object.keys(field)));
      }
    }
  });

  it('accept JSON, numbers and booleans as strings, and treat empty optional arguments as absent', async () => {
    const sent = { kind: 'pay', idempotency_key: 17, arguments: '{"amount": 90}', cost_max: '90' };
    expect(await call('ticket_ask', { ...sent, resource: null, purpose: null, again: 0 })).toMatchObject({
      ticket: { idempotency_key: '17', arguments: { amount: 90 }, cost_max: 90 },
    });
    const listed = await call('ticket_list', { state: '', mine: 'false', kind: '', before: 0 });
    expect(listed['tickets']).toHaveLength(1);
    expect(await call('ticket_vote', voteOn(await ask('k', {}), 'false'))).toMatchObject({
      ticket: { votes: [{ approve: false }] },
    });
  });

  it('treat a put with if_revision 0 as create-only, and store its object value as JSON text', async () => {
    const put = { key: 'k', value: { a: 1 }, idempotency_key: 'first', if_revision: '0' };
    await call('state_put', put);
    expect(await call('state_get', { key: 'k' })).toMatchObject({ value: '{"a":1}' });
    expect(await call('state_put', { ...put, idempotency_key: 'second' })).toMatchObject({ error: 'CONFLICT' });
  });

  it.each([
    ['ticket_vote', { ticket: 1, digest: 'd', cost_max: 0, approve: 'no' }, 'approve'],
    ['ticket_vote', { ticket: 1, digest: 'd', cost_max: '', approve: true }, 'cost_max'],
    ['ticket_ask', { kind: 'pay', idempotency_key: 'k', arguments: '{"a":' }, 'arguments'],
    ['state_put', { key: 'k', value: null, idempotency_key: 'k' }, 'value'],
    ['state_put', { key: 'k', idempotency_key: 'k' }, 'value'],
    ['state_put', { key: 'k', value: { id: 2 ** 60 }, idempotency_key: 'k' }, 'value.id'],
    ['state_put', { key: 'k', value: 'v', idempotency_key: 'k', if_revision: 'latest' }, 'if_revision'],
    ['state_put', { key: 'k', value: 'v', idempotency_key: 'k', if_revison: 1 }, 'if_revison'],
    ['decide', { idempotency_key: 'k' }, 'value'],
    ['decide', { value: '[draft] notes', value_is_json: true, idempotency_key: 'k' }, 'value'],
    ['decide', { value: '[0.10000000000000000001]', value_is_json: true, idempotency_key: 'k' }, 'value'],
    ['ticket_ask', { kind: 'pay', idempotency_key: 'k', arguments: '{"a":0.10000000000000000001}' }, 'arguments'],
    ['ticket_ask', { kind: 'pay', idempotency_key: 'k', arguments: '{"to":"a","to":"b"}' }, 'arguments'],
  ])('reject ambiguous or invalid arguments: %s %j', async (name, given, field) => {
    expect(await call(name, given)).toMatchObject({
      error: 'INVALID_FIELD',
      message: expect.stringContaining(field) as string,
    });
  });

  it.each([
    [{ value: '{"a": [1]}' }, '{"a": [1]}'],
    [{ value: '42', value_is_json: null }, '42'],
    [{ value: { a: 1 } }, { a: 1 }],
    [{ value: 42 }, 42],
    [{ value: null }, null],
    [{ value: '{"a": [1]}', value_is_json: true }, { a: [1] }],
    [{ value: '42', value_is_json: 'true' }, 42],
    [{ value: { a: 1 }, value_is_json: true }, { a: 1 }],
  ])(
    'parse a proposed string as JSON only if value_is_json is set (arguments: %j, proposed value: %j)',
    async (given, decided) => {
      const decide = jest.spyOn(agent, 'decide').mockResolvedValue({ proposalId: 'p', sequence: 1 } as Decision);
      await call('decide', { ...given, idempotency_key: 'k' });
      expect(decide.mock.calls.map(([proposed]) => proposed)).toEqual([decided]);
    },
  );

  it('return a value or a list without paging if it fits in one response', async () => {
    const value = '7'.repeat(23_900);
    await agent.state.put('k', value);
    expect(await call('state_get', { key: 'k' })).toHaveProperty('value', value);
    for (const key of ['a', 'b', 'c']) await ask(key, { text: '7'.repeat(6000) });
    expect((await call('ticket_list', {}))['tickets']).toHaveLength(3);
  });

  it('list large tickets in pages without omitting any', async () => {
    const asked: Ticket[] = [];
    for (const length of [10, 3000, 3000, 3000, 3000, 16_000, 10, 16_000, 10])
      asked.unshift(await ask(`k${asked.length}`, { text: '7'.repeat(length) }));
    const listed: unknown[] = [];
    for (let before: unknown; before !== null;) {
      const page = await call('ticket_list', { before });
      listed.push(...(page['tickets'] as unknown[]));
      before = page['before'];
    }
    expect(listed).toMatchObject(
      asked.map((each) => ({ id: each.id, arguments: JSON.parse(each.arguments!) as unknown })),
    );
  });

  it('let an agent approve a ticket that spans several responses only after the agent has read every part', async () => {
    const given = { text: `${LIGATURE.repeat(1500)}😀"\n`, to: 'mallory' };
    const ticket = await ask('large', given);
    const wait = { ticket: ticket.id, wait_ms: 0 };
    expect(JSON.stringify(await call('ticket_list', {}))).toContain('too_large');
    await call('ticket_wait', wait);
    expect(await call('ticket_wait', { ...wait, offset: 1700 })).toMatchObject({ next_offset: null });
    expect(await call('ticket_vote', voteOn(ticket, true))).toMatchObject({ error: 'ARGUMENTS_UNSEEN' });
    expect(JSON.parse(await joinedParts(call, 'ticket_wait', wait, 'ticket_part'))).toMatchObject({ arguments: given });
    for (const server of [call, serverOf(agent)])
      expect(await server('ticket_vote', voteOn(ticket, true))).toMatchObject({ ticket: { state: 'granted' } });
  });

  it('let an agent approve a ticket with large, separately uploaded arguments only after the agent has read them in full', async () => {
    const given = { text: '😀"\n'.repeat(10_000), to: 'mallory' };
    const ticket = await ask('uploaded', given);
    const wait = { ticket: ticket.id, wait_ms: 0 };
    await call('ticket_wait', wait);
    expect(await call('ticket_vote', voteOn(ticket, true))).toMatchObject({ error: 'ARGUMENTS_UNSEEN' });
    expect(JSON.parse(await joinedParts(call, 'ticket_wait', wait, 'ticket_part'))).toMatchObject({ arguments: given });
    expect(await call('ticket_vote', voteOn(ticket, true))).toMatchObject({
      ticket: { state: 'granted', votes: [{ approve: true }] },
    });
  });

  it('let an agent vote against a very large ticket without reading the ticket first', async () => {
    const ticket = await ask('large', LIGATURE.repeat(5000));
    expect(await call('ticket_vote', voteOn(ticket, false))).toMatchObject({ ticket: { id: ticket.id } });
  });

  it.each(['7', '\u0001', '😀'])(
    'return a very large value (the character %j repeated) in several parts, without loss',
    async (character) => {
      const key = LIGATURE.repeat(170);
      const value = character.repeat(character === '\u0001' ? 8000 : BOUNDS.valueBytes / Buffer.byteLength(character));
      const revision = await agent.state.put(key, value);
      expect(await call('state_get', { key })).not.toHaveProperty('value');
      expect((await joinedParts(call, 'state_get', { key, revision }, 'value_part')) === value).toBe(true);
      await agent.state.put(key, `changed`);
      expect(await call('state_get', { key, revision, offset: 2 })).toMatchObject({ error: 'CONFLICT' });
    },
  );

  it('keep error responses within the size limit', async () => {
    await ask('used', LIGATURE.repeat(5000));
    expect(await call('ticket_ask', { kind: 'pay', idempotency_key: 'used', arguments: {} })).toMatchObject({
      error: 'KEY_REUSED',
    });
    expect(await call('state_get', { key: 'k', ['x'.repeat(99_000)]: 1 })).toMatchObject({ error: 'INVALID_FIELD' });
    jest.spyOn(agent.state, 'get').mockRejectedValue(new RefusedRequest(400, 'BAD', 'x'.repeat(99_000)));
    expect(await call('state_get', { key: 'k' })).toMatchObject({ error: 'BAD' });
  });
});
