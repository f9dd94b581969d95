import 'reflect-metadata';
import { nativeHash, signatureSuite } from '@concordat/crypto';
import { clientId, Committee } from '@concordat/protocol';
import { attestedBytes, isAttested, type StateRequest, type Ticket } from '@concordat/shared-state';
import { OPERATOR } from '../testing/fake-member';
import { refused, StateCalls, stateEnvelope } from '../testing/state-calls';

const ID = clientId(nativeHash, OPERATOR.publicKey);
const TERMS = { name: 'payments', kinds: ['pay'], requesters: 'anybody', rule: 0, executors: [ID] } as const;
const ASK = { kind: 'pay', key: 'invoice-17', arguments: { invoice: 17, amount: 90 }, cost_max: 90 };

let calls: StateCalls;
let ticket: Ticket;
const operate = (...requests: StateRequest[]) =>
  calls.ask('state/submit', stateEnvelope(calls.member, requests, { keys: OPERATOR }).body);
const revoke = () => calls.ask('tickets/revoke', { ticket: ticket.id });

beforeEach(async () => {
  calls = await StateCalls.open();
  await operate({ op: 'set_budget', name: 'money', limit: 100 }, { op: 'set_policy', ...TERMS, budget: 'money' });
  ticket = (await calls.ask('tickets/ask', ASK)).body['ticket'] as Ticket;
});
afterEach(() => calls.close());

describe('a client that requests tickets over REST without its own signing key', () => {
  it('gets the same ticket when it repeats a request with reordered argument fields', async () => {
    expect(ticket).toMatchObject({ id: 3, state: 'granted', requester: '', arguments: '{"amount":90,"invoice":17}' });
    const again = await calls.ask('tickets/ask', { ...ASK, arguments: { amount: 90, invoice: 17 } });
    expect(again.body).toEqual({ revision: 3, ticket, repeated: true });
    expect((await revoke()).body).toMatchObject({ ticket: { state: 'revoked' } });
  });

  it('may pass a ticket id as a decimal string', async () => {
    for (const wrong of ['', '3x', '0x3', true, undefined])
      expect(await calls.ask('tickets/revoke', { ticket: wrong })).toMatchObject({ status: 400 });
    expect((await calls.ask('tickets/revoke', { ticket: '3' })).body).toMatchObject({ ticket: { state: 'revoked' } });
    expect((await calls.ask('tickets/ask', { ...ASK, again: '3' })).body).toMatchObject({ repeated: false });
  });

  it.each([6, 7])('must declare a cost under a budget in protocol %i', async (protocol) => {
    const { table } = calls.member.committee;
    const members = table.members.map((each) => ({ ...each, protocol }));
    jest.replaceProperty(calls.member, 'committee', new Committee({ ...table, members }, nativeHash));
    const ordered = jest.spyOn(calls.member.proposals, 'executionOf');
    const answer = await calls.ask('tickets/ask', { ...ASK, key: 'other', cost_max: undefined });
    expect(answer).toMatchObject(refused(400, 'INVALID_FIELD', { details: { reason: 'cost_required' } }));
    expect(ordered).toHaveBeenCalledTimes(protocol === 6 ? 0 : 1);
  });

  it('gets an error that suggests cents for a fractional cost', async () => {
    const { body } = await calls.ask('tickets/ask', { ...ASK, cost_max: 19.99 });
    expect(JSON.stringify(body)).toContain('in cents');
  });

  it('can submit 1 MiB of action arguments in one request, and read them back in chunks', async () => {
    // Only two of the parts differ, because the fake member has room for two waiting requests.
    const large = {
      kind: 'pay',
      key: 'large',
      cost_max: 0,
      arguments: new Array(16).fill('x'.repeat(65_534)).join('"'),
    };
    const { body } = await calls.ask('tickets/ask', large);
    expect(body).toMatchObject({ ticket: { id: 4, arguments: null, arguments_bytes: 1024 * 1024 } });
    const part = (number: number) => calls.ask(`tickets/arguments?ticket=4&part=${number}`);
    expect((await part(0)).body).toMatchObject({ text: `"${'x'.repeat(65_534)}\\`, more: true });
    expect([await part(15), await part(16)]).toMatchObject([{ body: { more: false } }, refused(400, 'INVALID_FIELD')]);
    expect((await calls.ask('tickets/revoke', large)).status).toBe(413);
  });

  it.each([
    [{ arguments: { invoice: 17, amount: 9000 } }, refused(409, 'KEY_REUSED', { details: { ticket: { id: 3 } } })],
    [{ key: 'other' }, refused(409, 'OVER_BUDGET')],
    [{ kind: 'other' }, refused(404, 'NO_POLICY')],
    [{ again: 3 }, refused(409, 'WRONG_STATE')],
    [{ arguments: undefined }, refused(400, 'INVALID_FIELD')],
  ])(
    'gets an error code that identifies why its ticket request is rejected (fields changed from an accepted request: %j)',
    async (fields, refusal) => {
      expect(await calls.ask('tickets/ask', { ...ASK, ...fields })).toMatchObject(refusal);
    },
  );

  it.each([
    ['arguments.amount', { arguments: { amount: 2 ** 53 } }],
    ['arguments', { arguments: 'x'.repeat(1024 * 1024 - 1) }],
    ['purpose', { purpose: '\ud800' }],
    ['kind', { kind: 'a/b' }],
    ['key', { key: '' }],
  ])('gets a 400 before consensus for an invalid `%s` field', async (field, fields) => {
    const { records } = calls.member.decisions;
    const ordered = records.length;
    const answer = await calls.ask('tickets/ask', { ...ASK, ...fields });
    expect([answer.status, JSON.stringify(answer.body).includes(`"${field}"`), records.length]).toEqual([
      400,
      true,
      ordered,
    ]);
  });
});

