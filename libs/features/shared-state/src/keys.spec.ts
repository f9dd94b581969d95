import { PAGES_CHUNK_BYTES } from '@concordat/protocol';
import { BOUNDS, DEFAULT_LIMITS, type Comparison, type Limits, type StateRequest, type Step } from './index';
import { Bench, upgradedBasis } from './testing/bench';

const put = (key: string, value = 'v') => ({ op: 'put', key, value }) as const;
const A = { key: 'a', value: 'two', revision: 3, created: 2, version: 2, lease: null };
const B = { key: 'b/1', value: '', revision: 4, created: 4, version: 1, lease: 1 };
const C = { key: 'b/é', value: '𝄞', revision: 5, created: 5, version: 1, lease: null };

/**
 * Returns a shared state at revision 5. It contains lease 1, which belongs to the client ann, and the entries A, B and
 * C.
 */
function filled(): Bench {
  const bench = new Bench(upgradedBasis());
  bench.grant('ann');
  bench.batch('ann', [put('a', 'one'), put('a', 'two'), { ...put('b/1', ''), lease: 1 }, put('b/é', '𝄞')]);
  return bench;
}

describe('a key-value request', () => {
  it.each<[string, StateRequest, object]>([
    ['get', { op: 'get', key: 'a' }, { entry: A }],
    ['get of an absent key', { op: 'get', key: 'b' }, { entry: null }],
    ['list of all keys', { op: 'list', prefix: '' }, { entries: [A, B, C], more: false }],
    ['list of a prefix', { op: 'list', prefix: 'b/' }, { entries: [B, C], more: false }],
    ['list up to a limit', { op: 'list', prefix: '', limit: 2 }, { entries: [A, B], more: true }],
    ['list that ends at its limit', { op: 'list', prefix: 'b', limit: 2 }, { entries: [B, C], more: false }],
    ['list after a key', { op: 'list', prefix: '', after: 'b/1' }, { entries: [C], more: false }],
    ['list after a key before the prefix', { op: 'list', prefix: 'b/é', after: 'a' }, { entries: [C], more: false }],
    ['list after a key beyond the prefix', { op: 'list', prefix: 'a', after: 'b' }, { entries: [], more: false }],
    ['keys-only list', { op: 'list', prefix: 'a', keys_only: true }, { entries: [{ ...A, value: '' }], more: false }],
    ['delete of an absent key', { op: 'delete', key: 'c' }, { deleted: 0 }],
    ['delete of an empty prefix', { op: 'delete_prefix', prefix: 'c' }, { deleted: 0, more: false }],
    ['an empty transaction', { op: 'txn' }, { succeeded: true, results: [] }],
    ['tick', { op: 'tick' }, {}],
    [
      'create of an existing key',
      { ...put('a'), if_revision: 0 },
      conflict('revision_differs', { key: 'a', revision: 3 }, A),
    ],
    [
      'update with a wrong revision',
      { ...put('a'), if_revision: 2 },
      conflict('revision_differs', { key: 'a', revision: 3 }, A),
    ],
    ['update of an absent key', { ...put('c'), if_revision: 3 }, conflict('key_absent', { key: 'c' }, null)],
    [
      'delete with a wrong revision',
      { op: 'delete', key: 'a', if_revision: 4 },
      conflict('revision_differs', { key: 'a', revision: 3 }, A),
    ],
    [
      'put with an unknown lease',
      { ...put('c'), lease: 2 },
      { error: 'LEASE_ENDED', reason: 'no_such_lease', params: { lease: 2 } },
    ],
  ])('leaves the store unchanged if it fails or has nothing to write (case: %s)', (_, request, outcome) => {
    const bench = filled();
    const before = bench.written;
    expect(bench.ask('ann', request)).toEqual({ revision: 5, ...outcome });
    expect(bench.written).toBe(before);
  });

  it.each<[string, StateRequest, object, object[]]>([
    ['put', put('a'), {}, [{ ...A, value: 'v', revision: 6, version: 3 }, B, C]],
    ['update', { ...put('a'), if_revision: 3 }, {}, [{ ...A, value: 'v', revision: 6, version: 3 }, B, C]],
    ['create', { ...put('c', '𝄞'), if_revision: 0 }, {}, [A, B, C, { ...C, key: 'c', revision: 6, created: 6 }]],
    ['put without the lease', put('b/1', ''), {}, [A, { ...B, revision: 6, version: 2, lease: null }, C]],
    ['delete', { op: 'delete', key: 'a', if_revision: 3 }, { deleted: 1 }, [B, C]],
    ['delete of a prefix', { op: 'delete_prefix', prefix: 'b' }, { deleted: 2, more: false }, [A]],
  ])("that modifies keys increases the store's revision by exactly one (case: %s)", (_, request, outcome, entries) => {
    const bench = filled();
    expect(bench.ask('bob', request)).toEqual({ revision: 6, ...outcome });
    expect(bench.state.list({ prefix: '' }).entries).toEqual(entries);
  });

  it('to delete by prefix removes at most 1,000 keys, and reports that more remain', () => {
    const bench = new Bench();
    bench.batch(
      'ann',
      Array.from({ length: BOUNDS.keysAtOnce + 1 }, (_, n) => put(`k${n}`)),
    );
    expect(bench.ask('ann', { op: 'delete_prefix', prefix: 'k' })).toMatchObject({ deleted: 1000, more: true });
    expect(bench.state.usage.keys).toBe(1);
  });

  it('to list keys returns only a first page if the values are too large for one response', () => {
    const bench = new Bench();
    bench.batch(
      'ann',
      ['a', 'b', 'c'].map((key) => put(key, 'x'.repeat(BOUNDS.valueBytes))),
    );
    const { entries, more } = bench.state.list({ prefix: '' });
    expect([entries.length, more]).toEqual([2, true]);
  });

  it('that writes a maximum-size key and value creates no Merkle tree node too large for state transfer', () => {
    const bench = filled();
    const [key, value] = ['é'.repeat(BOUNDS.keyBytes / 2), '𝄞'.repeat(BOUNDS.valueBytes / 4)];
    expect(bench.ask('ann', { ...put(key, value), lease: 1 })).toEqual({ revision: 6 });
    bench.restart();
    expect(bench.state.changes({ of: 'keys', prefix: key, after: 0 })?.changes).toMatchObject([{ key, value }]);
    const sizes = bench.state.commit()!.nodes.map(({ bytes }) => 4 + bytes.length);
    expect(Math.max(...sizes)).toBeLessThanOrEqual(PAGES_CHUNK_BYTES);
  });
});

