import type { StateRequest } from '../requests';
import { isFailure } from '../results';
import { basisIn, Bench, idOf } from '../testing/bench';
import { ASK, outcomeOf, TERMS, TicketBench } from '../testing/ticket-bench';
import { TICKET_BOUNDS } from './bounds';
import type { TicketFilter, TicketOutcomes } from './requests';

let bench: TicketBench;
beforeEach(() => void (bench = new TicketBench()));
afterEach(() => jest.restoreAllMocks());

describe('listing tickets', () => {
  const list = (filter: TicketFilter): [string, number | null] => {
    const { tickets, next } = bench.run('agent', { op: 'list_tickets', ...filter }) as TicketOutcomes['list_tickets'];
    return [tickets.map(({ key }) => key).join(''), next];
  };

  it('returns the tickets that match the filter, newest first', () => {
    bench.policy({ kinds: ['pay', 'refund'] });
    bench.ticketIn('done', { key: 'a' });
    bench.vote(bench.ticketIn('asked', { key: 'b' }), 'ann');
    bench.ticketIn('unsure', { key: 'c', kind: 'refund' });
    bench.ask({ key: 'd', cost_max: 0 }, 'other');
    const filters: [TicketFilter, string][] = [
      [{}, 'dcba'],
      [{ state: 'open' }, 'dcb'],
      [{ state: 'asked' }, 'db'],
      [{ state: 'done' }, 'a'],
      [{ kind: 'refund' }, 'c'],
      [{ party: idOf('other') }, 'd'],
      [{ party: idOf('payer') }, 'ca'],
      [{ party: idOf('ann') }, 'd'],
      [{ party: idOf('cat'), state: 'open', kind: 'pay' }, 'db'],
      [{ before: 1 }, ''],
    ];
    expect(filters.map(([filter]) => list(filter))).toEqual(filters.map(([, keys]) => [keys, null]));
  });

  it('continues where the previous page ended', () => {
    for (const key of 'abcde') bench.ask({ key });
    expect([list({ limit: 2 }), list({ limit: 2, before: 6 }), list({ limit: 2, before: 4 })]).toEqual([
      ['ed', 6],
      ['cb', 4],
      ['a', null],
    ]);
  });

  it('returns an empty page with a cursor if it scans the maximum number of tickets without a match', () => {
    for (const key of 'abc') bench.ask({ key });
    jest.replaceProperty(TICKET_BOUNDS, 'scanSteps', 1 as never);
    expect(list({ state: 'done' })).toEqual(['', 5]);
  });

  it('hits its page size and work limits at the same points on a restarted member as on one that kept running', () => {
    const large = { ...ASK, arguments: JSON.stringify('x'.repeat(16_000)) };
    const walks = Array<StateRequest>(60).fill({ op: 'list_tickets', state: 'done' });
    const found = [false, true].map((restarts) => {
      const plain = new Bench();
      plain.ask('operator', { op: 'set_policy', ...TERMS, budget: null });
      for (let at = 0; at < 10; at++) plain.ask('agent', { ...large, key: `k${at}` });
      if (restarts) plain.restart();
      return [plain.state.tickets.registry.list({}).tickets.length, plain.batch('agent', walks).findIndex(isFailure)];
    });
    expect(found).toEqual([
      [8, 39],
      [8, 39],
    ]);
  });
});

describe('a ticket that has ended', () => {
  const has = (id: number): boolean => bench.run('agent', { op: 'get_ticket', ticket: id }).error === undefined;
  const find = () => bench.run('agent', { op: 'find_ticket', kind: 'pay', key: ASK.key }).ticket?.id;

  it.each([4, 5])(
    'can be found by id and idempotency key during its retention time (keep_ms) in protocol %i',
    (protocol) => {
      bench = new TicketBench({}, basisIn(protocol));
      const id = bench.ticketIn('started', { key: ASK.key });
      bench.time += 500;
      bench.finish(id, 'done');
      const kept = [59_999, 1].map((ms) => {
        bench.time += ms;
        bench.ticketIn('asked');
        return [has(id), find()];
      });
      expect(kept).toEqual([
        [true, id],
        [false, undefined],
      ]);
    },
  );

  it('is deleted lazily in protocol 3: each new ticket request deletes at most two old tickets', () => {
    bench = new TicketBench({}, basisIn(3));
    const ids = (['unsure', 'revoked', 'refused', 'lapsed'] as const).map((state) => bench.ticketIn(state));
    bench.time += 60_000;
    bench.ticketIn('asked');
    expect(ids.map(has)).toEqual([true, false, false, true]);
  });

  it('is deleted without affecting a newer ticket with the same idempotency key', () => {
    const again = bench.ticketIn('revoked', { key: ASK.key });
    const id = bench.ticketIn('unsure', { key: ASK.key, again });
    bench.time += 60_000;
    bench.ticketIn('asked');
    expect([has(again), find()]).toEqual([false, id]);
  });

  it('frees all of its storage when it is deleted', () => {
    bench.policy({ remember_ms: 0 });
    const bytes = ['a', 'b', 'c', 'd'].map((key) => {
      bench.time += 60_000;
      bench.finish(bench.ticketIn('unsure', { key, cost_max: 0 }), 'done');
      return bench.state.usage.bytes;
    });
    // Compare the last two sizes, because the first tickets have shorter revision numbers.
    expect(bytes[3]).toBe(bytes[2]);
  });
});