describe('the ticket query API', () => {
  it.each<[string, object]>([
    ['/ticket?ticket=3', { ticket: { id: 3 } }],
    ['/find?kind=pay&key=invoice-17', { ticket: { id: 3 } }],
    ['/find?kind=pay&key=other', { ticket: null }],
    ['?state=open&kind=pay', { tickets: [{ id: 3 }], next: null }],
    ['?state=done', { tickets: [], next: null }],
    ['/policy?name=payments&version=1', { policy: TERMS }],
    ['/policies', { policies: [TERMS], more: false }],
    ['/policies?after=payments', { policies: [] }],
    ['/budgets', { budgets: [{ name: 'money', reserved: 90 }] }],
    ['/halts', { halts: [] }],
  ])('returns the requested data together with the current revision (request: GET tickets%s)', async (path, body) => {
    expect(await calls.ask(`tickets${path}`)).toMatchObject({ status: 200, body: { revision: 3, ...body } });
  });

  it.each([
    ['/ticket?ticket=2', refused(404, 'UNKNOWN_TICKET')],
    ['/receipt?ticket=2', refused(404, 'UNKNOWN_TICKET')],
    ['/policy?name=payments&version=2', refused(404, 'NO_POLICY', { details: { revision: 3 } })],
    [`/policy?name=${'n'.repeat(2000)}&version=1`, refused(400, 'INVALID_FIELD')],
    ['/find?kind=pay/invoice&key=17', refused(400, 'INVALID_FIELD')],
    ['?party=ann', refused(400, 'INVALID_FIELD')],
  ])('rejects an invalid query or an unknown ticket or policy (case %#)', async (path, refusal) =>
    expect(await calls.ask(`tickets${path}`)).toMatchObject(refusal),
  );

  it('waits for a ticket to change, but responds immediately if the ticket has ended', async () => {
    const { answer } = await calls.waiting('tickets/ticket?ticket=3&after=3&wait_ms=10000');
    await operate({ op: 'put', key: 'a', value: '' });
    await revoke();
    expect((await answer).body).toMatchObject({ ticket: { state: 'revoked' } });
    expect((await calls.ask('tickets/ticket?ticket=3&after=5&wait_ms=10000')).status).toBe(200);
    expect(await calls.askWhileTimePasses('tickets/ticket?ticket=3&after=99&wait_ms=10000')).toMatchObject(
      refused(400, 'FUTURE_REVISION'),
    );
  });

  it.each(['ticket', 'receipt'])(
    'returns the error BEHIND instead of a stale %s if the member has not reached the requested minimum revision',
    async (path) => {
      const { answer } = await calls.waiting(`tickets/${path}?ticket=3&at_least=4`);
      calls.member.decidesAtOnce = false;
      calls.pass(2001);
      expect(await answer).toMatchObject(refused(503, 'BEHIND'));
    },
  );
});

describe('a ticket receipt', () => {
  const receipt = () => calls.ask('tickets/receipt?ticket=3');
  const holds = (told: Ticket, attestations: unknown): boolean => {
    const { committee, swarmId } = calls.member;
    const bytes = attestedBytes(nativeHash, swarmId, { ticket: told.id, revision: told.revision }, told);
    return isAttested({ committee, verify: signatureSuite('ed25519').verify }, bytes, attestations);
  };

  it('has valid signatures of f + 1 members despite one Byzantine member', async () => {
    calls.member.sharing.faults = { n2: 'lies' };
    const { body } = await receipt();
    expect(body).toMatchObject({ swarm_id: calls.member.swarmId, table_hash: calls.member.committee.hash, ticket });
    expect(holds(ticket, body['attestations'])).toBe(true);
  });

  it('fails with NOT_ATTESTED if too few members sign', async () => {
    calls.member.sharing.faults = { n0: 'lies', n2: 'refuses', n3: 'lies' };
    expect(await receipt()).toMatchObject(refused(503, 'NOT_ATTESTED'));
  });

  it('shows the new state if the ticket changes while signatures are collected', async () => {
    jest.spyOn(calls.member.shared.attesters, 'gather').mockImplementationOnce(() => revoke().then(() => undefined));
    const { body } = await receipt();
    const told = body['ticket'] as Ticket;
    expect([told.state, holds(told, body['attestations'])]).toEqual(['revoked', true]);
  });

  it("is signed by a member only for the ticket's current revision", async () => {
    const attest = (revision: number) => calls.ask('state/attest', { question: { ticket: 3, revision } });
    const own = (await attest(3)).body;
    const { attestations } = (await receipt()).body as { attestations: unknown[] };
    expect(attestations).toContainEqual(own);
    await revoke();
    expect([await attest(3), await attest(4)]).toMatchObject([refused(503, 'BEHIND'), { status: 200 }]);
  });
});
