import 'reflect-metadata';
import { once } from 'node:events';
import { connect, type AddressInfo } from 'node:net';
import { Controller, Get, Module } from '@nestjs/common';
import { HttpAdapterHost } from '@nestjs/core';
import { type FastifyAdapter, type NestFastifyApplication } from '@nestjs/platform-fastify';
import { createTestApp } from './testing/test-app';
import { OpenRequests, settledWithin } from './open-requests';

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
      readBody: () => ({ ok: false, reason: 'not asked for' }),
      bodyBytesMax: 1_000,
      logger: { error: () => undefined },
      onFatal: () => undefined,
    });
    requests = new OpenRequests(app.get<HttpAdapterHost<FastifyAdapter>>(HttpAdapterHost).httpAdapter);
    await app.listen(0, '127.0.0.1');
  });
  afterEach(() => app.close());

  const ask = async (): Promise<Promise<Response>[]> => {
    const response = fetch(`${await app.getUrl()}/slow`);
    expect(await settledWithin(() => answers.length > 0, 5_000)).toBe(true);
    return [response];
  };

  it('waits for in-flight requests, and responds with Connection: close', async () => {
    const [response] = await ask();
    let hasEnded = false;
    const ending = requests.end(10_000).then(() => (hasEnded = true));
    expect(hasEnded).toBe(false);
    answers[0]?.();
    expect((await response)?.headers.get('connection')).toBe('close');
    expect(await (await response)?.json()).toEqual({ late: true });
    await ending;
  });

  it('responds to a request that was sent but not yet read', async () => {
    const { port } = app.getHttpServer().address() as AddressInfo;
    const socket = connect(port, '127.0.0.1');
    const exchange = async (): Promise<string> => {
      socket.write('GET /nothing HTTP/1.1\r\nhost: 127.0.0.1\r\n\r\n');
      const [answer] = (await once(socket, 'data')) as [Buffer];
      return answer.toString();
    };
    await exchange();
    const fromMs = performance.now();
    expect(await settledWithin(() => performance.now() - fromMs > 200, 5_000)).toBe(true);
    // This request arrives just as the server, which is shutting down, has concluded that no more requests will arrive.
    // The request must still get a response.
    const last = exchange();
    await requests.end(1_000);
    expect(await last).toMatch(/^HTTP\/1.1 404[^]*connection: close/);
  });

  it('serves a follow-up request from a client that just got a slow response', async () => {
    const [response] = await ask();
    const fromMs = performance.now();
    expect(await settledWithin(() => performance.now() - fromMs > 200, 5_000)).toBe(true);
    // The clock stands still, so that the client is back within the quiet period however busy the machine is.
    const clock = jest.spyOn(performance, 'now').mockReturnValue(performance.now());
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
    expect(await settledWithin(() => answers.length > 0, 5_000)).toBe(true);
    gone.abort();
    await failed;
    const startMs = performance.now();
    await requests.end(10_000);
    expect(performance.now() - startMs).toBeLessThan(5_000);
  });
});
