import { createHmac, createSecretKey } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type IncomingHttpHeaders } from 'node:http';
import { type AddressInfo } from 'node:net';
import { setImmediate } from 'node:timers/promises';
import { type Ticket } from '@concordat/client';
import { ticketOf } from '@concordat/tooling/testing';
import { until } from '@concordat/until';
import { Webhook, webhookAddress, type WebhookParts } from './webhook';
import { WEBHOOK_FORMATS } from './webhook-formats';

const KEY = createSecretKey(Buffer.alloc(32, 7));

interface Post {
  readonly text: string;
  readonly atMs: number;
  readonly url: string | undefined;
  readonly headers: IncomingHttpHeaders;
  readonly body: { readonly ticket: Ticket };
}

const jsonOf: WebhookParts['messageOf'] = (ticket) => {
  const links = [{ link: `https://page.test/#ticket=${ticket.id}`, approvers: ticket.waiting_for, passkeys: [] }];
  return Promise.resolve(
    WEBHOOK_FORMATS.json({ swarmId: 'swarm', ticket, links, requesterName: undefined, policy: {} }, false),
  );
};

const ends: (() => Promise<unknown>)[] = [];
afterEach(() => Promise.all(ends.splice(0).map((end) => end())));

/**
 * Runs the webhook against a test HTTP server. The server responds with each of `statuses` in turn, and then with 204.
 * Status 0 means that the server does not respond, and 1 that it closes the connection. Every poll for tickets returns
 * the same `tickets`.
 */
