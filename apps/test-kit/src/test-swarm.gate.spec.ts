import { RefusedRequest, requireApproval, StateError, type SwarmClient } from '@concordat/client';
import { DAY_MS, genesisFromJson, PROTOCOL_VERSION, protocolOf } from '@concordat/protocol';
import { testSwarm } from './test-swarm';
import type { TestSwarm } from './types';

describe.each(['real', 'fake'])('a test swarm with %s timers', (timers) => {
  let swarm: TestSwarm;
  let client: SwarmClient;
  const exists = async (key: string): Promise<boolean> => (await client.state.get(key)).entry !== null;
  const protect = <Result>(effect: () => Result) =>
    requireApproval(effect, { kind: 'pay', key: 'k', cost: 0, swarm: client, onWaiting: () => undefined });

  beforeEach(async () => {
    if (timers === 'fake') jest.useFakeTimers();
    swarm = await testSwarm();
    ({ client } = swarm);
  });
  afterEach(async () => {
    await swarm.close();
    const left = timers === 'fake' ? jest.getTimerCount() : 0;
    jest.useRealTimers();
    expect(left).toBe(0);
  });

  it('has the newest protocol, and shares nothing with another swarm', async () => {
    expect(protocolOf(genesisFromJson(swarm.genesis).table)).toBe(PROTOCOL_VERSION);
    const other = await testSwarm();
    await other.client.state.put('color', 'blue');
    await other.close();
    expect(await exists('color')).toBe(false);
  });

  it('rejects options in every call, because none has any', async () => {
    const options = { surplus: 1 };
    const methods = Object.entries(swarm).filter(([name, each]) => typeof each === 'function' && name !== 'now');
    expect(methods.length).toBeGreaterThan(0);
    for (const method of [testSwarm, ...methods.map(([, each]: [string, unknown]) => each)])
      await expect(Reflect.apply(method as () => unknown, swarm, [options, options, options])).rejects.toThrow(
        'too many arguments',
      );
  });

  it('expires a lease when its ttl has passed, and not before', async () => {
    await client.state.put('session', '', { lease: await client.state.grant(600_000) });
    await swarm.advance(300_000);
    expect(await exists('session')).toBe(true);
    await swarm.advance(300_000);
    expect(await exists('session')).toBe(false);
  });

  it('keeps held, awaited and just requested locks through an advance', async () => {
    const other = await swarm.connect();
    const held = await client.state.lock('held');
    const awaited = other.state.lock('held');
    const requested = client.state.lock('requested');
    await swarm.advance(365 * DAY_MS);
    expect(await client.state.holders('held')).toMatchObject({ holders: [{ fence: held.fence }], waiting: 1 });
    expect((await client.state.holders('requested')).holders).toMatchObject([{ fence: (await requested).fence }]);
    await held.release();
    expect((await awaited).signal.aborted).toBe(false);
  });

  it('advances while a client writes without a pause, and loses no write', async () => {
    let writes = 0;
    const stop = new AbortController();
    const writing = (async () => {
      while (!stop.signal.aborted) await client.state.put('busy', String(++writes));
    })();
    await Promise.all([swarm.advance(30_000), swarm.advance(DAY_MS)]);
    stop.abort();
    await writing;
    expect((await client.state.get('busy')).entry?.version).toBe(writes);
  });

  it.each([30_000, DAY_MS])("decides at the swarm's time after an advance of %d ms", async (ms) => {
    const beforeMs = swarm.now();
    await swarm.advance(ms);
    expect((await client.decide('late')).certificate.batch.time).toBeGreaterThanOrEqual(beforeMs + ms);
  });

  it('aborts the signal of a lost lock, and hands the lock on', async () => {
    const other = await swarm.connect();
    const lock = await client.state.lock('deploy');
    const next = other.state.lock('deploy');
    const unrelated = await client.state.lock('backup');
    await swarm.loseLock('deploy');
    expect(lock.signal.reason).toMatchObject({ code: 'LEASE_ENDED' });
    expect(unrelated.signal.aborted).toBe(false);
    expect((await next).fence).toBeGreaterThan(lock.fence);
  });

  it('loses a lock again after each acquisition', async () => {
    for (let round = 0; round < 3; round++)
      await expect(client.state.withLock('job', () => swarm.loseLock('job'))).rejects.toMatchObject({
        code: 'LEASE_ENDED',
      });
  });

  it('runs an approved function once, with the store in memory', async () => {
    await swarm.setPolicy('pay');
    const effect = jest.fn(() => 'paid');
    const pay = protect(effect);
    const paying = pay.run();
    await swarm.approve(await swarm.pendingTicket('pay'));
    expect(await paying).toMatchObject({ result: 'paid', ticket: { store: swarm.store.id } });
    expect(await pay.run()).toMatchObject({ result: 'paid', repeated: true });
    expect(effect).toHaveBeenCalledTimes(1);
  });

  it('rejects a ticket with a reason', async () => {
    await swarm.setPolicy('pay');
    const failing = protect(() => 'paid')().catch((error: unknown) => error);
    await swarm.reject(await swarm.pendingTicket('pay'), 'too much');
    expect(await failing).toBeInstanceOf(StateError);
    expect(await failing).toMatchObject({ code: 'REJECTED', ticket: { votes: [{ reason: 'too much' }] } });
  });

  it('lets a ticket lapse after the life of its policy', async () => {
    await swarm.setPolicy('pay', { life_ms: DAY_MS });
    const { id } = await client.tickets.request({ kind: 'pay', key: 'k', arguments: 1 });
    await swarm.advance(DAY_MS / 2);
    expect(await swarm.pendingTicket('pay')).toMatchObject({ id });
    await swarm.advance(DAY_MS / 2);
    expect(await client.tickets.get(id)).toMatchObject({ state: 'lapsed' });
  });

  it('yields one decision after another to a watch', async () => {
    const batches = client.watch({ after: (await client.decide('start')).sequence });
    for (const value of ['first', 'second']) {
      const { proposalId } = await client.decide(value);
      expect((await batches.next()).value).toMatchObject({ decisions: [{ proposal_id: proposalId }] });
    }
  });

  it('refuses a client after its admission has expired', async () => {
    const guest = await swarm.connect({ name: 'guest', role: 'restricted', expires_at: swarm.now() + DAY_MS });
    expect((await guest.state.list('')).entries).toEqual([]);
    await swarm.advance(DAY_MS + 1);
    await expect(guest.state.list('')).rejects.toMatchObject({ code: 'ACCESS_ENDED' });
  });

  it('decides beyond several checkpoints', async () => {
    const { checkpointInterval, windowSize } = genesisFromJson(swarm.genesis).table;
    for (let count = 0; count < windowSize + checkpointInterval; count++) await client.decide(count);
    expect((await client.status()).stable_sequence).toBeGreaterThanOrEqual(windowSize);
  });

  it("applies an operator's approval after an advance", async () => {
    const { changes, tickets } = swarm.operator;
    await swarm.advance(400 * DAY_MS);
    await changes.approve(await changes.of((operator) => operator.tickets.setBudget('daily', 5)));
    expect(await tickets.budgets()).toMatchObject([{ name: 'daily', limit: 5 }]);
  });

  it('runs an application', async () => {
    await swarm.operator.apps.deploy('echo', 'export const calls = { echo: (text) => text };', { callers: 'anybody' });
    expect(await client.app('echo').call('echo', 'ä')).toBe('ä');
  });

  it('names the feature that it does not support', async () => {
    const refused = client.call('list_ballots');
    await expect(refused).rejects.toBeInstanceOf(RefusedRequest);
    await expect(refused).rejects.toThrow('the test swarm does not support the operation list_ballots');
    await expect(client.getSwarmSecurityStatus()).rejects.toMatchObject({ code: 'NOT_SUPPORTED' });
    await expect(client.events(['decided']).next()).rejects.toThrow('does not support live events');
  });

  it('rejects an invalid advance, and the loss of a free lock', async () => {
    for (const ms of [-1, 0.5, NaN, Infinity]) await expect(swarm.advance(ms)).rejects.toThrow(RangeError);
    await expect(swarm.loseLock('free')).rejects.toThrow('the lock "free" has no holder');
  });

  it('closes while a function ignores the signal of its lock', async () => {
    const { signal } = await new Promise<{ signal: AbortSignal }>((started) => {
      void client.state.withLock('stuck', (lock) => new Promise(() => started(lock)));
    });
    await swarm.close();
    expect(signal.aborted).toBe(true);
  });

  it('makes a ticket unsure if its function advances the clock beyond settle_ms', async () => {
    await swarm.setPolicy('pay', { rule: 0, settle_ms: 60_000 });
    const { result } = await protect(async () => {
      await swarm.advance(60_000);
      return (await client.tickets.find('pay', 'k'))?.state;
    }).run();
    expect(result).toBe('unsure');
  });

  it('ends every waiting call when it closes', async () => {
    await client.state.lock('held');
    const waits = [
      swarm.pendingTicket('pay'),
      client.state.lock('held'),
      client.state.watch('').next(),
      client.watch().next(),
    ];
    const ended = Promise.allSettled(waits);
    await swarm.advance(0);
    await swarm.close();
    expect((await ended).map(({ status }) => status)).toEqual(['rejected', 'rejected', 'fulfilled', 'fulfilled']);
    await expect(swarm.advance(1)).rejects.toThrow('the test swarm is closed');
  });
});

