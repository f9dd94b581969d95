import { EventEmitter, once } from 'node:events';
import { createServer, get } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Ticket } from '@concordat/shared-state';
import { done } from './outcomes';

const TOKEN = 'hunter2';
const headers = { 'x-any-name': TOKEN };
const stored = (value: unknown) => done(value, 0, { cost_max: 0 } as Ticket);

class Client {
  readonly token = TOKEN;
  post(): string {
    return this.token;
  }
}

class Payment {
  readonly id = 'tr_1';
  readonly lines = [{ cents: 5 }];
  readonly client = new Client();
  readonly settings = { headers };
  readonly _key = TOKEN;
  refund(): string {
    return this._key;
  }
}

class Receipt {
  readonly payer = { name: 'ada' };
}

class Money {
  cents = 5;
  constructor(readonly unit: object = { name: 'EUR' }) {}
  isZero(): boolean {
    return this.cents < 1;
  }
}

const withFields = (fields: object): object => ({ by: Object.assign(new Money(), fields) });

/** Like the response of superagent, whose `toJSON` includes the request. */
class Exchange extends EventEmitter {
  toJSON(): object {
    return { req: { headers } };
  }
}

describe('the stored form of a result', () => {
  const config = { headers, transformRequest: [String] };
  const failure = Object.assign(new Error('refused'), { config: { headers }, toJSON: () => ({ headers }) });
  const payment = { id: 'tr_1', lines: [{ cents: 5 }] };

  it.each<[string, unknown, unknown]>([
    ['an object that holds a client', new Payment(), payment],
    ['a list of such objects', [new Payment()], [payment]],
    ['a client in plain data', { id: 1, by: new Client() }, { id: 1, by: null }],
    ['a plain object with a function', { id: 1, by: { token: TOKEN, post: String } }, { id: 1, by: null }],
    ['the settings of a request', { id: 1, config }, { id: 1, config: null }],
    ['an error with a request', { failure }, { failure: null }],
    ['an emitter with toJSON', new Exchange(), null],
    ['a client in the value of toJSON', { toJSON: () => ({ by: new Client() }) }, { by: null }],
    ['an instance with nested settings', { by: new Money({ settings: { headers } }) }, { by: null }],
    ['a URL with a password', withFields({ url: `postgres://ada:${TOKEN}@db.example` }), { by: null }],
    ['a URL with a token', withFields({ url: `/pay?page=1&access_token=${TOKEN}` }), { by: null }],
    ['a URL object with a token', withFields({ at: new URL(`https://a.example?key=${TOKEN}`) }), { by: null }],
    ['a request with a URL', withFields({ url: '/pay', headers }), { by: null }],
    ['a request with a list of lines', withFields({ url: '/pay', lines: [`Bearer ${TOKEN}`] }), { by: null }],
    ['an instance with an authorization', withFields({ authorization: TOKEN }), { by: null }],
    ['a client in a Map', new Map([['by', new Client()]]), [['by', null]]],
    [
      'a response that is a plain object',
      { status: 201, data: payment, headers, config: { headers }, request: new EventEmitter() },
      { status: 201, data: payment },
    ],
    [
      'a response without behaviour',
      { status: 201, text: 'paid', req: { headers } },
      { status: 201, text: 'paid', req: null },
    ],
    ['a response with toJSON', { toJSON: () => ({ status: 201, config: { headers } }) }, { status: 201, config: null }],
  ])('omits the credentials of %s', (_, value, expected) => {
    const { result = '', reason } = stored(value);
    expect(JSON.parse(result)).toEqual(expected);
    expect(reason).toContain('omits objects that may hold credentials');
  });

  it.each<[string, unknown]>([
    ['an instance of a class without methods', { receipt: new Receipt() }],
    ['an instance with methods and only data', new Money()],
    ['such an instance in other data', { total: new Money(), lines: [{ price: new Money() }] }],
    ['an instance with a URL', withFields({ url: 'https://bank.example/receipts?id=1', host: 'bank.example' })],
    [
      'an instance with names that only resemble secrets',
      withFields({ _id: 1, author: 'a', passenger: 'b', keywords: [] }),
    ],
    ['an instance with a text that mentions a bearer', withFields({ title: 'Bearer bonds of 1990' })],
    ['plain data that looks like a response', { status: 200, headers: { a: 'b' }, page: 2 }],
    ['an object without a prototype', Object.assign(Object.create(null) as object, { a: { b: 1 } })],
  ])('keeps all of %s', (_, value) => {
    expect(stored(value)).toEqual({ outcome: 'done', cost: 0, result: JSON.stringify(value) });
  });

  it('keeps a URL object in an instance as text', () => {
    const value = withFields({ url: new URL('https://bank.example/receipts/1') });
    expect(stored(value).result).toBe(JSON.stringify(value));
  });

  it('has only the status of a response of node:http or fetch', async () => {
    const server = createServer((_, response) => response.setHeader('set-cookie', TOKEN).end()).listen(0, '127.0.0.1');
    await once(server, 'listening');
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/?key=${TOKEN}`;
    const [message] = (await once(get(url, { headers }), 'response')) as unknown[];
    const response = await fetch(url, { headers });
    server.close().closeAllConnections();
    expect(JSON.parse(stored({ message, response }).result ?? '')).toEqual({
      message: { statusCode: 200 },
      response: { status: 200, statusText: 'OK', ok: true, body: null },
    });
  });
});
