import { CURRENT, HttpScene, message, type Responder, status } from '../testing/http-scene';
import { DONE } from '../testing/proxy-scene';

let scene: HttpScene;
beforeEach(() => (scene = new HttpScene()).listen());
afterEach(() => {
  jest.restoreAllMocks();
  return scene.close();
});

const task = (state: string): Responder => message({ result: { status: state, result: DONE, pollIntervalMs: 1 } });
const CREATED = message({ result: { resultType: 'task', taskId: 't' } });
const FAILURES: [string, Responder][] = [
  ['HTTP 503', status(503)],
  ['HTTP 429', status(429)],
  ['HTTP 401', status(401)],
  ['a broken connection', () => 'reset'],
  ['an internal error', message({ error: { code: -32_603, message: 'the database is busy' } })],
];

describe('the MCP proxy while an approved tool runs', () => {
  it.each(FAILURES)('polls the task again after %s', async (_, failure) => {
    const { proxy } = await scene.connected();
    scene.script('tools/call', CREATED);
    scene.script('tasks/get', task('working'), failure, task('completed'));
    expect((await proxy.call()).result).toEqual(DONE);
    expect([scene.count('tools/call'), await scene.states()]).toEqual([1, ['done']]);
  });

  it.each(FAILURES)("requests the task's result again after %s", async (_, failure) => {
    const { proxy } = await scene.connected();
    scene.script('tools/call', message({ result: { task: { taskId: 't' } } }));
    scene.script('tasks/result', failure, message({ result: DONE }));
    scene.script('tasks/get', task('completed'));
    expect((await proxy.call()).result).toEqual(DONE);
    expect([scene.count('tools/call'), await scene.states()]).toEqual([1, ['done']]);
  });

  it.each<[string, Responder]>([
    ['has lost the task', message({ error: { code: -32_602, message: 'Task not found' } })],
    [
      'has refused polls for 10 minutes',
      (request, body) => {
        scene.skip(600_000);
        return status(429)(request, body);
      },
    ],
  ])('reports the ticket as unsure if the server %s', async (_, last) => {
    const { proxy, client } = await scene.connected();
    scene.script('tools/call', CREATED);
    scene.script('tasks/get', status(429), last, task('completed'));
    // Skipping time would end the deadline of `proxy.call`.
    expect(JSON.stringify(await client.callTool({ name: 'set', arguments: { to: 'on' } }))).toContain('is unsure');
    await proxy.call('off');
    expect(await scene.states()).toEqual(['unsure', 'done']);
  });

  it.each([
    ['a timeout', 'unsure', { status: 'failed', error: { code: -32_001, message: 'Request timed out' } }],
    ['a rejection', 'failed', { status: 'failed', error: { code: -32_602, message: 'no such lamp' } }],
    ['a failure without an error', 'unsure', { status: 'failed', result: DONE }],
    ['no result', 'unsure', { status: 'completed' }],
  ])('reports a task that ends with %s as %s', async (_, state, result) => {
    const { proxy } = await scene.connected();
    scene.script('tools/call', CREATED);
    scene.script('tasks/get', message({ result }));
    await proxy.call();
    expect(await scene.states()).toEqual([state]);
  });

  it('reports a task as unsure if its result is an internal error', async () => {
    const { proxy } = await scene.connected();
    scene.script('tools/call', message({ result: { task: { taskId: 't' } } }));
    scene.script('tasks/result', message({ error: { code: -32_603, message: 'the worker died' } }));
    scene.script('tasks/get', task('failed'));
    expect((await proxy.call()).text).toMatch(/is unsure.*the worker died/);
  });

  it.each([
    [401, 'done', ['ask']],
    [429, 'unsure', []],
    [502, 'unsure', []],
  ])("sends the user's input again only after a refusal (HTTP %i)", async (code, state, effects) => {
    const { client } = await scene.connected({ version: CURRENT });
    scene.script('tools/call', () => undefined, status(code));
    await client.callTool({ name: 'set', arguments: { to: 'ask' } });
    expect([scene.effects, await scene.states()]).toEqual([effects, [state]]);
  });
});
