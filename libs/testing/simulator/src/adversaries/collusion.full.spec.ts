import { faultsTolerated } from '@concordat/protocol';
import { CALM, colluders, runSchedule } from '../index';

const run = (members: number, liars: number, seed: number) => {
  const strategy = colluders();
  return runSchedule(seed, {
    ...CALM,
    members,
    f: faultsTolerated(members),
    workload: { ...CALM.workload, envelopes: 6 },
    liars: Array.from({ length: liars }, (_, member) => ({ member, strategy })),
  });
};

it.each([4, 9])('among %i members, f colluding members cannot break agreement, but f + 1 can', (members) => {
  const f = faultsTolerated(members);
  for (let seed = 1; seed <= 2; seed++) {
    expect(run(members, f, seed).report).toBe('');
    expect(run(members, f + 1, seed).violations.map(({ rule }) => rule)).toContain('agreement');
  }
});
