import { BOUNDS } from './limits';
import { validateRequest } from './read-request';
import { Bench, idOf, upgradedBasis } from './testing/bench';

const callOf = (number: number) => ({ name: 'l', call_id: String(number).padStart(16, '0') });
const lock = (number: number, more: object = {}) => ({ op: 'lock', ttl_ms: 1000, ...callOf(number), ...more }) as const;
const cancel = (number: number) => ({ op: 'cancel_lock', ...callOf(number) }) as const;

let bench: Bench;
beforeEach(() => (bench = new Bench(upgradedBasis())));

describe('a lock request', () => {
  it('creates a lease that either holds the lock or waits in the queue', () => {
    expect(
      bench.batch(
        'ann',
        [1, 2, 3].map((number) => lock(number, { permits: 2, value: 'é' })),
      ),
    ).toEqual([
      { revision: 2, lease: 1, fence: 2, ahead: null },
      { revision: 4, lease: 3, fence: 4, ahead: null },
      { revision: 6, lease: 5, fence: null, ahead: 0 },
    ]);
    bench.ask('ann', { op: 'revoke', lease: 1 });
    expect(bench.state.lock('l').holders[1]).toEqual({ lease: 5, owner: idOf('ann'), value: 'é', fence: 7 });
  });

  it('that is retried renews and returns the lease that the first attempt created', () => {
    bench.batch('ann', [lock(1), lock(2), { op: 'revoke', lease: 1 }]);
    bench.restart();
    expect(bench.ask('ann', lock(2))).toEqual({ revision: 5, lease: 3, fence: 5, ahead: null });
    expect([...bench.state.leases.values()]).toMatchObject([{ id: 3, renewals: 1 }]);
  });

  it("cannot take over or cancel another client's lock request by reusing that request's id", () => {
    bench.ask('ann', lock(1));
    expect(bench.ask('bob', lock(1))).toMatchObject({ lease: 3, fence: null });
    bench.ask('bob', cancel(1));
    expect(bench.ask('ann', lock(1))).toMatchObject({ lease: 1, fence: 2 });
  });

  it.each([
    [
      'the lock is held and the request declines to wait',
      {},
      { queue: false },
      { lease: null, fence: null, ahead: null },
    ],
    ['it specifies a different maximum number of holders', {}, { permits: 2 }, { error: 'CONFLICT' }],
    ['the name is forbidden', {}, { name: `~${idOf('bob')}/l` }, { error: 'NOT_PERMITTED' }],
    ['there are too many leases', { leases: 1 }, {}, { limit: 'leases' }],
    ['its owner has too many leases', { owner_leases: 1 }, {}, { limit: 'owner_leases' }],
    ['its call id is too short', {}, { call_id: 'a' }, { error: 'INVALID_FIELD' }],
  ])('changes nothing if %s', (_, limits, fields, result) => {
    bench.ask('operator', { op: 'set_limits', ...limits });
    bench.ask('ann', lock(1));
    const before = bench.written;
    expect(bench.ask('ann', lock(2, fields))).toMatchObject(result);
    expect(bench.written).toBe(before);
  });

  it('creates no lease if the queue is full', () => {
    const bounds = jest.replaceProperty<{ queue: number }, 'queue'>(BOUNDS, 'queue', 1);
    const results = bench.batch('ann', [lock(1), lock(2)]);
    bounds.restore();
    expect(results[1]).toMatchObject({ revision: 2, limit: 'queue' });
  });

  it("fails unless the storage limit leaves room for both its lease and its entry in the lock's queue", () => {
    bench.ask('ann', lock(1));
    const bytes = 2 * bench.state.usage.bytes;
    bench.ask('operator', { op: 'set_limits', bytes: bytes - 1 });
    expect(bench.ask('ann', lock(2))).toMatchObject({ revision: 3, limit: 'bytes' });
    bench.ask('operator', { op: 'set_limits', bytes });
    expect(bench.ask('ann', lock(2))).toMatchObject({ ahead: 0 });
    expect(bench.ask('ann', cancel(2))).toMatchObject({ released: true });
  });

  it('that is cancelled leaves no lease behind, even if the cancellation is executed before the request', () => {
    expect(bench.batch('ann', [lock(1), cancel(1), cancel(2)])).toMatchObject([
      {},
      { released: true },
      { released: false },
    ]);
    bench.restart();
    expect(bench.batch('ann', [lock(1), lock(2)])).toMatchObject(Array(2).fill({ error: 'LEASE_ENDED' }));
    expect(bench.state.usage).toMatchObject({ leases: 0, bytes: 0 });
  });

  it('that was cancelled is rejected on retry for as long as it is in the bounded list of recent cancellations', () => {
    for (let number = 0; number <= BOUNDS.cancelledCalls; number++) bench.ask('ann', cancel(number));
    expect(bench.batch('ann', [lock(0), lock(1)])).toMatchObject([{ ahead: null }, { error: 'LEASE_ENDED' }]);
  });

  it('that creates its own lease is rejected as an unknown operation in the older protocol version 2', () => {
    const unknown = validateRequest({ op: 'unknown' }, 2);
    expect([lock(1), cancel(1)].map((request) => validateRequest(request, 2))).toEqual([unknown, unknown]);
  });
});
