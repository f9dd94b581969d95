import { outcomeOf, TicketBench } from '../testing/ticket-bench';
import { TICKET_BOUNDS } from './bounds';
import type { TicketState } from './types';

let bench: TicketBench;
const set = (limit: number, fields: { window_ms?: number; name?: string } = {}, by = 'operator') =>
  bench.run(by, { op: 'set_budget', name: 'money', limit, ...fields });
const taken = () => [bench.budget?.spent, bench.budget?.reserved];
beforeEach(() => void (bench = new TicketBench()));
afterEach(() => jest.restoreAllMocks());

describe('a spending budget for tickets', () => {
  it.each<[TicketState, number, number]>([
    ['asked', 0, 0],
    ['refused', 0, 0],
    ['revoked', 0, 0],
    ['lapsed', 0, 0],
    ['granted', 0, 100],
    ['started', 0, 100],
    ['unsure', 0, 100],
    ['done', 100, 0],
    ['failed', 100, 0],
    ['no_effect', 0, 0],
  ])(
    "counts a ticket's cost as spent, reserved or neither, depending on the ticket's state (%s: %d spent, %d reserved)",
    (state, spent, reserved) => {
      bench.ticketIn(state);
      expect(taken()).toEqual([spent, reserved]);
    },
  );

  it.each<[string, TicketState, (id: number) => unknown, number]>([
    ['a revocation', 'granted', (id) => bench.revoke(id), 0],
    ['an expiry', 'granted', (id) => bench.expire(id), 0],
    ['an outcome report', 'started', (id) => bench.finish(id, 'done', { cost: 30 }), 30],
    ['the resolution of an unknown outcome', 'unsure', (id) => bench.finish(id, 'failed', { cost: 30 }), 30],
  ])('releases the amount reserved for a ticket only once, even if %s is submitted twice', (_, state, end, spent) => {
    bench.ticketIn('granted');
    const id = bench.ticketIn(state);
    end(id);
    end(id);
    expect(taken()).toEqual([spent, 100]);
  });

  it('accepts a ticket request only up to the amount that is neither spent nor reserved', () => {
    bench.ticketIn('done');
    bench.ticketIn('granted');
    expect([51, 50].map((cost) => outcomeOf(bench.ask({ cost_max: cost })))).toEqual(['OVER_BUDGET', 'asked']);
  });

  it("is checked again at a ticket's final approval, and the ticket is refused if too little is left", () => {
    const id = bench.ticketIn('asked');
    bench.ticketIn('granted', { cost_max: 151 });
    bench.vote(id, 'ann');
    expect(bench.vote(id, 'bob').ticket).toMatchObject({
      state: 'refused',
      reason: 'the budget money has 99 left, not 100',
    });
    expect(taken()).toEqual([0, 151]);
  });

  it('can be set only by operators, and not below the spent and reserved amount', () => {
    bench.ticketIn('done');
    bench.ticketIn('granted');
    expect([set(999, {}, 'agent'), set(199), set(200)].map(({ error }) => error)).toEqual([
      'NOT_PERMITTED',
      'OVER_BUDGET',
      undefined,
    ]);
    expect(bench.budget).toMatchObject({ limit: 200, spent: 100, reserved: 100 });
  });

  it("is still charged for a running ticket after the ticket's policy has switched to a different budget", () => {
    const id = bench.ticketIn('started');
    set(1, { name: 'other' });
    bench.policy({ budget: 'other' });
    bench.finish(id, 'done');
    expect(bench.run('agent', { op: 'list_budgets' })).toMatchObject({
      budgets: [
        { name: 'money', spent: 100, reserved: 0 },
        { name: 'other', spent: 0, reserved: 0 },
      ],
    });
  });

  it('does not limit tickets of a policy that has no budget', () => {
    bench.policy({ budget: null });
    bench.ticketIn('done', { cost_max: TICKET_BOUNDS.cost });
    expect(taken()).toEqual([0, 0]);
  });

  it('cannot be created once the maximum number of budgets exists, but an existing one can still be updated', () => {
    jest.replaceProperty(TICKET_BOUNDS, 'budgets', 1 as never);
    expect([set(1, { name: 'other' }).error, set(1).error]).toEqual(['STATE_FULL', undefined]);
  });
});

describe('a periodic spending budget for tickets', () => {
  beforeEach(() => {
    set(250, { window_ms: 1000 });
    bench.ticketIn('done');
  });

  it('resets the spent amount at the end of each period, but keeps the amounts reserved for unfinished tickets', () => {
    const id = bench.ticketIn('started');
    bench.time += 999;
    expect(taken()).toEqual([100, 100]);
    bench.time++;
    expect([...taken(), bench.ask({ cost_max: 151 }).error]).toEqual([0, 100, 'OVER_BUDGET']);
    bench.finish(id, 'done');
    expect(taken()).toEqual([100, 0]);
  });

  it('keeps its period boundaries on the original schedule, even after idle time or a change of the spending limit', () => {
    const start = bench.time;
    bench.time += 3500;
    bench.ticketIn('done');
    set(300);
    set(400, { window_ms: 1000 });
    expect(bench.budget).toMatchObject({ window_ms: 1000, window_start: start + 3000, spent: 100 });
  });

  it('does not reset the spent amount when an operator shortens the period', () => {
    bench.time += 900;
    set(250, { window_ms: 500 });
    bench.time += 499;
    expect(taken()).toEqual([100, 0]);
  });

  it('stops resetting the spent amount if the period length is set to 0', () => {
    set(250, { window_ms: 0 });
    bench.time += TICKET_BOUNDS.longMsMax;
    expect(taken()).toEqual([100, 0]);
  });
});
