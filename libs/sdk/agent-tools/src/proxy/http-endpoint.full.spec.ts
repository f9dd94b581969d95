import { once } from 'node:events';
import { renameSync, rmSync, writeFileSync } from 'node:fs';
import { type IncomingMessage } from 'node:http';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { until } from '@concordat/until';
import { HttpScene, status } from '../testing/http-scene';
import { AUTH_FILE_BYTES_MAX, AuthFile } from './auth-file';
import { exchange } from './http-exchange';

let scene: HttpScene;
beforeEach(() => (scene = new HttpScene()).listen());
afterEach(() => {
  jest.restoreAllMocks();
  return scene.close();
});

function saved(content: string | Buffer, name = 'token'): string {
  writeFileSync(join(scene.folder, name), content);
  return join(scene.folder, name);
}

describe("the MCP proxy's HTTP requests", () => {
  it.each([301, 302, 303, 307, 308])('follow a redirect with status %i within the origin', async (code) => {
    scene.override = (request, body) =>
      request.url.endsWith('/mcp/') ? undefined : status(code, { location: '/mcp/' })(request, body);
    await (await scene.connected()).proxy.call();
    expect([scene.effects, await scene.states()]).toEqual([['on'], ['done']]);
  });

  it('do not follow a redirect to another origin', async () => {
    const { proxy } = await scene.connected();
    const other = new HttpScene();
    await other.listen();
    scene.override = status(307, { location: `http://127.0.0.1:${other.port}/?key=hunter2` });
    const { text } = await proxy.call().finally(() => other.close());
    expect([other.count('tools/list'), await scene.states()]).toEqual([0, ['granted']]);
    expect(text).toContain('another scheme, host or port');
    expect(text).not.toContain('hunter2');
  });

  it('follow at most five redirects', async () => {
    const { proxy } = await scene.connected();
    scene.script('tools/call', ...Array.from({ length: 11 }, () => status(307, { location: '/mcp' })));
    expect((await proxy.call()).text).toContain('more than 5 times');
    await proxy.call();
    expect([scene.effects, await scene.states()]).toEqual([['on'], ['done']]);
  });

  it('succeed if the server resets every connection that is used again', async () => {
    const used = new WeakSet();
    scene.http.prependListener('request', ({ socket }: IncomingMessage) =>
      used.has(socket) ? socket.destroy() : used.add(socket),
    );
    await (await scene.connected()).proxy.call();
    expect([scene.effects, await scene.states()]).toEqual([['on'], ['done']]);
  });

  it('can be cancelled while a complete response is unread, without an error on the socket', async () => {
    const url = new URL(`http://127.0.0.1:${scene.port}/`);
    const stop = new AbortController();
    const response = await exchange(url, { method: 'GET', headers: {}, signal: stop.signal });
    await until('the end of the response', () => response.complete);
    const closed = once(response.socket, 'close');
    stop.abort();
    await expect(closed).resolves.toEqual([false]);
  });

  it('count as not sent if the TLS handshake takes more than 10 s', async () => {
    const silent = createServer((socket) => socket.resume().on('error', () => undefined));
    await once(silent.listen(0, '127.0.0.1'), 'listening');
    const timers = jest.spyOn(globalThis, 'setTimeout');
    const url = new URL(`https://127.0.0.1:${(silent.address() as AddressInfo).port}/`);
    const response = exchange(url, { method: 'POST', headers: {}, signal: new AbortController().signal });
    await once(silent, 'connection');
    silent.close();
    timers.mock.calls.find(([, ms]) => ms === 10_000)?.[0]();
    await expect(response).rejects.toMatchObject({ mayHaveRun: false, isTransient: true });
  });

  it('wait for a short rate limit, and pass a long one to the host', async () => {
    scene.script('initialize', status(429));
    const { client } = await scene.connected();
    scene.script('ping', status(429, { 'retry-after': '11' }));
    await expect(client.ping()).rejects.toThrow('a pause of 11 s');
    await expect(client.ping()).resolves.toEqual({});
  });
});

describe("the MCP proxy's credentials file", () => {
  it.each<[string, string | Buffer]>([
    ['a line break', 'a:b=\n'],
    ['a byte order mark and CRLF', '\ufeffa:b= \r\n\r\n'],
    ['UTF-16', Buffer.from('\ufeffa:b=\r\n', 'utf16le')],
    ['quotes', '"a:b="\n'],
    ['its scheme', 'Bearer a:b='],
    ['a header name and a comment', '# the bank\nAuthorization:Bearer a:b='],
  ])('may contain a token with %s', (_, content) => {
    expect(new AuthFile(saved(content)).headers()).toEqual({ authorization: 'Bearer a:b=' });
  });

  it.each([
    ['is empty', '\n'],
    ['one token', 'hunter2\nhunter2'],
    ['one token', '{"token":"hunter2"}'],
    ['one token', 'Bearer \n'],
    ['at most 65536 bytes', 'hunter2'.padEnd(AUTH_FILE_BYTES_MAX + 1)],
  ])('is refused with the message "%s" until it is corrected (case %#)', (problem, content) => {
    const file = new AuthFile(saved(content));
    expect(() => file.headers()).toThrow(problem);
    expect(file.problem).not.toContain('hunter2');
    saved('X-Api-Key: a\nX-Tenant: b');
    expect(file.headers()).toEqual({ 'x-api-key': 'a', 'x-tenant': 'b' });
  });

  it('can be replaced, emptied or deleted without the loss of an approval', async () => {
    const authFile = saved('hunter2');
    const { proxy } = await scene.connected({ authFile, waitMs: 20_000, terms: { rule: 1 } });
    const id = proxy.start();
    scene.token = 'hunter3';
    await scene.approver.vote(await scene.ticket('asked'), true);
    await until('the refusal', () => proxy.log.join().includes('refresh the credentials'));
    renameSync(saved('hunter3', 'draft'), authFile);
    await proxy.response(id);
    expect([scene.effects, await scene.states()]).toEqual([['on'], ['done']]);
    for (const change of [() => saved(''), () => rmSync(authFile)]) {
      change();
      expect((await proxy.response(proxy.request('ping', {}))).text).toContain('"result"');
    }
    expect(JSON.stringify([proxy.log, proxy.host.lines, await scene.approver.list()])).not.toContain('hunter');
  });
});
