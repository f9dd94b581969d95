import { PassThrough } from 'node:stream';
import { Client, InMemoryTransport } from '@modelcontextprotocol/client';
import { McpServer } from '@modelcontextprotocol/server';
import { StdioServerTransport } from '@modelcontextprotocol/server/stdio';
import { z } from 'zod';
import { DONE, ProxyScene, type Response, type TestProxy } from '../testing/proxy-scene';
import { type Fields } from './json-rpc';
import { stdioUpstream } from './upstream';

let scene: ProxyScene;
beforeEach(() => void (scene = new ProxyScene()));
afterEach(() => scene.close());

const error = (code: unknown, message = 'no bulb', data?: unknown): Fields => ({ error: { code, message, data } });
const toolError = (text: string): Fields => ({ result: { content: [{ type: 'text', text }], isError: true } });

/** Makes the proxy's first call, to which the server responds with these fields. */
async function callWith(proxy: TestProxy, fields: Fields): Promise<Response> {
  proxy.result = undefined;
  const id = proxy.start();
  proxy.server.send({ id: (await proxy.server.received('tools/call')).fields['id'], ...fields });
  proxy.result = DONE;
  return proxy.response(id);
}

describe("the MCP server's reply to an approved call", () => {
  it.each<[string, Fields]>([
    ...[-32_001, -32_000, -32_603, -32_800, -32_002, -1, 0, 408].map((code): [string, Fields] => [
      `error ${code}`,
      error(code),
    ]),
    ['an error without a numeric code', error('-32602')],
    ['an error that is a string', { error: 'no bulb' }],
    ['invalid parameters that concern the result', error(-32_602, 'Invalid tools/call result: no content')],
    ['invalid parameters with a timeout as data', error(-32_602, 'no bulb', { cause: 'timeout' })],
    ['a tool error about a timeout', toolError('Request timed out')],
    [
      'a tool error with a timeout as data',
      { result: { isError: true, content: DONE.content, structuredContent: { cause: 'timeout' } } },
    ],
    ['no result', {}],
    ['a result that is a string', { result: 'ok' }],
    ['a result of an unknown type', { result: { resultType: 'queued' } }],
    ['a result whose isError is a string', { result: { ...DONE, isError: 'true' } }],
  ])('makes the ticket unsure, and blocks a retry, if it has %s', async (_, fields) => {
    const proxy = await scene.proxy();
    const { status, ticket } = await callWith(proxy, fields);
    expect(status).toBe('unsure');
    expect(await proxy.call()).toMatchObject({ status, ticket });
    expect([proxy.calls.length, await scene.states()]).toEqual([1, ['unsure']]);
  });

  it.each([
    ...[-32_700, -32_600, -32_601, -32_602, -32_020, -32_021, -32_022, -32_042].map((code) => error(code)),
    toolError('no bulb'),
  ])('ends the ticket as failed, and reaches the host unchanged, if it is %j', async (fields) => {
    const proxy = await scene.proxy();
    expect((await callWith(proxy, fields)).text).toContain(JSON.stringify(fields).slice(1));
    expect([proxy.calls.length, await scene.states()]).toEqual([1, ['failed']]);
  });

  it('ends the ticket as done if it is a success that mentions a timeout', async () => {
    await callWith(await scene.proxy(), { result: { content: [{ type: 'text', text: 'the timeout is set' }] } });
    expect(await scene.states()).toEqual(['done']);
  });

  it('is quoted to the host up to 2,000 characters, and not to the log or the ticket', async () => {
    const proxy = await scene.proxy();
    const { text } = await callWith(proxy, error(-32_603, 'hunter2'.padEnd(3000, 'x')));
    expect(/hunter2x+…/.exec(text)?.[0]).toHaveLength(2000);
    expect(JSON.stringify([proxy.log, await scene.ticket('unsure')])).not.toContain('hunter2');
  });

  it('keeps the approval for a retry if its error code is declared as a refusal', async () => {
    const proxy = await scene.proxy({ refusalCodes: [-32_029] });
    expect((await callWith(proxy, error(-32_029))).text).toMatch(/has not run.*no bulb/);
    expect((await proxy.call()).result).toEqual(DONE);
    expect(await scene.states()).toEqual(['done']);
  });
});

describe('a gateway that is built on the official SDK', () => {
  it.each<[string, (bank: McpServer) => Promise<unknown>, number, string]>([
    ['does not respond in time', () => new Promise(() => undefined), 20, 'Request timed out'],
    ['closes the connection', (bank) => bank.close(), 60_000, 'Connection closed'],
    ['returns an invalid result', () => Promise.resolve(), 60_000, 'Output validation error'],
  ])('makes the ticket unsure if the server behind it acts and then %s', async (_, after, timeout, text) => {
    const info = { name: 'bank', version: '1' };
    const bank = new McpServer(info);
    const gateway = new McpServer(info);
    const client = new Client(info);
    let payments = 0;
    bank.registerTool('pay', { outputSchema: z.object({ receipt: z.string() }) }, async () => {
      payments++;
      await after(bank);
      return { content: [] };
    });
    gateway.registerTool('set', {}, () => client.callTool({ name: 'pay' }, { timeout }));
    const [near, far] = InMemoryTransport.createLinkedPair();
    const toGateway = new PassThrough();
    const fromGateway = new PassThrough();
    await Promise.all([
      bank.connect(far),
      client.connect(near),
      gateway.connect(new StdioServerTransport(toGateway, fromGateway)),
    ]);
    const close = (): Promise<void> => client.close().then(() => void fromGateway.end());
    const proxy = await scene.proxy({ upstream: stdioUpstream(toGateway, fromGateway, close) });
    expect((await proxy.call()).text).toContain(text);
    await proxy.call();
    expect([payments, await scene.states()]).toEqual([1, ['unsure']]);
  });
});
