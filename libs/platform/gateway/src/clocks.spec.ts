import { memberIndex } from '@concordat/protocol';
import { describeClockOffset, clocksApart } from './clocks';
import { committeeOf } from './testing/members';

const HOUR_MS = 3_600_000;
const BOUND_MS = 10_000;

/**
 * Returns the members whose clocks member 0 considers wrong, each with its clock offset in hours. `clocks` lists how
 * many milliseconds each other member's clock is ahead of member 0's clock, or `null` if that is unknown.
 */
function apart(clocks: readonly (number | null)[], weights: readonly number[] = [1, 1, 1, 1]): Record<number, number> {
  const known = clocks.flatMap((ms, index) => (ms === null ? [] : [[memberIndex(index + 1), ms] as const]));
  const options = { committee: committeeOf(weights), self: memberIndex(0), boundMs: BOUND_MS };
  const found = clocksApart({ ...options, aheadMs: new Map(known) });
  return Object.fromEntries([...found].map(([member, ms]) => [member, Math.round((10 * ms) / HOUR_MS) / 10]));
}

describe('detection of members with a wrong clock', () => {
  it.each([
    ['no member if all clocks are within the tolerance', [0, 9_000, -9_000], {}],
    ['no member if the other clocks are unknown', [null, null, null], {}],
    ['a member whose clock is ahead', [0, 0, 3 * HOUR_MS], { 3: 3 }],
    ['a member whose clock is behind', [0, -HOUR_MS, 0], { 2: -1 }],
    ['the local member if all others agree on another time', [HOUR_MS, HOUR_MS + 500, HOUR_MS], { 0: -1 }],
    ['the local member even if one other clock is unknown', [HOUR_MS, HOUR_MS, null], { 0: -1 }],
    ['no member if two clocks differ and the other two are unknown', [null, null, HOUR_MS], {}],
    ['all members if the clocks split two against two', [0, HOUR_MS, HOUR_MS], { 0: -1, 1: -1, 2: 1, 3: 1 }],
    [
      'all members if one of four clocks is ahead and one is behind',
      [0, HOUR_MS, -HOUR_MS],
      { 0: -1, 1: -1, 2: 1, 3: -1 },
    ],
  ])('reports %s', (_, clocks, expected) => {
    expect(apart(clocks)).toEqual(expected);
  });

  it("weighs each member's clock by the member's voting weight when deciding which clocks are wrong", () => {
    expect(apart([HOUR_MS, HOUR_MS, HOUR_MS, HOUR_MS], [3, 3, 2, 2, 2])).toEqual({ 0: -1 });
    expect(apart([0, HOUR_MS, HOUR_MS, HOUR_MS], [3, 3, 2, 2, 2])).toEqual({ 0: -1, 1: -1, 2: 1, 3: 1, 4: 1 });
  });
});

it.each([
  [3 * HOUR_MS + 5, 'its clock is 3 hours ahead of the others'],
  [-HOUR_MS, 'its clock is 60 minutes behind the others'],
  [12_400, 'its clock is 12 seconds ahead of the others'],
  [-50 * 24 * HOUR_MS, 'its clock is 50 days behind the others'],
])('formats a member\'s clock offset of %d ms as a readable "ahead of" or "behind the others" message', (ms, words) => {
  expect(describeClockOffset(ms)).toBe(words);
});
