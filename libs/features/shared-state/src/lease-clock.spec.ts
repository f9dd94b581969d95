import { BOUNDS, LeaseClock, type Lease } from './index';

const LEASE: Lease = { id: 1, owner: '', ttlMs: 5000, renewals: 0, attached: 0, expiredBy: [], epoch: 0 };
const tableOf = (leases: readonly Lease[]) => new Map(leases.map((lease) => [lease.id, lease]));

describe("a member's lease expiry timer", () => {
  type Look = readonly [nowMs: number, lease: Partial<Lease>, isDue: boolean];
  const said = { expiredBy: ['n1'], epoch: 3 };

  it.each<[string, Look[]]>([
    [
      'expires one TTL after the member first sees the lease',
      [
        [700, {}, false],
        [5699, {}, false],
        [5700, {}, true],
      ],
    ],
    [
      'restarts when the lease is renewed',
      [
        [0, {}, false],
        [5000, { renewals: 1 }, false],
        [9999, { renewals: 1 }, false],
        [10_000, { renewals: 1 }, true],
      ],
    ],
    [
      "is not shortened by another member's expiry vote",
      [
        [0, {}, false],
        [10, { expiredBy: ['n0'], epoch: 3 }, false],
      ],
    ],
    [
      'repeats the expiry vote while the vote is not in the log',
      [
        [0, {}, false],
        [5000, {}, true],
        [5999, {}, false],
        [6000, {}, true],
      ],
    ],
    [
      'stops repeating the expiry vote once the vote is in the log',
      [
        [0, {}, false],
        [5000, {}, true],
        [9000, said, false],
      ],
    ],
    [
      'repeats the expiry vote in the next epoch',
      [
        [0, {}, false],
        [9000, { ...said, epoch: 2 }, true],
      ],
    ],
  ])('%s', (_, looks) => {
    const clock = new LeaseClock('n1');
    const due = looks.map(([nowMs, lease]) => clock.look(tableOf([{ ...LEASE, ...lease }]), 3, nowMs));
    expect(due).toEqual(looks.map(([, { renewals = 0 }, isDue]) => (isDue ? [[1, renewals]] : [])));
  });

  it.each([
    [0, BOUNDS.leasesAtOnce + 5, [BOUNDS.leasesAtOnce, 5]],
    [BOUNDS.attached, 20, [16, 4]],
  ])(
    'spreads its votes to expire leases over several requests when many leases run out at once (%i keys per lease)',
    (attached, length, counts) => {
      const clock = new LeaseClock('n1');
      const leases = tableOf(Array.from({ length }, (_, n) => ({ ...LEASE, id: n + 1, attached })));
      expect([0, 5000, 5100].map((nowMs) => clock.look(leases, 0, nowMs).length)).toEqual([0, ...counts]);
    },
  );

  it("keeps counting a lease's elapsed time across restarts of the member, instead of starting from zero", () => {
    let clock = new LeaseClock('n1');
    for (const startMs of [900, 0]) {
      clock.look(tableOf([LEASE]), 0, startMs);
      clock = new LeaseClock('n1', clock.elapsed(startMs + 2000.9));
    }
    expect(clock.leftMs(LEASE, 0)).toBe(1000);
    expect([0, 999, 1000].map((nowMs) => clock.look(tableOf([LEASE]), 0, nowMs))).toEqual([[], [], [[1, 0]]]);
  });

  it('resumes from the saved elapsed time after a restart, unless that time was saved for a different renewal of the lease', () => {
    const clock = new LeaseClock('n1', [[1, 1, 4000]]);
    const leftMs = [0, 1, 2].map((renewals) => {
      clock.look(tableOf([{ ...LEASE, renewals }]), 0, 0);
      return clock.leftMs({ ...LEASE, renewals }, 0);
    });
    expect(leftMs).toEqual([5000, 1000, 5000]);
  });

  it('fires on time even if the wall clock was set back', () => {
    const tickets = new Map([[1, { ...LEASE, endsAt: 3_600_000 }]]);
    const clock = new LeaseClock('n1', [[1, 0, 4000]]);
    expect([0, 1000].map((nowMs) => clock.look(tickets, 0, nowMs, 0))).toEqual([[], [[1, 0]]]);
    const ahead = new LeaseClock('n1');
    ahead.look(tickets, 0, 0, 3_599_000);
    expect(ahead.elapsed(500)).toEqual([[1, 0, 500]]);
  });

  it('reports the time left until a lease expires, and 0 for an overdue lease', () => {
    const clock = new LeaseClock('n1');
    clock.look(tableOf([LEASE]), 0, 0);
    const renewed = { ...LEASE, renewals: 1 };
    expect([clock.leftMs(LEASE, 1000.5), clock.leftMs(LEASE, 6000), clock.leftMs(renewed, 6000)]).toEqual([
      4000, 0, 5000,
    ]);
  });
});
