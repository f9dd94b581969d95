import { EventEmitter, once } from 'node:events';
import { createServer, get } from 'node:http';
import type { AddressInfo } from 'node:net';
import { Readable } from 'node:stream';
import type { Ticket } from '@concordat/shared-state';
import { done } from './outcomes';

const TOKEN = 'hunter2';
const headers = { 'x-any-name': TOKEN };
const stored = (value: unknown) => done(value, 0, { cost_max: 0 } as Ticket);

class Client {
  readonly token = TOKEN;
  readonly post = (): string => this.token;
}

class Order {
  readonly id = 'tr_1';
  readonly lines = [{ cents: 5 }];
  isEmpty(): boolean {
    return this.lines.length === 0;
  }
}

const orderWith = (fields: object): Order => Object.assign(new Order(), fields);

/** Like the response of superagent, whose `toJSON` includes the request. */
class Exchange extends EventEmitter {
  toJSON(): object {
    return { req: { headers } };
  }
}

describe('the stored form of a result', () => {
  const order = { id: 'tr_1', lines: [{ cents: 5 }] };
  const failure = Object.assign(new Error('refused'), { status: 401, headers, toJSON: () => ({ headers }) });
  const response = { status: 201, data: order };

  it.each<[string, unknown, unknown]>([
    ['a client that is returned directly', new Client(), null],
    ['a client in plain data', { id: 1, by: new Client() }, { id: 1, by: null }],
    ['a client in an instance', [orderWith({ by: new Client() })], [{ ...order, by: null }]],
    ['a client in the value of toJSON', { toJSON: () => ({ by: new Client() }) }, { by: null }],
    ['a client in a Map', new Map([['by', new Client()]]), [['by', null]]],
    ['an error with headers', { failure }, { failure: null }],
    ['an emitter with toJSON', new Exchange(), null],
    ['streams', [Readable.from([TOKEN]), new ReadableStream()], [null, null]],
    ['a response that holds its connection', { ...response, headers, request: new EventEmitter() }, response],
    ['a response that holds its settings', { ...response, headers, config: { headers, isValid: Boolean } }, response],
    ['a response whose headers have methods', { ...response, headers: new Map(), config: { headers } }, response],
    ['a response with methods', orderWith({ ...response, headers }), response],
  ])('omits the credentials of %s', async (_, value, expected) => {
    const { result = '', reason } = await stored(value);
    expect(JSON.parse(result)).toEqual(expected);
    expect(reason).toContain('omits objects that may hold credentials');
  });

  it.each<[string, object]>([
    ['nested data', { customer: { address: { city: 'Bern' } } }],
    ['names like those of secrets', { sessionId: 'cs_1', passport: 'X1', token: 't', _key: 'k', headers }],
    ['texts like secrets', { note: 'Bearer bond', url: 'https://ada@bank.example/receipt?key=1' }],
    ['a status that is not of HTTP', { status: 1, headers }],
    ['the headers of a table', { status: 200, headers: ['date', 'cents'] }],
    ['a status and a request', { status: 201, request: { headers } }],
  ])('keeps the data of an instance with methods and %s, at any depth', async (_, fields) => {
    const reason = 'the stored result differs in values that JSON lacks: Order';
    for (const value of [orderWith(fields), { paid: [orderWith(fields)] }])
      expect(await stored(value)).toEqual({ outcome: 'done', cost: 0, result: JSON.stringify(value), reason });
  });

  it.each<[string, unknown]>([
    ['plain data that looks like a response', { status: 200, headers, config: { headers }, order: new Order() }],
    ['a plain object with a function', { by: { token: TOKEN, post: String } }],
    ['a client with toJSON', Object.assign(new Client(), { toJSON: () => 'bank' })],
    ['an object without a prototype', Object.assign(Object.create(null) as object, { a: { b: 1 } })],
    ['an instance whose getter throws', Object.defineProperty(new Order(), 'headers', { get: () => new URL('') })],
  ])('is the JSON of %s', async (_, value) => {
    expect((await stored(value)).result).toBe(JSON.stringify(value));
  });

  it('has only the status of a response of node:http or fetch', async () => {
    const server = createServer((_, response) => response.setHeader('set-cookie', TOKEN).end()).listen(0, '127.0.0.1');
    await once(server, 'listening');
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/?key=${TOKEN}`;
    const [message] = (await once(get(url, { headers }), 'response')) as unknown[];
    const fetched = await fetch(url, { headers });
    server.close().closeAllConnections();
    expect(JSON.parse((await stored({ message, fetched })).result ?? '')).toEqual({
      message: { statusCode: 200 },
      fetched: { status: 200, statusText: 'OK', ok: true, body: null },
    });
  });
});
