import { RefusedRequest } from '../ask-members';
import { SwarmClient } from '../swarm/swarm-client';
import { pause } from '../swarm/waiting';
import { settled } from '../testing/fake-time';
import { type MemberBehavior, StateLink } from '../testing/state-link';
import type { SwarmState } from './swarm-state';

describe('a key-value client that neither signs requests nor verifies responses', () => {
  let link: StateLink;
  let state: SwarmState;
  beforeEach(() => {
    jest.useFakeTimers();
    link = new StateLink();
    ({ state } = new SwarmClient({ link }));
  });
  afterEach(() => jest.useRealTimers());

  const refusing =
    (status: number, code: string, details?: object): MemberBehavior =>
    () =>
      Promise.reject(new RefusedRequest(status, code, `state.put: ${code}`, code, details));

  it("delivers a write to a watch opened just before it, even if fetching the watch's start revision is slow", async () => {
    link.all(({ verb, honest }) => (verb === 'state.get' ? pause(100, undefined).then(() => honest()) : honest()));
    const changes = state.watch('k');
    await settled(state.put('k1', ''));
    await jest.advanceTimersByTimeAsync(200);
    link.run({ op: 'put', key: 'k2', value: '' });
    expect(await settled(changes.next())).toMatchObject({ value: { key: 'k1' } });
  });

  it('completes a write within its timeout even if a watch opened earlier gets no response from the members', async () => {
    link.all(({ verb, honest, silence }) => (verb === 'state.get' ? silence() : honest()));
    state.watch('k');
    const startMs = performance.now();
    expect(await settled(state.put('k1', '', { timeoutMs: 2_000 }))).toBe(1);
    expect(performance.now() - startMs).toBeLessThan(2_000);
  });

  it("has no client id, and rejects calls that need a signing key or the cluster's genesis file", async () => {
    expect(state.id).toBeUndefined();
    for (const call of [
      () => state.get('a', { read: 'proven' }),
      () => state.setLimits({ keys: 1 }),
      () => state.setNamespace('a', null),
    ])
      await expect(call()).rejects.toThrow(TypeError);
    expect(link.asked).toEqual([]);
  });

  it.each([
    [429, 'POOL_FULL'],
    [503, 'NO_QUORUM'],
  ])('retries a write at the next member after %d %s', async (status, code) => {
    link.conduct[0] = refusing(status, code);
    expect(await settled(state.put('a', '1'))).toBe(1);
  });

  it.each<[string, MemberBehavior]>([
    ['a timeout', ({ silence }) => silence()],
    ['NOT_EXECUTED', refusing(503, 'NOT_EXECUTED')],
  ])('retries a read, but never a write, after %s', async (_, conduct) => {
    link.all(conduct);
    await expect(settled(state.put('a', '1'))).rejects.toMatchObject({ code: 'UNKNOWN_OUTCOME' });
    expect(link.asked).toHaveLength(1);
    link.conduct[2] = undefined;
    expect(await settled(state.get('a'))).toEqual({ revision: 0, entry: null });
  });

  it.each([
    [409, 'CONFLICT', { entry: null }],
    [507, 'STATE_FULL', { limit: 'keys', max: 1 }],
  ])(
    'trusts the error response %d %s from a single member, and passes its details to the caller',
    async (status, code, details) => {
      link.conduct[0] = refusing(status, code, details);
      await expect(settled(state.put('a', '1'))).rejects.toMatchObject({
        name: 'StateError',
        code,
        message: code,
        ...details,
      });
    },
  );
});
