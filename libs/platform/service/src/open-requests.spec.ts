import 'reflect-metadata';
import { once } from 'node:events';
import { type Server } from 'node:http';
import { connect, type AddressInfo, type Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { Controller, Get, Module } from '@nestjs/common';
import { HttpAdapterHost } from '@nestjs/core';
import { type FastifyAdapter, type NestFastifyApplication } from '@nestjs/platform-fastify';
import { until } from '@concordat/until';
import { createTestApp } from './testing/test-app';
import { OpenRequests } from './open-requests';

/** Longer than the test's timeout, so that a drain that waits for its deadline fails the test. */
const NEVER_MS = 600_000;
const REQUEST = 'GET /nothing HTTP/1.1\r\nhost: 127.0.0.1\r\n\r\n';

const answers: (() => void)[] = [];

@Controller()
class Slow {
  @Get('slow')
  slow(): Promise<object> {
    return new Promise((resolve) => answers.push(() => resolve({ late: true })));
  }
}
@Module({})
class House {}

describe('graceful HTTP shutdown', () => {
  let app: NestFastifyApplication;
  let requests: OpenRequests;
  beforeEach(async () => {
    answers.length = 0;
    app = await createTestApp({
      module: { module: House, controllers: [Slow] },
      bodyBytesMax: 1_000,
      logger: { error: () => undefined },
      onFatal: () => undefined,
    });
    requests = new OpenRequests(app.get<HttpAdapterHost<FastifyAdapter>>(HttpAdapterHost).httpAdapter);
    await app.listen(0, '127.0.0.1');
  });
  afterEach(() => {
    jest.restoreAllMocks();
    return app.close();
  });

  const ask = async (): Promise<Promise<Response>[]> => {
    const response = fetch(`${await app.getUrl()}/slow`);
    await until('the request arrives', () => answers.length > 0);
    return [response];
  };

  it('waits for in-flight requests, and responds with Connection: close', async () => {
    const [response] = await ask();
    let hasEnded = false;
    const ending = requests.end(NEVER_MS).then(() => (hasEnded = true));
    expect(hasEnded).toBe(false);
    answers[0]?.();
    expect((await response)?.headers.get('connection')).toBe('close');
    expect(await (await response)?.json()).toEqual({ late: true });
    await ending;
  });

  /** Stops the monotonic clock. The returned function advances it, and lets polling loops read the new time. */
  function stopClock(): (ms: number) => Promise<void> {
    const clock = jest.spyOn(performance, 'now').mockReturnValue(performance.now());
    return async (ms) => {
      clock.mockReturnValue(performance.now() + ms).mockClear();
      await until('the clock is read', () => clock.mock.calls.length >= 20);
    };
  }

  async function openConnection(isUsed: boolean): Promise<Socket> {
    const server: Server = app.getHttpServer();
    server.keepAliveTimeout = NEVER_MS;
    const socket = connect((server.address() as AddressInfo).port, '127.0.0.1');
    await once(server, 'connection');
    if (isUsed) {
      socket.write(REQUEST);
      await once(socket, 'data');
    }
    return socket;
  }

  it.each([
    { when: 'before its first request', isUsed: false, sent: 0, idleMs: 0 },
    { when: 'between two requests', isUsed: true, sent: 0, idleMs: 0 },
    { when: 'on a connection that was idle for a minute', isUsed: true, sent: 0, idleMs: 60_000 },
    { when: 'in the headers of a request', isUsed: true, sent: 10, idleMs: 0 },
  ])('responds to a client that pauses $when', async ({ isUsed, sent, idleMs }) => {
    const advance = stopClock();
    const socket = await openConnection(isUsed);
    const response = text(socket);
    socket.write(REQUEST.slice(0, sent));
    await advance(idleMs);
    const stopped = requests.end(NEVER_MS).then(() => app.close());
    await advance(1_000);
    await advance(1_000);
    socket.write(REQUEST.slice(sent));
    expect(await response).toMatch(/^HTTP\/1.1 404[^]*connection: close/);
    await stopped;
  });

  it('waits at most five seconds for an open connection on which the client has stopped sending', async () => {
    const advance = stopClock();
    await openConnection(true);
    const ended = requests.end(NEVER_MS);
    await advance(1_000);
    await until('the listener is closed', () => !app.getHttpServer().listening);
    await advance(5_001);
    await expect(ended).resolves.toBeUndefined();
  });

  it('waits longer than five seconds for a response that is still in progress', async () => {
    const advance = stopClock();
    const [response] = await ask();
    const stopped = requests.end(NEVER_MS).then(() => app.close());
    await advance(1_000);
    await advance(60_000);
    answers[0]?.();
    expect(await (await response)?.json()).toEqual({ late: true });
    await stopped;
  });

  it('closes a connection that was upgraded to a WebSocket', async () => {
    // Like a connection in its TLS handshake, an upgraded connection is missing from the HTTP server's list.
    const socket = await openConnection(false);
    socket.write('GET / HTTP/1.1\r\nhost: 127.0.0.1\r\nconnection: upgrade\r\nupgrade: websocket\r\n\r\n');
    await once(app.getHttpServer(), 'upgrade');
    await requests.end(0);
    await app.close();
    expect(await text(socket)).toBe('');
  });

  it('still answers a request that a client sends right after receiving a slow response during the shutdown', async () => {
    const [response] = await ask();
    // The clock stands still, so that the client is back within the quiet period however busy the machine is.
    const clock = jest.spyOn(performance, 'now').mockReturnValue(performance.now() + 200);
    requests.beginEnd();
    answers[0]?.();
    await (await response)?.json();
    const ended = requests.end(1_000);
    const again = await fetch(`${await app.getUrl()}/nothing`).finally(() => clock.mockRestore());
    expect([again.status, again.headers.get('connection')]).toEqual([404, 'close']);
    await ended;
  });

  it('stops waiting for in-flight requests at the timeout', async () => {
    const [response] = await ask();
    await requests.end(20);
    const failed = expect(response).rejects.toThrow();
    await app.close();
    await failed;
  });

  it('does not wait for a request that the client aborted', async () => {
    const gone = new AbortController();
    const response = fetch(`${await app.getUrl()}/slow`, { signal: gone.signal });
    const failed = expect(response).rejects.toThrow();
    await until('the request arrives', () => answers.length > 0);
    gone.abort();
    await failed;
    await expect(requests.end(NEVER_MS)).resolves.toBeUndefined();
  });
});
