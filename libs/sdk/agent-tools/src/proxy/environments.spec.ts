import { type ProxyOptions } from './relay';
import { DONE, ProxyScene } from '../testing/proxy-scene';

let scene: ProxyScene;
beforeEach(() => void (scene = new ProxyScene()));
afterEach(() => scene.close());

const lampIn = (environment: string): Partial<ProxyOptions> => ({
  server: { shown: { name: 'lamp' }, identity: 'lamp', environment },
  waitMs: 0,
});

describe('two MCP servers behind approval proxies that differ only in their environment variables', () => {
  it('do not share an approval', async () => {
    const hall = await scene.proxy(lampIn('hall'), { rule: 1 });
    const cellar = await scene.proxy(lampIn('cellar'), { rule: 1 });
    await hall.call();
    await scene.approver.vote(await scene.ticket('asked'), true);
    const { status, ticket } = await cellar.call();
    expect(status).toBe('waiting');
    await hall.lose();
    expect(hall.calls).toHaveLength(1);
    expect(await cellar.call()).toMatchObject({ status, ticket });
  });

  it("both execute the same tool call, which does not count as a retry once the client has received the first server's result", async () => {
    const hall = await scene.proxy(lampIn('hall'));
    await hall.call();
    await hall.stop();
    expect((await (await scene.proxy(lampIn('cellar'))).call()).result).toEqual(DONE);
  });

  it('are treated as the same server when a call is retried after a lost result: the second proxy returns the stored result with a warning', async () => {
    await (await scene.proxy(lampIn('before'))).lose();
    const after = await scene.proxy(lampIn('after'));
    expect((await after.call()).text).toMatch(/stored result.*other environment variables.*"isError":true/);
    expect(after.calls).toEqual([]);
    expect((await after.call()).result).toEqual(DONE);
  });

  it('both block the retry of a tool call with an unknown outcome until the outcome is recorded manually', async () => {
    const before = await scene.proxy(lampIn('before'));
    before.result = undefined;
    before.start();
    await before.server.received('tools/call');
    await before.stop();
    const after = await scene.proxy(lampIn('after'));
    const { status, ticket } = await after.call();
    expect(status).toBe('unsure');
    await scene.client.tickets.finish(ticket, { outcome: 'no_effect' });
    expect((await after.call()).result).toEqual(DONE);
  });
});
