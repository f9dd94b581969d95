import { createHmac, createSecretKey } from 'node:crypto';
import { EventEmitter, on, once } from 'node:events';
import { createServer, type IncomingHttpHeaders } from 'node:http';
import { type AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { setImmediate, setTimeout } from 'node:timers/promises';
import { type Ticket } from '@concordat/client';
import { ticketOf } from '@concordat/tooling/testing';
import { until } from '@concordat/until';
import { Webhook, type WebhookParts } from './webhook';
import { RECEIVERS } from './webhook-receivers';
import { parseEndpoint } from './webhook-request';

const KEY = createSecretKey(Buffer.alloc(32, 7));
const SILENCE = 0;
const RESET = 1;

interface Scenario {
  readonly format?: keyof typeof RECEIVERS;
  /** The receiver's responses in turn. It then responds with 204. */
  readonly statuses?: number[];
  readonly headers?: Record<string, string>;
  readonly bounds?: ConstructorParameters<typeof Webhook>[1];
  /** The changes that arrive during each pause in turn. A set is the result of a new scan. */
  readonly meanwhile?: (Ticket | Set<number>)[][];
}

const ends: (() => Promise<unknown>)[] = [];
afterEach(() => Promise.all(ends.splice(0).map((end) => end())));

const asked = (...ids: number[]): Ticket[] => ids.map((id) => ticketOf({ id }));
const granted = (id: number): Ticket => ticketOf({ id, state: 'granted' });

/**
 * Runs a webhook against a local server, until it posts the ticket `lastId` or fails. `steps` has the ids of each request
 * and the length of each pause.
 */
async function run(open: readonly Ticket[], lastId: number, scenario: Scenario = {}) {
  const { format = 'json', statuses = [], meanwhile = [] } = scenario;
  const posts: { body: string; url: string | undefined; headers: IncomingHttpHeaders }[] = [];
  const steps: (number | number[])[] = [];
  const events: [unknown, string][] = [];
  const server = createServer((request, response) => {
    void text(request).then((body) => {
      posts.push({ body, url: request.url, headers: request.headers });
      steps.push((JSON.parse(body) as { ids: number[] }).ids);
      const status = statuses.shift() ?? 204;
      if (status === RESET) request.socket.destroy();
      else if (status !== SILENCE)
        response.writeHead(status, { location: '/elsewhere', ...scenario.headers }).end(request.url);
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  const swarm = new EventEmitter();
  let scans = 0;
  const parts: WebhookParts = {
    address: { signingKey: KEY, ...parseEndpoint(`http://user:secret%201@127.0.0.1:${port}/secret?token=secret`)! },
    receiver: RECEIVERS[format],
    swarmId: 'swarm',
    async *follow(signal, onListed) {
      scans++;
      const changes = on(swarm, 'change', { close: ['end'] }) as AsyncIterable<[Ticket | Set<number>]>;
      signal.addEventListener('abort', () => swarm.emit('end'));
      yield* open;
      for await (const [change] of changes)
        if (change instanceof Set) onListed(change);
        else yield change;
    },
    isDue: ({ state }) => state === 'asked',
    async draftOf() {
      await setImmediate();
      return (ids) =>
        ids.size === 0 ? undefined : { headers: {}, body: JSON.stringify({ ids: [...ids], text: 'café' }) };
    },
    pause(delayMs) {
      steps.push(delayMs);
      for (const change of meanwhile.shift() ?? []) swarm.emit('change', change);
      return setImmediate();
    },
    output: { event: (...event) => void events.push(event) },
  };
  const over = new AbortController();
  let failure: unknown;
  const serving = new Webhook(parts, scenario.bounds).serve(over.signal).catch((thrown: unknown) => (failure = thrown));
  ends.push(async () => {
    over.abort();
    await serving;
    await once(server.close(), 'close');
  });
  await until('the last ticket', () => failure ?? events.some(([, line]) => line.includes(`posted ticket ${lastId} `)));
  return { posts, steps, events, failure, scans: () => scans, requests: steps.filter(Array.isArray) };
}

describe('the queue of a webhook', () => {
  it('posts each ticket once in its own JSON request, with the credentials in the URL as Basic auth', async () => {
    const { steps, posts } = await run([...asked(1, 2, 1), granted(2), ...asked(3)], 3);
    expect(steps).toEqual([[1], [3]]);
    expect(posts[0]).toMatchObject({
      url: '/secret?token=secret',
      headers: {
        authorization: `Basic ${btoa('user:secret 1')}`,
        'idempotency-key': 'swarm-1',
        'content-length': '26',
      },
    });
  });

  it('combines a burst, and keeps the interval of each service', async () => {
    for (const [format, intervalMs] of [
      ['slack', 1000],
      ['ntfy', 5000],
    ] as const) {
      expect((await run(asked(1), 1, { format })).steps).toEqual([1000, [1], intervalMs]);
      const { steps, posts } = await run(asked(1), 5, { format, meanwhile: [asked(2, 3), [], asked(1, 4, 5)] });
      expect(steps).toEqual([1000, 1000, [1, 2, 3], intervalMs, 1000, [4, 5], intervalMs]);
      expect(posts[0]?.headers['webhook-id']).not.toBe(posts[1]?.headers['webhook-id']);
    }
  });

  it('waits at most five seconds for the end of a burst', async () => {
    const meanwhile = asked(2, 3, 4, 5, 6, 7).map((ticket) => [ticket]);
    expect((await run(asked(1), 7, { format: 'slack', meanwhile })).requests).toEqual([[1, 2, 3, 4, 5, 6], [7]]);
  });

  it('scans again after a round in which a ticket did not fit', async () => {
    const roundMs = 10;
    const { scans } = await run(asked(1, 2), 1, { bounds: { queueTicketsMax: 1, roundMs } });
    // Timers of one duration fire in order, so the round has ended before this one, even on a slow machine.
    await setTimeout(roundMs);
    expect(scans()).toBeGreaterThan(1);
  });

  it('holds 1,000 tickets, and posts the others after a later scan', async () => {
    const ids = Array.from({ length: 1001 }, (_, at) => at + 1);
    const { requests } = await run(asked(...ids), 1001, { format: 'ntfy', bounds: { roundMs: 10 } });
    expect(requests).toEqual([ids.slice(0, 1000), [1001]]);
  });

  it('does not post a ticket that needs no vote', async () => {
    expect((await run([granted(1), ...asked(2)], 2)).requests).toEqual([[2]]);
  });

  it('does not post a ticket that was decided during its lookups', async () => {
    expect((await run([...asked(1, 2, 3, 4), granted(1)], 4)).requests).toEqual([[2], [3], [4]]);
  });

  it('does not post a ticket that has ended between two scans', async () => {
    const { requests } = await run(asked(1, 2, 3), 3, { statuses: [429], meanwhile: [[new Set([3])]] });
    expect(requests).toEqual([[1], [3]]);
  });
});

describe('a failed request to a webhook', () => {
  it('delays all tickets after 429, twice as long each time, until a request succeeds', async () => {
    const { steps } = await run(asked(1, 2), 1, { statuses: [429, 429, 429, 204, 429] });
    expect(steps).toEqual([[1], 5000, [2], 10_000, [1], 20_000, [2], [1], 5000, [1]]);
  });

  it.each([
    ['ntfy', 429, 5000, 600_000],
    ['ntfy', 503, 5000, 60_000],
    ['json', 503, 500, 60_000],
  ] as const)('delays %s after status %d by %d to %d ms', async (format, status, firstMs, longestMs) => {
    const { steps } = await run(asked(1), 1, { format, statuses: Array<number>(10).fill(status) });
    const delays = steps.filter((_, at) => Array.isArray(steps[at - 1]));
    expect([delays[0], delays[9]]).toEqual([firstMs, longestMs]);
  });

  it('is followed by one message about the tickets that wait by then', async () => {
    const meanwhile = [[], asked(2, 3), [granted(1)]];
    expect((await run(asked(1), 3, { format: 'ntfy', statuses: [429], meanwhile })).requests).toEqual([[1], [2, 3]]);
  });

  it('waits for Retry-After, and signs each attempt under the same message id', async () => {
    const { steps, posts } = await run(asked(1), 1, { statuses: [429], headers: { 'retry-after': '2' } });
    expect(steps).toEqual([[1], 2000, [1]]);
    for (const { headers, body } of posts) {
      const timestamp = Number(headers['webhook-timestamp']);
      const signature = createHmac('sha256', KEY).update(`swarm-1.${timestamp}.${body}`).digest('base64');
      expect(headers).toMatchObject({ 'webhook-id': 'swarm-1', 'webhook-signature': `v1,${signature}` });
      expect(Math.abs(timestamp - Date.now() / 1000)).toBeLessThan(300);
    }
  });

  it.each([
    ['9'.repeat(400), 3_600_000],
    ['0', 5000],
    ['soon', 5000],
  ])('limits the effect of Retry-After (case %#)', async (value, delayMs) => {
    const { events } = await run(asked(1), 1, { statuses: [429], headers: { 'retry-after': value } });
    expect(events[1]?.[0]).toEqual({ event: 'delayed', delay_ms: delayMs, reason: 'status 429' });
  });

  it('is retried for a JSON receiver, without following a redirect or printing the URL', async () => {
    const { posts, events } = await run(asked(1), 1, { statuses: [RESET, 307, 403] });
    expect(posts.map(({ url }) => url)).toEqual(Array(4).fill('/secret?token=secret'));
    expect(events[0]?.[0]).toEqual({ event: 'not_posted', ticket: 1, reason: 'ECONNRESET' });
    expect(JSON.stringify(events)).not.toMatch(/secret|127\.0/);
  });

  it('times out if the receiver does not respond', async () => {
    const { events } = await run(asked(1), 1, { statuses: [SILENCE], bounds: { answerMs: 200 } });
    expect(events[0]?.[0]).toEqual({ event: 'not_posted', ticket: 1, reason: 'no answer' });
  });

  it('does not lengthen the delay if the receiver rejects single messages', async () => {
    expect((await run(asked(1, 2, 3), 3, { statuses: [400, 413] })).steps).toEqual([[1], 500, [2], 500, [3]]);
  });

  it('posts a rejected ticket again after the next scan', async () => {
    expect((await run(asked(1), 1, { statuses: [400], bounds: { roundMs: 10 } })).requests).toEqual([[1], [1]]);
  });

  it('sends no further request to a dead webhook, and fails without its URL', async () => {
    for (const [format, status, code] of [
      ['json', 404, 'WEBHOOK_GONE'],
      ['json', 410, 'WEBHOOK_GONE'],
      ['slack', 404, 'WEBHOOK_GONE'],
      ['slack', 302, 'WEBHOOK_REFUSED'],
      ['slack', 403, 'WEBHOOK_REFUSED'],
      ['ntfy', 401, 'WEBHOOK_REFUSED'],
    ] as const) {
      const { requests, failure } = await run(asked(1, 2), 2, { format, statuses: [status] });
      expect(failure).toMatchObject({ exitCode: 1, code });
      expect(String(failure)).toContain(`responded with ${status}`);
      expect(String(failure)).not.toMatch(/secret|127\.0/);
      expect(requests).toHaveLength(1);
    }
  });
});
