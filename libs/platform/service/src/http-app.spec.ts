import 'reflect-metadata';
import { type AddressInfo, connect, Socket } from 'node:net';
import { Controller, Get, Module, Post } from '@nestjs/common';
import { type NestFastifyApplication } from '@nestjs/platform-fastify';
import { type Access, byMethod } from './access/caller-check';
import { type AccessPolicy, OPEN_ACCESS } from './access/access-policy';
import { listenForApprovers } from './access/approver-port';
import { OriginCheck } from './access/origin-check';
import { webSocketCaller } from './access/web-socket-caller';
import { createTestApp } from './testing/test-app';

// The bundles do not contain Fastify's schema compilers, so an application must work without them.
jest.mock('@fastify/ajv-compiler', () => undefined);
jest.mock('@fastify/fast-json-stringify-compiler', () => undefined);

@Controller()
class Room {
  @Get('read')
  read(): object {
    return { read: true };
  }

  @Post('do')
  do(): object {
    return { done: true };
  }

  @Get('break')
  break(): never {
    throw new TypeError('the secret reason');
  }
}
@Module({})
class House {}

afterEach(() => jest.restoreAllMocks());

describe('an HTTP application', () => {
  const apps: NestFastifyApplication[] = [];
  const logged: unknown[] = [];
  afterEach(async () => {
    await Promise.all(apps.splice(0).map((app) => app.close()));
    logged.length = 0;
  });

  async function open(accessPolicy: Partial<AccessPolicy> = {}) {
    const app = await createTestApp({
      module: { module: House, controllers: [Room] },
      bodyBytesMax: 1_000,
      accessPolicy: { ...OPEN_ACCESS, ...accessPolicy },
      stateHeaders: () => ({ 'X-Node-State': 'fine' }),
      logger: { error: (fields) => logged.push(fields) },
      onFatal: () => undefined,
    });
    apps.push(app);
    await app.init();
    await app.getHttpAdapter().getInstance().ready();
    return app;
  }
  const codeOf = (response: { json<T>(): T }) => response.json<{ error?: { code: string } }>().error?.code;

  it("serves only public routes on the approvers' port", async () => {
    const policy = {
      permissionOf: (method: string) =>
        ({ role: 'anybody', ...(method === 'GET' && { anyOrigin: true as const }) }) as const,
    };
    const first = await open();
    await first.listen(0, '127.0.0.1');
    const { port: approverPort } = first.getHttpServer().address() as AddressInfo;
    const app = await open({ ...policy, approverPort });
    await app.listen(0, '127.0.0.1');
    await first.close();
    await listenForApprovers(app.getHttpServer(), approverPort, '127.0.0.1');
    const statusesAt = async (url: string) => [
      (await fetch(`${url}/read`)).status,
      (await fetch(`${url}/do`, { method: 'POST' })).status,
    ];
    expect(await statusesAt(await app.getUrl())).toEqual([200, 201]);
    expect(await statusesAt(`http://127.0.0.1:${approverPort}`)).toEqual([200, 404]);
  });

  it("refuses a WebSocket on the approvers' port, and on a socket that has lost its port", async () => {
    const callerAt = (localPort?: number) =>
      webSocketCaller(
        { ...OPEN_ACCESS, approverPort: 2 },
        { role: 'reader' },
        { headers: {}, socket: Object.defineProperty(new Socket(), 'localPort', { value: localPort }) },
      );
    await expect(callerAt(1)).resolves.toHaveProperty('role');
    for (const port of [2, undefined]) await expect(callerAt(port)).rejects.toThrow("only the approvers' page");
  });

  it.each([
    ['a successful request', 'GET', '/read', 200],
    ['an unknown route', 'GET', '/nowhere', 404],
    ['an internal error', 'GET', '/break', 500],
    ['an unsupported content type', 'POST', '/do', 415],
    ['a body that is too large', 'POST', '/do?large', 413],
    ['a path that is badly escaped', 'GET', '/%zz', 400],
  ] as const)('sets the response headers x-request-id and x-node-state for %s', async (_, method, url, status) => {
    const app = await open();
    const payload = method === 'GET' ? undefined : 'x'.repeat(url.endsWith('large') ? 1_001 : 1);
    const type = url.endsWith('large') ? 'application/json' : 'text/plain';
    const ask = (id: string) =>
      app.inject({ method, url, headers: { 'x-request-id': id, 'content-type': type }, ...(payload && { payload }) });
    const named = await ask('my.request-1');
    expect([named.statusCode, named.headers['x-request-id'], named.headers['x-node-state']]).toEqual([
      status,
      'my.request-1',
      'fine',
    ]);
    for (const bad of ['', 'a b', 'x'.repeat(129), 'ü'])
      expect((await ask(bad)).headers['x-request-id']).toMatch(/^[0-9a-f-]{36}$/);
  });

  it.each([
    ['nonsense\r\n\r\n', 400, 'MALFORMED_HTTP'],
    [`GET /read HTTP/1.1\r\nhost: x\r\nlong: ${'x'.repeat(100_000)}\r\n\r\n`, 431, 'HEADERS_TOO_LARGE'],
  ])('returns a JSON error for an unparsable HTTP request (case %#)', async (bytes, status, code) => {
    const app = await open();
    await app.listen(0, '127.0.0.1');
    const socket = connect((app.getHttpServer().address() as AddressInfo).port, '127.0.0.1');
    socket.on('error', () => undefined).write(bytes);
    let answer = '';
    for await (const chunk of socket.setEncoding('utf8')) answer += chunk as string;
    expect(answer).toMatch(new RegExp(`^HTTP/1.1 ${String(status)} `));
    expect(answer).toMatch(/X-Request-ID: [0-9a-f-]{36}\r\nX-Node-State: fine\r\n/);
    expect(JSON.parse(answer.split('\r\n\r\n')[1] ?? '')).toMatchObject({ error: { code } });
  });

  it.each([
    [1_000, 'NOT_FOUND'],
    [1_001, 'PAYLOAD_TOO_LARGE'],
  ])('enforces the request body size limit even on an unknown route (%i bytes: %s)', async (bytes, code) => {
    const app = await open();
    const headers = { 'content-type': 'application/json' };
    const response = await app.inject({ method: 'POST', url: '/nowhere', headers, payload: '{}'.padEnd(bytes) });
    expect(codeOf(response)).toBe(code);
  });

  it('logs an internal error with the request id, and hides the cause from the client', async () => {
    const app = await open();
    const response = await app.inject({ method: 'GET', url: '/break', headers: { 'x-request-id': 'r1' } });
    expect(response.body).not.toContain('secret');
    expect(logged).toEqual([{ err: expect.any(TypeError) as unknown, request_id: 'r1' }]);
  });

  it('rate-limits clients by token name, or by IP address if they have no token', async () => {
    const access: Access = {
      who: (authorization) => ({ name: authorization?.replace('Bearer ', '') ?? '', role: 'reader' }),
    };
    const app = await open({ access, requestsPerSecond: 2 });
    const ask = (remoteAddress: string, name?: string, url = '/read') =>
      app.inject({ url, remoteAddress, headers: name === undefined ? {} : { authorization: `Bearer ${name}` } });
    // Stop the clock, so that all requests fall into one period of the rate limit.
    jest.spyOn(performance, 'now').mockReturnValue(performance.now());
    const crowd = await Promise.all(Array.from({ length: 5 }, () => ask('10.0.0.1')));
    expect(crowd.map(({ statusCode }) => statusCode).sort()).toEqual([200, 200, 429, 429, 429]);
    const refused = await ask('10.0.0.1', undefined, '/nowhere');
    expect([refused.statusCode, codeOf(refused), refused.headers['retry-after']]).toEqual([429, 'RATE_LIMITED', '1']);
    expect((await ask('10.0.0.2')).statusCode).toBe(200);
    const named = await Promise.all(['10.0.0.3', '10.0.0.4', '10.0.0.5'].map((address) => ask(address, 'web')));
    expect(named.map(({ statusCode }) => statusCode).sort()).toEqual([200, 200, 429]);
    expect((await ask('10.0.0.3')).statusCode).toBe(200);
  });

  describe('Host and Origin checks', () => {
    const accessPolicy = {
      originCheck: new OriginCheck('127.0.0.1', ['https://board.example']),
      permissionOf: byMethod,
    };

    it.each([
      ['localhost:8002', 200],
      ['127.0.0.1:8002', 200],
      ['[::1]:8002', 200],
      ['LOCALHOST', 200],
      ['board.example', 200],
      ['evil.example:8002', 403],
      ['localhost.evil.example', 403],
      ['127.0.0.1.evil.example', 403],
    ])(
      'accept only local or configured Host headers when the server listens on loopback (Host %s: status %i)',
      async (host, status) => {
        const response = await (await open(accessPolicy)).inject({ url: '/read', headers: { host } });
        expect(response.statusCode).toBe(status);
      },
    );

    it.each([
      ['node-0:8002', 200],
      ['Node-0', 200],
      ['localhost:8002', 200],
      ['192.168.1.7:8002', 200],
      ['[fd00::7]:8002', 200],
      ['evil.example:8002', 403],
      ['192.168.1.7.evil.example', 403],
    ])(
      'accept only IP addresses, localhost or configured names as Host when the server listens on all interfaces (%s: status %i)',
      async (host, status) => {
        const app = await open({ originCheck: new OriginCheck('0.0.0.0', [], ['node-0']) });
        const response = await app.inject({ url: '/read', headers: { host, origin: `http://${host}` } });
        expect(response.statusCode).toBe(status);
      },
    );

    it.each([
      ['http://localhost:8002', 200],
      ['https://board.example', 200],
      ['https://evil.example', 403],
      ['http://localhost:3000', 403],
      ['null', 403],
    ])(
      "reject a POST whose origin is neither the server's own nor a configured one (origin %s: %i)",
      async (origin, status) => {
        const app = await open(accessPolicy);
        const headers = { host: 'localhost:8002', origin };
        const response = await app.inject({ method: 'POST', url: '/do', headers, payload: {} });
        expect(response.statusCode).toBe(status === 200 ? 201 : status);
      },
    );

    it('sends CORS headers only to configured origins', async () => {
      const app = await open(accessPolicy);
      const ask = async (method: 'GET' | 'OPTIONS', origin: string) => {
        const headers = { host: 'localhost', origin, 'access-control-request-method': 'POST' };
        return (await app.inject({ method, url: '/do', headers })).headers['access-control-allow-origin'];
      };
      expect(await ask('OPTIONS', 'https://board.example')).toBe('https://board.example');
      expect(await ask('GET', 'https://board.example')).toBe('https://board.example');
      expect(await ask('OPTIONS', 'https://evil.example')).toBeUndefined();
      const closed = await open();
      const { headers } = await closed.inject({ url: '/read', headers: { origin: 'https://board.example' } });
      expect(Object.keys(headers).filter((name) => name.startsWith('access-control'))).toEqual([]);
    });
  });
});
