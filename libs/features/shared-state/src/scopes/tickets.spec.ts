import type { StateRequest } from '../requests';
import { basisIn, idOf } from '../testing/bench';
import { ClientBench } from '../testing/client-bench';

const NAMES = ['agent', 'ann', 'cat', 'payer', 'spare', 'eve'];
const reader = idOf('eve');

let bench: ClientBench;
const readersOf = (ticket: number): string[] =>
  NAMES.filter((name) => bench.run(name, { op: 'get_ticket', ticket }).ticket);
const watched = (): unknown =>
  bench.state.changes({ of: 'tickets', prefix: '', after: 0, reader })?.changes.map(({ key }) => key);

beforeEach(() => {
  bench = new ClientBench();
  for (const name of NAMES) bench.admit('n1', name, { role: 'restricted' });
});

describe('a ticket', () => {
  it('is visible to its requester, approvers and executors, but not to other restricted requesters', () => {
    expect(readersOf(bench.ticketIn('asked'))).toEqual(['agent', 'ann', 'cat', 'payer', 'spare']);
  });

  it('stays visible only to the restricted clients that acted on it, after its policy lists others', () => {
    const ticket = bench.ticketIn('started');
    bench.policy({ approvers: [{ id: reader }], rule: 1, executors: [reader] });
    expect(readersOf(ticket)).toEqual(['agent', 'ann', 'payer']);
    const newer = bench.ticketIn('asked');
    expect(bench.run('eve', { op: 'list_tickets' })).toMatchObject({ tickets: [{ id: newer }] });
  });

  it('looks absent to a restricted client that takes no part in it', () => {
    const ticket = bench.ticketIn('asked', { key: 'theirs' });
    const answers = [
      bench.run('eve', { op: 'get_arguments', ticket }),
      bench.vote(ticket, 'eve'),
      bench.revoke(ticket, 'eve'),
      bench.start(ticket, {}, 'eve'),
      bench.finish(ticket, 'done', {}, 'eve'),
    ];
    for (const answer of answers)
      expect(answer).toEqual({
        revision: ticket,
        error: 'UNKNOWN_TICKET',
        reason: 'no_such_ticket',
        params: { ticket },
      });
    const own = bench.ask({}, 'eve').revision;
    expect(bench.run('eve', { op: 'list_tickets' })).toMatchObject({ tickets: [{ id: own }] });
    expect(watched()).toEqual(['~budget/money', '~policy/payments', `pay/${own}`]);
  });

  it('keeps its key while it is hidden in protocol 4, and does not confirm guessed arguments', () => {
    bench = new ClientBench({}, basisIn(4));
    bench.admit('n1', 'eve', { role: 'restricted' });
    const again = bench.ticketIn('done', { key: 'theirs' });
    expect(bench.run('eve', { op: 'find_ticket', kind: 'pay', key: 'theirs' }).ticket).toBeNull();
    const failure = {
      revision: bench.state.revision,
      error: 'NOT_PERMITTED',
      reason: 'ticket_key_hidden',
      params: { key: 'theirs' },
    };
    for (const guess of [{}, { arguments: '{}' }, { again }])
      expect(bench.ask({ key: 'theirs', ...guess }, 'eve')).toEqual(failure);
  });

  it('gives up its key to a restricted client if it is hidden and ended without an effect', () => {
    bench.ticketIn('lapsed', { key: 'theirs' });
    expect(bench.ask({ key: 'theirs' }, 'eve').ticket).toMatchObject({ requester: reader, state: 'asked' });
  });
});

it('a restricted client sees only the policies, budgets and halts that concern it', () => {
  bench.run('operator', { op: 'set_budget', name: 'hidden', limit: 1 });
  bench.policy({ name: 'hidden', kinds: ['wire'], requesters: [idOf('agent')], budget: 'hidden' });
  const halts: StateRequest[] = [
    ...[reader, idOf('ann')].map((name) => ({ op: 'halt', scope: 'agent', name }) as const),
    { op: 'halt', scope: 'all' },
    ...['pay', 'wire', 'unknown'].map((name) => ({ op: 'halt', scope: 'kind', name }) as const),
  ];
  for (const halt of halts) bench.run('operator', halt);

  expect(bench.run('eve', { op: 'list_policies' })).toMatchObject({ policies: [{ name: 'payments' }] });
  expect(bench.run('eve', { op: 'get_policy', name: 'hidden' }).reason).toBe('no_such_policy');
  expect(bench.run('agent', { op: 'get_policy', name: 'hidden' }).error).toBeUndefined();
  expect(bench.run('eve', { op: 'list_budgets' })).toMatchObject({ budgets: [{ name: 'money' }] });
  expect(bench.run('eve', { op: 'list_halts' })).toMatchObject({
    halts: [{ name: reader }, { scope: 'all' }, { name: 'pay' }],
  });
  expect(watched()).toEqual([
    '~budget/money',
    '~policy/payments',
    `~halt/agent/${reader}`,
    '~halt/all/',
    '~halt/kind/pay',
  ]);
  for (const kind of ['wire', 'unknown']) {
    expect(bench.ask({ kind }, 'eve').reason).toBe('kind_outside_scope');
    expect(bench.run('eve', { op: 'upload_arguments', kind, key: 'k', data: 'AA' }).reason).toBe('kind_outside_scope');
  }
});
