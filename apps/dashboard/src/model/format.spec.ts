import { swarm } from '../testing/answers';
import { lookOf } from './member-look';
import { agoText, durationText, grouped, listed, rateText } from './format';

describe("the dashboard's text formatting", () => {
  it.each([
    [[], 'nobody'],
    [['a'], 'a'],
    [['a', 'b'], 'a and b'],
    [['a', 'b', 'c', 'd', 'e'], 'a, b, c and 2 more'],
  ])('joins a list of names into a phrase, and shortens a long list (%j becomes %j)', (names, text) =>
    expect(listed(names)).toBe(text),
  );

  it('formats durations, ages, counts and rates compactly', () => {
    expect([37.6, 1_240].map(durationText)).toEqual(['38 ms', '1.2 s']);
    expect([900, 12_000, 180_000, 7_200_000].map(agoText)).toEqual(['just now', '12 s ago', '3 min ago', '2 h ago']);
    expect([7, 1_234, 1_234_567].map(grouped)).toEqual(['7', '1\u2009234', '1\u2009234\u2009567']);
    expect([0, 2.25, 4_000.4].map(rateText)).toEqual(['0', '2.3', '4\u2009000']);
  });

  it.each([
    [{}, 'good', 'participating'],
    [{ state: 'behind' }, 'behind', 'catching up'],
    [{ state: 'wrong-clock' }, 'behind', 'not voting: its clock is wrong'],
    [{ state: 'unreachable' }, 'down', 'unreachable'],
    [{ state: 'byzantine' }, 'proven', 'proven Byzantine'],
    [{ isolated: true }, 'proven', 'proven Byzantine'],
  ] as const)(
    "picks a member's label and style from its health (differences from a healthy member: %j, style: %s)",
    (change, kind, label) => {
      const [node] = swarm(1, { 0: change }).node_statuses;
      if (node === undefined) throw new Error('no member');
      expect(lookOf(node, new Set())).toEqual({ kind, label });
      // The label "suspected" replaces only the states "good" and "behind". A member with any other problem keeps that
      // problem's label.
      const suspected = kind === 'good' || kind === 'behind' ? 'suspected' : kind;
      expect(lookOf(node, new Set(['node-0'])).kind).toBe(suspected);
    },
  );
});
