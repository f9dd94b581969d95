import { until } from '@concordat/until';
import { CURRENT, HttpScene, message, type Responder, sessionNotFound, status } from '../testing/http-scene';
import { HttpUpstream } from './http-upstream';
import { CANCELLED } from './json-rpc';

let scene: HttpScene;
beforeEach(() => (scene = new HttpScene()).listen());
afterEach(() => {
  jest.restoreAllMocks();
  return scene.close();
});

const error = { code: -32_000, message: 'refused' };

async function expectOneRun(): Promise<void> {
  expect([scene.effects, await scene.states()]).toEqual([['on'], ['done']]);
}

describe('an approved call whose MCP server is unavailable', () => {
  it.each(['2025-11-25', CURRENT])(
    'keeps its ticket granted until the server is back, in MCP version %s',
    async (version) => {
      const { client } = await scene.connected({ version });
      const call = { name: 'set', arguments: { to: 'on' } };
      scene.crash();
      expect(JSON.stringify(await client.callTool(call))).toMatch(/ECONNREFUSED.*has not run/);
      expect(await scene.states()).toEqual(['granted']);
      await scene.listen();
      await client.callTool(call);
      await expectOneRun();
    },
  );

  it.each<[string, Responder]>([
    ['a gateway error', status(502)],
    ['a refusal of the credentials', message({ error }, 401)],
    ['an error with HTTP status 200', message({ error })],
    ['no response', () => new Promise(() => undefined)],
  ])('keeps its ticket granted after %s', async (_, responder) => {
    const { proxy } = await scene.connected({ timeoutMs: 4000 });
    scene.script('tools/list', responder);
    expect((await proxy.call()).text).toContain('needs no new approval');
    expect(await scene.states()).toEqual(['granted']);
    await proxy.call();
    await expectOneRun();
  });
});

describe('an MCP server whose error quotes the credentials', () => {
  it('does not cause the proxy to log them', async () => {
    const upstream = new HttpUpstream(new URL(`http://127.0.0.1:${scene.port}/mcp`), {});
    const proxy = await scene.proxy({ upstream });
    scene.override = message({ error: { ...error, message: 'invalid token hunter2' } }, 401);
    const { text } = await proxy.call();
    expect(text).toContain('error -32000');
    expect(text + proxy.log.join()).not.toContain('hunter2');
  });
});

describe('a call whose MCP server may have acted before it responds with an error', () => {
  const timeout = { code: -32_001, message: 'Request timed out' };
  const statuses = [202, 204, 302, 400, 403, 404, 406, 408, 409, 410, 422, 429, 500, 502];

  it.each<[string, Responder]>([
    ...statuses.map((code): [string, Responder] => [`HTTP ${code}`, status(code)]),
    ...[200, 400, 404, 429, 500].map((code): [string, Responder] => [
      `a timeout error with HTTP ${code}`,
      message({ error: timeout }, code),
    ]),
    ['invalid parameters with HTTP 500', message({ error: { code: -32_602, message: 'no' } }, 500)],
    ['a declared status as its error code', message({ error: { code: 503, message: 'no' } }, 400)],
    ['an error without an id', message({ id: null, error })],
    ['the id of another request', message({ id: 1, result: {} })],
    ['a page of HTML', () => new Response('<html></html>')],
    ['half a message', () => new Response('{"jsonrpc":"2.0","result":{')],
  ])('is unsure after %s, and is not sent again', async (_, responder) => {
    const { proxy } = await scene.connected({ waitMs: 20_000, refusalCodes: [503, -32_029] });
    scene.script('tools/call', responder);
    expect([(await proxy.call()).status, (await proxy.call()).status]).toEqual(['unsure', 'unsure']);
    expect([scene.count('tools/call'), scene.count('initialize'), await scene.states()]).toEqual([1, 1, ['unsure']]);
  });

  it('names the option after HTTP 429, and delays other calls until Retry-After has passed', async () => {
    const { proxy } = await scene.connected();
    scene.script('tools/call', status(429, { 'retry-after': '600' }));
    expect((await proxy.call()).text).toContain('--refusal-codes 429');
    expect((await proxy.call('off')).text).toContain('a pause that ends in');
    expect(await scene.states()).toEqual(['unsure', 'granted']);
  });

  it.each([
    [[], 1],
    [[429], 2],
  ])('is sent again without protection only if HTTP 429 is declared (codes: %j)', async (refusalCodes, count) => {
    const { proxy } = await scene.connected({ refusalCodes });
    scene.script('tools/call', message({ error }, 429), message({ error }));
    expect((await proxy.call('', { name: 'hang' })).text).toContain('refused');
    expect(scene.count('tools/call')).toBe(count);
  });

  it("does not lose the host's response to a running tool after HTTP 429", async () => {
    const { client } = await scene.connected();
    const limits = [status(429)];
    scene.override = (request, body) => (body.includes('"accept"') ? limits.pop()?.(request, body) : undefined);
    await client.callTool({ name: 'set', arguments: { to: 'ask' } });
    expect([limits, scene.effects]).toEqual([[], ['ask']]);
  });
});

