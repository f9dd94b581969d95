import dns from 'node:dns';
import { gzipSync } from 'node:zlib';
import { type RawAnswer, RawServers, response } from '../testing/raw-server';
import { connect } from './connect';
import { HttpLink } from './links/http-link';
import { quickFetch } from './links/quick-fetch';

const FINE = response(200, '{"fine":true}');
const OK = 'HTTP/1.1 200 OK\r\n';
const MEBIBYTE = Buffer.alloc(2 ** 20, ' ');
const options = { timeoutMs: 60_000 };
const servers = new RawServers();
afterEach(() => {
  jest.useRealTimers();
  servers.stop();
  jest.restoreAllMocks();
});

const endless =
  (head: string, piece: Buffer | string, everyMs = 0): RawAnswer =>
  (socket) => {
    const next = (error?: Error | null): unknown => error ?? setTimeout(() => socket.write(piece, next), everyMs);
    socket.write(head, next);
  };

describe.each([
  ['fetch', undefined],
  ['its own connection pool', quickFetch()],
])('an HTTP client that uses %s', (_, fetchText) => {
  const link = async (...answers: RawAnswer[]): Promise<HttpLink> =>
    new HttpLink(await Promise.all(answers.map((each) => servers.start(each))), jest.fn(), undefined, fetchText);

  it.each<[string, RawAnswer]>([
    ['announces a terabyte', (socket) => socket.write(`${OK}content-length: 1000000000000\r\n\r\n`)],
    ['sends without end', endless(`${OK}connection: close\r\n\r\n`, MEBIBYTE)],
  ])('stops reading from a member that %s', async (_, answer) => {
    await expect((await link(answer)).ask('health', {}, options)).rejects.toThrow('limit of 67108864 bytes');
  });

  it.each<[string, RawAnswer]>([
    ['sends a response that is not HTTP', (socket) => socket.end('what\r\n\r\n')],
    ['answers null', response(200, 'null')],
    ['sends very deeply nested JSON', response(200, `{"batches":${'['.repeat(1e5)}${']'.repeat(1e5)}}`)],
    ['is behind a proxy that returns 404', response(404, '<html>')],
    [
      'sends a gzip bomb',
      (socket) => {
        const gzipped = [gzipSync('{}'), ...new Array<Buffer>(65).fill(gzipSync(MEBIBYTE))];
        response(200, Buffer.concat(gzipped), 'content-encoding: gzip\r\n')(socket);
      },
    ],
  ])('tries the next member when one %s', async (_, answer) => {
    expect(await (await link(answer, FINE)).ask('health', {}, options)).toEqual({ fine: true });
  });

  it.each([`${OK}x-slow: `, `${OK}content-length: 99999\r\n\r\n`])(
    'times out if a member sends an endless response one byte at a time (start of the response: %j)',
    async (head) => {
      const members = await link(endless(head, ' ', 5));
      await expect(members.ask('health', {}, { timeoutMs: 100 })).rejects.toThrow(/did not respond within \d+ ms/);
    },
  );
});

describe('a client with a faulty member', () => {
  const ACCEPTED = response(202, '{"proposal_id":"id"}');
  /** Lets half of a proposal's timeout pass on the fake clock. */
  const stall = (): void => void setImmediate(() => jest.advanceTimersByTime(1_000));

  it("gives up on the unresponsive member early enough to get another member's response within the call's timeout", async () => {
    const silent = (_: string, { signal }: { readonly signal: AbortSignal }): Promise<never> =>
      new Promise((_resolve, reject) => signal.addEventListener('abort', () => reject(new Error('aborted'))));
    const fine = { ok: true, status: 200, text: () => Promise.resolve('{"fine":true}') };
    const members = new HttpLink(['127.0.0.1:1', '127.0.0.1:2'], jest.fn(), undefined, (url, init) =>
      url.includes(':1/') ? silent(url, init) : Promise.resolve(fine),
    );
    jest.useFakeTimers();
    const answer = members.ask('health', {}, { timeoutMs: 5_000 }).catch(String);
    await jest.advanceTimersByTimeAsync(5_000);
    jest.useRealTimers();
    expect(await answer).toEqual({ fine: true });
  });

  it.each<[string, (done: (error: Error) => void) => void]>([
    ['fails', (done) => done(Object.assign(new Error('unknown'), { code: 'ENOTFOUND' }))],
    ['hangs', stall],
  ])('sends an unsigned proposal to the next member if the DNS lookup %s', async (_, resolve) => {
    const member = await servers.start(ACCEPTED);
    // A health request beside the slow proposal makes a second lookup, which must not advance the clock again.
    jest
      .spyOn(dns, 'lookup')
      .mockImplementation(jest.fn())
      .mockImplementationOnce((...args: unknown[]) => resolve(args.at(-1) as () => void));
    const members = new HttpLink(['localhost:1', member], jest.fn(), undefined, quickFetch());
    jest.useFakeTimers({ doNotFake: ['nextTick', 'setImmediate', 'queueMicrotask'] });
    expect(await members.ask('propose', { value: 1 }, { timeoutMs: 2_000 })).toEqual({ proposal_id: 'id' });
    await members.close();
  });

  it.each<[string, RawAnswer]>([
    ['fails', FINE],
    ['stalls', stall],
  ])('sends an unsigned proposal to the next member if the TLS handshake %s', async (_, answer) => {
    const addresses = [(await servers.start(answer)).replace('http', 'https'), await servers.start(ACCEPTED)];
    const members = new HttpLink(addresses, jest.fn(), undefined, quickFetch());
    jest.useFakeTimers({ doNotFake: ['nextTick', 'setImmediate', 'queueMicrotask'] });
    expect(await members.ask('propose', { value: 1 }, { timeoutMs: 2_000 })).toEqual({ proposal_id: 'id' });
  });

  it('moves a watch to the next member when one sends malformed batches', async () => {
    const batches = JSON.stringify({ batches: [{ cursor: 1, decisions: [] }] });
    const addresses = [
      await servers.start(response(200, '{"batches":[null]}')),
      await servers.start(response(200, batches)),
    ];
    const client = await connect({ servers: addresses, unverified: true });
    expect((await client.watch({ after: 0 }).next()).value).toMatchObject({ cursor: 1 });
  });

  it.each(['watch', 'events'] as const)('ends a pending %s stream when the client is closed', async (kind) => {
    let onAsked: RawAnswer = () => undefined;
    const asked = new Promise<Parameters<RawAnswer>[0]>((resolve) => (onAsked = resolve));
    const client = await connect({ servers: await servers.start((socket) => onAsked(socket)), unverified: true });
    const next = (kind === 'watch' ? client.watch({ after: 0 }) : client.events(['decided'])).next();
    const socket = await asked;
    const disconnected = new Promise((resolve) => socket.once('close', resolve));
    await client.close();
    expect(await next).toEqual({ done: true, value: undefined });
    await disconnected;
  });
});
