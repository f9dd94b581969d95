import { SPACES } from './layout';
import { isFailure, type Change, type StateOperation, type StateView, type Step } from './index';
import { Bench } from './testing/bench';
import { Model } from './testing/model';

const LOCKS = ['l', 'l/1', 'm'];

/** Returns a seeded generator of requests, which often refer to existing keys, leases and locks. */
function scriptOf(seed: number, model: Model) {
  let state = seed * 7919;
  const below = (bound: number) => Math.floor(((state = (state * 48_271) % 0x7fff_ffff) / 0x7fff_ffff) * bound);
  const pick = <T>(items: readonly T[]): T => items[below(items.length)]!;
  const key = () => `${pick(['a/', 'b/', 'c'.repeat(300)])}${below(20)}`;
  const value = () => pick(['x', 'x', 'é']).repeat(pick([0, 5, 100, 100, 900, 4500]));

  function next(): [string, StateOperation] {
    const lease = pick([...model.leases.keys(), 1]);
    const { owner = '', renewals = 0 } = model.leases.get(lease) ?? {};
    const name = below(10) === 0 ? pick(['ann', 'bob', 'n0']) : owner || 'n1';
    const put = () => ({ op: 'put', key: key(), value: value(), ...(below(3) === 0 && { lease }) }) as const;
    const step = (): Step => pick([put(), put(), { op: 'get', key: key() }, { op: 'delete', key: key() }]);
    const steps = () => [...new Map([step(), step(), step()].map((each) => [each.key, each])).values()];
    const known = key();
    const lock = { name: pick(LOCKS), lease };
    const call = { name: lock.name, call_id: `call-of-the-model-${lock.name.length}-${model.revision >> 6}` };
    const locking = { op: 'lock', ...call, ttl_ms: 500, permits: lock.name === 'm' ? 2 : 1 } as const;
    return pick<[string, StateOperation]>([
      [name, step()],
      [name, step()],
      [name, { ...put(), key: known, if_revision: pick([0, model.entries.get(known)?.revision ?? 1]) }],
      [name, { op: 'txn', then: steps() }],
      [name, below(3) === 0 ? { op: 'revoke', lease } : { op: 'delete_prefix', prefix: key() }],
      [pick(['ann', 'bob', 'n2']), { op: 'grant', ttl_ms: 500 }],
      [name, { op: 'renew', leases: [lease, 2] }],
      [`n${below(4)}`, { op: 'expire', leases: [[lease, renewals]] }],
      [`n${below(4)}`, { op: 'expire', leases: [[lease, renewals]] }],
      [name, { op: 'acquire', ...lock, permits: lock.name === 'm' || below(20) === 0 ? 2 : 1 }],
      [name, { op: 'acquire', ...lock, permits: lock.name === 'm' ? 2 : 1 }],
      [name, { op: 'release', ...lock }],
      [name, below(4) === 0 ? { op: 'cancel_lock', ...call } : locking],
    ]);
  }
  return { below, next };
}

/** Collects the changes after `from` in successive calls, as a watcher does. */
function watched(state: StateView, from: number): Change[] {
  const changes: Change[] = [];
  for (let after = from; after < state.revision;) {
    const found = state.changes({ of: 'keys', prefix: '', after })!;
    changes.push(...found.changes);
    after = found.revision;
  }
  return changes;
}

function expectSums({ state }: Bench): void {
  const entries = [...state.commit()!.entries()].filter(
    ([place]) => place[0] !== SPACES.cancelledCall && place[0] !== SPACES.accessRules,
  );
  const history = entries.filter(([place]) => place[0] === SPACES.history);
  expect(state.usage).toMatchObject({
    bytes: entries.reduce(
      (sum, [place, value]) => (place[0] === SPACES.history ? sum : sum + place.length + value.length),
      0,
    ),
    history_bytes: history.reduce((sum, [, value]) => sum + value.length, 0),
    keys: entries.filter(([place]) => place[0] === SPACES.key).length,
  });
}

describe.each([1, 2, 3])('the replicated key-value store, with random seed %i', (seed) => {
  it('matches a reference model on random requests, with and without random restarts', () => {
    const [model, steady, restarting] = [new Model(), new Bench(), new Bench()];
    const { below, next } = scriptOf(seed, model);
    for (const bench of [steady, restarting]) bench.ask('operator', { op: 'set_limits', history_bytes: 40_000 });
    model.revision++;
    for (let batch = 0; batch < 200; batch++) {
      for (let left = below(6); left > 0; left--) {
        const [name, request] = next();
        const [result] = steady.envelope(name, [request]);
        const expected = model.run(name, request);
        expect([request, result, isFailure(result!)]).toMatchObject([request, expected, isFailure(expected)]);
        expect(restarting.envelope(name, [request])).toEqual([result]);
      }
      for (const each of [model, steady.state, restarting.state]) each.endBatch();
      if (below(8) === 0) restarting.restart();
      if (below(20) === 0) expectSums(restarting);
    }
    expect(restarting.written).toBe(steady.written);
    expectSums(steady);
    const { state } = restarting;
    expect([...state.leases]).toEqual([...steady.state.leases]);
    expect([...state.leases.keys()]).toEqual([...model.leases.keys()]);
    expect(state.list({ prefix: '' })).toEqual({ entries: model.below(''), more: false });
    for (const name of LOCKS) {
      const { holders, waiters } = state.lock(name);
      const queue = (model.queues.get(name) ?? []).map(({ lease, fence }) => ({ lease, fence }));
      expect([...holders, ...waiters]).toMatchObject(queue);
    }
    const { compacted } = state.usage;
    expect(compacted).toBeGreaterThan(0);
    expect(watched(state, compacted)).toEqual(model.changes.filter(({ revision }) => revision > compacted));
  });
});
