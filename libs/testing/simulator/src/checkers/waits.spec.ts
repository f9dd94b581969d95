import type { CommittedBlock, ReplicaState } from '@concordat/consensus';
import { envelopeOf } from '@concordat/consensus/testing';
import { type MemberIndex, sequence, type Signed } from '@concordat/protocol';
import { CALM } from '../schedules/options';
import { runSchedule } from '../schedules/run-schedule';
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
  it.each([
    { engine: 'pbft', logTimeBoundMs: 200, lateViews: 0, hasEpochEnd: false, timeouts: 3 },
    { engine: 'pbft', logTimeBoundMs: 200, lateViews: 2, hasEpochEnd: false, timeouts: 3 },
    { engine: 'pbft', logTimeBoundMs: 199, lateViews: 2, hasEpochEnd: false, timeouts: 5 },
    { engine: 'pbft', logTimeBoundMs: 200, lateViews: 0, hasEpochEnd: true, timeouts: 12 },
    { engine: 'hotstuff', logTimeBoundMs: 200, lateViews: 0, hasEpochEnd: true, timeouts: 5 },
  ] as const)(
    'is a number of timeouts plus the time to catch up: %j',
    ({ lateViews, hasEpochEnd, timeouts, ...row }) => {
      const replica = { ...CALM.replica, statusIntervalMs: 100, viewChangeTimeoutMaxMs: 1000 };
      expect(waitMaxMsOf({ ...CALM, ...row, replica }, lateViews, hasEpochEnd)).toBe(timeouts * 1000 + 4000);
    },
  );

  it.each([
    { atMs: 9, expected: [0, false] },
    { atMs: 10, expected: [2, true] },
  ])('depends only on what happens during the wait: $expected after events at $atMs ms', ({ atMs, expected }) => {
    const member = 0 as MemberIndex;
    const envelope = envelopeOf('client');
    const boundOf = jest.fn(() => Infinity);
    let nowMs = 0;
    const checker = new WaitsChecker(jest.fn(), () => nowMs, boundOf);
    checker.onStable();
    nowMs = atMs;
    for (const view of [1, 1, 2]) checker.refused(member, { epoch: 0, view } as Signed, 'time_out_of_bounds');
    checker.inspected(member, { boundary: 6 } as ReplicaState);
    nowMs = 10;
    checker.admitted(member, envelope);
    checker.refused(member, { epoch: 0, view: 3 } as Signed, 'future_view');
    checker.inspected(member, { boundary: 0 } as ReplicaState);
    checker.executed(member, { sequence: 1, batch: { envelopes: [envelope] } } as unknown as CommittedBlock);
    expect(boundOf.mock.calls).toEqual([expected]);
  });

  it('holds if the proposals of three views are too old when they are resent, while an epoch ends', () => {
    const { options, violations, stats } = runSchedule(728_388_718);
    expect(violations).toEqual([]);
    expect(stats.settledMs).toBeGreaterThan(waitMaxMsOf(options, 0, false));
  });
});
