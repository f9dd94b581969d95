import { until } from '@concordat/until';
import { CURRENT, HttpScene, message, type Responder, status } from '../testing/http-scene';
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
    const { proxy } = await scene.connected({ waitMs: 20_000 });
    scene.script('tools/call', status(429, { 'retry-after': '1' }));
    const startMs = performance.now();
    await proxy.call();
    expect(performance.now() - startMs).toBeGreaterThanOrEqual(1000);
    await expectOneRun();
  });

  it.each([401, 403, 429])('runs under the same ticket when the host repeats it after HTTP %i', async (code) => {
    const { proxy } = await scene.connected();
    scene.script('tools/call', message({ error }, code));
    expect((await proxy.call()).text).toMatch(/has not run.*within \d+ s/);
    expect((await proxy.call()).result).toEqual({ content: [], structuredContent: { to: 'on' } });
    await expectOneRun();
  });

  it('is unsure if the connection breaks during the second attempt', async () => {
    const { proxy } = await scene.connected({ waitMs: 20_000 });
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
    scene.script('tools/call', status(404));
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
    scene.script('tools/call', status(404));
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
    const { proxy } = await scene.connected();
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
