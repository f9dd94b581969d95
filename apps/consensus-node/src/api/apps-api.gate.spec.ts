import 'reflect-metadata';
import { BROKER_PAYLOAD_BYTES, ZERO_DIGEST } from '@concordat/protocol';
import { type Caller, OPEN_ACCESS, permissionsOf } from '@concordat/service';
import { APP_BOUNDS, type CodeRequest, type UnorderedRead } from '@concordat/shared-state';
import { createMetrics } from '@concordat/telemetry';
import { type NestFastifyApplication } from '@nestjs/platform-fastify';
import { overloaded } from '../load/call-queue';
import { functionsIn } from '../load/slow-functions';
import { HOST_FAILS } from '../testing/echo-sandbox';
import { FakeMember, OPERATOR } from '../testing/fake-member';
import { createHttpApp } from '../testing/http-app-of';
import { refused, stateEnvelope } from '../testing/state-calls';

const ID = 'a'.repeat(43);
const CALLERS: Readonly<Record<string, Caller>> = {
  proposer: { name: 'proposer', role: 'proposer' },
  reader: { name: 'n1/reader', role: 'reader', admitted: { id: ID, party: 'n1' } },
  restricted: { name: 'n1/agent', role: 'restricted', admitted: { id: ID, party: 'n1' } },
};
const ECHO = { app: 'shop', function: 'echo' };
const QUERY = { op: 'query_app', ...ECHO } as const;
const CALL = { op: 'call_app', ...ECHO } as const;
const PEER_ROUND = { questions: [{ nonce: ZERO_DIGEST, reads: [QUERY] }] };

let member: FakeMember;
let app: NestFastifyApplication;

async function ask(
  path: string,
  payload?: object | string,
  authorization = 'proposer',
): Promise<{ status: number; body: unknown; text: string }> {
  const headers = { authorization, 'content-type': 'application/json' };
  const response = await app.inject({
    url: `/api/v1/${path}`,
    headers,
    ...(payload !== undefined && { method: 'POST', payload }),
  });
  return { status: response.statusCode, body: response.json(), text: response.body };
}
const withInput = (json: string): string => `{"app":"shop","function":"echo","input":${json}}`;
const nested = (levels: number): string => '['.repeat(levels) + ']'.repeat(levels);
const inOneTurn = (...reads: UnorderedRead[]): Promise<unknown> =>
  Promise.allSettled(reads.map((read) => member.reads.read({ nonce: ZERO_DIGEST, reads: [read] })));

/** Records a run that began a second ago. */
function makeSlow(request: CodeRequest): void {
  const startMs = performance.now() - 1000;
  const clock = jest.spyOn(performance, 'now').mockReturnValue(startMs);
  const onEnd = member.load.code.onRun(request, '');
  clock.mockRestore();
  onEnd(200_000);
}

beforeEach(async () => {
  member = new FakeMember();
  const fail = (error: unknown): void => expect(error).toBeUndefined();
  app = await createHttpApp({
    member,
    accessPolicy: {
      ...OPEN_ACCESS,
      access: { who: (name = '') => CALLERS[name] },
      permissionOf: permissionsOf('member'),
    },
    metrics: createMetrics(undefined, { processMetrics: false }),
    logger: { error: fail },
    onFatal: fail,
  });
  await app.listen(0, '127.0.0.1');
  const deploy = { op: 'deploy_app', app: 'shop', code: 'code', callers: 'anybody' } as const;
  await ask('state/submit', stateEnvelope(member, [deploy], { keys: OPERATOR }).body);
});
afterEach(() => {
  member.shared.stop();
  return app.close();
});

