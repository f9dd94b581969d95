import { requireApproval } from '../approvals/require-approval';
import type { SwarmClient } from '../swarm/swarm-client';
import { settled } from '../testing/fake-time';
import { deferred, timed } from '../testing/locking-table';
import { StateLink } from '../testing/state-link';
import { MemoryTable, PAYMENT, TicketScene } from '../testing/ticket-scene';
import { heartbeatStore } from '../tickets/heartbeat-store';
import { withTicket } from '../tickets/with-ticket';
import { Locks } from './locks';
import { RUNNING_WAIT_MS } from './running-work';
import type { SwarmState } from './swarm-state';
import type { HeldLock } from './types';

beforeEach(() => jest.useFakeTimers());
afterEach(() => jest.useRealTimers());

const pass = (ms: number): Promise<void> => jest.advanceTimersByTimeAsync(ms);
const failureOf = (call: Promise<unknown>): Promise<unknown> => call.catch((thrown: unknown) => thrown);
const CLOSED = { message: 'the client is closed' };

describe('a client that closes while a function of withLock runs', () => {
  const TTL_MS = 3_000;
  let link: StateLink;
  let client: SwarmClient;
  beforeEach(() => {
    link = new StateLink();
    client = link.client();
  });

  const holdersOf = (name: string): number[] => link.state.lock(name).holders.map(({ lease }) => lease);

  /** Starts a function under the lock `a`, which runs until the test calls `end`. */
  async function begin(options = {}) {
    const { promise, resolve: end } = deferred();
    let outcome: Promise<unknown> | undefined;
    const entered = new Promise<Pick<HeldLock, 'fence' | 'lease' | 'signal'>>((resolve) => {
      outcome = failureOf(
        client.state.withLock('a', (lock) => (resolve(lock), promise), { ttlMs: TTL_MS, ...options }),
      );
    });
    return { lock: await settled(entered), end, outcome };
  }

  it('aborts the signal, renews the lock, and releases it when the function has ended', async () => {
    const { lock, end, outcome } = await begin();
    const onClosed = jest.fn();
    const closings = [client.close(), client[Symbol.asyncDispose]()].map((closing) => closing.then(onClosed));
    expect(lock.signal.reason).toMatchObject({ code: 'LEASE_ENDED' });
    await pass(2 * TTL_MS);
    const write = client.state.txn({
      if: [{ lock: 'a', fence: lock.fence }],
      then: [{ op: 'put', key: 'k', value: '' }],
    });
    expect(await settled(write)).toMatchObject({ succeeded: true });
    expect(onClosed).not.toHaveBeenCalled();
    end();
    await pass(100);
    expect([holdersOf('a'), onClosed.mock.calls.length]).toEqual([[], closings.length]);
    expect(await outcome).toMatchObject({ code: 'LEASE_ENDED' });
    expect(jest.getTimerCount()).toBe(0);
  });

  it.each([
    ['an election', { value: 'worker-7' }, { permits: 1, holders: [{ value: 'worker-7' }] }],
    ['a semaphore', { permits: 3 }, { permits: 3, holders: [{}] }],
  ])('keeps its place in %s until the function has ended', async (_, options, held) => {
    const { end } = await begin(options);
    const closing = client.close();
    await pass(2 * TTL_MS);
    expect(link.state.lock('a')).toMatchObject(held);
    end();
    await settled(closing);
    expect(holdersOf('a')).toEqual([]);
  });

  it('neither renews nor revokes the lock of a function that outlasts the wait', async () => {
    const { lock, end } = await begin();
    const startMs = performance.now();
    await settled(client.close());
    await settled(client.close());
    expect([performance.now() - startMs, holdersOf('a')]).toEqual([RUNNING_WAIT_MS, [lock.lease]]);
    expect(jest.getTimerCount()).toBe(0);
    end();
    await pass(100);
    expect(jest.getTimerCount()).toBe(0);
  });

  it('returns to a function that awaits close itself', async () => {
    const work = jest.fn(async () => (await client.close(), holdersOf('a').length));
    await settled(failureOf(client.state.withLock('a', work)));
    expect(await work.mock.results[0]?.value).toBe(1);
  });

  it('keeps its other locks and leases until the function has ended', async () => {
    const { state } = client;
    const [elected, permit, lease] = await settled(
      Promise.all([state.elect('b', 'me'), state.semaphore('c', 2), state.lease(TTL_MS)]),
    );
    await settled(state.acquire('d', lease.id));
    const { end } = await begin();
    const closing = client.close();
    await pass(2 * TTL_MS);
    expect([elected, permit, lease].map(({ signal }) => signal.aborted)).toEqual([true, true, true]);
    expect(['b', 'c', 'd'].flatMap(holdersOf)).toEqual([elected.lease, permit.lease, lease.id]);
    end();
    await settled(Promise.all([elected.release(), permit.release(), lease.revoke(), closing]));
    expect(['b', 'c', 'd'].flatMap(holdersOf)).toEqual([]);
  });

  it('ends its waiters and watches at once, because the function may be waiting for them', async () => {
    const { end } = await begin();
    const work = jest.fn();
    const waiter = failureOf(client.state.withLock('a', work));
    const watches = [client.state.watch(''), client.tickets.watch(), client.changes.watch()].map((each) => each.next());
    await pass(100);
    expect(link.state.lock('a').waiting).toBe(1);
    const closing = client.close();
    await settled(Promise.all([waiter, ...watches]));
    expect([link.state.lock('a').waiting, holdersOf('a').length]).toEqual([0, 1]);
    end();
    await settled(closing);
    expect(work).not.toHaveBeenCalled();
  });

  it('does not start a function whose lock is granted as the client closes', async () => {
    const { state } = client;
    const lock = await settled(state.lock('a'));
    jest.spyOn(Locks.prototype, 'take').mockImplementationOnce(() => (void client.close(), Promise.resolve(lock)));
    const work = jest.fn();
    expect(await settled(failureOf(state.withLock('a', work)))).toMatchObject(CLOSED);
    expect([work.mock.calls, holdersOf('a')]).toEqual([[], []]);
  });
});

