import { isRefusal, type EpochTable, type TableOptions } from '@concordat/protocol';
import { isolateOf, joinOf, leaveOf, scoreOf } from '@concordat/protocol/testing';
import { tableOf } from '../testing/membership';
import { faultMargin, whatIf } from './fault-margin';

const weightedTable = (weights: readonly number[], overrides: Partial<TableOptions> = {}): EpochTable => ({
  ...tableOf(weights.length, {
    weightedVoting: true,
    members: tableOf(weights.length).members.map((member, index) => ({ ...member, weight: weights[index]! })),
    ...overrides,
  }),
});
const isolating = (table: EpochTable, ...isolated: readonly number[]): EpochTable => ({
  ...table,
  members: table.members.map((member, index) => ({ ...member, isolated: isolated.includes(index) })),
});

it('the fault tolerance report subtracts a member that is not voting from the number of tolerated failures', () => {
  const idle = new Set(tableOf(1).members.map(({ nodeId }) => nodeId));
  expect([4, 7].map((n) => faultMargin(tableOf(n), idle).mayFail)).toEqual([0, 1]);
});

it.each<[string, EpochTable, ReturnType<typeof faultMargin>]>([
  ['four members', tableOf(4), { n: 4, f: 1, quorumWeight: 3, totalWeight: 4, heaviestF: 1, mayFail: 1 }],
  ['one member', tableOf(1), { n: 1, f: 0, quorumWeight: 1, totalWeight: 1, heaviestF: 0, mayFail: 0 }],
  ['six members', tableOf(6), { n: 6, f: 1, quorumWeight: 4, totalWeight: 6, heaviestF: 1, mayFail: 2 }],
  [
    'four members with f = 0',
    tableOf(4, { f: 0 }),
    { n: 4, f: 0, quorumWeight: 3, totalWeight: 4, heaviestF: 0, mayFail: 1 },
  ],
  ['seven members', tableOf(7), { n: 7, f: 2, quorumWeight: 5, totalWeight: 7, heaviestF: 2, mayFail: 2 }],
  [
    'four members, one of them isolated',
    isolating(tableOf(4), 1),
    { n: 4, f: 1, quorumWeight: 3, totalWeight: 4, heaviestF: 1, mayFail: 0 },
  ],
  [
    'seven members, one of them isolated',
    isolating(tableOf(7), 6),
    { n: 7, f: 2, quorumWeight: 5, totalWeight: 7, heaviestF: 2, mayFail: 1 },
  ],
  // The faulty weight 3 is below a third of the total 10. A quorum needs a weight above (10 + 3) / 2 = 6.5.
  [
    'weighted members',
    weightedTable([3, 3, 2, 2]),
    { n: 4, f: 1, quorumWeight: 7, totalWeight: 10, heaviestF: 3, mayFail: 1 },
  ],
  [
    'uneven weights, assuming that the heaviest members fail first',
    weightedTable([5, 5, 2, 2, 2, 2], { f: 1 }),
    { n: 6, f: 1, quorumWeight: 12, totalWeight: 18, heaviestF: 5, mayFail: 1 },
  ],
])('the fault tolerance report gives the quorum and the tolerated failures for %s', (_, table, margin) =>
  expect(faultMargin(table)).toEqual(margin),
);

it('a dry run of a membership change returns the result without modifying the membership', () => {
  const before = tableOf(4);
  const found = whatIf(before, joinOf(1, 'a', { signer: 'nobody' }));
  if (isRefusal(found)) throw new Error(found.refused);
  expect(found.before).toBe(before);
  expect(found.after.epoch).toBe(1);
  expect(faultMargin(found.after)).toMatchObject({ n: 5, f: 1, quorumWeight: 4, mayFail: 1 });
  expect(before.members).toHaveLength(4);
});

it.each([
  [leaveOf(1, 'n1'), '3 members cannot tolerate f = 1: the operation must specify f, at most 0'],
  [isolateOf(1, 'x'), 'x is not a member'],
  [scoreOf(1, 'x', 1), 'x is not a member'],
])('a dry run of an invalid membership change returns the reason for the rejection', (operation, reason) =>
  expect(whatIf(tableOf(4), operation)).toMatchObject({ refused: reason }),
);
