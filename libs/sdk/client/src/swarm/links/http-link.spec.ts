import { createServer, type Server } from 'node:http';
import { type AddressInfo } from 'node:net';
import { HttpLink } from './http-link';
import { quickFetch } from './quick-fetch';

type Behaviour = 'answers' | 'hangs' | 'breaks off' | 'dies' | 'is not ready' | 'refuses' | 'redirects' | 'upgrades';

describe.each([
  ['fetch', undefined],
  ['its own connection pool', quickFetch()],
])("the client's HTTP transport using %s", (_, fetchText) => {
  const servers: Server[] = [];
  const asked: string[] = [];
  const paths: string[] = [];
  afterEach(() => {
    asked.length = paths.length = 0;
    for (const server of servers.splice(0)) {
      server.closeAllConnections();
      server.close();
    }
  });

  async function member(behaviour: Behaviour): Promise<string> {
    const server = createServer((request, response) => {
      asked.push(behaviour);
      paths.push(request.url ?? '');
      const refuse = (status: number, code: string) =>
        response.writeHead(status).end(JSON.stringify({ error: { code, message: code } }));
      if (behaviour === 'answers') response.end('{"fine":true}');
      if (behaviour === 'breaks off')
        response.writeHead(200, { 'content-length': 9 }).write('{"fi', () => request.destroy());
      if (behaviour === 'redirects')
        response.writeHead(request.url === '/moved' ? 200 : 308, { location: '/moved' }).end('{"fine":true}');
      if (behaviour === 'upgrades') response.writeHead(101, { connection: 'upgrade', upgrade: 'other' }).end();
      if (behaviour === 'dies') request.destroy();
      if (behaviour === 'is not ready') refuse(503, 'NO_QUORUM');
      if (behaviour === 'refuses') refuse(400, 'INVALID_FIELD');
    });
    servers.push(server);
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    return `http://127.0.0.1:${String((server.address() as AddressInfo).port)}`;
  }
  const link = async (...behaviours: Behaviour[]): Promise<HttpLink> =>
    new HttpLink(await Promise.all(behaviours.map(member)), jest.fn(), undefined, fetchText);
  const options = { timeoutMs: 20_000 };

  it.each<Behaviour>(['breaks off', 'dies', 'is not ready', 'upgrades'])(
    'switches to the next member if the first one %s instead of completing its response',
    async (behaviour) => {
      const members = await link(behaviour, 'answers');
      expect(await members.ask('health', {}, options)).toEqual({ fine: true });
      expect(await members.ask('health', {}, options)).toEqual({ fine: true });
      expect(asked).toEqual([behaviour, 'answers', 'answers']);
    },
  );

  it('trims a trailing newline from the token, and rejects inner white space without printing the token', () => {
    const shown: (readonly string[])[] = [];
    const linkWith = (token: string): HttpLink =>
      new HttpLink(
        ['http://127.0.0.1:1'],
        (_, protocols) => {
          shown.push(protocols);
          throw new Error('no socket is needed');
        },
        token,
      );
    expect(() => linkWith('secret\n').open('me', {})).toThrow('no socket is needed');
    expect(shown).toEqual([['concordat.v1', 'concordat.bearer.secret']]);
    expect(() => linkWith('top\nhidden')).toThrow(/^(?!.*(top|hidden)).*white space/);
  });

  it('does not follow redirects', async () => {
    const members = await link('redirects', 'answers');
    await expect(members.ask('propose', { value: 1 }, options)).rejects.toThrow('this client does not follow');
    expect(await (await link('redirects', 'answers')).ask('health', {}, options)).toEqual({ fine: true });
    expect(paths).not.toContain('/moved');
  });

  it.each([Number.NaN, Infinity, -1])('rejects a timeout of %d without sending a request', async (timeoutMs) => {
    await expect((await link('answers')).ask('propose', { value: 1 }, { timeoutMs })).rejects.toThrow('timeoutMs must');
    expect(asked).toEqual([]);
  });

  it('switches to the next member after a timeout', async () => {
    const members = await link('hangs', 'answers');
    await expect(members.ask('health', {}, { timeoutMs: 300 })).rejects.toThrow(/did not respond within \d+ ms/);
    expect(await members.ask('health', {}, options)).toEqual({ fine: true });
  });

  it.each<[Behaviour, readonly Behaviour[]]>([
    ['dies', ['dies']],
    ['breaks off', ['breaks off']],
    ['is not ready', ['is not ready', 'answers']],
    ['refuses', ['refuses']],
  ])(
    'resends a proposal to the next member only if the first responds that it is not ready (case: the first member %s)',
    async (behaviour, heard) => {
      const members = await link(behaviour, 'answers');
      await members.ask('propose', { value: 1 }, options).catch(() => undefined);
      expect(asked).toEqual(heard);
    },
  );

  it('rejects an empty id in the URL path without sending a request', async () => {
    await expect((await link('answers')).ask('consensus', { proposal_id: '' }, options)).rejects.toMatchObject({
      name: 'RefusedRequest',
      code: 'INVALID_FIELD',
    });
    expect(asked).toEqual([]);
  });

  it('retries only idempotent requests after a lost connection', async () => {
    await expect((await link('dies', 'answers')).ask('reputation.update', {}, options)).rejects.toMatchObject({
      code: 'UNKNOWN_OUTCOME',
    });
    expect(await (await link('dies', 'answers')).ask('submit', { envelope: Uint8Array.of(1) }, options)).toEqual({
      fine: true,
    });
    expect(asked).toEqual(['dies', 'dies', 'answers']);
  });

  it('builds correct URLs from an address with a trailing slash or a path prefix', async () => {
    const address = await member('answers');
    for (const [given, path] of [
      [`${address}/`, '/api/v1/health'],
      [`${address.replace('http://', '')}/swarm/`, '/swarm/api/v1/health'],
    ] as const) {
      const opened: string[] = [];
      const open = (url: string): never => {
        opened.push(url);
        throw new Error('no socket is needed');
      };
      const members = new HttpLink([given], open);
      expect(await members.ask('health', {}, options)).toEqual({ fine: true });
      expect(paths.at(-1)).toBe(path);
      expect(() => members.open('a', {})).toThrow('no socket');
      expect(opened).toEqual([address.replace('http', 'ws') + path.replace('api/v1/health', 'ws/a')]);
    }
  });

  it('sends a proposal to the next member if the first refuses the connection', async () => {
    const gone = await member('answers');
    servers.pop()?.close();
    const members = new HttpLink([gone, await member('answers')], jest.fn(), undefined, fetchText);
    expect(await members.ask('propose', { value: 1 }, options)).toEqual({ fine: true });
  });
});
