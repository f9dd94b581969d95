import type { CommittedBlock, ReplicaState } from '@concordat/consensus';
import { envelopeOf } from '@concordat/consensus/testing';
import { type MemberIndex, sequence, type Signed } from '@concordat/protocol';
import { CALM } from '../schedules/options';
import { waitMaxMsOf, WaitsChecker } from './waits';

it.each([
  { state: 8, atMs: 50, waitMs: 50, violations: 0 },
  { state: 8, atMs: 150, waitMs: 150, violations: 1 },
  { state: 7, atMs: 50, waitMs: 900, violations: 1 },
])('an envelope of sequence 8 waits $waitMs ms if its member installs state $state after $atMs ms', (row) => {
  const [lagging, other] = [3 as MemberIndex, 0 as MemberIndex];
  const envelope = envelopeOf('client');
  const blockAt = (at: number) => ({ sequence: at, batch: { envelopes: [envelope] } }) as unknown as CommittedBlock;
  const blame = jest.fn();
  let nowMs = 0;
  const checker = new WaitsChecker(
    blame,
    () => nowMs,
    () => 100,
  );
  checker.onStable();
  checker.admitted(lagging, envelope);
  checker.executed(other, blockAt(8));
  nowMs = row.atMs;
  checker.installed(lagging, sequence(row.state));
  nowMs = 900;
  checker.executed(lagging, blockAt(row.state + 1));
  expect(checker.longestMs).toBe(row.waitMs);
  expect(blame).toHaveBeenCalledTimes(row.violations);
});

describe('the bound on a wait', () => {
  const NO_DELAYS = { backlog: 0, lateViews: 0, hasEpochEnd: false };

  it.each([
    [3000, {}, {}],
    [3000, { logTimeBoundMs: 200 }, { lateViews: 2 }],
    [5000, { logTimeBoundMs: 199 }, { lateViews: 2 }],
    [12_000, {}, { hasEpochEnd: true }],
    [5000, { engine: 'hotstuff' }, { hasEpochEnd: true }],
    [3000, {}, { backlog: 9 }],
    [3070, {}, { backlog: 20 }],
  ] as const)(
    'is %d ms plus the time to catch up with the options %j and the delays %j',
    (boundMs, options, delays) => {
      const replica = { ...CALM.replica, statusIntervalMs: 100, viewChangeTimeoutMaxMs: 1000, batchSize: 10 };
      expect(waitMaxMsOf({ ...CALM, ...options, replica }, { ...NO_DELAYS, ...delays })).toBe(boundMs + 4000);
    },
  );

  it.each([
    [9, { backlog: 1, lateViews: 0, hasEpochEnd: false }],
    [10, { backlog: 1, lateViews: 2, hasEpochEnd: true }],
  ])('ignores events before an admission at 10 ms: events at %d ms give %j', (atMs, expected) => {
    const member = 0 as MemberIndex;
    const envelope = envelopeOf('client');
    const boundOf = jest.fn(() => Infinity);
    let nowMs = 0;
    const checker = new WaitsChecker(jest.fn(), () => nowMs, boundOf);
    checker.onStable();
    checker.admitted(member, envelopeOf('earlier'));
    nowMs = atMs;
    for (const view of [1, 1, 2]) checker.refused(member, { epoch: 0, view } as Signed, 'time_out_of_bounds');
    checker.inspected(member, { boundary: 6 } as ReplicaState);
    nowMs = 10;
    checker.admitted(member, envelope);
    checker.admitted(member, envelopeOf('later'));
    checker.refused(member, { epoch: 0, view: 3 } as Signed, 'future_view');
    checker.inspected(member, { boundary: 0 } as ReplicaState);
    checker.executed(member, { sequence: 1, batch: { envelopes: [envelope] } } as unknown as CommittedBlock);
    expect(boundOf.mock.calls).toEqual([[expected]]);
  });
});
