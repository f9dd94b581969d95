import { LATEST_MAX } from '@concordat/client/internal';
import { parseRules } from '../hook/rules';
import { DONE, ProxyScene, type TestProxy } from '../testing/proxy-scene';
import { type ServerDescription } from './call-identity';
import { type ProxyOptions } from './relay';

let scene: ProxyScene;

type Changes = Partial<ProxyOptions>;
const VOTED = { rule: 1 };
const server = (changes: Partial<ServerDescription>): Changes => ({
  server: { shown: { name: 'lamp' }, identity: 'lamp', ...changes },
});
const disk = (name: string): Changes => ({ openStore: () => scene.store(name) });
const costing = (cost: number): Changes => ({
  rules: parseRules({ rules: [{ tool: 'set', ticket: { kind: 'mcp.set', cost } }] }, 'a test'),
});
const start = (changes: Changes = {}, terms = {}): Promise<TestProxy> =>
  scene.proxy({ waitMs: 0, ...server({}), ...changes }, terms);
const approve = async () => scene.approver.vote(await scene.ticket('asked'), true);

async function requestOtherTickets(): Promise<void> {
  await Promise.all(
    Array.from({ length: LATEST_MAX }, (_, index) =>
      scene.client.tickets.request({ kind: 'mcp.set', key: `other-${index}`, arguments: index }),
    ),
  );
}

async function interrupt(proxy: TestProxy): Promise<number> {
  proxy.result = undefined;
  proxy.start();
  await proxy.server.received('tools/call');
  await proxy.stop();
  return (await scene.ticket('unsure')).id;
}

beforeEach(() => void (scene = new ProxyScene()));
afterEach(() => scene.close());

describe.each<[string, Changes]>([
  ['token or command line', server({ identity: 'other' })],
  ['version and directory', server({ shown: { name: 'lamp@2', cwd: '/other' } })],
  ['environment', server({ environment: 'other' })],
  ['credential variable', server({ credentials: 'other' })],
  ['token and disk', { ...server({ identity: 'other' }), ...disk('other') }],
])('an equal call through an MCP proxy with another %s', (_, changes) => {
  it('does not use the approval of the first call', async () => {
    const first = await start({}, VOTED);
    await first.call();
    const { id } = await approve();
    expect((await (await start(changes, VOTED)).call()).status).toBe('waiting');
    expect((await scene.ticket('asked')).purpose).toContain(`ticket ${id}, granted`);
    expect((await first.call()).result).toEqual(DONE);
  });

  it('does not run until an interrupted call is settled', async () => {
    const ticket = await interrupt(await start());
    const other = await start(changes);
    expect((await other.call()).text).toMatch(new RegExp(`ticket settle ${ticket} no_effect.*"unsure"`));
    await scene.client.tickets.finish(ticket, { outcome: 'no_effect' });
    expect((await other.call()).result).toEqual(DONE);
  });

  it('is blocked once by a lost result, which only the first caller receives', async () => {
    const first = await start();
    first.result = { content: [{ type: 'text', text: 'private' }] };
    await first.lose();
    const other = await start(changes);
    await other.lose();
    expect(await other.call()).toMatchObject({ status: 'blocked', result: { isError: true } });
    expect(other.calls).toEqual([]);
    expect((await other.call()).result).toEqual(DONE);
    expect(other.host.lines.join()).not.toContain('private');
    expect((await first.call()).text).toMatch(/private.*"stored"/);
  });
});

describe('an MCP proxy with an empty disk', () => {
  it('continues a waiting ticket, also that of a deliberate repeat', async () => {
    await (await start()).call();
    await (await start({}, VOTED)).call();
    await approve();
    expect((await (await start(disk('new'), VOTED)).call()).result).toEqual(DONE);
    expect(await scene.states()).toEqual(['done', 'done']);
  });

  it('requests the same ticket as a concurrent replica', async () => {
    const replicas = [await start(disk('a'), VOTED), await start(disk('b'), VOTED)];
    await Promise.all(replicas.map((replica) => replica.call()));
    expect(await scene.states()).toEqual(['asked']);
  });

  it('reports a finished action as done once, and then runs a repeat', async () => {
    await (await start()).lose();
    const next = await start(disk('new'));
    expect(await next.call()).toMatchObject({ status: 'settled', result: { isError: true } });
    expect(next.calls).toEqual([]);
    for (let repeat = 0; repeat < 2; repeat++) expect((await next.call()).result).toEqual(DONE);
  });
});