function conflict(reason: string, params: object, entry: object | null): object {
  return { error: 'CONFLICT', reason, params, entry };
}

describe('an if/then/else transaction on the key-value store', () => {
  it.each<[Comparison, boolean]>([
    [{ key: 'a', value: 'two' }, true],
    [{ key: 'a', is: '!=', value: 'two' }, false],
    [{ key: 'a', is: '>', value: 'tw' }, true],
    [{ key: 'a', is: '<', value: 'twos' }, true],
    [{ key: 'a', is: '<', value: 'tva' }, false],
    [{ key: 'b/é', is: '>', value: '\uffff' }, true],
    [{ key: 'c', value: '' }, false],
    [{ key: 'c', is: '!=', value: 'x' }, false],
    [{ key: 'a', revision: 3 }, true],
    [{ key: 'a', is: '<', revision: 3 }, false],
    [{ key: 'a', created: 2 }, true],
    [{ key: 'a', is: '>', version: 1 }, true],
    [{ key: 'c', version: 0 }, true],
    [{ key: 'b/1', lease: 1 }, true],
    [{ key: 'a', lease: 0 }, true],
    [{ lock: 'a', fence: 3 }, false],
  ])('runs its then-branch only if all conditions hold (condition %j holds: %s)', (comparison, succeeded) => {
    const txn = { op: 'txn', if: [{ key: 'a', version: 2 }, comparison], then: [put('t')], else: [put('e')] } as const;
    const bench = filled();
    expect(bench.ask('ann', txn)).toEqual({ revision: 6, succeeded, results: [{}] });
    expect([bench.state.get('t') !== null, bench.state.get('e') !== null]).toEqual([succeeded, !succeeded]);
  });

  it('applies all of its writes at one revision, and lets its reads see its own earlier writes', () => {
    const get = { op: 'get', key: 'a' } as const;
    const then: Step[] = [get, put('a'), get, { op: 'delete', key: 'b/1' }, { op: 'delete', key: 'c' }];
    const after = { ...A, value: 'v', revision: 6, version: 3 };
    expect(filled().ask('ann', { op: 'txn', then })).toEqual({
      revision: 6,
      succeeded: true,
      results: [{ entry: A }, {}, { entry: after }, { deleted: 1 }, { deleted: 0 }],
    });
  });

  it.each<[string, Step[]]>([
    ['NOT_PERMITTED', [put('~other/x')]],
    ['LEASE_ENDED', [{ ...put('x'), lease: 9 }]],
    ['ANSWER_TOO_LARGE', [put('x', 'x'.repeat(60_000)), ...Array<Step>(5).fill({ op: 'get', key: 'x' })]],
  ])('applies none of its writes if one of its steps fails (error: %s)', (error, steps) => {
    const bench = filled();
    const before = bench.written;
    expect(bench.ask('ann', { op: 'txn', then: [put('a'), ...steps] })).toMatchObject({ error });
    expect(bench.written).toBe(before);
  });
});

