import { createClientSigner, nativeHash, signatureSuite, verifierPrimitives } from '@concordat/crypto';
import { swarmId } from '@concordat/protocol';
import { DecidingLink } from '../testing/deciding-link';
import { settled } from '../testing/fake-time';
import { HttpLink } from './links/http-link';
import type { SwarmLink } from './links/link';
import type { FetchText } from './links/quick-fetch';
import { NatsLink } from './links/nats-link';
import { SwarmClient } from './swarm-client';

type Conduct = (url: string) => ReturnType<FetchText>;

const answers =
  (status: number, body: unknown): Conduct =>
  () =>
    Promise.resolve({ ok: status < 300, status, text: () => Promise.resolve(JSON.stringify(body)) });
const refuses = (status: number, code: string): Conduct => answers(status, { error: { code, message: `why ${code}` } });
const fails =
  (cause: object): Conduct =>
  () =>
    Promise.reject(new TypeError('fetch failed', { cause }));
const HANGS_UP = fails({ code: 'ECONNRESET', syscall: 'read' });
const DOWN = fails({ code: 'ECONNREFUSED' });
const CONFLICT = refuses(409, 'NONCE_USED');
const UNKNOWN = { code: 'UNKNOWN_OUTCOME' };

/** The members that received a POST, in order. */
let posted: number[] = [];

function over(...members: readonly Conduct[]): HttpLink {
  const servers = members.map((_, index) => `http://127.0.0.1:${index + 1}`);
  return new HttpLink(servers, jest.fn(), undefined, (url, { method }) => {
    const index = Number(new URL(url).port) - 1;
    if (method === 'POST') posted.push(index);
    return members[index]?.(url) ?? DOWN(url);
  });
}

function signing(link: SwarmLink): SwarmClient {
  const { genesis } = DecidingLink;
  const suite = signatureSuite('ed25519');
  const keys = { suite, privateKey: suite.generate().privateKey, hash: nativeHash };
  const signer = createClientSigner({ ...keys, swarmId: swarmId(nativeHash, genesis) });
  return new SwarmClient({ link, trust: { genesis, primitives: verifierPrimitives('ed25519'), signer } });
}

beforeEach(() => {
  jest.useFakeTimers();
  posted = [];
});
afterEach(() => jest.useRealTimers());

describe("a client's signed proposal", () => {
  const decide = (link: SwarmLink): Promise<unknown> => settled(signing(link).decide(1, { timeoutMs: 1_000 }));

  it.each<[string, Conduct[]]>([
    ['the only member refuses', [CONFLICT]],
    ['one member refuses and the others are down', [CONFLICT, DOWN, DOWN]],
    ['two members refuse after one has hung up', [HANGS_UP, CONFLICT, CONFLICT]],
    ['members refuse for different reasons', [CONFLICT, refuses(400, 'INVALID_FIELD')]],
    ['a proxy fails', [answers(502, 'Bad Gateway')]],
    ['members have no quorum', [refuses(503, 'NO_QUORUM'), refuses(503, 'NO_QUORUM')]],
    ['only one member reports it as expired', [answers(200, { status: 'expired' })]],
    [
      'a member reports it as decided and then as unknown',
      [(url) => (url.includes('submit') ? answers(200, { status: 'decided' }) : refuses(404, 'UNKNOWN_PROPOSAL'))(url)],
    ],
  ])('has an unknown outcome when %s', async (_, members) => {
    await expect(decide(over(...members))).rejects.toMatchObject(UNKNOWN);
  });

  it("fails with an error that lists each member's reason, if the attempt at every member fails", async () => {
    await expect(decide(over(HANGS_UP, CONFLICT, CONFLICT))).rejects.toThrow(/ECONNRESET.*NONCE_USED.*why NONCE_USED/);
  });

  it('is reported as rejected, not as having an unknown outcome, when f + 1 members reject it for the same reason', async () => {
    await expect(decide(over(CONFLICT, CONFLICT, CONFLICT))).rejects.toMatchObject({ code: 'NONCE_USED' });
    expect(posted).toEqual([0, 1]);
    const expired = answers(200, { status: 'expired' });
    await expect(decide(over(expired, expired))).rejects.toMatchObject({ status: 'expired', code: 'NOT_DECIDED' });
  });

  it('fails with POOL_FULL, not with an invalid deadline, if members had no room until the deadline', async () => {
    const deadline = Date.now() + 1_000;
    const full: Conduct = (url) =>
      (Date.now() < deadline ? refuses(429, 'POOL_FULL') : refuses(400, 'INVALID_FIELD'))(url);
    await expect(decide(over(full, full))).rejects.toMatchObject({ code: 'POOL_FULL' });
  });

  it('fails with UNAUTHENTICATED before it is sent if the only member rejects the token', async () => {
    await expect(decide(over(refuses(401, 'UNAUTHENTICATED')))).rejects.toMatchObject({ code: 'UNAUTHENTICATED' });
    expect(posted).toEqual([]);
  });

  it('is resent by the client to a second member if the first member rejects it', async () => {
    const client = signing(over(refuses(403, 'FORBIDDEN'), answers(202, { status: 'active' })));
    expect(await settled(client.propose(1))).toMatch(/:\d+$/);
  });

  it('fails as unreachable, not with an unknown outcome, if it was never sent', async () => {
    const failure: unknown = await decide(over(DOWN, DOWN)).catch((thrown: unknown) => thrown);
    expect(failure).toMatchObject({ name: 'UnreachableError' });
    expect(failure).not.toMatchObject(UNKNOWN);
  });

  it('has an unknown outcome after two rejections over NATS if both may have come from the same member', async () => {
    const error = { status: 409, message: 'no' };
    const bytes = new TextEncoder().encode('{"error":{"code":"NONCE_USED"}}');
    const nobody = Object.assign(new Error('nobody'), { name: 'BusRequestError', code: 'no_responders' });
    const request = (subject: string) =>
      /\.n[123]$/.test(subject) ? Promise.reject(nobody) : Promise.resolve({ bytes, error });
    const link = new NatsLink({ request, close: () => Promise.resolve() }, 'fake', ['n0', 'n1', 'n2', 'n3']);
    await expect(decide(link)).rejects.toMatchObject(UNKNOWN);
  });
});

