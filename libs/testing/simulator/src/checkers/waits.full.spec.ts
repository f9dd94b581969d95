import { runSchedule } from '../schedules/run-schedule';
import { waitMaxMsOf } from './waits';

it.each([
  ['the resent proposals of three views are too old while an epoch ends', 728_388_718],
  ['138 older envelopes are decided in batches of one', 430_771_360],
])(
  'a long wait is no violation if %s',
  (_, seed) => {
    const { options, violations, stats } = runSchedule(seed);
    expect(violations).toEqual([]);
    expect(stats.settledMs).toBeGreaterThan(waitMaxMsOf(options, { backlog: 0, lateViews: 0, hasEpochEnd: false }));
  },
  120_000,
);
