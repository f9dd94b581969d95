import { WebStandardStreamableHTTPServerTransport } from '@modelcontextprotocol/server';
import { HttpScene, message, type Responder, status } from '../testing/http-scene';

let scene: HttpScene;
beforeEach(() => (scene = new HttpScene()).listen());
afterEach(() => {
  jest.restoreAllMocks();
  return scene.close();
});

const error = { code: -32_000, message: 'Bad Request: No valid session ID provided' };

describe('the MCP proxy after a restart of its HTTP server', () => {
  it.each<[string, Responder]>([
    ['HTTP 404 and an error', message({ id: 'server-error', error }, 404)],
    ['HTTP 400 and an error without an id', message({ id: null, error }, 400)],
    ["HTTP 400 and an error with the request's id", message({ error }, 400)],
    ['HTTP 400 and no body', status(400)],
    ['HTTP 401 and a text about the session', () => new Response('Session not found', { status: 401 })],
    [
      "the refusal of the official SDK's uninitialized transport",
      (request) =>
        new WebStandardStreamableHTTPServerTransport({ sessionIdGenerator: () => '' }).handleRequest(request),
    ],
  ])('opens one new session and needs no second ticket if the old session gets %s', async (_, responder) => {
    const { proxy, client } = await scene.connected();
    scene.unknownSession = responder;
    scene.sessions.clear();
    await Promise.all([proxy.call('a'), client.listTools(), client.ping()]);
    scene.script('tools/call', (): undefined => {
      scene.sessions.clear();
    });
    await proxy.call('b');
    expect([scene.effects, await scene.states(), scene.count('initialize')]).toEqual([['a', 'b'], ['done', 'done'], 3]);
  });

  it.each([422, 500, 503])('opens a new session after HTTP %i with a text about the session', async (code) => {
    const { proxy } = await scene.connected();
    scene.unknownSession = message({ error }, code);
    scene.sessions.clear();
    await proxy.call();
    expect([scene.effects, await scene.states()]).toEqual([['on'], ['done']]);
  });

  it.each<[string, Responder[], Responder]>([
    ['the session is lost', [], message({ error }, 500)],
    ['the new session is lost too', [status(404)], message({ error }, 500)],
    ['the check of the session fails', [], status(502)],
  ])('does not send a call again after HTTP 500 if %s', async (_, earlier, ping) => {
    const { proxy } = await scene.connected({ waitMs: 20_000 });
    scene.script('tools/call', ...earlier, message({ error }, 500));
    scene.script('ping', ping);
    expect([(await proxy.call()).status, scene.effects]).toEqual(['unsure', []]);
  });

  it.each([400, 404])('keeps its session and sends nothing twice if HTTP %i concerns only the call', async (code) => {
    const { proxy } = await scene.connected();
    scene.script('tools/call', message({ error: { code: 1, message: 'no such checkout session' } }, code));
    expect((await proxy.call()).text).toContain('no such checkout session');
    expect([scene.count('initialize'), scene.count('tools/call')]).toEqual([1, 1]);
  });

  it('continues an interrupted renewal without a second initialize request', async () => {
    const { proxy } = await scene.connected();
    scene.sessions.clear();
    scene.script('notifications/initialized', status(429));
    expect((await proxy.call()).text).toContain('cannot be renewed');
    await proxy.call();
    expect([await scene.states(), scene.count('initialize'), scene.count('notifications/initialized')]).toEqual([
      ['done'],
      2,
      3,
    ]);
  });

  it('keeps its session if a gateway responds with HTTP 404 for a while', async () => {
    const { proxy } = await scene.connected();
    scene.override = status(404);
    expect((await proxy.call()).status).toBe('error');
    scene.override = undefined;
    await proxy.call();
    expect([await scene.states(), scene.sessions.size]).toEqual([['done'], 1]);
  });
});