describe('ticket limits', () => {
  it('reject a new ticket while the requester or the whole cluster has too many unfinished tickets', () => {
    jest.replaceProperty(TICKET_BOUNDS, 'openOfOne', 2 as never);
    jest.replaceProperty(TICKET_BOUNDS, 'open', 3 as never);
    const ask = (name: string, at: number) => bench.ask({ key: `${name}${at}` }, name).limit;
    const limits = ['agent', 'agent', 'agent', 'n0', 'other'].map(ask);
    expect(limits).toEqual([undefined, undefined, 'requester_tickets', undefined, 'open_tickets']);
    bench.revoke(3);
    expect(ask('agent', 9)).toBeUndefined();
  });

  it('reject new tickets when storage is full, but let existing tickets finish', () => {
    const id = bench.ticketIn('asked', { key: ASK.key });
    bench.run('operator', { op: 'set_limits', bytes: bench.state.usage.bytes + 500 });
    expect(bench.ask({ key: 'new' }).limit).toBe('bytes');
    bench.run('operator', { op: 'set_limits', bytes: 0 });
    const steps = [
      bench.ask(),
      bench.vote(id, 'ann'),
      bench.vote(id, 'bob'),
      bench.start(id),
      bench.finish(id, 'done'),
    ];
    expect(steps.map(outcomeOf)).toEqual(['asked', 'asked', 'granted', 'started', 'done']);
  });

  it.each([
    [3, 'STATE_FULL'],
    [4, 'asked'],
  ])('admit new tickets to a full store again once protocol %i has deleted the old ones', (protocol, first) => {
    bench = new TicketBench({}, basisIn(protocol));
    const empty = bench.state.usage.bytes;
    for (let made = 0; made < 4; made++) bench.ticketIn('revoked');
    bench.run('operator', { op: 'set_limits', bytes: empty + 1500 });
    bench.time += 60_000;
    bench.refusalsMayDrop = true;
    expect([bench.ask(), bench.ask()].map(outcomeOf)).toEqual([first, 'asked']);
  });

  it('do not block a request to suspend or expire tickets, even if earlier requests have used up the processing quota', () => {
    const plain = new Bench();
    plain.ask('operator', { op: 'set_policy', ...TERMS, budget: null });
    const large = { ...ASK, arguments: JSON.stringify('x'.repeat(16_000)) };
    const last = (name: string, request: StateRequest) =>
      plain
        .batch(name, [...Array<StateRequest>(10).fill(large), request])
        .slice(-2)
        .map(isFailure);
    expect(last('operator', { op: 'halt', scope: 'all' })).toEqual([true, false]);
    expect(last('n0', { op: 'expire_tickets', tickets: [[2, 0]] })).toEqual([true, false]);
  });
});

describe('watchers of tickets', () => {
  it('receive each ticket change with a separate revision number, and receive no changes of key-value entries', () => {
    bench.policy({ halt_after: 1 });
    bench.run('agent', { op: 'put', key: 'pay/5', value: '' });
    const id = bench.ticketIn('failed');
    const told = (prefix: string) => bench.state.changes({ of: 'tickets', prefix, after: 2 })?.changes ?? [];
    expect(told('').map(({ revision, key }) => `${revision} ${key}`)).toEqual([
      '3 ~policy/payments',
      ...[5, 6, 7, 8, 9].map((revision) => `${revision} pay/5`),
      '10 ~halt/kind/pay',
    ]);
    expect(JSON.parse((told('pay/').at(-1) as { value: string }).value)).toEqual(bench.get(id));
  });
});