describe("a test swarm under Jest's clock", () => {
  let swarm: TestSwarm;

  beforeEach(async () => {
    swarm = await testSwarm();
    jest.useFakeTimers();
  });
  afterEach(async () => {
    jest.useRealTimers();
    await swarm.close();
  });

  it('keeps a renewed lock, and expires a lease, while the timers advance', async () => {
    const { state } = swarm.client;
    const lock = await state.lock('job', { ttlMs: 3_000 });
    await state.put('session', '', { lease: await state.grant(5_000) });
    await jest.advanceTimersByTimeAsync(10_000);
    expect(lock.signal.aborted).toBe(false);
    expect((await state.get('session')).entry).toBeNull();
  });

  it('advances after the test has cleared all timers', async () => {
    const { state } = swarm.client;
    await state.put('session', '', { lease: await state.grant(5_000) });
    jest.clearAllTimers();
    await swarm.advance(5_000);
    expect((await state.get('session')).entry).toBeNull();
  });

  it.each(['2001-01-01', '2101-01-01'])('works after the date is set to %s', async (date) => {
    await swarm.client.state.put('before', '');
    jest.setSystemTime(new Date(date));
    await swarm.client.state.put('session', '', { lease: await swarm.client.state.grant(5_000) });
    await swarm.advance(5_000);
    expect((await swarm.client.state.get('session')).entry).toBeNull();
  });
});
