import { BOUNDS, type StateRequest } from './index';
import { Bench, idOf } from './testing/bench';

const acquire = (lease: number, more = {}) => ({ op: 'acquire', name: 'l', lease, ...more }) as const;
const release = (lease: number) => ({ op: 'release', name: 'l', lease }) as const;
const expire = (renewals: number) => ({ op: 'expire', leases: [[1, renewals]] }) as const;
const RENEW = { op: 'renew', leases: [1] } as const;

/** Returns a shared state in which the client ann owns the leases 1 to `count`. */
function leased(count: number): Bench {
  const bench = new Bench();
  for (let left = count; left > 0; left -= 1000)
    bench.batch('ann', Array<StateRequest>(Math.min(left, 1000)).fill({ op: 'grant', ttl_ms: 1000 }));
  return bench;
}

describe('a lease', () => {
  type Event = readonly [name: string, request: StateRequest] | 'restart' | 'next epoch';

  it.each<[string, Event[], boolean]>([
    ['survives expiry votes from f members', [['n0', expire(0)]], true],
    ['ends after expiry votes from f + 1 members', [['n0', expire(0)], 'restart', ['n3', expire(0)]], false],
    [
      'survives two expiry votes from the same member',
      [
        ['n0', expire(0)],
        ['n0', expire(0)],
      ],
      true,
    ],
    [
      'ignores an expiry vote from a non-member',
      [
        ['n0', expire(0)],
        ['n9', expire(0)],
      ],
      true,
    ],
    [
      'ignores expiry votes for an earlier renewal',
      [
        ['ann', RENEW],
        ['n0', expire(0)],
        ['n1', expire(0)],
      ],
      true,
    ],
    [
      'ignores expiry votes for a future renewal',
      [
        ['n0', expire(1)],
        ['n1', expire(1)],
      ],
      true,
    ],
    [
      'discards its expiry votes when it is renewed',
      [
        ['n0', expire(0)],
        ['ann', RENEW],
        ['n1', expire(1)],
      ],
      true,
    ],
    [
      'counts renewals in separate batches separately',
      [
        ['ann', RENEW],
        ['ann', RENEW],
        ['n0', expire(1)],
        ['n1', expire(1)],
      ],
      true,
    ],
    [
      'is not renewed by another client',
      [
        ['n0', expire(0)],
        ['bob', RENEW],
        ['n1', expire(0)],
      ],
      false,
    ],
    ['discards expiry votes of an earlier epoch', [['n0', expire(0)], 'next epoch', ['n1', expire(0)]], true],
    [
      'ends if members repeat their expiry votes in the next epoch',
      [['n0', expire(0)], 'next epoch', ['n1', expire(0)], ['n0', expire(0)]],
      false,
    ],
  ])('%s', (_, events, stays) => {
    const bench = leased(1);
    for (const event of events) {
      if (typeof event === 'string') bench.restart(event === 'restart' ? 0 : 1);
      else bench.ask(...event);
    }
    expect([bench.state.leases.has(1), bench.state.revision]).toEqual([stays, stays ? 1 : 2]);
  });

  it('is reported as ended in the response to a renewal if it does not exist or belongs to another client', () => {
    const bench = leased(1);
    expect(bench.ask('ann', { op: 'renew', leases: [1, 7] })).toEqual({ revision: 1, ended: [7] });
    expect(bench.ask('n0', RENEW)).toEqual({ revision: 1, ended: [1] });
    expect(bench.ask('ann', { op: 'revoke', lease: 7 })).toMatchObject({ error: 'LEASE_ENDED' });
  });

  it('increases its renewal counter only once if it is renewed several times in one consensus batch', () => {
    const bench = leased(1);
    bench.batch('ann', [RENEW, { op: 'renew', leases: [1, 1, 1] }]);
    expect(bench.state.leases.get(1)?.renewals).toBe(1);
  });

  it('that expires has its keys deleted and its locks released in a single revision, which watchers see', () => {
    const bench = leased(2);
    const put = (key: string, lease: number) => ({ op: 'put', key, value: '', lease }) as const;
    bench.batch('ann', [put('a', 1), put('moved', 1), put('moved', 2), acquire(1), acquire(2, { value: 'next' })]);
    bench.ask('n0', expire(0));
    bench.ask('n1', expire(0));
    const changes = (of: 'keys' | 'locks') => bench.state.changes({ of, prefix: '', after: 7 })?.changes;
    expect(changes('keys')).toEqual([{ kind: 'delete', key: 'a', revision: 8 }]);
    expect(changes('locks')).toEqual([
      { kind: 'released', key: 'l', revision: 8, lease: 1, value: '' },
      { kind: 'acquired', key: 'l', revision: 8, lease: 2, value: 'next' },
    ]);
    bench.ask('ann', { op: 'revoke', lease: 2 });
    expect(bench.state.usage).toMatchObject({ bytes: 0, keys: 0, leases: 0 });
  });

  it('accepts no more keys or locks once the maximum number are attached to it', () => {
    const bench = leased(1);
    const put = (n: number) => ({ op: 'put', key: `k${n}`, value: '', lease: 1 }) as const;
    bench.batch(
      'ann',
      Array.from({ length: BOUNDS.attached }, (_, n) => put(n)),
    );
    const full = { error: 'STATE_FULL', limit: 'attached' };
    expect(bench.batch('ann', [put(-1), acquire(1), put(0)])).toMatchObject([full, full, { revision: 258 }]);
  });
});