describe.each(['apps/call', 'apps/query'])('the route %s', (path) => {
  it('passes JSON values in and out unchanged', async () => {
    const largest = `"${'\\"'.repeat(APP_BOUNDS.jsonBytes / 2 - 1)}"`;
    for (const json of ['null', 'false', '0', '""', '"{}"', '"\\ud800"', '{"__proto__":{"a":1}}', nested(64), largest])
      expect((await ask(path, withInput(json))).text).toBe(`{"revision":1,"output":${json}}`);
    expect((await ask(path, ECHO)).body).toEqual({ revision: 1, output: {} });
  });

  it('refuses a number that the application would receive rounded', async () => {
    for (const number of ['1234567890123456789', '-9007199254740993', '1e400', '1e-400', '1.000000000000000001']) {
      const message: unknown = expect.stringContaining(`number ${number}, which JavaScript would round`);
      expect(await ask(path, withInput(`{"a":[${number}]}`))).toMatchObject(refused(400, 'INVALID_FIELD', { message }));
    }
    expect(await ask(`${path}?input=1234567890123456789`, ECHO)).toMatchObject(refused(400, 'INVALID_FIELD'));
    expect(await ask(path, withInput('["1234567890123456789",1.10,0.10000000000000001]'))).toMatchObject({
      status: 200,
    });
  });

  it('lets the member find a slow function', async () => {
    await ask(path, ECHO);
    expect(member.load.code.isEmpty).toBe(true);
    await ask(path, { ...ECHO, function: 'slow' });
    expect(member.load.code.isEmpty).toBe(false);
  });

  it('reports invalid requests and the failures of the application', async () => {
    for (const [payload, expected] of [
      [withInput(nested(65)), refused(400, 'MALFORMED_JSON')],
      [{ ...ECHO, input: 'x'.repeat(APP_BOUNDS.jsonBytes - 1) }, refused(400, 'INVALID_FIELD')],
      [{ ...ECHO, app: 'Shop' }, refused(400, 'INVALID_FIELD')],
      [{ ...ECHO, app: 'other' }, refused(404, 'UNKNOWN_APP')],
      [{ ...ECHO, function: 'constructor' }, refused(404, 'UNKNOWN_APP')],
      [{ ...ECHO, function: 'throws' }, refused(422, 'APP_ERROR', { message: 'sold out' })],
    ] as const)
      expect(await ask(path, payload)).toMatchObject(expected);
  });
});

it('a reader may inspect and query an application, but not call it', async () => {
  expect((await ask('apps', undefined, 'reader')).body).toMatchObject({ apps: [{ name: 'shop' }] });
  expect((await ask('apps/shop?at_least=1', undefined, 'reader')).body).toMatchObject({ app: { code: 'code' } });
  expect(await ask('apps/query', ECHO, 'reader')).toMatchObject({ status: 200 });
  expect(await ask('apps/call', ECHO, 'reader')).toMatchObject({ status: 403 });
  expect(await ask('state/read', stateEnvelope(member, [CALL]).body, 'reader')).toMatchObject({ status: 400 });
});

it.each([false, true])(
  'a watch delivers the largest call in a message that a broker accepts (attest: %s)',
  async (attest) => {
    const put = { op: 'put', key: 'k', value: '\u0001'.repeat(32_000) } as const;
    for (let count = 0; count < 4; count++) await ask('state/submit', stateEnvelope(member, [put]).body);
    await ask('apps/call', { ...ECHO, function: 'fill', input: '"'.repeat(32_000) });
    for (const [after, revision] of [
      [1, 5],
      [5, 6],
    ]) {
      const { body, text } = await ask(`state/watch?after=${after}&attest=${attest}`);
      expect(text.length).toBeLessThan(BROKER_PAYLOAD_BYTES);
      expect(body).toHaveProperty('revision', revision);
      expect(body).toHaveProperty('changes.length', 4);
    }
  },
);

describe('a query', () => {
  it.each([
    ['reader', null],
    ['restricted', ID],
  ])('has one caller on the unordered, local and ordered path (%s)', async (role, output) => {
    const query = { ...ECHO, function: 'caller' };
    expect((await ask('apps/query', query, role)).body).toMatchObject({ output });
    expect((await ask('apps/query', { ...query, read: 'any' }, role)).body).toMatchObject({ output });
    jest.spyOn(member.reads, 'read').mockResolvedValue(undefined);
    expect((await ask('apps/query', query, role)).body).toMatchObject({ output });
  });

  it('cannot name another caller than the authenticated client', async () => {
    const as = (reader: string): Promise<unknown> =>
      ask(`state/read/${ZERO_DIGEST}`, { reads: [QUERY], reader }, 'reader');
    expect(await as(ID)).toMatchObject({ status: 200 });
    expect(await as('b'.repeat(43))).toMatchObject(refused(403, 'FORBIDDEN'));
  });

  it('is not ordered after it has thrown, or after the host has failed', async () => {
    const propose = jest.spyOn(member.gateway, 'propose');
    await ask('apps/query', { ...ECHO, function: 'throws' });
    for (const read of ['latest', 'any'])
      expect(await ask('apps/query', { ...ECHO, input: HOST_FAILS, read })).toMatchObject(
        refused(503, 'SANDBOX_FAILED'),
      );
    expect(propose).not.toHaveBeenCalled();
  });

  it('succeeds although the host fails at another query of its round', async () => {
    expect(await inOneTurn({ ...QUERY, input: JSON.stringify(HOST_FAILS) }, QUERY)).toMatchObject([
      { reason: { code: 'SANDBOX_FAILED' } },
      { value: { results: [{ output: '{}' }] } },
    ]);
  });
});

