import { until } from '@concordat/until';
import { DONE, ProxyScene, type TestProxy } from '../testing/proxy-scene';
import { graceMsAfter } from './late-writes';

let scene: ProxyScene;
beforeEach(() => void (scene = new ProxyScene()));
afterEach(() => {
  jest.restoreAllMocks();
  return scene.close();
});

const VOTED = { rule: 1 };

async function waitingCall(proxy: TestProxy): Promise<number> {
  const id = proxy.start();
  await until('the call waits', () => proxy.log.find((line) => line.includes('waiting')));
  return id;
}

/** Cancels a waiting call without a reason, and resolves with the function that ends its grace period. */
async function cancelled(proxy: TestProxy): Promise<() => void> {
  const id = await waitingCall(proxy);
  const { mock } = jest.spyOn(globalThis, 'setTimeout');
  await proxy.cancel(id);
  return until('the grace period', () => mock.calls.find(([, delayMs]) => delayMs === 60_000)?.[0]);
}

describe('the ticket of a call that the MCP host cancels', () => {
  it.each([
    ['McpError: MCP error -32001: Request timed out', undefined],
    ['Timeout', undefined],
    ['context deadline exceeded', undefined],
    ['User requested cancellation', 3000],
    ['AbortError: This operation was aborted', 60_000],
  ])('has a grace period that depends on the reason %j', (reason, graceMs) => {
    expect(graceMsAfter(reason)).toBe(graceMs);
  });

  it('is withdrawn after the grace period, also through an outage, and a later call asks again', async () => {
    const endGrace = await cancelled(await scene.proxy({}, VOTED));
    expect(await scene.states()).toEqual(['asked']);
    jest.spyOn(scene.client.tickets, 'revoke').mockRejectedValueOnce(new Error('the swarm is down'));
    endGrace();
    await scene.ticket('revoked');
    expect((await (await scene.proxy({ waitMs: 0 }, VOTED)).call()).status).toBe('waiting');
  });

  it.each([
    ['stopped by the user', 'revoked'],
    ['Request timed out', 'granted'],
  ])('after the reason %j and an approval, is %s when the proxy stops', async (reason, state) => {
    const proxy = await scene.proxy({}, VOTED);
    await proxy.cancel(await waitingCall(proxy), reason);
    await scene.approver.vote(await scene.ticket('asked'), true);
    await proxy.stop();
    expect(await scene.states()).toEqual([state]);
  });

  it('stays if a retry has come through another proxy', async () => {
    const proxy = await scene.proxy({}, VOTED);
    await cancelled(proxy);
    await (await scene.proxy({ waitMs: 0 }, VOTED)).call();
    await proxy.stop();
    expect(await scene.states()).toEqual(['asked']);
  });

  it('stays for a call that was already waiting in another proxy', async () => {
    const store = await scene.store();
    const claims = jest.spyOn(store, 'setNote');
    const other = await scene.proxy({ openStore: () => Promise.resolve(store) }, VOTED);
    const id = await waitingCall(other);
    const proxy = await scene.proxy({}, VOTED);
    await cancelled(proxy);
    await (
      await until('the claim', () => claims.mock.results[0])
    ).value;
    await proxy.stop();
    await scene.approver.vote(await scene.ticket('asked'), true);
    expect((await other.response(id)).result).toEqual(DONE);
    expect(await scene.states()).toEqual(['done']);
  });
});