describe('a repeated call through the MCP proxy', () => {
  it("does not start after another caller's equal call has become unsure during the wait", async () => {
    const waiting = await start(server({ identity: 'other' }), VOTED);
    await waiting.call();
    await approve();
    const ticket = await interrupt(await start());
    expect(await waiting.call()).toMatchObject({ status: 'unsure', ticket });
  });

  it('runs with other credentials if the first result was delivered', async () => {
    const first = await start();
    await first.call();
    await first.stop();
    expect((await (await start(server({ identity: 'other' }))).call()).result).toEqual(DONE);
  });

  it('is blocked by a lost result after another caller has run the same action', async () => {
    const first = await start();
    await first.call();
    await first.lose();
    const { id } = await scene.ticket('done');
    const other = await start(server({ identity: 'other' }));
    await other.call();
    expect((await other.call()).result).toEqual(DONE);
    await other.stop();
    const renewed = await start(server({ identity: 'renewed' }));
    expect(await renewed.call()).toMatchObject({ status: 'blocked', ticket: id });
    expect((await renewed.call()).result).toEqual(DONE);
  });

  it('is recognised with large arguments, another token and an empty disk', async () => {
    const large = 'x'.repeat(30_000);
    await (await start()).lose(large);
    const renewed = await start({ ...server({ identity: 'renewed' }), ...disk('new') });
    expect((await renewed.call(large)).status).toBe('blocked');
  });

  it('needs a new approval for a higher cost, and runs only once at any cost', async () => {
    await (await start(costing(10), VOTED)).call();
    await approve();
    const dearer = await start(costing(20), VOTED);
    expect((await dearer.call()).status).toBe('waiting');
    await approve();
    await dearer.lose();
    expect((await (await start(costing(30), VOTED)).call()).status).toBe('stored');
    expect(await scene.states()).toEqual(['revoked', 'done']);
  });

  it('is recognised after more tickets than the approval loop reads', async () => {
    await (await start()).lose();
    await requestOtherTickets();
    expect((await (await start(server({ identity: 'other' }))).call()).status).toBe('blocked');
    expect((await (await start(disk('new'))).call()).status).toBe('settled');
  });

  it('returns the stored result if the store was down when the host cancelled the response', async () => {
    const store = await scene.store();
    const proxy = await start({ openStore: () => Promise.resolve(store) });
    const id = proxy.start();
    await proxy.response(id);
    await proxy.call('off');
    jest.spyOn(store, 'add').mockRejectedValueOnce(new Error('the store is down'));
    await proxy.cancel(id);
    expect((await proxy.call()).status).toBe('stored');
  });

  it.each(['done', 'failed'] as const)('gets no invented result after settling as %s', async (outcome) => {
    await scene.client.tickets.finish(await interrupt(await start()), { outcome });
    const { status, result } = await (await start()).call();
    expect([status, result]).toMatchObject(['settled', { isError: true }]);
    expect(JSON.stringify(result)).toContain(`has ended as ${outcome}`);
  });
});

describe('an identical call after the swarm has forgotten its ticket', () => {
  const FORGETFUL = { remember_ms: 0 };

  /** Deletes the ended tickets, and starts a proxy whose policy does not allow reuse. */
  async function later(proxy: TestProxy): Promise<TestProxy> {
    await proxy.stop();
    scene.member.shrink();
    expect(await scene.states()).toEqual([]);
    return start();
  }

  it('returns the stored result if it was not delivered, and then is a new action', async () => {
    const first = await start({}, FORGETFUL);
    await first.lose();
    const proxy = await later(first);
    expect([(await proxy.call()).status, proxy.calls]).toEqual(['stored', []]);
    expect([(await proxy.call()).result, proxy.calls]).toEqual([DONE, [{ to: 'on' }]]);
  });

  it('is a new action if the result was delivered', async () => {
    const first = await start({}, FORGETFUL);
    await first.call();
    const proxy = await later(first);
    expect([(await proxy.call()).result, proxy.calls]).toEqual([DONE, [{ to: 'on' }]]);
  });

  it('reports an interrupted run once, because its ticket can no longer be settled', async () => {
    const first = await start({}, FORGETFUL);
    await scene.client.tickets.finish(await interrupt(first), { outcome: 'done' });
    const proxy = await later(first);
    expect([(await proxy.call()).status, proxy.calls]).toEqual(['settled', []]);
    expect((await proxy.call()).result).toEqual(DONE);
  });
});
