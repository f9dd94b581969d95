import { type ProxyOptions } from './relay';
import { DONE, ProxyScene } from '../testing/proxy-scene';

let scene: ProxyScene;
beforeEach(() => void (scene = new ProxyScene()));
afterEach(() => scene.close());

const lampIn = (environment: string): Partial<ProxyOptions> => ({
  server: { shown: { name: 'lamp' }, identity: 'lamp', environment },
  waitMs: 0,
});

describe('two MCP servers that differ only in environment variables, each behind a proxy that requires approval of tool calls', () => {
  it('each need their own approval for the same tool call', async () => {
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

  it("each execute an identical tool call if the client calls the second after it has received the first one's result", async () => {
    const hall = await scene.proxy(lampIn('hall'));
    await hall.call();
    await hall.stop();
    expect((await (await scene.proxy(lampIn('cellar'))).call()).result).toEqual(DONE);
  });

  it("share stored results, so retrying a call on the second returns the first one's undelivered result with a warning", async () => {
    await (await scene.proxy(lampIn('before'))).lose();
    const after = await scene.proxy(lampIn('after'));
    expect((await after.call()).text).toMatch(/stored result.*other environment variables.*"isError":true/);
    expect(after.calls).toEqual([]);
    expect((await after.call()).result).toEqual(DONE);
  });

  it("do not repeat each other's interrupted tool call until its outcome is recorded manually", async () => {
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