async function served(
  tickets: readonly Ticket[],
  statuses: number[],
  bounds: ConstructorParameters<typeof Webhook>[1] = {},
  headers = {},
  messageOf = jsonOf,
) {
  const [posts, events]: [Post[], unknown[][]] = [[], []];
  const server = createServer((request, answer) => {
    let text = '';
    request.setEncoding('utf8').on('data', (chunk: string) => (text += chunk));
    request.on('end', () => {
      posts.push({
        text,
        atMs: performance.now(),
        url: request.url,
        headers: request.headers,
        body: JSON.parse(text) as Post['body'],
      });
      const status = statuses.shift() ?? 204;
      if (status === 1) request.socket.destroy();
      else if (status > 0) answer.writeHead(status, { location: '/elsewhere', ...headers }).end();
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  const seen = { rounds: 0 };
  async function* follow(signal: AbortSignal): AsyncGenerator<Ticket> {
    seen.rounds++;
    yield* tickets;
    if (!signal.aborted) await once(signal, 'abort');
  }
  const parts = {
    messageOf,
    isDue: ({ state }: Ticket) => state === 'asked',
    address: { signingKey: KEY, ...webhookAddress(`http://user:secret%201@127.0.0.1:${port}/secret?token=secret`) },
    output: { event: (...said: unknown[]) => void events.push(said) },
  };
  const over = new AbortController();
  const serving = new Webhook({ ...parts, swarmId: 'swarm', follow }, { retryMs: 1, ...bounds }).serve(over.signal);
  ends.push(async () => {
    over.abort();
    await serving.catch((thrown: unknown) => expect(thrown).toHaveProperty('code', 'WEBHOOK_GONE'));
    server.closeAllConnections();
    await once(server.close(), 'close');
  });
  const told = (count: number) => until(`${count} events`, () => events.length >= count);
  return { posts, events, seen, serving, told, ids: () => posts.map(({ body }) => body.ticket.id) };
}

const [one, two, three] = [1, 2, 3].map((id) => ticketOf({ id })) as [Ticket, Ticket, Ticket];

describe('webhook delivery of tickets', () => {
  it('posts each pending ticket once, with the credentials in the URL as Basic auth', async () => {
    const hook = await served([one, two, one, ticketOf({ id: 2, state: 'revoked' }), three], []);
    await hook.told(2);
    expect(hook.ids()).toEqual([1, 3]);
    expect(hook.posts[0]).toMatchObject({
      url: '/secret?token=secret',
      headers: { authorization: `Basic ${btoa('user:secret 1')}`, 'idempotency-key': 'swarm-1' },
      body: {
        event: 'vote_awaited',
        swarm_id: 'swarm',
        text: 'Ticket 1 (deploy) waits for a vote. https://page.test/#ticket=1',
        link: 'https://page.test/#ticket=1',
        ticket: one,
      },
    });
  });

  it('retries after a server error or a redirect, and does not follow the redirect', async () => {
    const hook = await served([one], [500, 307]);
    await hook.told(1);
    expect(hook.posts.map(({ url }) => url)).toEqual(Array(3).fill('/secret?token=secret'));
    expect(hook.events).toMatchObject([[{ event: 'posted', ticket: 1 }, expect.any(String)]]);
  });

  it('waits for Retry-After, and signs each attempt under the same message id', async () => {
    const hook = await served([{ ...one, purpose: 'café' }], [429], {}, { 'retry-after': '1' });
    await hook.told(2);
    expect(hook.posts[1]!.atMs - hook.posts[0]!.atMs).toBeGreaterThan(900);
    for (const { headers, text } of hook.posts) {
      const timestamp = Number(headers['webhook-timestamp']);
      const signature = createHmac('sha256', KEY).update(`swarm-1.${timestamp}.${text}`).digest('base64');
      expect(headers).toMatchObject({ 'webhook-id': 'swarm-1', 'webhook-signature': `v1,${signature}` });
      expect(Math.abs(timestamp - Date.now() / 1000)).toBeLessThan(300);
    }
  });

  it('waits for the Retry-After delay received for one ticket before it posts the next ticket', async () => {
    const hook = await served([one, two], [503], { tries: 1, retryAfterMsMax: 300 }, { 'retry-after': '9' });
    await hook.told(3);
    expect(hook.ids()).toEqual([1, 2]);
    expect(hook.posts[1]!.atMs - hook.posts[0]!.atMs).toBeGreaterThan(200);
  });

  it('caps Retry-After at one hour, and can be stopped during the wait', async () => {
    const hook = await served([one], [429], {}, { 'retry-after': '9'.repeat(400) });
    await hook.told(1);
    expect(hook.events[0]?.[0]).toEqual({ event: 'delayed', delay_ms: 3_600_000 });
  });

  it('times out if the endpoint does not respond', async () => {
    const hook = await served([one], [0], { tries: 1, answerMs: 20 });
    await hook.told(1);
    expect(hook.events[0]?.[0]).toEqual({ event: 'not_posted', ticket: 1, reason: 'no answer' });
  });

  it('moves to the next ticket after the retry limit, and retries the failed ticket at the next scan of pending tickets', async () => {
    const hook = await served([one, two], [500, 500], { tries: 2, roundMs: 10 });
    await hook.told(3);
    expect(hook.ids()).toEqual([1, 1, 2, 1]);
  });

  it('posts tickets that did not fit in the delivery queue at later scans of pending tickets', async () => {
    const hook = await served([one, two, three], [], { queueTicketsMax: 1, roundMs: 10 });
    await hook.told(3);
    expect(hook.ids()).toEqual([1, 2, 3]);
    expect(hook.seen.rounds).toBeGreaterThanOrEqual(3);
  });

  it('sends no further request after 410 Gone, and fails', async () => {
    const hook = await served([one, two, three], [204, 410]);
    let failure: unknown;
    hook.serving.catch((thrown: unknown) => (failure = thrown));
    await until('a failure or a third request', () => failure !== undefined || hook.posts.length > 2);
    expect(hook.ids()).toEqual([1, 2]);
    expect(failure).toMatchObject({ exitCode: 1, code: 'WEBHOOK_GONE' });
  });

  it('does not post a ticket that needs no vote', async () => {
    const hook = await served([ticketOf({ id: 1, state: 'granted' }), two], []);
    await hook.told(1);
    expect(hook.ids()).toEqual([2]);
  });

  it('does not post a ticket that was decided during its lookups', async () => {
    const slowly: typeof jsonOf = (...given) => setImmediate().then(() => jsonOf(...given));
    const hook = await served([one, ticketOf({ id: 1, state: 'granted' }), two], [], {}, {}, slowly);
    await hook.told(1);
    expect(hook.ids()).toEqual([2]);
  });

  it('never prints the webhook URL or its credentials', async () => {
    const hook = await served([one, two, three], [1, 403], { tries: 1 });
    await hook.told(3);
    expect(hook.events.map(([event]) => event)).toMatchObject([{ event: 'not_posted' }, { reason: 'status 403' }, {}]);
    expect(JSON.stringify(hook.events)).not.toMatch(/secret|127\.0/);
  });
});

it("a webhook's text warns of a missing cost and an equal action, without quoting the purpose", async () => {
  const { posts, told } = await served(
    [ticketOf({ budget: 'daily', purpose: '@all [equal action: ticket 3, done]' })],
    [],
  );
  await told(1);
  expect(posts[0]?.body).toHaveProperty(
    'text',
    expect.stringMatching(/^[^@]*No cost was declared[^@]*ticket 3, done[^@]*$/),
  );
});
