import { unknownNameIn } from './known-names';

const NAMES = new Set(['alpha/alice', 'beta/alice', 'alpha/alice-2', 'alpha/bob', 'operator:olga', 'Ann Lee']);

it.each(['alice', 'beta/alice', 'olga', 'operator:olga', 'Ann Lee', 'x'.repeat(43)])('%s is known', (approver) =>
  expect(unknownNameIn({ approver }, NAMES)).toBeUndefined(),
);

it.each([
  ['alcie', ['alpha/alice', 'beta/alice']],
  ['ALICE', ['alpha/alice', 'beta/alice']],
  ['alice2', ['alpha/alice', 'alpha/alice-2', 'beta/alice']],
  ['beta/bob', ['alpha/bob']],
  ['alpha:bob', ['alpha/bob']],
  ['bbo', ['alpha/bob']],
  ['bob ', ['alpha/bob']],
  ['bob@example.com', ['alpha/bob']],
  ['ann', ['Ann Lee']],
  ['mallory', []],
  ['alpha/', []],
])('%j is unknown, and similar to %j', (agent, similar) =>
  expect(unknownNameIn({ approver: 'bob', agent }, NAMES)).toEqual({ field: 'agent', name: agent, similar }),
);
