import { readStateRequest } from '@concordat/shared-state';
import { RefusedRequest } from '../ask-members';
import { UnreachableError } from '../swarm/errors';
import { settled } from '../testing/fake-time';
import { type MemberBehavior, OPERATOR, StateLink } from '../testing/state-link';

let link: StateLink;
beforeEach(() => {
  jest.useFakeTimers();
  link = new StateLink();
});
afterEach(() => jest.useRealTimers());

const orderedRenewals = () =>
  link.executed
    .flatMap(({ requests }) => requests.map(({ value }) => readStateRequest(value)))
    .flatMap((request) => ('op' in request && request.op === 'renew' ? request.leases : []));
const onKeepAlive =
  (behavior: MemberBehavior): MemberBehavior =>
  (asked) =>
    asked.verb === 'state.renew' ? behavior(asked) : asked.honest();
const FAULTS: [string, MemberBehavior][] = [
  ['do not respond', ({ silence }) => silence()],
  ['are unreachable', () => Promise.reject(new UnreachableError('refused'))],
  ['report no quorum', () => Promise.reject(new RefusedRequest(409, 'NO_RENEWAL_QUORUM', 'no quorum'))],
  ['return too few signatures', ({ question }) => Promise.resolve(link.acknowledge(question, 0, [0, 1]))],
  ['acknowledge another keep-alive', ({ honest }) => honest({ counter: 0 })],
];

async function expectHeldFor(ms: number, privateKey?: Uint8Array) {
  const lock = await settled(link.client(privateKey).state.lock('l'));
  await jest.advanceTimersByTimeAsync(ms);
  expect(lock.signal.aborted).toBe(false);
  return lock;
}

describe('a client that holds a lock', () => {
  it.each([
    ['a temporary key', undefined],
    ['a key that processes share', OPERATOR.privateKey],
  ])('orders no renewal, and numbers its keep-alives, with %s', async (_, key) => {
    await expectHeldFor(15_000, key);
    expect(orderedRenewals()).toEqual([]);
    expect(link.asked.flatMap(({ question }) => question['counter'] ?? [])).toEqual([1, 2, 3, 4]);
  });

  it.each(FAULTS)('sends its keep-alives to another member if some members %s', async (_, fault) => {
    link.conduct[0] = onKeepAlive(fault);
    await expectHeldFor(25_000);
    expect(orderedRenewals()).toEqual([]);
  });

  it.each(FAULTS)('orders its renewals if, for keep-alives, all members %s', async (_, fault) => {
    link.all(onKeepAlive(fault));
    await expectHeldFor(25_000);
    expect(orderedRenewals().length).toBeGreaterThan(5);
  });

  it('signs increasing deadlines after its wall clock was set back', async () => {
    await expectHeldFor(5_000);
    jest.setSystemTime(Date.now() - 15_000);
    await jest.advanceTimersByTimeAsync(3_000);
    const [before, after] = link.asked.flatMap(({ question }) => question['expires_at'] ?? []);
    expect(Number(after) - Number(before)).toBeGreaterThan(3_000);
  });

  it('orders a renewal in time if a keep-alive gets no response shortly before the lease expires', async () => {
    const lock = await expectHeldFor(0);
    link.all(onKeepAlive(({ silence }) => silence()));
    jest.setSystemTime(Date.now() + 8_000);
    await jest.advanceTimersByTimeAsync(3_000);
    expect(lock.signal.aborted).toBe(false);
  });

  it('learns at its next renewal that an operator has revoked the lease', async () => {
    const lock = await expectHeldFor(0);
    link.operate({ op: 'revoke', lease: 1 });
    await jest.advanceTimersByTimeAsync(3_500);
    expect(lock.signal.aborted).toBe(true);
  });

  it('orders only the renewals of a lease of more than 30 s, and only when that lease is due', async () => {
    const { state } = link.client();
    const [, , long] = await settled(Promise.all([state.lock('l'), state.lease(30_000), state.lease(30_001)]));
    await jest.advanceTimersByTimeAsync(9_000);
    expect(orderedRenewals()).toEqual([]);
    await jest.advanceTimersByTimeAsync(2_000);
    expect(new Set(orderedRenewals())).toEqual(new Set([long.id]));
  });
});
