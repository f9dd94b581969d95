import { type Policy } from '@concordat/client';
import { tierWarnings } from './cost-flags';

type Rule = Policy['rule'];

it.each<[Rule, Rule, Rule, number[]]>([
  [0, 1, 2, []],
  [2, 'majority', 2, []],
  [0, 1, 0, [100]],
  [2, 1, 3, [50]],
  [1, 'unanimous', 'majority', [100]],
])('warns if a higher cost needs fewer approvals (rules: %s, %s, %s)', (low, middle, rule, bounds) => {
  const approvers = ['ann', 'bob', 'cat'].map((id) => ({ id }));
  const tiers = [
    { up_to: 50, rule: low },
    { up_to: 100, rule: middle },
  ];
  const terms = { name: 'pay', kinds: ['pay'], requesters: [], executors: [], budget: 'daily', approvers, tiers, rule };
  expect(tierWarnings(terms)).toEqual(
    bounds.map((bound): unknown => expect.stringContaining(`above ${bound} needs fewer`)),
  );
});
