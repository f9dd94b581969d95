import { basisIn } from '../testing/bench';
import { ASK, outcomeOf, TicketBench } from '../testing/ticket-bench';

const { cost_max: _cost, ...WITHOUT_COST } = ASK;

describe('a request for a ticket', () => {
  it.each([
    ['is refused without a cost under a budget', {}, {}, 'cost_required'],
    ['may declare 0 under a budget', {}, { cost_max: 0 }, undefined],
    ['needs no cost without a budget', { budget: null }, {}, undefined],
    ['needs no cost if the arguments have it', { cost_from: '/amount' }, {}, undefined],
  ])('%s', (_, terms, fields, reason) => {
    expect(new TicketBench(terms).run('agent', { ...WITHOUT_COST, ...fields }).reason).toBe(reason);
  });

  it('finds its ticket of protocol 6 without a cost, but cannot replace it', () => {
    const bench = new TicketBench({}, basisIn(6));
    const id = bench.run('agent', WITHOUT_COST).ticket?.id ?? 0;
    bench.upgrade();
    expect(bench.run('agent', WITHOUT_COST)).toMatchObject({ repeated: true, ticket: { id, cost_max: 0 } });
    expect(outcomeOf(bench.revoke(id))).toBe('revoked');
    expect(bench.run('agent', { ...WITHOUT_COST, again: id }).reason).toBe('cost_required');
  });
});
