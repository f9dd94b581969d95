import { until } from '@concordat/until';
import { CURRENT, HttpScene } from '../testing/http-scene';
import { DONE } from '../testing/proxy-scene';
import { MESSAGE_BYTES_MAX } from './lines';

const SET = { name: 'set', arguments: { to: 'grün' } };

let scene: HttpScene;
beforeEach(() => (scene = new HttpScene()).listen());
afterEach(() => scene.close());

const events = (body: string): Response => new Response(body, { headers: { 'content-type': 'text/event-stream' } });

describe('MCP proxy between the official MCP client and an HTTP server', () => {
  it.each(['2024-11-05', '2025-03-26', '2025-06-18', '2025-11-25', CURRENT])(
    "returns responses that are valid for the tool's output schema in MCP version %s",
    async (version) => {
      const { client, proxy } = await scene.connected({ version, terms: { rule: 1 } });
      expect(await client.callTool(SET)).toMatchObject({ isError: true });
      await scene.approver.vote(await scene.ticket('asked'), true);
      expect(await client.callTool(SET)).toMatchObject({ content: [], structuredContent: SET.arguments });
      await proxy.cancel(Number(proxy.host.messages.at(-1)?.id));
      expect(await client.callTool(SET)).toMatchObject({
        content: [{ type: 'text' }],
        structuredContent: SET.arguments,
      });
      expect(scene.effects).toEqual(['grün']);
    },
  );

  it.each(['2025-11-25', CURRENT])(
    'relays user input requests and cancellations in MCP version %s',
    async (version) => {
      const { client } = await scene.connected({ version });
      await client.callTool({ name: 'set', arguments: { to: 'ask' } });
      expect([scene.effects, await scene.states()]).toEqual([['ask'], ['done']]);
      const stop = new AbortController();
      const hanging = client.callTool({ name: 'hang' }, { signal: stop.signal });
      const signal = await until('the call', () => scene.signals[0]);
      stop.abort();
      await expect(hanging).rejects.toThrow();
      await until('the cancellation', () => signal.aborted);
    },
  );

  it('replaces an expired session, keeps relaying notifications, and closes the session at shutdown', async () => {
    const { proxy } = await scene.connected();
    await proxy.call('a');
    scene.sessions.clear();
    await Promise.all([proxy.call('b'), proxy.call('c')]);
    expect([scene.effects.sort(), scene.sessions.size]).toEqual([['a', 'b', 'c'], 1]);
    await until('a notification', () => {
      scene.lamp?.sendToolListChanged();
      return proxy.host.all('notifications/tools/list_changed')[0];
    });
    await proxy.stop();
    await until('the end of the session', () => scene.sessions.size === 0);
  });

  it.each([
    ['HTTP 401', 'started', () => new Response('hunter2', { status: 401 })],
    ['HTTP 303', 'unsure', () => new Response(null, { status: 303, headers: { location: '/other' } })],
    ['HTTP 503', 'unsure', () => new Response(null, { status: 503, headers: { 'retry-after': '1' } })],
    ['a gateway timeout', 'unsure', () => new Response(null, { status: 504 })],
    ['an empty stream', 'unsure', () => events('')],
  ])(
    'sends an approved tool call only once if the server responds with %s (resulting ticket state: "%s")',
    async (_, state, response) => {
      const { proxy } = await scene.connected({ waitMs: 20_000 });
      const responses = jest.fn(response);
      scene.override = (__, body) => (body.includes('tools/call') ? responses() : undefined);
      await proxy.call();
      expect(await scene.states()).toEqual([state]);
      expect(responses).toHaveBeenCalledTimes(1);
      expect((await proxy.call('', { name: 'hang' })).text).toContain('"error"');
      expect(responses).toHaveBeenCalledTimes(2);
      expect([...proxy.log, ...proxy.host.lines].join()).not.toContain('hunter2');
    },
  );

  it.each(['application/json', 'text/event-stream'])(
    'still serves later tool calls after a server response exceeds the size limit (content type: %s)',
    async (type) => {
      const { proxy } = await scene.connected({ waitMs: 20_000 });
      const response = new Response(Buffer.alloc(MESSAGE_BYTES_MAX + 16, 'data:'), {
        headers: { 'content-type': type },
      });
      scene.override = (_, body) => (body.includes('"huge"') ? response : undefined);
      expect((await proxy.call('huge')).text).toMatch(/is unsure.*more than 67108864 bytes/);
      await proxy.call();
      expect(await scene.states()).toEqual(['unsure', 'done']);
    },
  );

  it('does not send a tool call again if the server refuses to resume its event stream', async () => {
    const { proxy } = await scene.connected();
    scene.override = ({ headers }, body) => {
      if (headers.has('last-event-id')) return new Response(null, { status: 405 });
      return body.includes('tools/call') ? events('id: 7\nretry: 1\ndata: \n\n') : undefined;
    };
    expect((await proxy.call()).status).toBe('unsure');
    expect(scene.count('tools/call')).toBe(1);
  });

  it("resumes the server's interrupted event stream from the last event id despite a rate limit, and returns the tool's result", async () => {
    const { proxy } = await scene.connected();
    let id: unknown;
    let refusals = 4;
    scene.override = ({ headers }, body) => {
      if (headers.has('last-event-id') && refusals-- > 0) return new Response(null, { status: 429 });
      if (headers.get('last-event-id') === '7') return events(`data: ${JSON.stringify({ id, result: DONE })}\n\n`);
      if (!body.includes('tools/call')) return undefined;
      ({ id } = JSON.parse(body) as { id: unknown });
      return events('id: 7\nretry: 1\ndata: \n\n');
    };
    expect((await proxy.call()).result).toEqual(DONE);
  });
});
