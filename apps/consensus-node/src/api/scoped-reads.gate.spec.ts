import 'reflect-metadata';
import { type KeyPair, nativeHash, signatureSuite } from '@concordat/crypto';
import { clientId, toBase64Url } from '@concordat/protocol';
import { type Caller, OPEN_ACCESS, permissionsOf } from '@concordat/service';
import { admissionBytes, delegationBytes, encodeStateRequest, type StateRequest } from '@concordat/shared-state';
import { createMetrics, type NodeMetrics } from '@concordat/telemetry';
import { type NestFastifyApplication } from '@nestjs/platform-fastify';
import { serveLive } from '../live/serve-live';
import { FakeMember, OPERATOR } from '../testing/fake-member';
import { createHttpApp } from '../testing/http-app-of';
import { refused, stateEnvelope } from '../testing/state-calls';
import { Watcher } from '../testing/watcher';
import { orderState } from './order-state';

const suite = signatureSuite('ed25519');
const idOf = ({ publicKey }: KeyPair): string => clientId(nativeHash, publicKey);
const AGENT = suite.generate();
const reader = idOf(AGENT);
const NONCE = '5f'.repeat(32);
const SECRET = 'secret';
const CALLERS: Readonly<Record<string, Caller>> = {
  agent: { name: 'n1/agent', role: 'restricted', admitted: { id: reader, party: 'n1' } },
  auditor: { name: 'auditor', role: 'reader' },
};

let member: FakeMember;
let metrics: NodeMetrics;
let app: NestFastifyApplication;
let stop: () => void;
let lease: number;
let ticket: number;

/** Executes an operator's request, and returns the revision. */
function operate(request: StateRequest): number {
  const { state } = member.sharing;
  const by = { signer: { kind: 'client', publicKey: OPERATOR.publicKey }, signerKey: `c:${idOf(OPERATOR)}` } as const;
  expect(state.executorOf(by, member.now())(encodeStateRequest(request))).not.toHaveProperty('error');
  state.endBatch();
  member.shared.look();
  return state.revision;
}

async function ask(
  path: string,
  payload?: object,
  authorization = 'agent',
): Promise<{ status: number; body: unknown }> {
  const how = payload === undefined ? {} : ({ method: 'POST', payload } as const);
  const response = await app.inject({ url: `/api/v1/${path}`, headers: { authorization }, ...how });
  return { status: response.statusCode, body: response.json() };
}

const connect = async (query = ''): Promise<Watcher> =>
  new Watcher(`${(await app.getUrl()).replace('http', 'ws')}/ws/agent${query}`, {
    headers: { authorization: 'agent' },
  }).opened();

beforeEach(async () => {
  member = new FakeMember();
  metrics = createMetrics(undefined, { processMetrics: false });
  const unexpected = (error: unknown): void => expect(error).toBeUndefined();
  const access = { who: (authorization = ''): Caller | undefined => CALLERS[authorization] };
  const accessPolicy = { ...OPEN_ACCESS, access, permissionOf: permissionsOf('member') };
  const parts = { member, accessPolicy, logger: { error: unexpected }, onFatal: unexpected };
  app = await createHttpApp({ ...parts, metrics });
  stop = serveLive(app.getHttpServer(), parts);
  await app.listen(0, '127.0.0.1');

  const proof = toBase64Url(suite.sign(AGENT.privateKey, admissionBytes(member.swarmId, 'n1', 'agent')));
  await orderState(member, 'admit_client', {
    party: 'n1',
    name: 'agent',
    role: 'restricted',
    key: toBase64Url(AGENT.publicKey),
    proof,
  });
  operate({ op: 'set_namespace', prefix: 'team/', writers: [reader] });
  operate({ op: 'set_namespace', prefix: SECRET, writers: [] });
  operate({ op: 'put', key: 'theirs', value: SECRET });
  operate({ op: 'put', key: 'team/a', value: 'shared' });
  lease = operate({ op: 'grant', ttl_ms: 60_000 });
  operate({ op: 'acquire', name: 'theirs', lease, value: SECRET });
  operate({ op: 'set_budget', name: SECRET, limit: 7 });
  operate({
    op: 'set_policy',
    name: 'p',
    kinds: ['pay'],
    requesters: [idOf(OPERATOR)],
    rule: 0,
    executors: [],
    budget: SECRET,
  });
  ticket = operate({ op: 'ask', kind: 'pay', key: 'k', cost_max: 0, arguments: `"${SECRET}"` });
  operate({ op: 'halt', scope: 'kind', name: 'pay', reason: SECRET });
});
afterEach(async () => {
  stop();
  member.shared.stop();
  await app.close();
});