describe.each<[string, (state: SwarmState) => Promise<Pick<HeldLock, 'signal' | 'release'>>]>([
  ['lock', (state) => state.lock('a', { ttlMs: 3_000 })],
  ['elect', (state) => state.elect('a', 'me', { ttlMs: 3_000 })],
  ['semaphore', (state) => state.semaphore('a', 2, { ttlMs: 3_000 })],
  [
    'acquire',
    async (state) => {
      const lease = await state.lease(3_000);
      await state.acquire('a', lease.id);
      return { signal: lease.signal, release: () => lease.revoke() };
    },
  ],
])('a client that closes while it holds the result of %s', (_, take) => {
  async function closeWhileHeld() {
    const link = new StateLink();
    const client = link.client();
    const held = await settled(take(client.state));
    await settled(client.state.put('k', '', { lease: await settled(client.state.lease(3_000)) }));
    const startMs = performance.now();
    const closing = client[Symbol.asyncDispose]().then(() => performance.now() - startMs);
    return { link, held, closing, holders: () => link.state.lock('a').holders.length };
  }

  it('aborts the signal, and keeps the lock until its release', async () => {
    const { link, held, closing, holders } = await closeWhileHeld();
    expect(held.signal.aborted).toBe(true);
    await pass(6_000);
    expect(holders()).toBe(1);
    await settled(held.release());
    expect(await settled(closing)).toBeLessThan(RUNNING_WAIT_MS);
    expect([holders(), (await settled(link.client().state.get('k'))).entry]).toEqual([0, null]);
  });

  it('lets a lock expire that is not released in time', async () => {
    const { closing, holders } = await closeWhileHeld();
    expect([await settled(closing), holders(), jest.getTimerCount()]).toEqual([RUNNING_WAIT_MS, 1, 0]);
  });
});

describe('a client that closes while an effect runs', () => {
  type Protect = (scene: TicketScene, effect: () => Promise<string>) => () => Promise<unknown>;
  const newStore = () => heartbeatStore(timed(new MemoryTable()));
  const ticketed: Protect = (scene, effect) => {
    const pay = withTicket(scene.payer, { kind: 'pay', store: newStore() }, effect);
    return async () => (await pay(await scene.ask(), PAYMENT)).result;
  };
  const approved: Protect = ({ payer }, effect) =>
    requireApproval(effect, { kind: 'pay', key: 'invoice-17', cost: 0, swarm: payer, store: newStore() });

  it.each([
    ['withTicket', ticketed],
    ['requireApproval', approved],
  ])('reports the outcome of %s before it disconnects, and starts no other effect', async (_, protect) => {
    const scene = new TicketScene();
    const entered = deferred();
    const ended = deferred();
    const effect = jest.fn(() => (entered.resolve(), ended.promise.then(() => 'paid')));
    const pay = protect(scene, effect);
    const paying = pay();
    await settled(entered.promise);
    const closing = scene.payer.close();
    await pass(RUNNING_WAIT_MS / 2);
    expect(await settled(failureOf(pay()))).toMatchObject(CLOSED);
    ended.resolve();
    await settled(closing);
    expect(await settled(paying)).toBe('paid');
    expect(await settled(scene.agent.tickets.find('pay', 'invoice-17'))).toMatchObject({ state: 'done' });
    expect(effect).toHaveBeenCalledTimes(1);
  });

  it('stores the outcome of an effect that outlasts the wait, and reports it after a restart', async () => {
    const scene = new TicketScene();
    const key = new Uint8Array(32).fill(7);
    const first = scene.link.client(key);
    scene.policy({ executors: [first.tickets.id ?? ''] });
    const entered = deferred();
    const ended = deferred();
    const effect = jest.fn(() => (entered.resolve(), ended.promise.then(() => 'paid')));
    const store = newStore();
    const payWith = (swarm: SwarmClient) =>
      requireApproval(effect, { kind: 'pay', key: 'invoice-17', cost: 0, swarm, store }).run();
    const paying = failureOf(payWith(first));
    await settled(entered.promise);
    await settled(first.close());
    ended.resolve();
    expect(await settled(paying)).toMatchObject({ code: 'UNREPORTED', result: 'paid' });
    const restarted = scene.link.client(key);
    expect(await settled(payWith(restarted))).toMatchObject({
      result: 'paid',
      repeated: true,
      ticket: { state: 'done' },
    });
    expect(effect).toHaveBeenCalledTimes(1);
  });
});