describe.each<[string, (client: SwarmClient) => Promise<unknown>]>([
  ['proposal', (client) => client.propose(1)],
  ['key-value write', (client) => client.state.put('a', '1')],
  ['request to open a poll', (client) => client.call('open_ballot', { question: 'q', voters: [] })],
])('a client that sends an unsigned %s', (_, write) => {
  const DONE = answers(200, { proposal_id: 'id', revision: 1 });
  const run = (...members: Conduct[]): Promise<unknown> => settled(write(new SwarmClient({ link: over(...members) })));

  it.each<[string, object]>([
    ['a name that does not resolve', { code: 'ENOTFOUND' }],
    ['a resolver that fails', { code: 'EAI_AGAIN' }],
    ['a host without a route', { code: 'EHOSTUNREACH', syscall: 'connect' }],
    ['a connect timeout', { code: 'UND_ERR_CONNECT_TIMEOUT' }],
    ['a certificate that is not trusted', { code: 'DEPTH_ZERO_SELF_SIGNED_CERT' }],
    ['two addresses that are down', { errors: [{ syscall: 'connect' }, { code: 'ECONNREFUSED' }] }],
  ])('tries the next member after %s', async (_, cause) => {
    await run(fails(cause), DONE);
    expect(posted).toEqual([0, 1]);
  });

  it.each<[string, Conduct]>([
    ['a lost connection', HANGS_UP],
    ['a route that is lost while it waits', fails({ code: 'EHOSTUNREACH', syscall: 'read' })],
    ['an HTTP 502 response from a proxy', answers(502, 'Bad Gateway')],
    ['an HTTP 408 response from a proxy', answers(408, 'Request Timeout')],
    ['a member that stops', refuses(503, 'STOPPING')],
    ['a null response', answers(200, null)],
  ])('reports "outcome unknown" and does not retry after %s', async (_, conduct) => {
    await expect(run(conduct, DONE)).rejects.toMatchObject(UNKNOWN);
    expect(posted).toEqual([0]);
  });
});

describe('an idempotent unsigned write', () => {
  it('has an unknown outcome if one member rejects it after another may have executed it', async () => {
    const { tickets } = new SwarmClient({ link: over(HANGS_UP, refuses(409, 'WRONG_STATE'), HANGS_UP) });
    await expect(settled(tickets.revoke(1, { timeoutMs: 1_000 }))).rejects.toMatchObject(UNKNOWN);
  });
});
