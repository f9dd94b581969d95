import { once } from 'node:events';
import http, { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { connect } from '../connect';
import type { ConnectOptions } from '../connect-options';
import { NotSentError } from '../errors';

/** A name that no resolver knows, so that only the test's proxy can respond. */
const REMOTE = 'member.invalid';

let seen: string[];
const member = createServer((_, response) => response.end('{"from":"member"}'));
const proxy = createServer(({ url = '' }, response) => {
  seen.push(url);
  response.end('{"from":"proxy"}');
}).on('connect', ({ url = '' }, socket) => {
  seen.push(`CONNECT ${url}`);
  socket.end('HTTP/1.1 503 Unavailable\r\n\r\n');
});
const urlOf = (server: Server): string => `http://127.0.0.1:${(server.address() as AddressInfo).port}`;

async function health(options: ConnectOptions): Promise<unknown> {
  await using swarm = await connect({ ...options, unverified: true });
  return await swarm.call('get_health');
}

beforeAll(() => Promise.all([member, proxy].map((server) => once(server.listen(0, '127.0.0.1'), 'listening'))));
beforeEach(() => void (seen = []));
afterEach(() => jest.restoreAllMocks());
afterAll(() => {
  for (const server of [member, proxy]) server.close().closeAllConnections();
});

it('a client does not use `fetch`, even after the program has', async () => {
  await (await fetch(urlOf(member))).text();
  const fetched = jest.spyOn(globalThis, 'fetch');
  expect(await health({ servers: urlOf(member) })).toEqual({ from: 'member' });
  expect(fetched).not.toHaveBeenCalled();
});

describe('a client with the option `fetch`', () => {
  it('sends its requests with that function', async () => {
    const own = jest.fn(fetch);
    expect(await health({ servers: urlOf(member), fetch: own })).toEqual({ from: 'member' });
    expect(own).toHaveBeenCalledTimes(1);
  });

  it('does not use it with `ca`, which the function would ignore', async () => {
    const own = jest.fn(fetch);
    const servers = urlOf(member).replace('http', 'https');
    await expect(health({ servers, ca: 'none', fetch: own })).rejects.toThrow(NotSentError);
    expect(own).not.toHaveBeenCalled();
  });
});

describe('a client of a program that has enabled the proxy of Node.js', () => {
  let restore: () => void;
  beforeEach(() => {
    restore = http.setGlobalProxyFromEnv({ http_proxy: urlOf(proxy), https_proxy: urlOf(proxy) });
  });
  afterEach(() => restore());

  it('reaches a remote member through the proxy', async () => {
    expect(await health({ servers: `http://${REMOTE}` })).toEqual({ from: 'proxy' });
    expect(seen).toEqual([`http://${REMOTE}/api/v1/health`]);
  });

  it('knows that a request was not sent if the proxy refuses its tunnel', async () => {
    await expect(health({ servers: `https://${REMOTE}` })).rejects.toThrow(NotSentError);
    expect(new Set(seen)).toEqual(new Set([`CONNECT ${REMOTE}:443`]));
  });

  it('reaches a member on this machine directly', async () => {
    expect(await health({ servers: urlOf(member) })).toEqual({ from: 'member' });
    expect(seen).toEqual([]);
  });
});
