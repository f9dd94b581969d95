import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { type AddressInfo } from 'node:net';
import { pipeline, Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { type PolicyTerms } from '@concordat/client';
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
import { HttpUpstream } from '../proxy/http-upstream';
import { type Fields, messagesIn } from '../proxy/json-rpc';
import { ProxyScene, type TestProxy } from './proxy-scene';

export const CURRENT = '2026-07-28';

/** Produces a response. `reset` breaks the connection, and undefined leaves the request to the official server. */
export type Responder = (
  request: Request,
  body: string,
) => Response | Promise<Response | undefined> | 'reset' | undefined;

interface ConnectOptions {
  readonly version?: string;
  readonly waitMs?: number;
  readonly timeoutMs?: number;
  readonly terms?: Partial<PolicyTerms>;
  readonly authFile?: string;
  readonly refusalCodes?: readonly number[];
}

export const status =
  (code: number, headers: Record<string, string> = {}): Responder =>
  () =>
    new Response(null, { status: code, headers });

/** The response of the official SDK to a session that it does not know. */
export const sessionNotFound: Responder = () =>
  Response.json({ jsonrpc: '2.0', id: null, error: { code: -32_001, message: 'Session not found' } }, { status: 404 });

/** Responds with a JSON-RPC message that has the request's id, unless `fields` has another. */
export const message =
  (fields: Fields, code = 200): Responder =>
  (_, body) =>
    Response.json({ jsonrpc: '2.0', id: messagesIn(body)?.[0]?.fields['id'], ...fields }, { status: code });

/** A swarm, and a server of the official SDK on loopback with the tools `set` and `hang`. */
export class HttpScene extends ProxyScene {
  readonly effects: string[] = [];
  readonly signals: AbortSignal[] = [];
  readonly sessions = new Map<string | null, WebStandardStreamableHTTPServerTransport>();
  readonly http = createServer((incoming, outgoing) => void this.serve(incoming, outgoing));
  lamp: McpServer | undefined;
  token = 'hunter2';
  port = 0;
  override: Responder | undefined;
  unknownSession = status(404);
  private readonly methods: unknown[] = [];
  private readonly scripts = new Map<unknown, Responder[]>();

  async listen(): Promise<void> {
    await once(this.http.listen(this.port, '127.0.0.1'), 'listening');
    this.port = (this.http.address() as AddressInfo).port;
  }

  crash(): void {
    this.http.close().closeAllConnections();
    this.sessions.clear();
  }

  /** Sets the responses to the next requests with this method. */
  script(method: string, ...responders: Responder[]): void {
    this.scripts.set(method, responders);
  }

  /** Advances the monotonic clock, until the test restores its mocks. */
  skip(ms: number): void {
    const now = performance.now.bind(performance);
    jest.spyOn(performance, 'now').mockImplementation(() => now() + ms);
  }

  count(method: string): number {
    return this.methods.filter((each) => each === method).length;
  }

  /** Connects the official client through a new proxy. */
  async connected(options: ConnectOptions = {}): Promise<{ client: Client; proxy: TestProxy }> {
    const { version = '2025-11-25', terms, authFile, refusalCodes, ...times } = options;
    const url = new URL(`http://127.0.0.1:${this.port}/mcp?key=hunter2`);
    const headers: Record<string, string> = authFile === undefined ? { authorization: 'Bearer hunter2' } : {};
    const upstream = new HttpUpstream(url, headers, { authFile, refusalCodes });
    const proxy = await this.proxy({ upstream, refusalCodes, waitMs: 0, ...times }, terms);
    const negotiation =
      version === CURRENT
        ? { versionNegotiation: { mode: { pin: version } } }
        : { supportedProtocolVersions: [version] };
    const client = new Client(
      { name: 'a test', version: '1' },
      { ...negotiation, capabilities: { elicitation: { form: {} } } },
    );
    client.setRequestHandler('elicitation/create', () => ({ action: 'accept', content: {} }));
    // This transport works on any pair of streams, also for a client.
    await client.connect(new StdioServerTransport(proxy.host.fromProxy, proxy.host.toProxy));
    expect(client.getNegotiatedProtocolVersion()).toBe(version);
    await client.listTools();
    await until('the check of the tools', () => proxy.log.some((line) => line.includes('need no approval')));
    return { client, proxy };
  }

  override async close(): Promise<void> {
    await super.close();
    this.crash();
  }

  private createLamp(): McpServer {
    const lamp = (this.lamp = new McpServer({ name: 'lamp', version: '1' }));
    const schema = z.object({ to: z.string().meta({ 'x-mcp-header': 'To' }) });
    lamp.registerTool('set', { inputSchema: schema, outputSchema: schema }, ({ to }, { mcpReq }) => {
      if (to === 'ask' && mcpReq.inputResponses === undefined) {
        const sure = inputRequired.elicit({ message: 'Sure?', requestedSchema: { type: 'object', properties: {} } });
        return inputRequired({ inputRequests: { sure } });
      }
      this.effects.push(to);
      return { content: [], structuredContent: { to } };
    });
    lamp.registerTool('hang', {}, ({ mcpReq }) => new Promise(() => this.signals.push(mcpReq.signal)));
    return lamp;
  }

  private async respond(request: Request, body: string): Promise<Awaited<ReturnType<Responder>>> {
    const { sessions } = this;
    const { headers } = request;
    if (headers.get('authorization') !== `Bearer ${this.token}`) return new Response(null, { status: 401 });
    if (headers.get('mcp-protocol-version') === CURRENT)
      return createMcpHandler(() => this.createLamp()).fetch(request);
    if (headers.has('mcp-session-id'))
      return sessions.get(headers.get('mcp-session-id'))?.handleRequest(request) ?? this.unknownSession(request, body);
    const id = randomUUID();
    const transport = new WebStandardStreamableHTTPServerTransport({
      sessionIdGenerator: () => id,
      onsessionclosed: () => void sessions.delete(id),
    });
    sessions.set(id, transport);
    await this.createLamp().connect(transport);
    return transport.handleRequest(request);
  }

  private async serve(incoming: IncomingMessage, outgoing: ServerResponse): Promise<void> {
    const closed = new AbortController();
    outgoing.once('close', () => closed.abort());
    const body = await text(incoming).catch(() => undefined);
    if (body === undefined || incoming.socket.destroyed) return;
    const request = new Request(`http://127.0.0.1${incoming.url ?? ''}`, {
      method: incoming.method ?? '',
      headers: incoming.headers as Record<string, string>,
      body: body || null,
      signal: closed.signal,
    });
    // A Request stops following its signal when it is garbage-collected.
    Object.assign(outgoing, { request });
    const method = messagesIn(body)?.[0]?.method;
    this.methods.push(method);
    const responder = this.scripts.get(method)?.shift() ?? this.override;
    const response = (await responder?.(request, body)) ?? (await this.respond(request, body));
    if (typeof response !== 'object' || outgoing.destroyed) return void outgoing.destroy();
    outgoing.writeHead(response.status, Object.fromEntries(response.headers)).flushHeaders();
    pipeline(response.body ? Readable.fromWeb(response.body) : Readable.from([]), outgoing, () => undefined);
  }
}