describe('the storage limits of the key-value store', () => {
  const { bytes } = filled().state.usage;

  it.each<[keyof Limits, number, StateRequest]>([
    ['keys', 4, put('c')],
    ['keys', 5, { op: 'txn', then: [put('c'), put('d')] }],
    ['value_bytes', 2, put('c', 'é')],
    ['bytes', bytes + 35, put('c')],
    ['bytes', bytes + 1, put('a', 'four')],
    ['bytes', bytes + 11, { ...put('a', 'two'), lease: 1 }],
    ['bytes', bytes + 48, { op: 'acquire', name: 'l', lease: 1 }],
    ['bytes', bytes + 75, { op: 'grant', ttl_ms: 500 }],
    ['leases', 2, { op: 'grant', ttl_ms: 500 }],
    ['owner_leases', 2, { op: 'grant', ttl_ms: 500 }],
  ])(
    'allow a request that exactly reaches a limit, and reject one that exceeds it (%s, %i needed by %j)',
    (limit, enough, request) => {
      const bench = filled();
      const max = enough - 1;
      bench.ask('operator', { op: 'set_limits', [limit]: max });
      const before = bench.written;
      const failure = { error: 'STATE_FULL', reason: 'limit_reached', params: { limit, max } };
      expect(bench.ask('ann', request)).toEqual({ revision: 6, ...failure, limit, max });
      expect(bench.written).toBe(before);
      const limits = { ...DEFAULT_LIMITS, [limit]: enough };
      expect(bench.ask('operator', { op: 'set_limits', [limit]: enough })).toEqual({ revision: 7, limits });
      expect(bench.ask('ann', request)).toMatchObject({ revision: 8 });
      if (limit === 'bytes') expect(bench.state.usage.bytes).toBe(enough);
    },
  );

  it('allow requests that free space while the store is over a limit', () => {
    const bench = filled();
    bench.ask('operator', { op: 'set_limits', bytes: 0, keys: 0 });
    const results = bench.batch('ann', [put('a', '2'), { op: 'delete', key: 'b/é' }, { op: 'revoke', lease: 1 }]);
    expect(results).toEqual([{ revision: 7 }, { revision: 8, deleted: 1 }, { revision: 9 }]);
  });
});
