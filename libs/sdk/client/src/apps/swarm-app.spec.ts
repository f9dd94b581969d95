import { inspect } from 'node:util';
import { JsonText } from '@concordat/protocol';
import { RefusedRequest } from '../ask-members';
import { UnreachableError } from '../swarm/errors';
import { SwarmClient } from '../swarm/swarm-client';
import { linkWithApp } from '../testing/app-scene';
import { settled } from '../testing/fake-time';
import { OPERATOR, type StateLink } from '../testing/state-link';
import type { SwarmApp } from './types';

const CODE = `
  export const calls = {
    add(_, { store }) { store.put('n', (store.get('n') ?? 0) + 1); return store.get('n'); },
    reset: (_, { store }) => store.delete('n'),
    fill(prefix, { store }) { for (let n = 0; n < 500; n++) store.put(prefix + n, n); },
    then: () => 'called',
  };
  export const queries = { total: (_, { store }) => store.get('n'), who: (_, { caller }) => caller, echo: (input) => input };`;

let link: StateLink;
let client: SwarmClient;
let app: SwarmApp;

beforeEach(() => {
  jest.useFakeTimers();
  link = linkWithApp(CODE);
  link.answersUnordered = true;
  client = link.client(OPERATOR.privateKey);
  app = client.app('test');
});
afterEach(async () => {
  await settled(client.close());
  jest.useRealTimers();
});

describe('an application', () => {
  it.each([true, false])('gives a query the id of its caller (unordered: %s)', async (isUnordered) => {
    link.answersUnordered = isUnordered;
    expect(await settled(app.query('who'))).toBe(client.state.id);
    expect(link.executed).toHaveLength(isUnordered ? 0 : 1);
  });

  it('runs the calls and queries of one turn in their order', async () => {
    const results = [app.query('total'), app.call('add'), app.query('total'), app.call('add')];
    expect(await settled(Promise.all(results))).toEqual([null, 1, 1, 2]);
  });

  it('executes a signed call once if its response is lost', async () => {
    link.conduct[0] = ({ honest, silence }) => honest().then(silence);
    expect(await settled(app.call('add'))).toBe(1);
    expect(link.asked.filter(({ verb }) => verb === 'state.submit')).toHaveLength(2);
  });

  it.each<[string, Error]>([
    ['UNKNOWN_OUTCOME', new UnreachableError('no response')],
    ['APP_ERROR', new RefusedRequest(422, 'APP_ERROR', 'sold out')],
  ])('does not repeat a call without a key after %s', async (code, failure) => {
    link.all(() => Promise.reject(failure));
    await expect(settled(new SwarmClient({ link }).app('test').call('add'))).rejects.toMatchObject({ code });
    expect(link.asked).toHaveLength(1);
  });

  it.each([
    [{ a: NaN }, "input: is not JSON: NaN at 'a'"],
    [{ id: 2n ** 60n }, "input: is not JSON: a value of type BigInt at 'id'"],
    [
      { id: new JsonText('9007199254740993') },
      expect.stringContaining('9007199254740993, which JavaScript would round') as string,
    ],
    [new Set(), 'input: is not JSON: a value of type Set'],
    ['x'.repeat(65_535), 'input: has 65537 bytes as JSON, but the limit is 65536'],
  ])('rejects invalid input before it sends a request (%#)', async (input, message) => {
    await expect(settled(app.call('add', input))).rejects.toMatchObject({ code: 'INVALID_FIELD', message });
    expect(link.asked).toEqual([]);
  });

  it('accepts the largest input, even if each character must be escaped again', async () => {
    const input = '"'.repeat(32_767);
    expect(await settled(app.call('add', input))).toBe(1);
  });

  it('sends no request and shows no key when it is awaited, logged or compared', async () => {
    expect(await Promise.resolve(app.calls)).toEqual(app.queries);
    expect(JSON.stringify(app)).toBe('{"name":"test","calls":{},"queries":{}}');
    expect(String(app.calls as unknown)).toBe('[object Object]');
    expect(inspect(app, { depth: null, showHidden: true })).not.toContain('signer');
    await jest.advanceTimersByTimeAsync(100);
    expect(link.asked).toEqual([]);
    expect(await settled(Promise.all([app.call('then'), app.queries['echo']?.(null)]))).toEqual(['called', null]);
  });

  it('watches from the time of the call, with relative keys and parsed values', async () => {
    const changes = app.watch('n');
    await settled(Promise.all([app.call('fill', 'other'), app.call('add'), app.call('reset')]));
    expect((await settled(changes.next())).value).toMatchObject({ kind: 'put', key: 'n', value: 1 });
    expect((await settled(changes.next())).value).toMatchObject({ kind: 'delete', key: 'n', value: undefined });
  });

  it('skips a watched value that is not JSON', async () => {
    for (const value of ['{', '1']) link.operate({ op: 'put', key: '~app/later/n', value });
    expect((await settled(client.app('later').watch('', { after: 0 }).next())).value).toMatchObject({ value: 1 });
  });

  it('rejects an invalid name', () => expect(() => client.app('test/n')).toThrow('app: must be 1 to 64'));
});

describe('the options of applications', () => {
  it.each<[string, (options: object) => Promise<unknown>]>([
    ['idempotentKey', (options) => app.call('add', {}, options)],
    ['quotaBytes', (options) => client.apps.rollback('test', options)],
  ])('are refused before a request is sent if %s would be ignored', async (name, use) => {
    await expect(settled(use({ [name]: 'x' }))).rejects.toThrow(`${name}: unknown option`);
    expect(link.asked).toEqual([]);
  });

  it('may not be a bare key', async () => {
    await expect(app.call('add', {}, 'key' as never)).rejects.toThrow('options: must be an object');
  });
});

describe('swarm.apps', () => {
  it('removes all data, so that the name can be deployed again at once', async () => {
    for (const prefix of 'abcde') await settled(app.call('fill', prefix));
    await settled(client.apps.remove('test'));
    expect(await settled(client.apps.list())).toEqual([]);
    await settled(client.apps.deploy('test', CODE, { callers: [], readers: 'anybody', quotaBytes: 9 }));
    const details = await settled(client.apps.get('test'));
    expect(details).toMatchObject({ version: 1, code: CODE, callers: [], readers: 'anybody', quota_bytes: 9 });
  });

  it('turns a write into a change without sending it', async () => {
    const change = await settled(client.changes.of(({ apps }) => apps.remove('test')));
    expect(change).toEqual({ kind: 'state', request: { op: 'remove_app', app: 'test' } });
    expect(link.executed).toEqual([]);
  });
});
