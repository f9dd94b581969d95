import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { PassThrough } from 'node:stream';
import {
  type PolicyTerms,
  type SwarmClient,
  type SwarmTickets,
  type Ticket,
  type TicketState,
} from '@concordat/client';
import { LoneMember } from '@concordat/tooling/testing';
import { until } from '@concordat/until';
import { STATUS_KEY } from '../proxy/answers';
import { DirectoryStore } from '../proxy/directory-store';
import { CANCELLED, type Fields, fieldsOf, type Message, messagesIn, responseTo } from '../proxy/json-rpc';
import { type ProxyOptions, runProxy } from '../proxy/relay';
import { rulesForTools } from '../proxy/screening';
import { stdioUpstream } from '../proxy/upstream';

/** A host or a server that a test controls line by line. */
export class Peer {
  readonly toProxy = new PassThrough();
  readonly fromProxy = new PassThrough();
  readonly lines: string[] = [];
  readonly messages: Message[] = [];

  constructor(onMessage?: (message: Message) => void) {
    createInterface({ input: this.fromProxy }).on('line', (line) => {
      this.lines.push(line);
      for (const message of messagesIn(line) ?? []) {
        this.messages.push(message);
        onMessage?.(message);
      }
    });
  }

  send(message: string | Fields): void {
    this.toProxy.write(`${typeof message === 'string' ? message : JSON.stringify({ jsonrpc: '2.0', ...message })}\n`);
  }

  respond(request: Message, result: string | Fields): void {
    this.send(
      responseTo(request, { field: 'result', text: typeof result === 'string' ? result : JSON.stringify(result) }),
    );
  }

  all(method: string): Message[] {
    return this.messages.filter((message) => message.method === method);
  }

  received(method: string, index = 0): Promise<Message> {
    return until(method, () => this.all(method)[index]);
  }
}

export interface Response {
  readonly text: string;
  readonly result: Fields;
  /** The status of the proxy's answer. Undefined if the result is the tool's own. */
  readonly status?: string;
  readonly ticket: number;
}

export const DONE = { content: [{ type: 'text', text: 'done' }] };

/** A proxy in this process, before a server with the tools `set` and `get`. */
export class TestProxy {
  readonly host = new Peer();
  readonly server: Peer = new Peer((message) => {
    const page = message.params['cursor']
      ? { tools: [{ name: 'set' }] }
      : { tools: [{ name: 'get' }], nextCursor: '2' };
    if (message.method === 'tools/list') this.server.respond(message, page);
    if (message.method === 'tools/call' && this.result !== undefined) this.server.respond(message, this.result);
  });
  /** The result of every tool call. Undefined if the test responds itself. */
  result: string | Fields | undefined = DONE;
  readonly log: string[] = [];
  readonly ended: Promise<unknown>;
  private readonly stopping = new AbortController();
  private lastId = 1000;

  constructor(scene: ProxyScene, options: Partial<ProxyOptions>) {
    const { client } = scene;
    this.ended = runProxy({
      input: this.host.toProxy,
      output: this.host.fromProxy,
      upstream: stdioUpstream(this.server.fromProxy, this.server.toProxy, () => Promise.resolve()),
      signal: this.stopping.signal,
      rules: rulesForTools(['set']),
      requiredTools: ['set'],
      swarm: { use: (work) => work(client) },
      server: { shown: { name: 'lamp' }, identity: 'lamp --password hunter2' },
      openStore: () => scene.store(),
      waitMs: 20_000,
      timeoutMs: 10_000,
      ensurePolicy: () => Promise.resolve(),
      howToVote: ({ id }) => Promise.resolve(`vote on ${id}`),
      command: (words) => words.join(' '),
      log: (message) => void this.log.push(message),
      ...options,
    }).catch((thrown: unknown) => thrown);
  }

  /** The arguments of the calls that have reached the server. */
  get calls(): unknown[] {
    return this.server.all('tools/call').map(({ params }) => params['arguments']);
  }

  request(method: string, params: Fields): number {
    this.host.send({ id: ++this.lastId, method, params });
    return this.lastId;
  }

  start(to = 'on', more: Fields = {}): number {
    return this.request('tools/call', { name: 'set', arguments: { to }, ...more });
  }

  async response(id: number): Promise<Response> {
    const { text, fields } = await until(`response ${id}`, () =>
      this.host.messages.find((message) => message.id === String(id) && message.method === undefined),
    );
    const result = fieldsOf(fields['result']);
    return { text, result, ticket: 0, ...fieldsOf(fieldsOf(result['_meta'])[STATUS_KEY]) };
  }

  call(to?: string, more?: Fields): Promise<Response> {
    return this.response(this.start(to, more));
  }

  /** Resolves when the proxy has read all earlier messages of the host. */
  async sync(): Promise<void> {
    await this.response(this.request('tools/list', {}));
  }

  cancel(requestId: number, reason?: string): Promise<void> {
    this.host.send({ method: CANCELLED, params: { requestId, reason } });
    return this.sync();
  }

  /** Makes a call whose response crosses the host's cancellation. */
  async lose(to?: string): Promise<void> {
    const id = this.start(to);
    await this.response(id);
    await this.cancel(id);
  }

  stop(): Promise<unknown> {
    this.stopping.abort();
    return this.ended;
  }
}

/** A swarm and a store that several proxies share. */
export class ProxyScene {
  readonly member: LoneMember;
  /** The client of the proxies that start from now on. */
  client: SwarmClient;
  readonly approver: SwarmTickets;
  readonly folder = mkdtempSync(join(tmpdir(), 'concordat-proxy-'));
  private readonly proxies: TestProxy[] = [];

  constructor(protocol?: number) {
    this.member = new LoneMember(protocol, Math.round(performance.timeOrigin + performance.now()));
    this.client = this.member.client();
    this.approver = this.member.client().tickets;
  }

  /** Starts a proxy. By default, its tickets need no votes. */
  async proxy(options: Partial<ProxyOptions> = {}, terms: Partial<PolicyTerms> = {}): Promise<TestProxy> {
    const own = [this.client.tickets.id ?? ''];
    const parties = { requesters: own, executors: own, approvers: [{ id: this.approver.id ?? '' }] };
    await this.member.operator.tickets.setPolicy({ name: 'set', kinds: ['mcp.set'], rule: 0, ...parties, ...terms });
    const proxy = new TestProxy(this, options);
    this.proxies.push(proxy);
    return proxy;
  }

  /** Opens the shared store, or that of another disk. */
  store(disk = ''): Promise<DirectoryStore> {
    return DirectoryStore.open(
      join(this.folder, disk),
      Buffer.from(`derived from the key ${this.client.tickets.id ?? ''}`),
    );
  }

  /** Resolves with the states of all tickets, oldest first. */
  async states(): Promise<TicketState[]> {
    return (await this.approver.list()).tickets.map(({ state }) => state).reverse();
  }

  ticket(state: TicketState): Promise<Ticket> {
    return until(`a ticket is ${state}`, async () => (await this.approver.list({ state })).tickets[0]);
  }

  async close(): Promise<void> {
    await Promise.all(this.proxies.map((proxy) => proxy.stop()));
    await this.client.close();
    rmSync(this.folder, { recursive: true });
  }
}
