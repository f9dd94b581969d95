import { millis } from '@concordat/protocol';
import { isOverdue, oldestWait } from './oldest-wait';
import { whyOf } from './testing/waiting';

const NEAR = { phaseTimeoutMs: 500, roundTripMs: 1, isBusy: false };

it('an idle member reports the age 0', () => {
  expect(oldestWait({ waitingSince: undefined }, 1e9, NEAR).ageMs).toBe(0);
});

it.each([
  [NEAR, 5_000],
  [{ ...NEAR, isBusy: true }, 15_000],
  [{ ...NEAR, phaseTimeoutMs: 50 }, 5_000],
  [{ ...NEAR, phaseTimeoutMs: 2_000 }, 20_000],
  [{ ...NEAR, roundTripMs: 300 }, 18_000],
])('with %j, a request is overdue after %i ms', (pace, limitMs) => {
  const waits = [limitMs, limitMs + 1].map((ms) => oldestWait({ waitingSince: millis(70) }, 70 + ms, pace));
  expect(waits.map(isOverdue)).toEqual([false, true]);
});

it('`why` names an overdue request first, unless the quorum is lost', () => {
  expect(whyOf({ waitedMs: 9_000 }).reasons[0]).toContain('has waited 9000 ms');
  expect(whyOf({ waitedMs: 5_000 }).reasons.join()).not.toContain('has waited');
  expect(whyOf({ waitedMs: 9_000, heard: {} }).reasons.join()).not.toContain('has waited');
});
