import { pause } from '../swarm/waiting';
import { compacted, type MemberBehavior, requestsIn, StateLink } from '../testing/state-link';
import type { SwarmClient } from '../swarm/swarm-client';
import { settled } from '../testing/fake-time';
import type { SwarmState } from './swarm-state';

describe('a client that uses leases and locks', () => {
  let link: StateLink;
  let client: SwarmClient;
  let state: SwarmState;
  beforeEach(() => {
    jest.useFakeTimers();
    link = new StateLink();
    client = link.client();
    ({ state } = client);
  });
  afterEach(() => jest.useRealTimers());

  const pass = (ms: number): Promise<void> => jest.advanceTimersByTimeAsync(ms);
  const at =
    (op: string, conduct: MemberBehavior): MemberBehavior =>
    (asked) =>
      requestsIn(asked.question)[0]?.op === op ? conduct(asked) : asked.honest();
  const silent: MemberBehavior = ({ silence }) => silence();
  const late =
    (ms: number): MemberBehavior =>
    ({ honest }) =>
      honest().finally(() => pause(ms, undefined));
  const renewalsOf = (id: number): number | undefined => link.state.leases.get(id)?.renewals;

  it('renews all ordered leases together in one high-priority request', async () => {
    const leases = await settled(Promise.all([state.lease(30_003), state.lease(90_000)]));
    await pass(25_000);
    // Each lease is renewed twice. The first renewal is sent twice, with the client's main signing key and with its
    // separate renewal key. That makes 3 requests.
    expect(leases.map(({ id, signal }) => [renewalsOf(id), signal.aborted])).toEqual([
      [3, false],
      [3, false],
    ]);
    expect(link.executed.slice(1).map(({ requests }) => requests.map(({ priority }) => priority))).toEqual(
      Array(3).fill(['high']),
    );
  });

  describe('withLock', () => {
    it('holds the lock while the callback runs, and releases it whether the callback returns or throws', async () => {
      const during = await settled(state.withLock('a', () => state.holders('a'), { value: 'mine' }));
      expect(during.holders).toMatchObject([{ value: 'mine' }]);
      const failing = state.withLock('a', () => Promise.reject(new Error('broken')), { waitMs: 0 });
      await expect(settled(failing)).rejects.toThrow('broken');
      expect((await settled(state.holders('a'))).holders).toEqual([]);
    });

    it("fails with LEASE_ENDED if the lock's lease expires while the callback runs", async () => {
      link.all((asked) => (asked.verb === 'state.renew' ? asked.silence() : at('renew', silent)(asked)));
      const slow = state.withLock('a', () => pause(1_500, undefined), { ttlMs: 1_000 });
      await expect(settled(slow)).rejects.toMatchObject({ code: 'LEASE_ENDED' });
    });

    it("returns the callback's result even if no member confirms the release of the lock", async () => {
      link.all(at('revoke', silent));
      expect(await settled(state.withLock('a', () => 7, { ttlMs: 1_000 }))).toBe(7);
    });
  });

  it('revokes the lease when a lock, a lease or the client is disposed', async () => {
    const [lock, lease, last] = await settled(Promise.all([state.lock('a'), state.lease(9_000), state.lease(9_000)]));
    for (const [disposable, id] of [
      [lock, lock.lease],
      [lease, lease.id],
      [client, last.id],
    ] as const) {
      expect(link.state.leases.get(id)).toBeDefined();
      await settled(disposable[Symbol.asyncDispose]());
      expect(link.state.leases.get(id)).toBeUndefined();
    }
  });

  it('renews a lease even while pending writes have reached the limit of in-flight requests', async () => {
    const lease = await settled(state.lease(1_500));
    link.all(at('put', silent));
    const puts = Promise.allSettled(
      Array.from({ length: 2_100 }, (_, n) => state.put(`k${n}`, '', { timeoutMs: 2_000 })),
    );
    await pass(1_800);
    expect(lease.signal.aborted).toBe(false);
    await settled(puts);
  });

  it('keeps a lease with a 1 s TTL alive through another member when the connected member stops responding', async () => {
    const lease = await settled(state.lease(1_000));
    link.conduct[0] = silent;
    await pass(5_000);
    expect(lease.signal.aborted).toBe(false);
  });

  it('counts the TTL from the time it sent the lease request', async () => {
    link.all(at('grant', late(400)));
    const { signal } = await settled(state.lease(3_000));
    link.all(silent);
    await pass(2_990 - performance.now());
    expect(signal.aborted).toBe(false);
    await pass(10);
    expect(signal.reason).toMatchObject({ code: 'LEASE_ENDED' });
  });

  it('counts the TTL from the time it sent the last confirmed renewal', async () => {
    const { signal } = await settled(state.lease(3_000));
    link.all(late(500));
    await pass(1_600);
    link.all(async ({ honest }) => ({ ...(await honest()), attestations: [], acknowledgements: [] }));
    await pass(3_990 - performance.now());
    expect(signal.aborted).toBe(false);
    await pass(10);
    expect(signal.aborted).toBe(true);
  });

  it('detects an expired lease after a process pause, before any timer fires', async () => {
    const lock = await settled(state.lock('a'));
    const now = jest.spyOn(performance, 'now').mockReturnValue(10_100);
    expect(lock.signal.aborted).toBe(true);
    now.mockRestore();
  });

  describe('on a machine that is suspended', () => {
    const HOUR_MS = 3_600_000;
    /** Moves only the wall clock, as a suspension does. */
    const jump = (ms: number): void => jest.setSystemTime(Date.now() + ms);

    it('counts the suspension against the TTL before any timer fires', async () => {
      const lock = await settled(state.lock('a'));
      const leftMs = lock.leftMs();
      jump(4_000);
      expect(lock.leftMs()).toBe(leftMs - 4_000);
      jump(6_000);
      expect([lock.signal.aborted, lock.leftMs()]).toEqual([true, 0]);
    });

    it('notifies the listeners of a long lease soon after the machine resumes', async () => {
      const { signal } = await settled(state.lease(HOUR_MS));
      jump(HOUR_MS);
      await pass(250);
      expect(signal.reason).toMatchObject({ code: 'LEASE_ENDED' });
    });

    it('renews a lease that outlasted the suspension soon after the machine resumes', async () => {
      const lease = await settled(state.lease(60_000));
      jump(55_000);
      await pass(300);
      expect(lease.leftMs()).toBeGreaterThan(59_000);
    });

    it('counts a suspension between a renewal and its response against the TTL', async () => {
      const lease = await settled(state.lease(9_000));
      link.all(late(500));
      await pass(3_100 - performance.now());
      link.all(silent);
      jump(5_000);
      await pass(900);
      expect(lease.leftMs()).toBe(3_000);
    });

    it.each([
      [-HOUR_MS, 2_000],
      [2_000, -HOUR_MS],
    ])('does not prolong a lease when the wall clock moves by %i ms and then by %i ms', async (firstMs, secondMs) => {
      const lease = await settled(state.lease(9_000));
      const leftMs = lease.leftMs();
      jump(firstMs);
      await pass(250);
      jump(secondMs);
      expect(lease.leftMs()).toBe(leftMs - 2_250);
    });
  });

  it('detects at the next renewal that the swarm has ended a lease', async () => {
    const lease = await settled(state.lease(9_000));
    link.expire(lease.id);
    await pass(3_100);
    expect(lease.signal.reason).toMatchObject({ code: 'LEASE_ENDED' });
    await settled(lease.revoke());
  });

  it('requests a new lease if the grant of the first lease takes longer than its TTL to arrive', async () => {
    link.conduct[0] = (asked) => {
      link.conduct[0] = undefined;
      return late(600)(asked);
    };
    expect(await settled(state.lease(500))).toMatchObject({ id: 2, signal: { aborted: false } });
  });

  it('passes a lock to waiters in queue order, with increasing fencing tokens', async () => {
    const held = await settled(state.lock('a'));
    const second = link.client().state.elect('a', 'second');
    await pass(100);
    const third = link.client().state.lock('a');
    await pass(25_000);
    expect(await settled(state.holders('a'))).toMatchObject({ holders: [{ fence: held.fence }], waiting: 2 });
    await settled(Promise.all([held.release(), held.release()]));
    const next = await settled(second);
    expect([held.signal.aborted, next.fence]).toEqual([true, link.state.fenceOf('a', next.lease)]);
    link.expire(next.lease);
    const last = await settled(third);
    expect([last.fence > next.fence, last.fence]).toEqual([true, link.state.fenceOf('a', last.lease)]);
  });

  it('limits the holders of a semaphore to its number of permits', async () => {
    await settled(Promise.all([state.semaphore('a', 2), state.semaphore('a', 2)]));
    await expect(settled(state.semaphore('a', 2, { waitMs: 0 }))).rejects.toMatchObject({ code: 'LOCK_TIMEOUT' });
    await expect(settled(state.lock('a'))).rejects.toMatchObject({ code: 'CONFLICT' });
    expect(link.state.leases.size).toBe(2);
    expect(link.asked.map(({ verb }) => verb)).not.toContain('state.watch');
  });

  it('leaves the queue when the wait times out or is aborted', async () => {
    await settled(state.lock('a'));
    await expect(settled(state.lock('a', { waitMs: 500 }))).rejects.toMatchObject({ code: 'LOCK_TIMEOUT' });
    const stop = new AbortController();
    setTimeout(() => stop.abort(new Error('enough')), 500);
    await expect(settled(state.lock('a', { signal: stop.signal }))).rejects.toThrow('enough');
    expect([link.state.lock('a').waiting, link.state.leases.size]).toEqual([0, 1]);
  });

  it('gets the lock even if the watch event that announced the grant was lost to history compaction', async () => {
    const held = await settled(state.lock('a'));
    link.all(async ({ verb, question, honest }) => {
      if (verb !== 'state.watch') return honest();
      await held.release();
      if ('lease' in question) return honest();
      throw compacted(9);
    });
    const next = await settled(state.lock('a'));
    expect(next.fence).toBe(link.state.fenceOf('a', next.lease));
  });

  it("fails a lock() call with LEASE_ENDED if the lock's lease expires before the grant arrives", async () => {
    const now = jest.spyOn(performance, 'now');
    link.all(async ({ question, honest }) => {
      const answer = await honest();
      if (requestsIn(question).some(({ op }) => op === 'acquire' || op === 'lock'))
        now.mockReturnValue(performance.now() + 10_100);
      return answer;
    });
    await expect(settled(state.lock('a', { waitMs: 0 }))).rejects.toMatchObject({ code: 'LEASE_ENDED' });
    now.mockRestore();
  });

  it.each<[string, MemberBehavior | undefined, number]>([
    ['respond', undefined, 0],
    ['do not respond', silent, 3],
  ])(
    'treats its leases and locks as lost and stops its timers when it is closed (case: members %s)',
    async (_, conduct, left) => {
      const [lease, lock] = await settled(Promise.all([state.lease(60_000), state.lock('a')]));
      const waiting = Promise.allSettled([state.lock('a')]);
      await pass(100);
      link.all(conduct);
      lock.signal.addEventListener('abort', () => void lock.release().catch(() => undefined));
      await settled(client.close());
      expect(await waiting).toMatchObject([{ status: 'rejected' }]);
      await pass(0);
      expect([lease.signal.aborted, lock.signal.aborted, link.state.leases.size, jest.getTimerCount()]).toEqual([
        true,
        true,
        left,
        0,
      ]);
      await expect(settled(state.put('a', ''))).rejects.toThrow('the client is closed');
    },
  );
});
