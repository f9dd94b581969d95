import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import { type AddressInfo } from 'node:net';
import { pipeline, Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { until } from '@concordat/until';
import { Client } from '@modelcontextprotocol/client';
import {
  createMcpHandler,
  inputRequired,
  McpServer,
  WebStandardStreamableHTTPServerTransport,
} from '@modelcontextprotocol/server';
import { StdioServerTransport } from '@modelcontextprotocol/server/stdio';
import { z } from 'zod';
import { DONE, ProxyScene, type TestProxy } from '../testing/proxy-scene';
import { HttpUpstream } from './http-upstream';
import { MESSAGE_BYTES_MAX } from './lines';

const CURRENT = '2026-07-28';
const SET = { name: 'set', arguments: { to: 'grün' } };

let scene: ProxyScene;
let http: Server;
let effects: string[];
let signals: AbortSignal[];
let sessions: Map<string | null, WebStandardStreamableHTTPServerTransport>;
let lamp: McpServer;
/** Replaces the response of the official server. */
let override: ((request: Request, body: string) => Response | undefined) | undefined;

function createLamp(): McpServer {
  lamp = new McpServer({ name: 'lamp', version: '1' });
  const schema = z.object({ to: z.string().meta({ 'x-mcp-header': 'To' }) });
  lamp.registerTool('set', { inputSchema: schema, outputSchema: schema }, ({ to }, { mcpReq }) => {
    if (to === 'ask' && mcpReq.inputResponses === undefined) {
      const sure = inputRequired.elicit({ message: 'Sure?', requestedSchema: { type: 'object', properties: {} } });
      return inputRequired({ inputRequests: { sure } });
    }
    effects.push(to);
    return { content: [], structuredContent: { to } };
  });
  lamp.registerTool('hang', {}, ({ mcpReq }) => new Promise(() => signals.push(mcpReq.signal)));
  return lamp;
}

async function respond(request: Request): Promise<Response> {
  const { headers } = request;
  if (headers.get('authorization') !== 'Bearer hunter2') return new Response(null, { status: 401 });
  if (headers.get('mcp-protocol-version') === CURRENT) return createMcpHandler(createLamp).fetch(request);
  if (headers.has('mcp-session-id'))
    return sessions.get(headers.get('mcp-session-id'))?.handleRequest(request) ?? new Response(null, { status: 404 });
  const id = randomUUID();
  const transport = new WebStandardStreamableHTTPServerTransport({
    sessionIdGenerator: () => id,
    onsessionclosed: () => void sessions.delete(id),
  });
  sessions.set(id, transport);
  await createLamp().connect(transport);
  return transport.handleRequest(request);
}

beforeEach(async () => {
  scene = new ProxyScene();
  effects = [];
  signals = [];
  sessions = new Map();
  override = undefined;
  http = createServer((incoming, outgoing) => {
    const closed = new AbortController();
    outgoing.once('close', () => closed.abort());
    void text(incoming).then(
      async (body) => {
        const init = {
          method: incoming.method!,
          headers: incoming.headers as Record<string, string>,
          body: body || null,
        };
        const request = new Request('http://127.0.0.1/', { ...init, signal: closed.signal });
        // A Request stops following its signal when it is garbage-collected.
        Object.assign(outgoing, { request });
        const response = override?.(request, body) ?? (await respond(request));
        if (outgoing.destroyed) return;
        outgoing.writeHead(response.status, Object.fromEntries(response.headers)).flushHeaders();
        pipeline(response.body ? Readable.fromWeb(response.body) : Readable.from([]), outgoing, () => undefined);
      },
      () => undefined,
    );
  });
  await once(http.listen(0, '127.0.0.1'), 'listening');
});
afterEach(async () => {
  await scene.close();
  http.close().closeAllConnections();
});

async function connected(version = '2025-11-25', rule = 0): Promise<{ client: Client; proxy: TestProxy }> {
  const url = new URL(`http://127.0.0.1:${(http.address() as AddressInfo).port}/mcp?key=hunter2`);
  const proxy = await scene.proxy(
    { upstream: new HttpUpstream(url, { authorization: 'Bearer hunter2' }), waitMs: 0 },
    { rule },
  );
  const negotiation =
    version === CURRENT ? { versionNegotiation: { mode: { pin: version } } } : { supportedProtocolVersions: [version] };
  const client = new Client(
    { name: 'a test', version: '1' },
    { ...negotiation, capabilities: { elicitation: { form: {} } } },
  );
  client.setRequestHandler('elicitation/create', () => ({ action: 'accept', content: {} }));
  // This transport works on any pair of streams, also for a client.
  await client.connect(new StdioServerTransport(proxy.host.fromProxy, proxy.host.toProxy));
  expect(client.getNegotiatedProtocolVersion()).toBe(version);
  await client.listTools();
  return { client, proxy };
}

const events = (body: string): Response => new Response(body, { headers: { 'content-type': 'text/event-stream' } });

describe('MCP proxy between the official MCP client and an HTTP server', () => {
  it.each(['2024-11-05', '2025-03-26', '2025-06-18', '2025-11-25', CURRENT])(
    "returns responses that are valid for the tool's output schema in MCP version %s",
    async (version) => {
      const { client, proxy } = await connected(version, 1);
      expect(await client.callTool(SET)).toMatchObject({ isError: true });
      await scene.approver.vote(await scene.ticket('asked'), true);
      expect(await client.callTool(SET)).toMatchObject({ content: [], structuredContent: SET.arguments });
      await proxy.cancel(Number(proxy.host.messages.at(-1)?.id));
      expect(await client.callTool(SET)).toMatchObject({
        content: [{ type: 'text' }],
        structuredContent: SET.arguments,
      });
      expect(effects).toEqual(['grün']);
    },
  );

  it.each(['2025-11-25', CURRENT])(
    'relays user input requests and cancellations in MCP version %s',
    async (version) => {
      const { client } = await connected(version);
      await client.callTool({ name: 'set', arguments: { to: 'ask' } });
      expect([effects, await scene.states()]).toEqual([['ask'], ['done']]);
      const stop = new AbortController();
      const hanging = client.callTool({ name: 'hang' }, { signal: stop.signal });
      const signal = await until('the call', () => signals[0]);
      stop.abort();
      await expect(hanging).rejects.toThrow();
      await until('the cancellation', () => signal.aborted);
    },
  );

  it('replaces an expired session, keeps relaying notifications, and closes the session at shutdown', async () => {
    const { proxy } = await connected();
    await proxy.call('a');
    sessions.clear();
    await Promise.all([proxy.call('b'), proxy.call('c')]);
    expect([effects.sort(), sessions.size]).toEqual([['a', 'b', 'c'], 1]);
    await until('a notification', () => {
      lamp.sendToolListChanged();
      return proxy.host.all('notifications/tools/list_changed')[0];
    });
    await proxy.stop();
    await until('the end of the session', () => sessions.size === 0);
  });

  it.each([
    ['HTTP 401', 'no_effect', () => new Response('hunter2', { status: 401 })],
    ['a redirect', 'no_effect', () => new Response(null, { status: 307, headers: { location: '/other' } })],
    ['a gateway timeout', 'unsure', () => new Response(null, { status: 504 })],
    ['an empty stream', 'unsure', () => events('')],
  ])(
    'sends an approved tool call only once if the server responds with %s (resulting ticket state: "%s")',
    async (_, state, response) => {
      const { proxy } = await connected();
      const responses = jest.fn(response);
      override = (__, body) => (body.includes('tools/call') ? responses() : undefined);
      await proxy.call();
      expect(await scene.states()).toEqual([state]);
      expect(responses).toHaveBeenCalledTimes(1);
      expect((await proxy.call('', { name: 'hang' })).text).toContain('"error"');
      expect([...proxy.log, ...proxy.host.lines].join()).not.toContain('hunter2');
    },
  );

  it.each(['application/json', 'text/event-stream'])(
    'still serves later tool calls after a server response exceeds the size limit (content type: %s)',
    async (type) => {
      const { proxy } = await connected();
      const response = new Response(Buffer.alloc(MESSAGE_BYTES_MAX + 16, 'data:'), {
        headers: { 'content-type': type },
      });
      override = (_, body) => (body.includes('"huge"') ? response : undefined);
      expect((await proxy.call('huge')).text).toMatch(/is unsure.*more than 67108864 bytes/);
      await proxy.call();
      expect(await scene.states()).toEqual(['unsure', 'done']);
    },
  );

  it("resumes the server's interrupted event stream from the last event id, and returns the tool's result", async () => {
    const { proxy } = await connected();
    let id: unknown;
    override = ({ headers }, body) => {
      if (headers.get('last-event-id') === '7') return events(`data: ${JSON.stringify({ id, result: DONE })}\n\n`);
      if (!body.includes('tools/call')) return undefined;
      ({ id } = JSON.parse(body) as { id: unknown });
      return events('id: 7\nretry: 1\ndata: \n\n');
    };
    expect((await proxy.call()).result).toEqual(DONE);
  });
});