it('a member tells a client how many calls fit in a batch, but only for functions that have run', async () => {
  const requests = [CALL, { op: 'tick' }, { ...CALL, app: 'other' }, { ...CALL, function: 'slow' }] as const;
  const { body } = await ask('state/submit', stateEnvelope(member, requests).body);
  expect(body).toHaveProperty('parallel_calls', [1_000, 0, 0, 1]);
});

it('a call without a key may wait for most of its timeout, and the wait shortens its deadline', async () => {
  const propose = jest.spyOn(member.gateway, 'propose');
  const clock = jest.spyOn(member, 'monotonicMs').mockReturnValue(0);
  const startMs = performance.now();
  const enter = jest.spyOn(member.load.code.windows, 'enter').mockImplementation(() => {
    clock.mockReturnValue(15_000);
    return Promise.resolve(() => undefined);
  });
  expect(await ask('apps/call', { ...ECHO, timeout_ms: 20_000 })).toMatchObject({ status: 200 });
  expect(enter.mock.lastCall?.[0].refuseAtMs).toBeGreaterThanOrEqual(startMs + 18_000);
  expect(propose.mock.lastCall?.[0].timeoutMs).toBe(5_000);
});

describe('a slow function', () => {
  it('needs its turn on every route', async () => {
    makeSlow(CALL);
    const round = jest.spyOn(member.load.rounds, 'run');
    jest
      .spyOn(member.load.code, 'enter')
      .mockImplementation((_, requests) =>
        functionsIn(requests).length > 0 ? Promise.reject(overloaded()) : undefined,
      );
    for (const [path, payload] of [
      ['apps/call', ECHO],
      ['apps/query', ECHO],
      ['apps/query', { ...ECHO, read: 'any' }],
      ['state/submit', stateEnvelope(member, [CALL]).body],
      ['state/read', stateEnvelope(member, [QUERY]).body],
    ] as const)
      expect(await ask(path, payload)).toMatchObject(refused(429, 'OVERLOADED'));
    // A query whose round times out is ordered, and would be refused there too.
    expect(round).not.toHaveBeenCalled();
  });

  it.each([
    ['apps/call', ECHO],
    ['apps/query', ECHO],
    ['apps/query', { ...ECHO, read: 'any' }],
  ])('gets back the turn of a refused request (%s, %j)', async (path, payload) => {
    makeSlow(CALL);
    const enter = jest.spyOn(member.load.code, 'enter');
    const leave = jest.spyOn(member.load.code, 'leave');
    expect(await ask(path, { ...payload, app: 'other' })).toMatchObject(refused(404, 'UNKNOWN_APP'));
    expect(leave).toHaveBeenCalledTimes(1);
    expect(leave.mock.lastCall?.[0]).toBe(enter.mock.lastCall?.[0]);
  });

  it("is refused in another member's round while it is far above its share", async () => {
    expect(await ask('state/attest/0', PEER_ROUND)).toMatchObject({ status: 200 });
    makeSlow(QUERY);
    expect(await ask('state/attest/0', PEER_ROUND)).toMatchObject(refused(429, 'OVERLOADED'));
  });

  it('does not cause the refusal of other reads of the same turn', async () => {
    const reading = inOneTurn(QUERY, { op: 'get', key: 'k' });
    makeSlow(QUERY);
    expect(await reading).toMatchObject([
      { reason: { code: 'OVERLOADED' } },
      { value: { results: [{ entry: null }] } },
    ]);
  });
});
