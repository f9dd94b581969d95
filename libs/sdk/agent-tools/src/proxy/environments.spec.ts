import { type ProxyOptions } from './relay';
import { DONE, ProxyScene } from '../testing/proxy-scene';

let scene: ProxyScene;
beforeEach(() => void (scene = new ProxyScene()));
afterEach(() => scene.close());

const lampIn = (environment: string): Partial<ProxyOptions> => ({
  server: { shown: { name: 'lamp' }, identity: 'lamp', environment },
  waitMs: 0,
});

describe('proxied MCP servers that differ only in their environment variables', () => {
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

  it('both run an identical call if the first result was delivered', async () => {
    const hall = await scene.proxy(lampIn('hall'));
    await hall.call();
    await hall.stop();
    expect((await (await scene.proxy(lampIn('cellar'))).call()).result).toEqual(DONE);
  });

  it('share an undelivered result, with a warning, because they may be one restarted server', async () => {
    await (await scene.proxy(lampIn('before'))).lose();
    const after = await scene.proxy(lampIn('after'));
    expect((await after.call()).text).toMatch(/stored result.*other environment variables.*"isError":true/);
    expect(after.calls).toEqual([]);
    expect((await after.call()).result).toEqual(DONE);
  });

  it('both block a call with an unknown outcome until its ticket is settled', async () => {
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
