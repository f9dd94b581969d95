import { RefusedRequest } from '../ask-members';
import { pause } from '../swarm/waiting';
import { settled } from '../testing/fake-time';
import { type MemberBehavior, requestsIn, StateLink } from '../testing/state-link';
import type { SwarmState } from './swarm-state';
import type { HeldLock } from './types';

describe('callers that wait for a lock', () => {
  let link: StateLink;
  let state: SwarmState;
  beforeEach(() => {
    jest.useFakeTimers();
    link = new StateLink();
    ({ state } = link.client());
  });
  afterEach(() => jest.useRealTimers());

  const pass = (ms: number): Promise<void> => jest.advanceTimersByTimeAsync(ms);
  const silent: MemberBehavior = ({ silence }) => silence();
  const onWatch =
    (conduct: MemberBehavior): MemberBehavior =>
    (asked) =>
      asked.verb === 'state.watch' ? conduct(asked) : asked.honest();

  /** Makes each client acquire the semaphore and hold it briefly. Returns the average number of requests per client. */
  async function requestsPerWaiter(states: readonly SwarmState[], permits: number): Promise<number> {
    const fences: number[] = [];
    const turns = states.map(async (each) => {
      const held = await each.semaphore('a', permits);
      expect(link.state.fenceOf('a', held.lease)).toBe(held.fence);
      await pause(fences.push(held.fence) % 7, undefined);
      await held.release();
    });
    await settled(Promise.all(turns));
    expect(new Set(fences).size).toBe(states.length);
    return link.asked.length / states.length;
  }

  it.each<[string, number, number]>([
    ['a lock, all waiters in one client', 1, 1],
    ['a lock, one client per waiter', 40, 1],
    ['a semaphore in ten clients', 10, 3],
  ])(
    'send fewer than 7 requests each on average, even with 40 callers in the queue (case: %s)',
    async (_, clients, permits) => {
      const states = Array.from({ length: clients }, () => link.client().state);
      const waiters = Array.from({ length: 40 }, (__, at) => states[at % clients] ?? state);
      expect(await requestsPerWaiter(waiters, permits)).toBeLessThan(7);
    },
  );

  it('have their concurrent lock requests batched, at most 24 per signed message', async () => {
    void Promise.allSettled(Array.from({ length: 60 }, () => state.lock('a')));
    await pass(100);
    const joins = link.asked.map(
      ({ question }) => requestsIn(question).filter(({ op }) => op === 'acquire' || op === 'lock').length,
    );
    expect([link.state.lock('a').waiting, Math.max(...joins)]).toEqual([59, 24]);
  });

  const waitingLease = (): number => link.state.lock('a').waiters[0]?.lease ?? 0;

  it.each<[string, MemberBehavior]>([
    [
      'falsely reports the waiter as the holder',
      ({ question }) =>
        Promise.resolve({ holders: [{ lease: waitingLease(), fence: Number(question['after']) + 1 }], queued: true }),
    ],
    [
      'hides that the waiter got the lock',
      ({ question }) => pause(Number(question['wait_ms']), undefined).then(() => ({ holders: [], queued: true })),
    ],
    ['answers every long poll immediately', () => Promise.resolve({ holders: [], queued: true })],
    ['falsely reports that the waiter left the queue', () => Promise.resolve({ holders: [], queued: false })],
    ['sends malformed holders', () => Promise.resolve({ holders: [null, { lease: waitingLease(), fence: 'x' }] })],
    ['omits the holders', () => Promise.resolve({})],
    ['rejects the poll', () => Promise.reject(new RefusedRequest(400, 'INVALID_FIELD', 'lease: is unknown'))],
    ['is silent', silent],
  ])('get the lock when their turn comes and no earlier, even if a faulty member %s', async (_, conduct) => {
    const first = await settled(link.client().state.lock('a'));
    link.conduct[0] = onWatch(conduct);
    let held: HeldLock | undefined;
    void state.lock('a').then((lock) => (held = lock));
    await pass(500);
    link.run({ op: 'put', key: 'other', value: '' });
    await pass(500);
    expect(held).toBeUndefined();
    const lease = waitingLease();
    await settled(first.release());
    await pass(8_000);
    expect(held).toMatchObject({ lease, fence: link.state.fenceOf('a', lease) });
    expect(link.asked.length).toBeLessThan(40);
  });

  it('notice that they got the lock even if it was granted before their queue entry was acknowledged', async () => {
    const first = await settled(link.client().state.semaphore('a', 1));
    link.all(async (asked) => {
      const answer = await asked.honest();
      if (requestsIn(asked.question).some((request) => 'value' in request)) await pause(500, undefined);
      return answer;
    });
    const slow = state.elect('a', 'slow');
    await pass(50);
    void state.lock('a').catch(() => undefined);
    await pass(50);
    await settled(first.release());
    const held = await settled(slow);
    expect([held.fence, performance.now() < 1_500]).toEqual([link.state.fenceOf('a', held.lease), true]);
  });

  it.each<[string, () => Promise<HeldLock>]>([
    ['a lock', () => state.lock('a')],
    ['an election', () => state.elect('a', 'standby', { waitMs: 200_000 })],
  ])(
    'rejoin the queue for %s under a new lease, and revoke the old lease, after an outage longer than the TTL',
    async (_, take) => {
      const first = await settled(link.client().state.lock('a'));
      const waiting = take();
      await pass(100);
      const old = waitingLease();
      link.all(silent);
      await pass(100_000);
      link.all(undefined);
      await pass(10_000);
      expect(first.signal.reason).toMatchObject({ code: 'LEASE_ENDED' });
      expect([link.state.leases.has(old), link.state.lock('a').waiting]).toEqual([false, 1]);
      link.expire(first.lease);
      const held = await settled(waiting);
      expect([held.fence, held.signal.aborted]).toEqual([link.state.fenceOf('a', held.lease), false]);
    },
  );

  it('rejoin the queue after their lease expires, even if the limit on the number of leases temporarily prevents a new lease', async () => {
    const first = await settled(link.client().state.lock('a'));
    const waiting = state.lock('a', { ttlMs: 3_600_000 });
    await pass(100);
    link.operate({ op: 'set_limits', leases: 1 });
    link.expire(waitingLease());
    await pass(3_000);
    link.operate({ op: 'set_limits', leases: 2 });
    await pass(3_000);
    expect(link.state.lock('a').waiting).toBe(1);
    await settled(first.release());
    expect((await settled(waiting)).signal.aborted).toBe(false);
  });

  it("retry with backoff if the cluster's storage limit prevents them from rejoining the lock's queue", async () => {
    await settled(link.client().state.lock('a'));
    void state.lock('a', { value: 'v'.repeat(1_000) }).catch(() => undefined);
    await pass(100);
    link.operate({ op: 'set_limits', bytes: link.state.usage.bytes - 500 });
    link.expire(waitingLease());
    await pass(10_000);
    const joins = link.asked
      .flatMap(({ question }) => requestsIn(question))
      .filter(({ op }) => op === 'acquire' || op === 'lock');
    expect(joins.length).toBeLessThan(20);
    link.operate({ op: 'set_limits', bytes: 1_000_000 });
    await pass(2_000);
    expect(link.state.lock('a').waiting).toBe(1);
  });

  it('fail with LOCK_TIMEOUT at their deadline during an outage', async () => {
    await settled(link.client().state.lock('a'));
    const failure = state.lock('a', { waitMs: 25_000 }).catch((thrown: unknown) => [thrown, performance.now()]);
    await pass(100);
    link.all(silent);
    await pass(28_000);
    expect(await failure).toEqual([expect.objectContaining({ code: 'LOCK_TIMEOUT' }), expect.closeTo(26_000, -3.5)]);
  });

  it('retry a first lease request that timed out in an overloaded swarm', async () => {
    link.all((asked) =>
      requestsIn(asked.question).some((request) => 'ttl_ms' in request && request.ttl_ms === 9_000)
        ? asked.silence()
        : asked.honest(),
    );
    const slow = state.lock('a', { ttlMs: 9_000, timeoutMs: 1_000 });
    await settled(state.lock('b'));
    await pass(3_000);
    link.all(undefined);
    expect((await settled(slow)).name).toBe('a');
  });

  it('fail with UNKNOWN_OUTCOME if no member responds to their initial request before the timeout', async () => {
    link.all(silent);
    await expect(settled(state.lock('a', { timeoutMs: 1_000 }))).rejects.toMatchObject({ code: 'UNKNOWN_OUTCOME' });
  });
});
