import { WebStandardStreamableHTTPServerTransport } from '@modelcontextprotocol/server';
import { HttpScene, message, type Responder, sessionNotFound, status } from '../testing/http-scene';

let scene: HttpScene;
beforeEach(() => (scene = new HttpScene()).listen());
afterEach(() => {
  jest.restoreAllMocks();
  return scene.close();
});

const error = { code: -32_000, message: 'Bad Request: No valid session ID provided' };

function loseSession(): undefined {
  scene.sessions.clear();
}

describe('the MCP proxy after a restart of its HTTP server', () => {
  it.each<[string, Responder]>([
    ['HTTP 404 and an error', message({ id: 'server-error', error }, 404)],
    ['HTTP 400 and an error without an id', message({ id: null, error }, 400)],
    ["HTTP 400 and an error with the request's id", message({ error }, 400)],
    ['HTTP 400 and no body', status(400)],
    ['HTTP 404 and no body', status(404)],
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
    scene.script('tools/call', loseSession);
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
    ['the new session is lost too', [sessionNotFound], message({ error }, 500)],
    ['the check of the session fails', [], status(502)],
  ])('does not send a call again after HTTP 500 if %s', async (_, earlier, ping) => {
    const { proxy } = await scene.connected({ waitMs: 20_000 });
    scene.script('tools/call', ...earlier, message({ error }, 500));
    scene.script('ping', ping);
    expect([(await proxy.call()).status, scene.effects]).toEqual(['unsure', []]);
  });

  it('does not send a call again after HTTP 400 if the server has issued no session id', async () => {
    const serverInfo = { name: 'lamp', version: '1' };
    const tools = [
      { name: 'set', inputSchema: { type: 'object' } },
      { name: 'get', inputSchema: { type: 'object' } },
    ];
    scene.override = message({
      result: { protocolVersion: '2025-11-25', capabilities: { tools: {} }, serverInfo, tools },
    });
    const { proxy } = await scene.connected();
    scene.script('tools/call', status(400));
    scene.script('ping', status(400));
    expect([(await proxy.call()).status, scene.count('tools/call')]).toEqual(['unsure', 1]);
  });

  it.each([400, 404])('keeps its session and sends nothing twice if HTTP %i concerns only the call', async (code) => {
    const { proxy } = await scene.connected();
    scene.script('tools/call', message({ error: { code: 1, message: 'no such checkout session' } }, code));
    expect((await proxy.call()).text).toContain('no such checkout session');
    expect([scene.count('initialize'), scene.count('tools/call')]).toEqual([1, 1]);
  });

  it.each(['No such checkout session', '{"error":{"message":"Session not found"}}'])(
    'does not send a call again if a gateway passes on HTTP 404 with %s',
    async (body) => {
      const { proxy } = await scene.connected();
      scene.script('tools/call', () => new Response(body, { status: 404 }));
      expect([(await proxy.call()).status, scene.count('tools/call')]).toEqual(['unsure', 1]);
    },
  );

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

describe('the MCP proxy when its server reports a lost session with HTTP 200', () => {
  const NOT_FOUND = { code: -32_005, message: 'Session not found' };

  /** An uninitialized session responds only to a ping. */
  const uninitialized =
    (code: number, text: string): Responder =>
    (request, body) =>
      message(body.includes('"ping"') ? { result: {} } : { error: { code, message: text } })(request, body);

  const FORMS: [string, Responder][] = [
    ['an unknown session', message({ error: NOT_FOUND })],
    ['an error that is only a text', () => Response.json({ error: 'Session not found' })],
    ['an error without an id', message({ id: null, error })],
    [
      'an error in an event stream',
      () =>
        new Response(`id: 1\ndata: ${JSON.stringify({ id: null, error })}\n\n`, {
          headers: { 'content-type': 'text/event-stream' },
        }),
    ],
    ['an uninitialized server', uninitialized(-32_002, 'Server not initialized')],
    ["the Python SDK's error", uninitialized(-32_602, 'Invalid request parameters')],
    ["the Go SDK's error", uninitialized(0, 'method is invalid during session initialization')],
  ];

  it.each(FORMS)('opens one new session before the ticket starts, after %s', async (_, responder) => {
    const { proxy, client } = await scene.connected();
    scene.unknownSession = responder;
    scene.sessions.clear();
    await Promise.all([proxy.call(), client.listTools()]);
    expect([scene.effects, await scene.states(), scene.count('initialize')]).toEqual([['on'], ['done'], 2]);
  });

  it.each(FORMS)(
    'does not send a call again, and runs the next one in a new session, after %s',
    async (_, responder) => {
      const { proxy } = await scene.connected({ waitMs: 20_000 });
      scene.unknownSession = responder;
      scene.script('tools/call', loseSession);
      expect((await proxy.call('a')).text).toMatch(/is unsure.*has lost the session/);
      await proxy.call('b');
      expect([scene.effects, await scene.states(), scene.count('tools/call')]).toEqual([['b'], ['unsure', 'done'], 2]);
    },
  );

  it('sends the call in a new session if the error code is declared as a refusal', async () => {
    const { proxy } = await scene.connected({ refusalCodes: [NOT_FOUND.code] });
    scene.unknownSession = message({ error: NOT_FOUND });
    scene.script('tools/call', loseSession);
    await proxy.call();
    expect([scene.effects, await scene.states()]).toEqual([['on'], ['done']]);
  });

  it('does not send the call again if the declared error code comes when its stream is resumed', async () => {
    const { proxy } = await scene.connected({ refusalCodes: [NOT_FOUND.code] });
    const events = (body: string): Response => new Response(body, { headers: { 'content-type': 'text/event-stream' } });
    scene.script('tools/call', () => events('id: 7\nretry: 1\ndata: \n\n'));
    scene.override = ({ headers }) =>
      headers.has('last-event-id') ? events(`data: ${JSON.stringify({ id: null, error: NOT_FOUND })}\n\n`) : undefined;
    expect([(await proxy.call()).status, scene.effects]).toEqual(['unsure', []]);
  });

  it.each([
    NOT_FOUND,
    error,
    { code: -32_600, message: 'Invalid or expired session ID' },
    { code: -32_001, message: 'Session expired, please initialize again' },
  ])(
    'opens a new session after an unprotected call gets %j, even if the server still lists its tools',
    async (loss) => {
      const { proxy, client } = await scene.connected();
      scene.script('tools/call', message({ error: loss }));
      expect((await proxy.call('', { name: 'hang' })).text).toContain('has lost the session');
      await client.ping();
      expect([scene.count('tools/call'), scene.count('initialize')]).toEqual([1, 2]);
    },
  );

  it.each([
    { code: -32_000, message: 'Checkout session expired' },
    { code: -32_603, message: 'Session not found' },
  ])('keeps its session, and relays the error, if only the call gets %j', async (ofTool) => {
    const { proxy, client } = await scene.connected();
    scene.script('tools/call', message({ error: ofTool }));
    expect((await proxy.call('', { name: 'hang' })).text).toContain(JSON.stringify(ofTool));
    await client.ping();
    expect([scene.count('tools/call'), scene.count('initialize')]).toEqual([1, 1]);
  });

  it('opens one session for each request if the server loses every session', async () => {
    const { client } = await scene.connected();
    scene.script('tools/list', ...Array.from({ length: 3 }, () => message({ error: NOT_FOUND })));
    await expect(client.listTools()).rejects.toThrow('has lost the session');
    expect(scene.count('initialize')).toBe(2);
  });
});
