import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { type AddressInfo } from 'node:net';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { type SwarmClient } from '@concordat/client';
import { permitProxy, ProxyReplica } from './testing/proxy-replica';
import { sharedSwarm, type SwarmAccess } from './testing/shared-swarm';

type Answer = readonly [status: number, fields: object];

const RECEIPT: Answer = [200, { result: { content: [{ type: 'text', text: 'paid' }] } }];
const RATE_LIMIT: Answer = [429, { error: { code: -32_000, message: 'Too many requests' } }];

let swarm: SwarmAccess;
let executor: SwarmClient;
let proxy: ProxyReplica;
let invoice = 0;
/** The number of tool calls that have reached the gateway, and its answers to the next ones. */
let calls: number;
let answers: Answer[];

async function respond(request: IncomingMessage, response: ServerResponse): Promise<void> {
  const { id, method } = (await json(request)) as { id: unknown; method: string };
  if (method === 'tools/call') calls++;
  const [status, fields]: Answer =
    method === 'tools/call' ? (answers.shift() ?? RECEIPT) : [200, { result: { tools: [{ name: 'transfer' }] } }];
  response.writeHead(status, { 'content-type': 'application/json' });
  response.end(JSON.stringify({ jsonrpc: '2.0', id, ...fields }));
}

const gateway = createServer((request, response) => void respond(request, response).catch(() => response.destroy()));

function start(first: Answer[], ...options: string[]): void {
  calls = 0;
  answers = first;
  invoice++;
  const url = `http://127.0.0.1:${(gateway.address() as AddressInfo).port}/`;
  proxy = new ProxyReplica(swarm, url, join(swarm.folder, 'outcomes-store'), 'alice', { tool: 'transfer', options });
}

beforeAll(async () => {
  await once(gateway.listen(0, '127.0.0.1'), 'listening');
  swarm = await sharedSwarm();
  executor = await permitProxy(swarm, 'transfer');
});
afterEach(() => proxy.kill());
afterAll(async () => {
  gateway.close();
  await executor.close();
});

describe('`concordat mcp` before a gateway', () => {
  it.each<[string, Answer]>([
    ['a timeout error', [200, { error: { code: -32_001, message: 'Request timed out' } }]],
    [
      'a timeout as a tool error',
      [200, { result: { content: [{ type: 'text', text: 'Request timed out' }], isError: true } }],
    ],
    ['HTTP 429', RATE_LIMIT],
  ])('does not pay again after %s, until the ticket is settled as having had no effect', async (_, answer) => {
    start([answer]);
    const { ticket = 0 } = await proxy.pay(invoice);
    expect(await proxy.pay(invoice)).toMatchObject({ status: 'unsure', ticket });
    expect([calls, (await executor.tickets.get(ticket)).state]).toEqual([1, 'unsure']);
    await executor.tickets.finish(ticket, { outcome: 'no_effect' });
    expect([(await proxy.pay(invoice)).status, calls]).toEqual(['ran', 2]);
  });

  it('sends the call again under one ticket after the errors that --refusal-codes lists', async () => {
    start([RATE_LIMIT, [200, { error: { code: -32_029, message: 'Busy' } }]], '--refusal-codes', '-32029,429');
    const { status, ticket = 0 } = await proxy.pay(invoice);
    expect([status, calls]).toEqual(['error', 2]);
    expect([(await proxy.pay(invoice)).status, calls]).toEqual(['ran', 3]);
    expect((await executor.tickets.get(ticket)).state).toBe('done');
  });
});
