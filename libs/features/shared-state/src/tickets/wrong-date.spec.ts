import { DAY_MS } from '@concordat/protocol';
import { basisIn, idOf } from '../testing/bench';
import { ClientBench } from '../testing/client-bench';
import { type Answer, outcomeOf, TicketBench } from '../testing/ticket-bench';

const restart = (bench: TicketBench, name = 'money'): Answer => bench.run('operator', { op: 'restart_budget', name });
const settle = (bench: TicketBench, id: number, caller = 'operator'): Answer =>
  bench.finish(id, 'no_effect', { early: true }, caller);

describe('restarting a budget', () => {
  it('resets the spent amount and keeps reservations', () => {
    const bench = new TicketBench();
    bench.ticketIn('done');
    bench.ticketIn('unsure');
    expect(outcomeOf(bench.ask())).toBe('OVER_BUDGET');
    expect(restart(bench)).toMatchObject({ budget: { limit: 250, spent: 0, reserved: 100 } });
    expect(outcomeOf(bench.ask())).toBe('asked');
  });

  it('lets windows end again in a successor that inherited a window from the future', () => {
    const bench = new TicketBench();
    bench.time += 365 * DAY_MS;
    bench.run('operator', { op: 'set_budget', name: 'money', limit: 250, window_ms: 1000 });
    bench.succeed();
    bench.time -= 365 * DAY_MS;
    bench.run('operator', { op: 'resume', scope: 'all' });
    restart(bench);
    bench.ticketIn('done');
    expect(bench.budget?.spent).toBe(100);
    bench.time += 1000;
    expect(bench.budget?.spent).toBe(0);
  });

  it('fails for an unknown budget', () => {
    expect(restart(new TicketBench(), 'other').reason).toBe('no_such_budget');
  });
});

describe('settling a ticket early', () => {
  it('frees its reservation and its resource', () => {
    const bench = new TicketBench({ exclusive: true });
    const id = bench.ticketIn('unsure');
    expect(bench.finish(id, 'no_effect', { early: false }, 'operator').reason).toBe('receipt_still_valid');
    expect(settle(bench, id).ticket).toMatchObject({ state: 'no_effect', settled_early: true });
    expect(bench.budget).toMatchObject({ spent: 0, reserved: 0 });
    expect(outcomeOf(bench.start(id))).toBe('WRONG_STATE');
    expect(outcomeOf(bench.start(bench.ticketIn('granted')))).toBe('started');
  });

  it('requires an operator and an unsure ticket', () => {
    const bench = new TicketBench();
    expect(outcomeOf(settle(bench, bench.ticketIn('unsure'), 'agent'))).toBe('NOT_PERMITTED');
    expect(outcomeOf(settle(bench, bench.ticketIn('started')))).toBe('WRONG_STATE');
  });

  it('keeps the ticket key until the receipt expires', () => {
    const bench = new TicketBench({ keep_ms: 500, receipt_ms: 1000 });
    const again = bench.ticketIn('unsure', { key: 'once' });
    settle(bench, again);
    bench.time += 999;
    expect(bench.ask({ key: 'once', again }).reason).toBe('ticket_key_held');
    bench.time += 1;
    expect(outcomeOf(bench.ask({ key: 'once', again }))).toBe('asked');
  });

  it('keeps the ticket key from a restricted client, also after the requester is freed', () => {
    const bench = new ClientBench();
    for (const name of ['agent', 'eve']) bench.admit('n1', name, { role: 'restricted' });
    settle(bench, bench.ticketIn('unsure', { key: 'once' }));
    bench.revokeClient('n1', 'agent');
    expect(bench.run('operator', { op: 'free_client', id: idOf('agent') }).error).toBeUndefined();
    const { ticket } = bench.ask({ key: 'once' }, 'eve');
    expect(ticket).toMatchObject({ state: 'no_effect', partial: 'hidden' });
    expect(bench.ask({ key: 'once', again: ticket!.id }, 'eve').reason).toBe('ticket_key_held');
  });
});

it('protocol 4 neither restarts a budget nor settles a ticket early', () => {
  const bench = new TicketBench({}, basisIn(4));
  expect(restart(bench)).toMatchObject({ error: 'INVALID_FIELD', params: { field: 'op' } });
  expect(settle(bench, bench.ticketIn('unsure'))).toMatchObject({ error: 'INVALID_FIELD', params: { field: 'early' } });
});
