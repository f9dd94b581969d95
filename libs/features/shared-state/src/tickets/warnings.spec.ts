import { ticketWarnings } from './warnings';

describe('the warnings that an approver sees with a ticket', () => {
  it.each([
    ['daily', 0, ['The declared cost is 0, so the budget "daily" does not limit this action.']],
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

  const waiting = { id: 9, state: 'asked' };
  const done = { id: 8, state: 'done' };
  const unsure = { id: 7, state: 'unsure' };
  it.each([
    ['the riskiest equal ticket', [waiting, done, unsure], '', 'ticket 7, unsure.'],
    ['the current state of a remarked ticket', [done], 'ticket 8, unsure', 'ticket 8, done.'],
    ["the members' finding beside a riskier remark", [done], 'ticket 1, unsure', 'ticket 1, unsure; ticket 8, done.'],
    ["the members' finding instead of a milder remark", [done], 'ticket 1, asked', 'ticket 8, done.'],
    ['a failure', [{ id: 2, state: 'failed' }], '', 'ticket 2, failed. A failed action may have had an effect.'],
  ])('name %s', (_name, equal, remark, text) => {
    expect(ticketWarnings({ budget: null, cost_max: 0, purpose: `[equal action: ${remark}]`, equal })).toEqual([
      `This may repeat an equal action: ${text}`,
    ]);
  });

  it('report a failed search', () => {
    expect(ticketWarnings({ budget: null, cost_max: 0, purpose: '', equal: null })).toEqual([
      'The search for equal actions failed, so this may be a repeat.',
    ]);
  });
});
