import { until } from '@concordat/until';
import { DONE, ProxyScene } from '../testing/proxy-scene';

let scene: ProxyScene;
beforeEach(() => void (scene = new ProxyScene()));
afterEach(() => {
  jest.restoreAllMocks();
  return scene.close();
});

/** Resolves with the callback of the next timer of this length. Fake timers would also expire the swarm's requests. */
function nextTimer(ms: number): Promise<() => void> {
  const { mock } = jest.spyOn(globalThis, 'setTimeout');
  return until(`a timer of ${ms} ms`, () => mock.calls.find(([, delayMs]) => delayMs === ms)?.[0]);
}

describe('the MCP proxy that requires approval of tool calls', () => {
  it('stops waiting for user input after 10 minutes, and does not forward late input to the tool', async () => {
    const proxy = await scene.proxy();
    proxy.result = { resultType: 'input_required', inputRequests: { sure: {} } };
    const [expire, { result }] = await Promise.all([nextTimer(600_000), proxy.call()]);
    expire();
    const { id } = await scene.ticket('unsure');
    proxy.result = DONE;
    expect((await proxy.call('on', { requestState: result['requestState'] })).status).toBe('unsure');
    expect(proxy.calls).toHaveLength(1);
    await scene.client.tickets.finish(id, { outcome: 'no_effect' });
    expect((await proxy.call()).result).toEqual(DONE);
  });

  it('records the outcome of a running tool call as unknown 60 s after the MCP client disconnects', async () => {
    const proxy = await scene.proxy();
    proxy.result = undefined;
    proxy.start();
    await proxy.server.received('tools/call');
    proxy.host.toProxy.end();
    const expire = await nextTimer(60_000);
    expect(await scene.states()).toEqual(['started']);
    expire();
    expect(await proxy.ended).toBe('host');
    expect(await scene.states()).toEqual(['unsure']);
    expect((await (await scene.proxy()).call()).status).toBe('unsure');
  });

  it('delivers a tool result above 16 MiB only once, and answers a retry with a status instead of the result', async () => {
    const proxy = await scene.proxy();
    const text = 'x'.repeat(16 * 1024 * 1024);
    proxy.result = { content: [{ type: 'text', text }] };
    const warned = jest.spyOn(process, 'emitWarning').mockReturnValue();
    await proxy.lose();
    expect(warned.mock.calls).toEqual([[expect.stringContaining('the result was not stored'), 'ConcordatWarning']]);
    expect(proxy.host.lines[0]?.length).toBeGreaterThan(text.length);
    proxy.result = DONE;
    expect((await proxy.call()).status).toBe('settled');
    expect(proxy.calls).toHaveLength(1);
    expect((await proxy.call()).result).toEqual(DONE);
  });
});
