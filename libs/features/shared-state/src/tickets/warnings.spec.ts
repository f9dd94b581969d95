import { ticketWarnings } from './warnings';

describe('the warnings that an approver sees with a ticket', () => {
  it.each([
    ['daily', 0, ['No cost was declared, so the budget "daily" does not limit this action.']],
    ['daily', 1, []],
    [null, 0, []],
  ])('report a missing cost only under a budget (budget: %s, cost: %d)', (budget, cost, warnings) => {
    expect(ticketWarnings({ budget, cost_max: cost, purpose: '' })).toEqual(warnings);
  });

  it('name the last equal action in the purpose, and quote no other text', () => {
    const purpose = ['1, failed', '12, done', '3, @everyone'].map((text) => `[equal action: ticket ${text}]`).join(' ');
    expect(ticketWarnings({ budget: null, cost_max: 0, purpose })).toEqual([
      'This may repeat an equal action: ticket 12, done.',
    ]);
  });
});
