import { readdirSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import { DAY_MS } from '@concordat/protocol';
import { partialTicket } from '@concordat/shared-state';
import { until } from '@concordat/until';
import { DONE, ProxyScene, type TestProxy } from '../testing/proxy-scene';
import { type ProxyOptions } from './relay';
import { readSeries } from './shared-keys';

let scene: ProxyScene;
beforeEach(() => void (scene = new ProxyScene()));
afterEach(() => scene.close());

const VOTED = { rule: 1 };
const disk = (name: string): Partial<ProxyOptions> => ({ openStore: () => scene.store(name) });
const tenant = (credentials: string): Partial<ProxyOptions> => ({
  server: { shown: { name: 'lamp' }, identity: 'lamp', credentials },
});
const start = (changes: Partial<ProxyOptions> = {}, terms = {}): Promise<TestProxy> =>
  scene.proxy({ waitMs: 0, ...changes }, terms);

/** Shrinks the tickets, and prunes the store as after 31 days. */
async function passMonth(proxy: TestProxy): Promise<void> {
  await proxy.stop();
  scene.member.shrink();
  const then = (performance.timeOrigin - 31 * DAY_MS) / 1000;
  for (const file of readdirSync(scene.folder, { recursive: true, encoding: 'utf8' }))
    utimesSync(join(scene.folder, file), then, then);
  await (await scene.store()).prune();
}

describe('a call through the MCP proxy that last ran 31 days ago', () => {
  it('is a new action if its result was delivered', async () => {
    const first = await start();
    await first.call();
    await passMonth(first);
    expect((await (await start()).call()).result).toEqual(DONE);
  });

  it.each([
    ['the same caller', {}, 'stored'],
    ['the same caller with an empty disk', disk('empty'), 'settled'],
    ['another caller', tenant('renewed'), 'blocked'],
  ])('is reported once to %s if its result was lost', async (_, changes, status) => {
    const first = await start();
    await first.lose();
    await passMonth(first);
    const later = await start(changes);
    expect((await later.call()).status).toBe(status);
    expect(later.calls).toEqual([]);
    expect((await later.call()).result).toEqual(DONE);
  });
});

it('a retry through the MCP proxy returns the stored result of a ticket that has shrunk early', async () => {
  const proxy = await start();
  await proxy.lose();
  scene.member.shrink();
  expect((await proxy.call()).status).toBe('stored');
});

describe.each([
  ['an unrestricted client and the same disk', false, ''],
  ['an unrestricted client and an empty disk', false, 'empty'],
  ['a restricted client and the same disk', true, ''],
  ['a restricted client and an empty disk', true, 'empty'],
])('an MCP proxy that continues with %s', (_, isRestricted, name) => {
  async function startNew(): Promise<TestProxy> {
    scene.client = isRestricted ? await scene.member.restricted('new') : scene.member.client();
    return start(disk(name));
  }

  it('names the newest of several runs, whose result was lost, and does not repeat it', async () => {
    const old = await start();
    for (let run = 0; run < 2; run++) await old.call();
    await old.lose();
    const { id } = await scene.ticket('done');
    const next = await startNew();
    expect(await next.call()).toMatchObject({ status: 'blocked', ticket: id });
    expect(next.calls).toEqual([]);
    expect((await next.call()).result).toEqual(DONE);
  });

  it('does not run beside an interrupted call with large arguments', async () => {
    const large = 'x'.repeat(30_000);
    const old = await start();
    old.result = undefined;
    old.start(large);
    await old.server.received('tools/call');
    await old.stop();
    await scene.ticket('unsure');
    expect((await (await startNew()).call(large)).status).toBe('unsure');
    expect(await scene.states()).toEqual(['unsure']);
  });
});

describe('callers that share the keys of an action', () => {
  it('get separate tickets if they call at the same time', async () => {
    const proxies = [await start(tenant('a'), VOTED), await start(tenant('b'), VOTED)];
    const [one, other] = await Promise.all(proxies.map((proxy) => proxy.call()));
    expect([one?.status, other?.status, await scene.states()]).toEqual(['waiting', 'waiting', ['asked', 'asked']]);
    await scene.approver.vote(await scene.approver.get(one!.ticket), true);
    expect(await proxies[1]?.call()).toMatchObject({ status: 'waiting', ticket: other?.ticket });
  });

  it("leave another caller's ticket alone after it has replaced their own", async () => {
    const first = await start(tenant('a'), VOTED);
    const id = first.start();
    scene.member.order({ op: 'expire_tickets', tickets: [[(await first.response(id)).ticket, 0]] });
    const { ticket } = await (await start(tenant('b'), VOTED)).call();
    await scene.approver.vote(await scene.approver.get(ticket), true);
    expect((await first.call()).status).toBe('waiting');
    expect(await scene.states()).toEqual(['lapsed', 'granted', 'asked']);
  });

  it("do not withdraw another caller's ticket after a cancellation", async () => {
    const first = await start({ ...tenant('a'), waitMs: 20_000 }, VOTED);
    const id = first.start();
    const own = await scene.ticket('asked');
    await until('the call waits', () => first.log.length > 0);
    await first.cancel(id);
    await scene.client.tickets.revoke(own.id);
    await (await start({ ...tenant('b'), ...disk('other') }, VOTED)).call();
    await first.stop();
    expect(await scene.states()).toEqual(['revoked', 'asked']);
  });

  it('use the key of a rejected call again, so that the series has no gap', async () => {
    const proxy = await start({}, VOTED);
    await proxy.call();
    const { key } = await scene.approver.vote(await scene.ticket('asked'), false);
    expect((await proxy.call()).status).toBe('rejected');
    expect((await proxy.call()).status).toBe('waiting');
    expect((await scene.ticket('asked')).key).toBe(key);
  });

  it('keep a lost result under a forgotten key that they have used again', async () => {
    const FORGETFUL = { keep_ms: 500, remember_ms: 0 };
    await (await start(tenant('a'), FORGETFUL)).call();
    await (await start(tenant('a'), FORGETFUL)).call();
    scene.member.advance(1000);
    const proxy = await start(tenant('b'), FORGETFUL);
    await proxy.lose();
    expect((await scene.ticket('done')).key).toMatch(/\/0$/);
    scene.member.advance(1000);
    const retry = await start(tenant('b'));
    await retry.call();
    expect([proxy.calls.length, retry.calls.length]).toEqual([1, 0]);
  });

  it('use the first key again once it is forgotten, because a search without a store starts there', async () => {
    const run = (id: number) => partialTicket({ id, state: 'done', kind: 'mcp.set', partial: 'shrunk' });
    const find = (turn: number) => Promise.resolve(turn >= 3 && turn <= 9 ? run(turn) : null);
    expect(await readSeries(find, 5)).toEqual({ tickets: [run(9)], free: { turn: 0 } });
  });
});
