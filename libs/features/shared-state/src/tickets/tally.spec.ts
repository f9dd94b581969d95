import { idOf } from '../testing/bench';
import { outcomeOf, TicketBench } from '../testing/ticket-bench';
import type { Approver, PolicyTerms } from './types';

const weighing = (...weights: number[]): Approver[] => weights.map((weight, at) => ({ id: idOf(`v${at}`), weight }));
/** Five approvers, three of which are tagged with the same language model. */
const CLONES = ['x', 'x', 'x', 'y', 'z'].map((model, at) => ({ id: idOf(`v${at}`), tags: { model } }));
const CAPS = [{ tag: 'model', percent: 34 }] as const;

describe("approvers' votes on a ticket", () => {
  // In each list of votes, `+2` means that approver v2 approves, and `-2` means that v2 rejects. Only the last vote in
  // the list changes the ticket's state.
  it.each<[string, Partial<PolicyTerms>, string, string]>([
    [
      'need more than half under the majority rule',
      { rule: 'majority', approvers: weighing(1, 1, 1, 1) },
      '+0 +1 +2',
      'granted',
    ],
    [
      'refuse it under the majority rule once half reject',
      { rule: 'majority', approvers: weighing(1, 1, 1, 1) },
      '-0 +1 -2',
      'refused',
    ],
    [
      'grant it if one approver with most of the weight approves',
      { rule: 'majority', approvers: weighing(3, 1, 1) },
      '-1 -2 +0',
      'granted',
    ],
    [
      'meet the two-thirds rule with two of three',
      { rule: 'two_thirds', approvers: weighing(1, 1, 1) },
      '+0 +1',
      'granted',
    ],
    [
      'need four of five under the two-thirds rule',
      { rule: 'two_thirds', approvers: weighing(1, 1, 1, 1, 1) },
      '+0 +1 +2 +3',
      'granted',
    ],
    [
      'refuse it under the two-thirds rule once over a third reject',
      { rule: 'two_thirds', approvers: weighing(1, 1, 1) },
      '-0 -1',
      'refused',
    ],
    [
      'need even the lowest-weight approver under the unanimous rule',
      { rule: 'unanimous', approvers: weighing(9, 9, 1) },
      '+0 +1 +2',
      'granted',
    ],
    [
      'refuse it under the unanimous rule after one rejection',
      { rule: 'unanimous', approvers: weighing(9, 9, 1) },
      '+0 -2',
      'refused',
    ],
    ['grant it at the required total weight', { rule: 4, approvers: weighing(2, 1, 1, 3) }, '+0 +1 +2', 'granted'],
    ['do not count a rejection as approval', { rule: 2, approvers: weighing(1, 1, 1) }, '+0 -1 +2', 'granted'],
    [
      'refuse it once the required weight is unreachable',
      { rule: 4, approvers: weighing(2, 1, 3) },
      '+1 -2',
      'refused',
    ],
    ['count once per approver', { rule: 2, approvers: weighing(1, 1, 1) }, '+0 +0 +0 +1', 'granted'],
    [
      'from agents of one model form a majority without a weight cap',
      { rule: 'majority', approvers: CLONES },
      '+0 +1 +2',
      'granted',
    ],
    [
      'from agents of one model form no majority under a weight cap',
      { rule: 'majority', approvers: CLONES, caps: CAPS },
      '+0 +1 +2 +3',
      'granted',
    ],
    [
      'from agents of one model are also capped under a numeric rule',
      { rule: 2, approvers: CLONES, caps: CAPS },
      '+0 +1 +2 +3',
      'granted',
    ],
    [
      'from two independent agents outweigh three capped agents of one model',
      { rule: 'majority', approvers: CLONES, caps: CAPS },
      '-3 -4',
      'refused',
    ],
  ])('%s', (_, terms, votes, last) => {
    const bench = new TicketBench(terms);
    const id = bench.ticketIn('asked');
    const states = votes
      .split(' ')
      .map((vote) => outcomeOf(bench.vote(id, `v${vote.slice(1)}`, { approve: vote.startsWith('+') })));
    expect(states).toEqual([...Array<string>(states.length - 1).fill('asked'), last]);
  });

  it('are not needed if the policy requires 0 approvals', () => {
    const bench = new TicketBench({ rule: 0, approvers: [] });
    expect([outcomeOf(bench.ask()), bench.budget?.reserved]).toEqual(['granted', 100]);
  });

  it("cannot come from the requester, so a ticket that would need its requester's approval is rejected at once", () => {
    const bench = new TicketBench({ rule: 'unanimous' });
    expect(outcomeOf(bench.ask({}, 'ann'))).toBe('NOT_PERMITTED');
  });

  it('cannot all have weight 0: a policy whose weight caps would cause this is rejected', () => {
    const approvers: Approver[] = [
      ...weighing(...Array<number>(20).fill(1000)).map((each) => ({ ...each, tags: { model: 'x', host: 'h' } })),
      { id: idOf('one'), tags: { model: 'x' } },
      { id: idOf('other'), tags: { host: 'h' } },
    ];
    const caps = [
      { tag: 'model', percent: 1 },
      { tag: 'host', percent: 1 },
    ] as const;
    const bench = new TicketBench();
    expect(bench.policy({ rule: 'two_thirds', approvers, caps }).error).toBe('INVALID_FIELD');
    expect(outcomeOf(bench.ask())).toBe('asked');
  });
});
