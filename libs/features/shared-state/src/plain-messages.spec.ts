import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { failureMessage } from './failures/messages';
import { BOUNDS } from './limits';
import { PLAIN_MESSAGES, plainMessage } from './plain-messages';
import type { StateRequest } from './requests';
import { type Failure, isFailure } from './results';
import { basisIn, Bench, delegation, idOf } from './testing/bench';
import { TicketBench } from './testing/ticket-bench';

/**
 * User-supplied text with characters that have a special meaning in replacement patterns. The text must appear
 * unchanged in messages.
 */
const AWKWARD = "$1 $& $' \\1 {0}";
const REASON = `${AWKWARD}\nsecond line\r\n`;

function ofKeysAndLocks(protocol: number): (object | undefined)[] {
  const bench = new Bench(basisIn(protocol));
  const [lease, other] = [bench.grant('ann'), bench.grant('bob')];
  const get = { op: 'get', key: 'large' } as const;
  const put = { op: 'put', key: 'a', value: 'one' } as const;
  return [
    bench.ask('ann', { ...put, key: 'large', value: 'x'.repeat(BOUNDS.valueBytes) }),
    bench.ask('ann', { op: 'txn', then: Array.from({ length: BOUNDS.txnSteps }, () => get) }),
    bench.batch('ann', new Array<StateRequest>(200).fill(get)).at(-1),
    bench.ask('ann', { op: 'acquire', name: AWKWARD, lease }),
    bench.ask('bob', { op: 'acquire', name: AWKWARD, lease: other, permits: 2 }),
    bench.ask('ann', { ...put, if_revision: 1 }),
    bench.ask('ann', { ...put, key: 'large', if_revision: 0 }),
    bench.ask('ann', { ...put, key: '' }),
    bench.ask('ann', { op: 'txn', if: [{ key: 'a', value: '', version: 1 }] }),
    bench.ask('ann', { op: 'txn', then: [put, put] }),
    bench.ask('ann', { ...put, lease: 999 }),
    bench.ask('bob', { ...put, lease }),
    bench.ask('ann', { ...put, key: `~${AWKWARD}` }),
    bench.ask('n0', { ...put, as: delegation('ann', 'bob') }),
    bench.ask('cat', { ...put, as: delegation('ann', 'bob') }),
    bench.ask('ann', { op: 'expire', leases: [] }),
    bench.ask('ann', { op: 'set_limits' }),
    bench.ask('operator', { op: 'set_namespace', prefix: '~', writers: [] }),
    bench.ask('operator', { op: 'set_namespace', prefix: AWKWARD, writers: [] }),
    bench.ask('n0', { ...put, key: `${AWKWARD}/é` }),
    bench.ask('operator', { op: 'set_limits', value_bytes: 1 }),
    bench.ask('ann', put),
    ...Array.from({ length: BOUNDS.namespaces }, (_, index) =>
      bench.ask('operator', { op: 'set_namespace', prefix: `${index}/`, writers: [] }),
    ),
  ];
}

function ofPolicies(protocol: number): object[] {
  const bench = new TicketBench({}, basisIn(protocol));
  const approvers = [{ id: idOf('ann'), tags: { host: 'one' } }];
  return [
    bench.policy({ name: 'second' }),
    bench.policy({ kinds: ['pay', 'pay'] }),
    bench.policy({ receipt_ms: 6000 }),
    bench.policy({ rule: -1 }),
    bench.policy({ rule: 4 }),
    bench.policy({ budget: 'time' }),
    bench.policy({ approvers, rule: 1, caps: [{ tag: 'host', percent: 50 }] }),
    bench.run('ann', { op: 'get_policy', name: 'absent' }),
    bench.run('operator', { op: 'halt', scope: 'kind' }),
    bench.run('agent', { op: 'ask', kind: 'pay', key: 'bare' }),
    bench.ask({ kind: 'absent' }),
    bench.ask({ cost_max: 251 }),
    bench.policy({ rule: 3 }),
    bench.ask({}, 'ann'),
    bench.policy({ requesters: [idOf('agent')] }),
    bench.ask({}, 'n0'),
    bench.run('operator', { op: 'halt', scope: 'all' }),
    bench.ask(),
    bench.run('operator', { op: 'resume', scope: 'all' }),
    bench.run('operator', { op: 'halt', scope: 'kind', name: 'pay', reason: REASON }),
    bench.ask(),
  ];
}

