import type { StateOperation } from '@concordat/shared-state';
import { SwarmClient } from '../swarm/swarm-client';
import { pause } from '../swarm/waiting';
import { settled } from '../testing/fake-time';
import { type Asked, requestsIn, StateLink } from '../testing/state-link';

let link: StateLink;
beforeEach(() => {
  jest.useFakeTimers();
  link = new StateLink();
});
afterEach(() => jest.useRealTimers());

/** Returns the operation of a signed or unsigned request. */
function operationOf({ verb, question }: Pick<Asked, 'verb' | 'question'>): string {
  if ('call_id' in question) return verb === 'state.acquire' ? 'lock' : 'cancel_lock';
  return requestsIn(question)[0]?.op ?? verb.replace('state.', '');
}

function execute(asked: Asked): Promise<unknown> {
  const { timeout_ms: _, ...fields } = asked.question;
  if ('envelope' in fields) return asked.honest();
  return Promise.resolve(link.run({ op: operationOf(asked), ...fields } as StateOperation));
}

const onLock = (conduct: (asked: Asked) => Promise<unknown>): void =>
  link.all((asked) => (operationOf(asked) === 'lock' ? conduct(asked) : execute(asked)));
const loseResponses = (): void => onLock((asked) => execute(asked).then(asked.silence));
const delayResponses = (ms: number): void => onLock((asked) => execute(asked).finally(() => pause(ms, undefined)));
const leases = (): number[] => [...link.state.leases.keys()];

describe.each([
  ['signs', () => link.client()],
  ['does not sign', () => new SwarmClient({ link })],
])('a lock call of a client that %s its requests', (_, connect) => {
  it('sends one request each to acquire a free lock, to try a held lock, and to release a lock', async () => {
    link.all(execute);
    const { state } = connect();
    const held = await settled(state.lock('a'));
    await expect(settled(state.lock('a', { waitMs: 0 }))).rejects.toMatchObject({ code: 'LOCK_TIMEOUT' });
    await settled(held.release());
    expect(link.asked.map(operationOf)).toEqual(['lock', 'lock', 'revoke']);
  });

  it("counts the lock's TTL from when the request was sent, not from when the response arrived", async () => {
    delayResponses(400);
    const held = await settled(connect().state.lock('a', { ttlMs: 3_000 }));
    expect(held.leftMs()).toBeLessThanOrEqual(2_600);
  });

  it('acquires the lock under a new lease if the first grant takes longer than the TTL to arrive', async () => {
    delayResponses(600);
    const held = await settled(connect().state.lock('a', { ttlMs: 500, waitMs: 0 }));
    expect([leases(), held.signal.aborted]).toEqual([[held.lease], false]);
  });

  it('acquires the lock after a lost response, without being blocked by the lease of its own first attempt', async () => {
    loseResponses();
    const held = await settled(connect().state.lock('a', { timeoutMs: 1_000, waitMs: 5_000 }));
    expect(leases()).toEqual([held.lease]);
  });

  it('does not leak a lease if both its first request and the cancellation of that request go unanswered', async () => {
    const { state } = connect();
    link.all((asked) => (operationOf(asked) === 'lock' ? execute(asked).then(asked.silence) : asked.silence()));
    const waiting = state.lock('a', { ttlMs: 1_000, timeoutMs: 1_000, waitMs: 20_000 });
    await jest.advanceTimersByTimeAsync(1_500);
    link.all((asked) => (operationOf(asked) === 'cancel_lock' ? asked.silence() : execute(asked)));
    await settled(state.withLock('b', () => undefined));
    await jest.advanceTimersByTimeAsync(5_000);
    link.all(execute);
    const held = await settled(waiting);
    expect(leases()).toEqual([held.lease]);
  });

  it('leaves no lease behind if the cluster executes the lock request after the caller has aborted the call', async () => {
    const stop = new AbortController();
    const delayed: Asked[] = [];
    onLock((asked) => {
      delayed.push(asked);
      stop.abort(new Error('enough'));
      return asked.silence();
    });
    await expect(settled(connect().state.lock('a', { signal: stop.signal }))).rejects.toThrow('enough');
    expect(JSON.stringify(await Promise.all(delayed.map(execute)))).toContain('LEASE_ENDED');
    expect(leases()).toHaveLength(0);
  });

  it('leaves no lease if the client closes before the response', async () => {
    loseResponses();
    const client = connect();
    const failure = client.state.lock('a').catch(String);
    await jest.advanceTimersByTimeAsync(100);
    expect(leases()).toHaveLength(1);
    await settled(client.close());
    expect(leases()).toHaveLength(0);
    expect(await failure).toContain('the client is closed');
  });
});
