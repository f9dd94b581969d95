import { idOf } from '../testing/bench';
import { outcomeOf, TicketBench } from '../testing/ticket-bench';
import { TICKET_BOUNDS } from './bounds';
import type { HaltName } from './requests';
import type { TicketState } from './types';

const ALL = { scope: 'all' } as const;
const PAY = { scope: 'kind', name: 'pay' } as const;
const agent = (name: string) => ({ scope: 'agent', name: idOf(name) }) as const;

let bench: TicketBench;
const halt = (name: HaltName, by = 'operator') => bench.run(by, { op: 'halt', ...name, reason: 'why' });
const resume = (name: HaltName, by = 'operator') => bench.run(by, { op: 'resume', ...name });
beforeEach(() => void (bench = new TicketBench()));
afterEach(() => jest.restoreAllMocks());

describe('an emergency halt of tickets', () => {
  it.each<[string, HaltName, string, string]>([
    ['all tickets', ALL, 'HALTED', 'HALTED'],
    ["the ticket's kind", PAY, 'HALTED', 'HALTED'],
    ['the requester', agent('agent'), 'HALTED', 'HALTED'],
    ['the executor', agent('payer'), 'asked', 'HALTED'],
    ['another kind', { scope: 'kind', name: 'pay2' }, 'asked', 'started'],
    ['another agent', agent('spare'), 'asked', 'started'],
  ])(
    "blocks requesting or starting a ticket only if the halt's scope covers that operation (scope: %s)",
    (_, name, ask, start) => {
      const id = bench.ticketIn('granted');
      halt(name);
      expect([bench.ask(), bench.start(id)].map(outcomeOf)).toEqual([ask, start]);
      expect(resume(name)).toMatchObject({ resumed: true });
      expect([bench.ask(), bench.start(id)].map(outcomeOf)).toEqual(['asked', 'started']);
    },
  );

  it("rejects a retried request to start a ticket's action, but allows reporting outcomes and revoking tickets", () => {
    const [started, granted] = [bench.ticketIn('started'), bench.ticketIn('granted')];
    const { revision } = halt(ALL);
    expect(bench.start(started)).toMatchObject({
      error: 'HALTED',
      reason: 'all_halted',
      params: { revision, note: 'why' },
      ticket: { state: 'started' },
    });
    expect([bench.finish(started, 'done'), bench.revoke(granted)].map(outcomeOf)).toEqual(['done', 'revoked']);
  });

  it("that targets one approver blocks that approver's votes, but not the votes of other approvers", () => {
    const id = bench.ticketIn('asked');
    halt(agent('ann'));
    expect([bench.vote(id, 'ann'), bench.vote(id, 'bob')].map(outcomeOf)).toEqual(['HALTED', 'asked']);
  });

  it('can be set and lifted only by operators', () => {
    expect(halt(ALL, 'agent').error).toBe('NOT_PERMITTED');
    halt(ALL);
    expect(resume(ALL, 'agent').error).toBe('NOT_PERMITTED');
  });

  it('is set and lifted idempotently', () => {
    const first = halt(PAY);
    expect(first).toEqual({ revision: 3, halt: { ...PAY, reason: 'why', by: idOf('operator'), revision: 3 } });
    expect(halt(PAY)).toEqual(first);
    expect([resume(PAY), resume(PAY)]).toEqual([true, false].map((resumed) => ({ revision: 4, resumed })));
  });

  it.each<HaltName>([{ scope: 'all', name: 'pay' }, { scope: 'kind' }, { scope: 'agent', name: 'ann' }])(
    'is rejected if its target name is missing or does not fit its scope (%j)',
    (name) => expect([halt(name).error, resume(name).error]).toEqual(['INVALID_FIELD', 'INVALID_FIELD']),
  );

  it('appears in the list of active halts sorted by scope, not by creation time', () => {
    for (const name of [PAY, ALL, agent('ann')]) halt(name);
    expect(bench.run('agent', { op: 'list_halts' })).toMatchObject({ halts: [agent('ann'), ALL, PAY] });
  });

  it('that covers all tickets is accepted even if storage is full and the maximum number of halts is active', () => {
    jest.replaceProperty(TICKET_BOUNDS, 'halts', 1 as never);
    bench.run('operator', { op: 'set_limits', bytes: 0 });
    const errors = [PAY, PAY, agent('ann'), ALL].map((name) => halt(name).error);
    expect(errors).toEqual([undefined, undefined, 'STATE_FULL', undefined]);
  });

  it('can be set by an operator even if halts triggered by failed tickets have reached the limit on active halts', () => {
    jest.replaceProperty(TICKET_BOUNDS, 'halts', 1 as never);
    bench.policy({ halt_after: 1 });
    bench.ticketIn('failed');
    halt(ALL);
    expect(halt(agent('agent')).error).toBeUndefined();
  });
});

describe('the circuit breaker that suspends tickets after repeated failures', () => {
  const isHaltedAfter = (states: readonly TicketState[]): boolean => {
    for (const state of states) bench.ticketIn(state, { cost_max: 0 });
    return bench.state.tickets.halts.all.length > 0;
  };
  beforeEach(() => void bench.policy({ halt_after: 2 }));

  it.each<[string, boolean]>([
    ['failed', false],
    ['failed failed', true],
    ['unsure failed', true],
    ['failed done failed', false],
    ['failed no_effect failed', true],
    ['failed no_effect refused revoked lapsed', false],
  ])(
    'with a limit of 2 trips only after two failed or unknown outcomes without a success between them (outcomes "%s", trips: %s)',
    (states, isHalted) => expect(isHaltedAfter(states.split(' ') as TicketState[])).toBe(isHalted),
  );

  it('counts a ticket only once if its outcome is first reported as unknown and later as failed', () => {
    bench.finish(bench.ticketIn('unsure'), 'failed');
    expect(isHaltedAfter([])).toBe(false);
  });

  it('counts it as a failure when a ticket expires while its action is running', () => {
    bench.ticketIn('failed');
    bench.expire(bench.ticketIn('started'));
    expect(bench.state.tickets.halts.all).toMatchObject([{ ...PAY, by: '', revision: bench.state.revision }]);
    expect(outcomeOf(bench.ask({ cost_max: 0 }))).toBe('HALTED');
  });

  it('counts failures from zero again after an operator lifts the suspension', () => {
    isHaltedAfter(['failed', 'failed']);
    resume(PAY);
    expect([isHaltedAfter(['failed']), isHaltedAfter(['failed'])]).toEqual([false, true]);
  });

  it('never trips if its failure limit is set to 0', () => {
    bench.policy({ halt_after: 0 });
    expect(isHaltedAfter(['failed', 'unsure', 'failed'])).toBe(false);
  });
});
