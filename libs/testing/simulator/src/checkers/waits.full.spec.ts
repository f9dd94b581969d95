import { runSchedule } from '../schedules/run-schedule';
import { waitMaxMsOf } from './waits';

it('a long wait is no violation if 138 older envelopes are decided in batches of one', () => {
  const { options, violations, stats } = runSchedule(430_771_360);
  expect(violations).toEqual([]);
  expect(stats.settledMs).toBeGreaterThan(waitMaxMsOf(options, { backlog: 0, lateViews: 0, hasEpochEnd: false }));
}, 120_000);