function ofTickets(protocol: number): object[] {
  const bench = new TicketBench({ exclusive: true }, basisIn(protocol));
  const asked = bench.ticketIn('asked', { key: 'first' });
  const [started, granted] = [bench.ticketIn('started'), bench.ticketIn('granted')];
  const results = [
    bench.run('ann', { op: 'get_ticket', ticket: 999 }),
    bench.run('operator', { op: 'set_budget', name: 'money', limit: 1 }),
    bench.ask({ key: 'first', cost_max: 1 }),
    bench.vote(asked, 'agent'),
    bench.vote(asked, 'payer'),
    bench.vote(asked, 'ann', { cost_max: 1 }),
    bench.vote(asked, 'ann'),
    bench.vote(asked, 'ann', { approve: false }),
    bench.revoke(asked, 'ann'),
    bench.start(asked),
    bench.ask({ key: 'second', resource: '' }),
    bench.run('operator', { op: 'halt', scope: 'agent', name: idOf('cat') }),
    bench.vote(asked, 'cat'),
    bench.start(granted, {}, 'ann'),
    bench.start(granted, { resource: 'other' }),
    bench.start(granted, { cost: 101 }),
    bench.start(granted),
    bench.finish(started, 'done', {}, 'ann'),
    bench.finish(started, 'done', { cost: 101 }),
    bench.finish(started, 'unsure'),
    bench.finish(started, 'done', {}, 'operator'),
  ];
  bench.time += 10_000;
  return [...results, bench.vote(asked, 'bob')];
}

const failuresIn = (protocol: number): Failure[] =>
  [...ofKeysAndLocks(protocol), ...ofPolicies(protocol), ...ofTickets(protocol)].filter(
    (result): result is Failure => result !== undefined && isFailure(result),
  );

describe('the patterns that rewrite server error messages into plain language', () => {
  const failures = failuresIn(3).map(({ error, message = '' }) => ({ error, message }));
  const plainOf = (code: Failure['error']) => failures.filter(({ error }) => error === code).map(plainMessage);

  it.each(Object.entries(PLAIN_MESSAGES))(
    'each match at least one error message that the server really produces (error code: %s)',
    (code, table) => {
      const used = failures
        .filter(({ error }) => error === code)
        .map(({ message }) => table.find(([signed]) => new RegExp(`^${signed}$`, 's').test(message)));
      expect(table.filter((entry) => !used.includes(entry))).toEqual([]);
    },
  );

  it("produce the same messages as the examples in the Python client's tests", () => {
    const examples: unknown = JSON.parse(readFileSync(join(__dirname, 'testing/plain-messages.json'), 'utf8'));
    const coded = failuresIn(4);
    const shown = failures.map((each, index) => ({
      error: each.error,
      signed: each.message,
      plain: plainMessage(each),
      reason: coded[index]?.reason,
      params: coded[index]?.params,
    }));
    expect(shown).toEqual(examples);
  });

  it('produce the same messages as the catalogue does for the same requests in protocol 4', () => {
    expect(failuresIn(4).map(failureMessage)).toEqual(failures.map(plainMessage));
  });

  it('preserve user-supplied text, such as a lock name, even if it contains special characters', () => {
    expect(plainOf('HALTED')[1]?.slice(-REASON.length)).toBe(REASON);
    expect(plainOf('CONFLICT')[0]).toContain(`the lock '${AWKWARD}' set`);
  });

  it('are not applied to a message that matches only partly or has a different error code', () => {
    for (const message of ['ticket 3 has the resource\n', 'a ticket 3 has the resource'])
      expect(plainMessage({ error: 'RESOURCE_BUSY', message })).toBe(message);
    expect(plainMessage({ error: 'HALTED', message: 'ticket 3 has the resource' })).toBe('ticket 3 has the resource');
  });

  it('preserve the numbers and field names that older clients extract from a message', () => {
    const parsed = (error: Failure['error'], pattern: RegExp) => {
      for (const failure of failures.filter((each) => each.error === error))
        expect(plainMessage(failure).match(pattern)?.join()).toBe(failure.message.match(pattern)?.join());
    };
    parsed('RESOURCE_BUSY', /\d+/);
    parsed('INVALID_FIELD', /^\S+: |certificate|deadline/g);
  });
});
