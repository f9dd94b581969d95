import { policyWithDefaults } from './policy-defaults';
import { TicketsOfKey } from './tickets-of-key';
import type { Policy } from './types';

const policyOf = (kind: string, id: string, keys: readonly string[]): Policy =>
  policyWithDefaults(
    { name: kind, kinds: [kind], requesters: [], executors: [], rule: 1, approvers: [{ id, keys }] },
    1,
  );
const POLICIES = [
  policyOf('pay', 'ann', ['phone']),
  policyOf('ship', 'bob', ['phone']),
  policyOf('sell', 'ann', ['ann']),
];
const TICKETS = (
  [
    [9, 'sell', 'agent', ['ann']],
    [8, 'pay', 'ann', ['bob']],
    [7, 'pay', 'agent', ['ann', 'bob']],
    [6, 'pay', 'agent', ['ann']],
    [5, 'ship', 'agent', ['bob']],
    [4, 'sell', 'phone', []],
    [3, 'other', 'agent', ['phone']],
    [2, 'ship', 'agent', ['bob']],
  ] as const
).map(([id, kind, requester, awaited]) => ({ id, kind, requester, executor: null, waiting_for: awaited }));

it.each([1, 2, 3, 5, 10])("lists each of a key's tickets once and in order, in pages of %i", async (limit) => {
  const ids: number[] = [];
  for (let cursor: number | null = Infinity; cursor !== null;) {
    const before: number = cursor;
    const page = await new TicketsOfKey('phone', POLICIES).page(limit, (party) => {
      const all = TICKETS.filter(
        (each) => each.id < before && [each.requester, ...each.waiting_for].some((id) => id === party),
      );
      return Promise.resolve({ tickets: all.slice(0, limit), next: all.length > limit ? all[limit - 1]!.id : null });
    });
    expect(page.tickets.length).toBeLessThanOrEqual(limit);
    ids.push(...page.tickets.map(({ id }) => id));
    cursor = page.next;
  }
  expect(ids).toEqual([7, 6, 5, 4, 3, 2]);
});