describe('a lock', () => {
  const holds = (fence: number) => ({ fence, ahead: null });
  const waits = (ahead: number) => ({ fence: null, ahead });
  const fenced = (fence: number) => ({ op: 'txn', if: [{ lock: 'l', fence }] }) as const;
  const two = { permits: 2 };

  it.each<[string, [StateRequest, object][]]>([
    [
      'passes to its waiters in order, each with a higher fencing token',
      [
        [acquire(3), holds(5)],
        [acquire(2), waits(0)],
        [acquire(1), waits(1)],
        [release(3), { revision: 8, released: true }],
        [acquire(2), holds(8)],
        [acquire(1), waits(0)],
        [release(2), { revision: 9 }],
        [acquire(1), holds(9)],
      ],
    ],
    [
      'is acquired and released idempotently',
      [
        [acquire(1), { revision: 5, ...holds(5) }],
        [acquire(1), { revision: 5, ...holds(5) }],
        [release(1), { revision: 6, released: true }],
        [release(1), { revision: 6, released: false }],
      ],
    ],
    [
      'stays with its holder when a waiter leaves',
      [
        [acquire(1), holds(5)],
        [acquire(2), waits(0)],
        [acquire(3), waits(1)],
        [release(2), { released: true }],
        [acquire(3), waits(0)],
        [acquire(1), holds(5)],
      ],
    ],
    [
      'does not queue a request with queue: false',
      [
        [acquire(1, { queue: false }), holds(5)],
        [acquire(2, { queue: false }), { revision: 5, fence: null, ahead: null }],
      ],
    ],
    [
      'has as many holders as permits',
      [
        [acquire(1, two), holds(5)],
        [acquire(2, two), holds(6)],
        [acquire(3, two), waits(0)],
        [acquire(4, two), waits(1)],
        [acquire(4), { error: 'CONFLICT', reason: 'permits_differ', params: { name: 'l', held: 2, requested: 1 } }],
        [release(2), { revision: 9 }],
        [acquire(3, two), holds(9)],
        [acquire(4, two), waits(0)],
      ],
    ],
    [
      'lets a transaction succeed only with the current fencing token',
      [
        [acquire(1), holds(5)],
        [acquire(2), waits(0)],
        [fenced(5), { succeeded: true }],
        [fenced(6), { succeeded: false }],
        [release(1), { revision: 7 }],
        [fenced(5), { succeeded: false }],
        [fenced(7), { succeeded: true }],
      ],
    ],
    [
      'cannot be acquired or released with an unknown lease',
      [
        [acquire(9), { error: 'LEASE_ENDED' }],
        [release(9), { error: 'LEASE_ENDED' }],
      ],
    ],
  ])('%s', (_, steps) => {
    const results = leased(4).batch(
      'ann',
      steps.map(([request]) => request),
    );
    expect(results).toMatchObject(steps.map(([, outcome]) => outcome));
  });

  it("lists only its own holders and waiters, even if another lock's name starts with its name", () => {
    const bench = leased(2);
    bench.batch('ann', [
      acquire(1, { value: 'me' }),
      acquire(2),
      acquire(2, { name: 'l 2' }),
      acquire(2, { name: 'm' }),
    ]);
    const owner = idOf('ann');
    expect(bench.ask('bob', { op: 'get_lock', name: 'l' })).toEqual({
      revision: 6,
      lock: {
        ...{ name: 'l', permits: 1, held: 1, waiting: 1 },
        holders: [{ lease: 1, owner, value: 'me', fence: 3 }],
        waiters: [{ lease: 2, owner, value: '', fence: null }],
      },
    });
    const { state } = bench;
    expect([1, 2, 3].map((lease) => state.fenceOf('l', lease))).toEqual([3, 0, undefined]);
    expect([[...state.lockNames('l')], [...state.lockNames('', 'l')]]).toEqual([
      ['l', 'l 2'],
      ['l 2', 'm'],
    ]);
  });

  it('rejects an acquire request when its queue of waiters is full', () => {
    const bounds = jest.replaceProperty<{ queue: number }, 'queue'>(BOUNDS, 'queue', 2);
    const results = leased(3).batch('ann', [acquire(1), acquire(2), acquire(3)]);
    bounds.restore();
    expect(results.at(-1)).toMatchObject({ revision: 5, error: 'STATE_FULL', limit: 'queue' });
  });
});
