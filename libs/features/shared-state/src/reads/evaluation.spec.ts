import { ZERO_DIGEST } from '@concordat/protocol';
import type { StateRequest } from '../requests';
import { Bench } from '../testing/bench';
import { ASK, TERMS } from '../testing/ticket-bench';
import type { UnorderedRead } from './question';

const evaluate = ({ state }: Bench, ...reads: object[]) =>
  state.evaluate([{ nonce: ZERO_DIGEST, reads: reads as UnorderedRead[] }])[0]!;
const put = (key: string, more = {}): StateRequest => ({ op: 'put', key, value: 'v', ...more });

const LEASE = 1;
const TICKET = 4;
const READS: UnorderedRead[] = [
  { op: 'get', key: 'a/1' },
  { op: 'list', prefix: 'a/' },
  { op: 'list', prefix: 'a/', limit: 1, keys_only: true },
  { op: 'get_lock', name: 'l' },
  { op: 'get_ticket', ticket: TICKET },
  { op: 'find_ticket', kind: ASK.kind, key: ASK.key },
  { op: 'list_tickets' },
  { op: 'get_arguments', ticket: TICKET },
  { op: 'get_policy', name: TERMS.name },
  { op: 'list_policies' },
  { op: 'list_halts' },
];
/** Most results change, and later return to an earlier value. */
const WRITES: StateRequest[] = [
  { op: 'grant', ttl_ms: 1000 },
  { op: 'set_budget', name: 'money', limit: 250 },
  { op: 'set_policy', ...TERMS },
  ASK,
  put('a/1'),
  put('a/2'),
  { op: 'delete', key: 'a/2' },
  put('a/1'),
  { op: 'txn', then: [{ op: 'delete', key: 'a/1' }] },
  put('a/1'),
  { op: 'delete_prefix', prefix: 'a/' },
  { op: 'acquire', name: 'l', lease: LEASE },
  put('a/1', { lease: LEASE }),
  { op: 'revoke', lease: LEASE },
  { op: 'revoke_ticket', ticket: TICKET },
  { op: 'halt', scope: 'all' },
  { op: 'resume', scope: 'all' },
];

describe('a member that answers reads locally, without consensus', () => {
  it.each([false, true])(
    'reports a result as valid only for revisions at which a read through consensus gives that result (with restarts: %s)',
    (restarts) => {
      const bench = new Bench();
      const history = [bench.batch('ann', READS)];
      for (const write of WRITES) {
        expect(bench.ask('operator', write)).toMatchObject({ revision: history.length });
        history.push(bench.batch('ann', READS));
        if (restarts) bench.restart();
        for (const [index, read] of READS.entries()) {
          const { results, since } = evaluate(bench, read);
          expect(since).toBeLessThan(history.length);
          for (let revision = since; revision < history.length; revision++)
            expect({ read, revision, ...results[0] }).toEqual({ read, ...history[revision]![index] });
        }
      }
    },
  );

  it('reports a result as unchanged since the last write to the requested data, ignoring later writes to other keys', () => {
    const bench = new Bench();
    bench.batch('operator', [...WRITES.slice(0, 5), put('b'), put('c')]);
    expect(evaluate(bench, ...READS, { op: 'get', key: 'absent' }).since).toBe(5);
  });

  it('reports a full page of a list as unchanged despite later writes to other keys', () => {
    const bench = new Bench();
    bench.batch('operator', [put('a/1'), put('a/2'), put('a/3'), put('b')]);
    expect(evaluate(bench, { op: 'list', prefix: 'a/', limit: 1 })).toMatchObject({
      results: [{ more: true }],
      since: 2,
    });
  });

  it('never changes the state, even if the request contains a write', () => {
    const bench = new Bench();
    bench.batch('operator', WRITES.slice(0, 5));
    const before = bench.written;
    const { results } = evaluate(bench, put('b'), { op: 'list_budgets' }, { op: 'get' }, ...READS);
    expect(results.slice(0, 3)).toMatchObject(Array.from({ length: 3 }, () => ({ error: 'INVALID_FIELD' })));
    expect(bench.written).toBe(before);
  });

  it('rejects local reads that exceed their processing quota, but still serves reads that go through consensus', () => {
    const bench = new Bench();
    bench.ask('ann', put('a', { value: 'x'.repeat(60_000) }));
    const read = { op: 'get', key: 'a' } as const;
    const round = bench.state.evaluate(
      Array.from({ length: 32 }, () => ({ nonce: ZERO_DIGEST, reads: [read, read, read, read] })),
    );
    const errors = round.map(({ results }) => results.filter((result) => 'error' in result).length);
    expect(errors).toEqual([1]);
    expect(bench.ask('ann', read)).toHaveProperty('entry');
  });
});