describe("a member's response to a restricted client", () => {
  it('omits what a reader finds on the same route', async () => {
    const statuses = {
      200: [
        'state',
        'state/keys',
        'state/keys?read=any',
        'state/locks',
        'state/watch?after=0',
        'tickets',
        'tickets/find?kind=pay&key=k',
        'tickets/policies',
        'tickets/budgets',
        'tickets/halts',
      ],
      403: [
        'state/key?key=theirs',
        'state/key?key=theirs&read=any',
        'state/lock?name=theirs',
        'state/watch?after=0&prefix=theirs',
      ],
      404: [
        'tickets/policy?name=p',
        ...['ticket', 'arguments', 'receipt'].map((route) => `tickets/${route}?ticket=${ticket}`),
      ],
    };
    for (const [expected, paths] of Object.entries(statuses))
      for (const path of paths) {
        expect(JSON.stringify([path, await ask(path, undefined, 'auditor')])).toContain(SECRET);
        const { status, body } = await ask(path);
        expect([path, status]).toEqual([path, Number(expected)]);
        expect(JSON.stringify([path, body])).not.toContain(SECRET);
      }
  });

  it("shows neither other clients' leases nor the shares of the parties", async () => {
    await ask('state/submit', stateEnvelope(member, [{ op: 'grant', ttl_ms: 60_000 }], { keys: AGENT }).body);
    expect((await ask('state/leases')).body).toMatchObject({ leases: [{ owner: reader }] });
    expect(await ask('quotas')).toMatchObject(refused(403, 'NOT_PERMITTED'));
    expect((await ask(`quotas?client=${reader}`)).body).toMatchObject({ quotas: [{ used: { leases: 1 } }] });
  });

  it('is filtered also if a read must be ordered', async () => {
    Object.assign(member.sharing.faults, { n0: 'refuses', n2: 'refuses', n3: 'refuses' });
    const decided = member.decisions.records.length;
    expect((await ask('state/keys')).body).toMatchObject({ entries: [{ key: 'team/a' }] });
    expect(member.decisions.records).toHaveLength(decided + 1);
  });

  it('is a refusal for a Merkle proof of its own key, and on a route that cannot filter', async () => {
    jest.spyOn(member.shared, 'stable').mockResolvedValue(undefined);
    for (const path of ['state/key?key=team/a&read=proven', 'history'])
      expect(await ask(path)).toMatchObject(refused(403, 'FORBIDDEN'));
  });

  it('is signed only for a question that names this client as the reader', async () => {
    const askBoth = (named: Record<string, string>): Promise<unknown[]> =>
      Promise.all([
        ask(`state/read/${NONCE}`, { reads: [{ op: 'list', prefix: '' }], ...named }),
        ask(`state/watch?after=0&attest=true&${new URLSearchParams(named).toString()}`),
      ]);
    for (const named of [{}, { reader: idOf(OPERATOR) }])
      expect(await askBoth(named)).toMatchObject([refused(403, 'FORBIDDEN'), refused(403, 'FORBIDDEN')]);
    expect(await askBoth({ reader })).toMatchObject([
      { body: { results: [{ entries: [{ key: 'team/a' }] }] } },
      { body: { changes: [{ key: 'team/a' }], attestations: [{}, {}] } },
    ]);
  });

  it('is a refusal for an envelope with a request that acts for anybody else', async () => {
    const session = suite.generate();
    const signature = toBase64Url(suite.sign(AGENT.privateKey, delegationBytes(member.swarmId, idOf(session))));
    const list = { op: 'list', prefix: '' } as const;
    const delegated = { ...list, as: { key: toBase64Url(AGENT.publicKey), signature } };
    const executed = stateEnvelope(member, [list]);
    await ask('state/read', executed.body, 'auditor');
    const foreign = [
      executed,
      stateEnvelope(member, [delegated]),
      stateEnvelope(member, [delegated, list], { keys: session }),
    ];
    for (const route of ['state/read', 'state/submit'])
      for (const { body } of foreign) expect(await ask(route, body)).toMatchObject(refused(403, 'FORBIDDEN'));
    const own = await ask('state/read', stateEnvelope(member, [delegated], { keys: session }).body);
    expect(own.body).toMatchObject({ results: [{ entries: [{ key: 'team/a' }] }] });
  });

  it('does not name the holder of a lock that became hidden while the client waited', async () => {
    jest.spyOn(member.shared, 'until').mockImplementationOnce(() => {
      operate({ op: 'set_namespace', prefix: 'team/', writers: [] });
      return Promise.resolve(true);
    });
    expect(await ask(`state/watch?of=locks&prefix=team/l&after=0&lease=${lease}`)).toMatchObject(
      refused(403, 'NOT_PERMITTED'),
    );
  });
});

describe("a restricted client's WebSocket", () => {
  it('receives no events, and cannot subscribe to them', async () => {
    await expect(connect('?events=decided')).rejects.toThrow('403');
    const watcher = await connect();
    expect(await watcher.next('subscribed')).toMatchObject({ events: [] });
    watcher.send({ type: 'subscribe', events: ['decided'], after: 0 });
    expect(await watcher.next('error')).toMatchObject({ code: 'FORBIDDEN' });
  });

  it('gets filtered watches, which end when the client loses its access', async () => {
    const watcher = await connect();
    watcher.send({ type: 'watch', prefix: 't', after: 0 });
    expect(await watcher.next('changes')).toMatchObject({ changes: [{ key: 'team/a' }] });
    operate({ op: 'set_namespace', prefix: 'team/', writers: [] });
    expect(await watcher.next('error')).toMatchObject({ code: 'NOT_PERMITTED', watch_id: 1 });
  });
});

it('the metrics show the names and amounts of budgets only to readers', async () => {
  const scrape = async (authorization: string): Promise<string> => {
    metrics.tickets.sample(member.shared.view.tickets, member.now());
    return (await app.inject({ url: '/metrics', headers: { authorization } })).body;
  };
  expect(await scrape('auditor')).toContain(SECRET);
  expect(await scrape('agent')).not.toContain(SECRET);
  expect(await scrape('nobody')).toContain('ticket_budget_limit{budget="#1"} 100');
  operate({ op: 'revoke_client', id: reader });
  expect(await scrape('nobody')).not.toContain(SECRET);
});
