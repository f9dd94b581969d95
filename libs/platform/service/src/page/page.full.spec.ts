import 'reflect-metadata';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { ApiError } from '@concordat/api';
import { type Digest, type Genesis } from '@concordat/protocol';
import { type NestFastifyApplication } from '@nestjs/platform-fastify';
import { controllersModule, createTestApp } from '../testing/test-app';
import { BARE_GUARD } from '../testing/bare-guard';
import { pageSource } from './page-settings';
import { type PageAsk } from './page-source';

const HTML = '<!doctype html>';
const HERE = 'http://127.0.0.1:8002';
const OTHER = 'http://127.0.0.1:8003';
const genesis = { swarm: 'test', local: true, table: { members: [{ nodeId: 'n0' }, { nodeId: 'n1' }] } };
const status = { executed_sequence: 3, node_statuses: [{ node_id: 'n0' }, { node_id: 'n1' }] };

describe('the web dashboard', () => {
  const folder = mkdtempSync(join(tmpdir(), 'concordat-page-'));
  const apps: NestFastifyApplication[] = [];
  let control: Server;
  const orders: unknown[] = [];

  beforeAll(async () => {
    mkdirSync(join(folder, 'dashboard'));
    mkdirSync(join(folder, 'node'));
    writeFileSync(join(folder, 'dashboard', 'index.html'), HTML);
    writeFileSync(join(folder, 'dashboard', 'page.mjs'), 'export {};');
    writeFileSync(join(folder, 'dashboard', 'page.mjs.map'), '{}');
    control = createServer((socket) =>
      socket.on('data', (line: Buffer) => {
        const order = JSON.parse(line.toString()) as Readonly<Record<string, unknown>>;
        orders.push(order);
        socket.write(
          `${JSON.stringify(order['kill'] === 'n9' ? { error: 'there is no n9 here' } : { members: [] })}\n`,
        );
      }),
    );
    await new Promise<void>((listening) => control.listen(join(folder, 'up.sock'), listening));
  });
  afterEach(async () => {
    orders.length = 0;
    for (const app of apps.splice(0)) await app.close();
  });
  afterAll(() => {
    control.close();
    rmSync(folder, { recursive: true });
  });

  async function serve(ask: PageAsk, { local = true, bundle = 'node' } = {}): Promise<NestFastifyApplication> {
    const source = pageSource({
      settings: { PAGE_URLS: [OTHER], LOCAL_CONTROL: local ? join(folder, 'up.sock') : '' },
      nodeId: 'n0',
      genesis: genesis as unknown as Genesis,
      swarmId: 's' as Digest,
      ask,
      bundleFolder: join(folder, bundle),
    });
    const unexpected = (fields: unknown): void => expect(fields).toBeUndefined();
    const app = await createTestApp({
      module: controllersModule('security-monitor', { ...BARE_GUARD, page: source }, () => []),
      bodyBytesMax: 1_024,
      logger: { error: unexpected },
      onFatal: unexpected,
    });
    apps.push(app);
    await app.init();
    await app.getHttpAdapter().getInstance().ready();
    return app;
  }
  const nobody: PageAsk = () => Promise.reject(new Error('no responders'));

  it('is served with a strict Content-Security-Policy, gzip and an ETag', async () => {
    const app = await serve(nobody);
    const first = await app.inject({ url: '/', headers: { 'accept-encoding': 'gzip, br' } });
    expect(gunzipSync(first.rawPayload).toString()).toBe(HTML);
    expect(first.headers).toMatchObject({
      'content-type': 'text/html; charset=utf-8',
      'content-security-policy': expect.stringMatching(
        `^default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' ${OTHER}; connect-src 'self';`,
      ) as string,
    });
    expect((await app.inject('/')).body).toBe(HTML);
    const again = await app.inject({ url: '/', headers: { 'if-none-match': String(first.headers['etag']) } });
    expect([again.statusCode, again.body]).toEqual([304, '']);
  });

  it.each(['/page/page.mjs.map', '/page/..%2Fnode', '/page/other.css'])('returns 404 for %s', async (url) => {
    expect((await (await serve(nobody)).inject(url)).statusCode).toBe(404);
  });

  it('returns NOT_FOUND if the page has not been built', async () => {
    const app = await serve(nobody, { bundle: 'elsewhere/node' });
    expect((await app.inject('/')).json()).toMatchObject({ error: { code: 'NOT_FOUND' } });
  });

  it('returns its overview with null in place of the data of each service that does not respond', async () => {
    const app = await serve((verb) => (verb === 'log.status' ? Promise.resolve({ size: 2 }) : nobody(verb)));
    const { statusCode, json } = await app.inject('/api/v1/page');
    expect([statusCode, json()]).toEqual([
      200,
      {
        ...{ served_by: 'n0', elsewhere: [OTHER], status: null, decisions: null, protection: null, threats: null },
        ...{ log: { size: 2 }, log_heads: null, local: { members: [] } },
      },
    ]);
  });

  it('shows the cluster status from the most up-to-date member if no member is marked ready to serve requests', async () => {
    const app = await serve((verb, _question, options) => {
      if (verb !== 'cluster.status' || options?.node === undefined) return nobody(verb);
      return Promise.resolve({ ...status, executed_sequence: options.node === 'n0' ? 3 : 9 });
    });
    expect((await app.inject('/api/v1/page')).json()).toMatchObject({ status: { executed_sequence: 9 } });
  });

  it('lists decisions without their full values, and shares one query among concurrent viewers', async () => {
    const entry = { category: 'general', view: 0, duration_ms: 5, vote_count: 3, timestamp: 't' };
    const recent = [{ ...entry, proposal_id: 'n0:0:1', decided_value: 'x'.repeat(60_000) }];
    let asked = 0;
    const app = await serve((verb) => {
      if (verb !== 'history') return nobody(verb);
      asked++;
      return Promise.resolve({ total_decisions: 1, avg_duration_ms: 5, recent_decisions: recent });
    });
    const [answer] = await Promise.all(Array.from({ length: 20 }, () => app.inject('/api/v1/page')));
    expect(answer?.body.length).toBeLessThan(1_000);
    expect(asked).toBe(1);
  });

  it("forwards a member's error, and returns 503 if no member responds", async () => {
    const app = await serve(() => Promise.reject(new ApiError(404, 'UNKNOWN_PROPOSAL', 'nobody knows it')));
    expect((await app.inject('/api/v1/page/why/n0:0:9')).json()).toEqual({
      error: { code: 'UNKNOWN_PROPOSAL', message: 'nobody knows it' },
    });
    const alone = await serve(nobody);
    expect((await alone.inject('/api/v1/page/decisions/n0:0:9')).statusCode).toBe(503);
  });

  it('lists keys and locks without a consensus round, and shortens long values and long lists of lock waiters', async () => {
    const claims = Array.from({ length: 100 }, (_, lease) => ({ lease }));
    const told: Readonly<Record<string, object>> = {
      'state.usage': { revision: 9, usage: { keys: 1 }, limits: { keys: 2 }, namespaces: [] },
      'state.list': { entries: [{ key: '17/a', value: `x${'🙂'.repeat(10_000)}` }], more: true },
      'state.locks': { locks: [{ name: '17/l', waiting: 100, holders: [], waiters: claims }], more: false },
      'state.leases': { leases: [], more: false },
    };
    const asked: Record<string, unknown> = {};
    const app = await serve((verb, question) => {
      asked[verb] = question;
      return Promise.resolve(told[verb]);
    });
    expect((await app.inject('/api/v1/page/state?prefix=17&keys_after=17%2F&leases_after=4')).json()).toEqual({
      ...{ revision: 9, usage: { keys: 1 }, limits: { keys: 2 }, leases: { leases: [], more: false } },
      keys: { entries: [{ key: '17/a', value: `x${'🙂'.repeat(99)}`, bytes: 40_001 }], more: true },
      locks: { locks: [{ name: '17/l', waiting: 100, holders: [], waiters: claims.slice(0, 4) }], more: false },
    });
    expect(asked).toEqual({
      'state.usage': {},
      'state.list': { prefix: '17', after: '17/', limit: 20, read: 'any' },
      'state.locks': { prefix: '17', limit: 8 },
      'state.leases': { after: 4, limit: 10 },
    });
    expect((await app.inject('/api/v1/page/state?read=latest')).statusCode).toBe(400);
  });

  it('returns the reason if the shared state is unavailable', async () => {
    const refusing = await serve(() => Promise.reject(new ApiError(403, 'FORBIDDEN', 'the token may not read')));
    expect((await refusing.inject('/api/v1/page/state')).json()).toMatchObject({ error: { code: 'FORBIDDEN' } });
    const alone = await serve(nobody);
    expect((await alone.inject('/api/v1/page/state')).json()).toMatchObject({ error: { code: 'NO_MEMBER' } });
  });

  describe('commands that control member processes, such as killing one', () => {
    const press = async (
      headers: Readonly<Record<string, string>>,
      payload: object,
      local = true,
      from = '127.0.0.1',
    ) => {
      const app = await serve(nobody, { local });
      return app.inject({ method: 'POST', url: '/api/v1/local', headers, payload, remoteAddress: from });
    };
    const own = { host: '127.0.0.1:8002', origin: HERE };

    it("are accepted from the server's own origin", async () => {
      expect((await press(own, { kill: 'n1' })).statusCode).toBe(200);
      expect(orders).toEqual([{ kill: 'n1' }]);
      expect((await press(own, { kill: 'n9' })).json()).toMatchObject({ error: { message: 'there is no n9 here' } });
    });

    it.each([
      ['another website', { ...own, origin: 'https://example.org' }],
      ['another server on this machine', { ...own, origin: OTHER }],
      ['a page without an origin', { ...own, origin: 'null' }],
      ['a client without an Origin header', { host: own.host }],
      ['a foreign host name (DNS rebinding)', { host: 'example.org:8002', origin: 'http://example.org:8002' }],
    ])('are rejected from %s', async (_, headers) => {
      expect((await press(headers, { kill: 'n1' })).statusCode).toBe(403);
      expect(orders).toEqual([]);
    });

    it('are rejected if they come from another machine, are not JSON, or are malformed', async () => {
      expect((await press(own, { kill: 'n1' }, true, '10.0.0.7')).json()).toMatchObject({
        error: { code: 'FOREIGN_PAGE' },
      });
      const app = await serve(nobody);
      const form = { ...own, 'content-type': 'text/plain' };
      const sent = await app.inject({ method: 'POST', url: '/api/v1/local', headers: form, payload: '{"kill":"n1"}' });
      expect(sent.statusCode).toBe(415);
      expect((await press(own, { kill: 'n1', start: 'n1' })).statusCode).toBe(400);
      expect(orders).toEqual([]);
    });

    it('are unavailable unless the cluster is configured as a local, single-machine cluster', async () => {
      expect((await press(own, { kill: 'n1' }, false)).json()).toMatchObject({ error: { code: 'NOT_LOCAL' } });
      genesis.local = false;
      try {
        await expect(serve(nobody)).rejects.toThrow(
          'LOCAL_CONTROL is allowed only for a swarm whose genesis sets `local`',
        );
      } finally {
        genesis.local = true;
      }
    });
  });
});