describe('an approved call that its MCP server refuses after the ticket has started', () => {
  it('is sent again when the server accepts connections', async () => {
    const { proxy } = await scene.connected({ waitMs: 20_000 });
    scene.script('tools/list', () => void scene.http.close());
    const id = proxy.start();
    await until('the refusal', () => proxy.log.join().includes('ECONNREFUSED'));
    expect(await scene.states()).toEqual(['started']);
    await scene.listen();
    await proxy.response(id);
    await expectOneRun();
  });

  it('is sent again no earlier than Retry-After permits', async () => {
    const { proxy } = await scene.connected({ refusalCodes: [429], waitMs: 20_000 });
    scene.script('tools/call', status(429, { 'retry-after': '1' }));
    const startMs = performance.now();
    await proxy.call();
    expect(performance.now() - startMs).toBeGreaterThanOrEqual(1000);
    await expectOneRun();
  });

  it.each<[string, Responder, number[]]>([
    ['HTTP 401', message({ error }, 401), []],
    ['HTTP 403 for a missing scope', status(403, { 'www-authenticate': 'Bearer error="insufficient_scope"' }), []],
    ['HTTP 405', status(405), []],
    ['HTTP 413', message({ error }, 413), []],
    ['HTTP 415', status(415), []],
    ['a declared HTTP 400', message({ error }, 400), [400]],
    ['a declared HTTP 429', message({ error }, 429), [429]],
    ['a declared HTTP 503', status(503), [503]],
    ['a declared error', message({ error }), [error.code]],
    ['a declared error with HTTP 500', message({ id: null, error }, 500), [error.code]],
  ])('runs under the same ticket when the host repeats it after %s', async (_, refusal, refusalCodes) => {
    const { proxy } = await scene.connected({ refusalCodes });
    scene.script('tools/call', refusal);
    expect((await proxy.call()).text).toMatch(/has not run.*within \d+ s/);
    expect((await proxy.call()).result).toEqual({ content: [], structuredContent: { to: 'on' } });
    await expectOneRun();
  });

  it('is unsure if the connection breaks during the second attempt', async () => {
    const { proxy } = await scene.connected({ refusalCodes: [429], waitMs: 20_000 });
    scene.script('tools/call', status(429), () => 'reset');
    expect((await proxy.call()).status).toBe('unsure');
    expect(scene.count('tools/call')).toBe(2);
  });

  it('is not sent again during a halt', async () => {
    const { proxy } = await scene.connected();
    scene.script('tools/call', status(401));
    await proxy.call();
    await scene.member.operator.tickets.halt('all');
    expect((await proxy.call()).text).toContain('halted');
    expect(scene.effects).toEqual([]);
    await scene.member.operator.tickets.resume('all');
    await proxy.call();
    await expectOneRun();
  });

  it('is not sent in the new session if the host cancels it during the renewal', async () => {
    const { proxy } = await scene.connected({ waitMs: 20_000 });
    scene.script('tools/call', sessionNotFound);
    scene.script('initialize', (): undefined => {
      proxy.host.send({ method: CANCELLED, params: { requestId } });
    });
    const requestId = proxy.start();
    await until('the second attempt', () => proxy.log.join().includes('before it was sent') || scene.effects[0]);
    await proxy.stop();
    expect([scene.effects, await scene.states()]).toEqual([[], ['no_effect']]);
  });

  it("is not sent in the new session if the ticket's time ends during the renewal", async () => {
    const { proxy } = await scene.connected();
    const laterMs = Date.now() + 60_000;
    scene.script('tools/call', sessionNotFound);
    scene.script('initialize', () => void jest.spyOn(Date, 'now').mockReturnValue(laterMs));
    await proxy.call();
    expect([scene.effects, await scene.states()]).toEqual([[], ['no_effect']]);
  });

  it("ends without effect if the host does not repeat it within the ticket's time", async () => {
    const { proxy } = await scene.connected();
    const timers = jest.spyOn(globalThis, 'setTimeout');
    scene.script('tools/call', status(401));
    const seconds = Number(/within (\d+) s/.exec((await proxy.call()).text)?.[1]);
    const clock = jest.spyOn(Date, 'now').mockReturnValue(Date.now() + 60_000);
    timers.mock.calls.findLast(([, ms = 0]) => ms >= seconds * 1000 && ms <= (seconds + 1) * 1000)?.[0]();
    await scene.ticket('no_effect');
    clock.mockRestore();
    await proxy.stop();
    await (await scene.connected()).proxy.call();
    expect([scene.effects, await scene.states()]).toEqual([['on'], ['no_effect', 'done']]);
  });

  it('ends without effect if Retry-After outlasts the ticket, and the next ticket starts after a pause of at most an hour', async () => {
    const { proxy } = await scene.connected({ refusalCodes: [429] });
    scene.script('tools/call', status(429, { 'retry-after': '86400' }));
    expect((await proxy.call()).text).toContain("raise the policy's receipt_ms");
    expect((await proxy.call()).text).toContain('a pause that ends in');
    expect([scene.count('tools/call'), await scene.states()]).toEqual([1, ['no_effect', 'granted']]);
    scene.skip(3_600_000);
    // A check would use the only request that a strict limit allows.
    scene.script('tools/list', status(429));
    await proxy.call();
    expect([scene.effects, await scene.states()]).toEqual([['on'], ['no_effect', 'done']]);
  });
});
