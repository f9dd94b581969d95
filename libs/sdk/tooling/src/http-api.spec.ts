import { createServer, type RequestListener, type Server } from 'node:http';
import { type AddressInfo } from 'node:net';
import { EXIT } from './errors';
import { HttpApi } from './http-api';

let server: Server;
let paths: unknown[];

async function apiOf(listener: RequestListener): Promise<HttpApi> {
  paths = [];
  server = createServer(listener).on('request', ({ url }) => paths.push(url));
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return new HttpApi(`http://127.0.0.1:${(server.address() as AddressInfo).port}`, 'secret');
}
afterEach(() => {
  jest.useRealTimers();
  server.closeAllConnections();
  server.close();
});

const refusing =
  (status: number, code: string): RequestListener =>
  (_, response) =>
    response.writeHead(status).end(JSON.stringify({ error: { code, message: code } }));

describe('the HTTP client of the command-line tools', () => {
  it.each<[string, RequestListener]>([
    ['hangs up', (request) => request.destroy()],
    ['does not answer', () => jest.advanceTimersByTime(300)],
    ['stops', refusing(503, 'STOPPING')],
    ['is a proxy that fails', (_, response) => response.writeHead(502).end('Bad Gateway')],
    ['returns an unexpected body', (_, response) => response.end('{}')],
  ])('fails a write with UNKNOWN_OUTCOME when the server %s', async (_, listener) => {
    const api = await apiOf(listener);
    jest.useFakeTimers({ doNotFake: ['nextTick', 'setImmediate', 'queueMicrotask'] });
    await expect(api.call('propose', { value: 1 }, { timeoutMs: 300 })).rejects.toMatchObject({
      exitCode: EXIT.unreachable,
      code: 'UNKNOWN_OUTCOME',
    });
  });

  it("passes on a member's error code", async () => {
    const api = await apiOf(refusing(401, 'UNAUTHENTICATED'));
    await expect(api.call('propose', { value: 1 })).rejects.toMatchObject({ code: 'UNAUTHENTICATED' });
  });

  it.each(['Not Found', '{"error":null}', '{"error":{"code":"GONE"}}', '{"error":{"code":7,"message":"gone"}}'])(
    "reports only the HTTP status if an error response is not in the API's error format (body: %s)",
    async (body) => {
      const api = await apiOf((_, response) => response.writeHead(404).end(body));
      await expect(api.call('get_health')).rejects.toMatchObject({
        exitCode: EXIT.no,
        code: 'HTTP_404',
        message: `${api.server}: responded with HTTP 404`,
      });
    },
  );

  it('does not follow redirects', async () => {
    const api = await apiOf((_, response) => response.writeHead(307, { location: '/moved' }).end());
    await expect(api.call('get_health')).rejects.toThrow('this client does not follow');
    expect(paths).toEqual(['/api/v1/health']);
  });

  it('stops reading a response that is too large', async () => {
    const api = await apiOf((_, response) => response.writeHead(200, { 'content-length': 1e12 }).write('{'));
    await expect(api.call('get_health')).rejects.toThrow('exceeds the limit of 67108864 bytes');
  });
});
