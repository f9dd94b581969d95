import { SCAN_BYTES_MAX, type WatchQuestion } from './index';
import { Bench } from './testing/bench';

const put = (key: string, bytes = 1) => ({ op: 'put', key, value: 'x'.repeat(bytes) }) as const;

function told({ state }: Bench, question: Partial<WatchQuestion>): [number, string[]] | undefined {
  const found = state.changes({ of: 'keys', prefix: '', after: 0, ...question });
  return found && [found.revision, found.changes.map(({ kind, key, revision }) => `${revision} ${kind} ${key}`)];
}

describe('the change history of the key-value store', () => {
  it.each<[Partial<WatchQuestion>, number, string[]]>([
    [{}, 6, ['1 put a', '2 put b', '2 put ab', '3 delete a']],
    [{ prefix: 'a' }, 6, ['1 put a', '2 put ab', '3 delete a']],
    [{ after: 2 }, 6, ['3 delete a']],
    [{ after: 1, through: 2 }, 2, ['2 put b', '2 put ab']],
    [{ after: 3, through: 99 }, 6, []],
    [{ of: 'locks' }, 6, ['5 acquired a', '6 released a']],
    [{ after: Number.MAX_SAFE_INTEGER }, Number.MAX_SAFE_INTEGER, []],
  ])(
    "returns only the changes that match a query's type, key prefix and revision range (query: %j)",
    (question, revision, changes) => {
      const bench = new Bench();
      bench.batch('ann', [put('a'), { op: 'txn', then: [put('b'), put('ab')] }]);
      bench.ask('ann', { op: 'delete', key: 'a' });
      const lease = bench.grant('ann');
      bench.batch('ann', [
        { op: 'acquire', name: 'a', lease },
        { op: 'revoke', lease },
      ]);
      expect(told(bench, question)).toEqual([revision, changes]);
    },
  );

  it('keeps all changes of one revision on the same page when it paginates a large response', () => {
    const bench = new Bench();
    const both = { op: 'txn', then: [put('a', 60_000), put('b', 60_000)] } as const;
    bench.batch('ann', [both, both, both]);
    expect(told(bench, {})).toEqual([2, ['1 put a', '1 put b', '2 put a', '2 put b']]);
    expect(told(bench, { through: 2 })).toEqual(told(bench, {}));
    expect(told(bench, { after: 2 })).toEqual([3, ['3 put a', '3 put b']]);
  });

  it('stops scanning at a byte limit when no change matches the requested key prefix', () => {
    const bench = new Bench();
    bench.batch(
      'ann',
      Array.from({ length: 40 }, () => put('a', 60_000)),
    );
    expect(told(bench, { prefix: 'b' })).toEqual([Math.ceil(SCAN_BYTES_MAX / 60_000), []]);
  });

  it('treats a whole revision as compacted once any of its changes has been discarded', () => {
    const bench = new Bench();
    bench.ask('operator', { op: 'set_limits', history_bytes: 5000 });
    bench.ask('ann', { op: 'txn', then: [put('a', 2000), put('b', 2000)] });
    expect(told(bench, { after: 0 })).toEqual([2, ['2 put a', '2 put b']]);
    bench.ask('ann', put('c', 2000));
    bench.restart();
    expect(bench.state.usage.compacted).toBe(2);
    expect([told(bench, { after: 1 }), told(bench, { after: 2 })]).toEqual([undefined, [3, ['3 put c']]]);
  });

  it('discards old changes when an operator lowers its size limit', () => {
    const bench = new Bench();
    bench.ask('ann', put('a'));
    bench.ask('operator', { op: 'set_limits', history_bytes: 0 });
    expect(bench.state.usage).toMatchObject({ history_bytes: 0, compacted: 2 });
  });
});
