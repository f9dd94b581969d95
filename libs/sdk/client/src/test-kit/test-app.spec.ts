import { testApp } from './test-app';

const CODE = `console.log('loading');
export const calls = {
  add(_, { store }) { store.put('n', (store.get('n') ?? 0) + 1); return store.get('n'); },
  context: (_, { caller, time }) => [caller, time],
  loop() { console.log('before', { n: 1 }); for (;;); },
  fail() { throw Object.assign(new Error('too low'), { code: 'LOW' }); },
};`;
const QUIET = { quiet: true };

afterEach(() => jest.restoreAllMocks());

describe('testApp', () => {
  it('passes the caller and a time that cannot go back', async () => {
    const app = await testApp(CODE, QUIET);
    const alice = app.as('alice');
    app.time = 7;
    expect([await alice.call('context'), await app.call('context')].flat()).toEqual(['alice', 7, null, 7]);
    expect(() => (app.time = 6)).toThrow('cannot go back from 7 to 6');
    expect(() => (app.time = NaN)).toThrow('whole number');
    expect(() => app.as('')).toThrow('caller: must be');
    expect(() => Object.assign(app, { caller: 'bob' })).toThrow('caller');
  });

  it('prints the console and the cost of each deployment, and of a failed call', async () => {
    const log = jest.spyOn(console, 'log').mockReturnValue();
    await testApp(CODE, QUIET);
    const app = await testApp(CODE);
    await expect(app.call('loop')).rejects.toMatchObject({ code: 'APP_LIMIT' });
    expect(log.mock.calls).toEqual([
      [expect.stringMatching(/^loading\ndeploy: [1-9][\d,]* steps, 0\.\d % of the limit of [\d,]+ instructions$/)],
      [expect.stringMatching(/^before .*n.*1.*\ntest\.loop failed with APP_LIMIT: \d{3},\d{3} steps, 100\.0 %/)],
    ]);
  });

  it("puts an application's frames into the stack of its error", async () => {
    const stack: unknown = expect.stringMatching(/too low\n {4}at fail \(app\.mjs:6:\d+\)\n/);
    await expect((await testApp(CODE, QUIET)).call('fail')).rejects.toMatchObject({ appCode: 'LOW', line: 6, stack });
  });

  it('seeds and lists more keys than one call could, and shares no data between tests', async () => {
    const app = await testApp(CODE, QUIET);
    for (let n = 0; n < 4100; n++) app.store.put(`job/${n}`, n);
    app.store.put('n', 4);
    expect([await app.call('add'), app.store.get('n'), app.store.delete('n')]).toEqual([5, 5, true]);
    expect(app.store.list()).toHaveLength(4100);
    expect(app.store.list('job/', { after: 'job/0', limit: 1 })).toEqual([{ key: 'job/1', value: 1 }]);
    expect((await testApp(CODE, QUIET)).store.list()).toEqual([]);
  });

  it('keeps the data, the quota and the sandbox in the next version, and the code after a failed deployment', async () => {
    const next = 'export const queries = { show: (_, { store }) => [store.get("n"), typeof btoa] };';
    const app = await testApp(CODE, { ...QUIET, quotaBytes: 200, sandbox: 1 });
    await expect(app.deploy('export const', { quotaBytes: 9999 })).rejects.toMatchObject({ code: 'APP_ERROR' });
    await app.call('add');
    expect(await (await app.deploy(next)).query('show')).toEqual([1, 'undefined']);
    expect(() => app.store.put('large', 'x'.repeat(200))).toThrow('quota');
    await app.deploy(next, { sandbox: 2 });
    expect(await app.query('show')).toEqual([1, 'function']);
  });

  it('remembers an idempotency key for each caller, until it expires', async () => {
    const app = await testApp(CODE, QUIET);
    const add = (caller: string | null): Promise<unknown> => app.as(caller).call('add', {}, { idempotencyKey: 'k' });
    expect(await Promise.all(['alice', 'alice', 'bob', null, null].map(add))).toEqual([1, 1, 2, 3, 3]);
    app.time += 24 * 3_600_000;
    expect(await add('alice')).toBe(1);
    app.time += 3_600_000;
    expect(await add('alice')).toBe(4);
  });

  it.each([
    ['./app.mjs', {}, 'must be the text of the bundled module'],
    [{ calls: {} }, {}, 'must be the text of the bundled module'],
    [CODE, { callers: [] }, 'callers: unknown option'],
    [CODE, { sandbox: 3 }, 'sandbox: '],
  ])('names a mistake in its arguments (%#)', async (code, options: object, message) => {
    await expect(testApp(code as string, options)).rejects.toThrow(message);
  });
});
