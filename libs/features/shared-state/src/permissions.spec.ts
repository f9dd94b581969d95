import { digest } from '@concordat/protocol';
import { BOUNDS, type StateRequest } from './index';
import { Bench, delegation, idOf } from './testing/bench';

const put = (key: string) => ({ op: 'put', key, value: '' }) as const;
const namespace = (prefix: string, writers: string[] | null) =>
  ({ op: 'set_namespace', prefix, writers: writers?.map(idOf) ?? null }) as const;

/**
 * Returns a shared state in which lease 1 of the client ann holds the lock `l`. Ann may write keys under `team/`, the
 * client bob may write keys under `team/bob/`, and no client may write keys under `shut/`.
 */
function guarded(): Bench {
  const bench = new Bench();
  bench.ask('ann', { op: 'acquire', name: 'l', lease: bench.grant('ann') });
  bench.batch('operator', [namespace('team/bob/', ['bob']), namespace('team/', ['ann']), namespace('shut/', [])]);
  bench.batch('ann', [put('tea'), put('team/a')]);
  bench.restart();
  return bench;
}

const OWN = `~${idOf('ann')}/x`;
const ANN = delegation('ann', 'session');

describe('access control in the key-value store', () => {
  it.each<[string, string, StateRequest]>([
    ['any caller to write outside namespaces', 'n0', put('team')],
    ['a listed writer to write in its namespace', 'ann', put('team/x')],
    ['a write by a writer of the longest matching prefix', 'bob', put('team/bob/x')],
    ['a client to write under its private prefix', 'ann', put(OWN)],
    ['an operator to write in any namespace', 'operator', put('shut/x')],
    ["an operator to write under a client's private prefix", 'operator', put(OWN)],
    ['an operator to revoke any lease', 'operator', { op: 'revoke', lease: 1 }],
    ['a delegate to write as the delegating client', 'session', { ...put(OWN), as: ANN }],
    ["a delegate to use the delegating client's lease", 'session', { op: 'release', name: 'l', lease: 1, as: ANN }],
    ["an operator's delegate to set limits", 'session', { op: 'set_limits', as: delegation('operator', 'session') }],
  ])('allows %s', (_, name, request) => {
    const bench = guarded();
    const { revision } = bench.state;
    expect(bench.ask(name, request)).toMatchObject({ revision: revision + 1 });
  });

  it.each<[string, string, StateRequest]>([
    ['a write in a namespace by an unlisted client', 'bob', put('team/x')],
    ['an anonymous write in a namespace', 'n0', put('team/x')],
    ['a write in a nested namespace by a writer of the outer one', 'ann', put('team/bob/x')],
    ['a write in a namespace without writers', 'ann', put('shut/x')],
    ['a delete in a namespace by an unlisted client', 'bob', { op: 'delete', key: 'team/a' }],
    ['a delete of a prefix that reaches into a namespace', 'bob', { op: 'delete_prefix', prefix: 'te' }],
    ['a lock in a namespace by an unlisted client', 'ann', { op: 'acquire', name: 'shut/l', lease: 1 }],
    ["a write under another client's private prefix", 'bob', put(OWN)],
    ["a write under a private prefix that only starts with the client's id", 'ann', put(`~${idOf('ann')}x/`)],
    ['an anonymous write under the private prefix ~', 'n0', put('~/x')],
    ["a key on another client's lease", 'bob', { ...put('x'), lease: 1 }],
    ["a lock with another client's lease", 'bob', { op: 'acquire', name: 'm', lease: 1 }],
    ["the release of another client's lock", 'n0', { op: 'release', name: 'l', lease: 1 }],
    ["the revocation of another client's lease", 'bob', { op: 'revoke', lease: 1 }],
    ['set_limits from a client', 'ann', { op: 'set_limits', keys: 1 }],
    ['set_limits from a member', 'n0', { op: 'set_limits', keys: 1 }],
    ['set_namespace from a client', 'ann', namespace('team/', null)],
    ['a lease expiry vote from a non-member', 'operator', { op: 'expire', leases: [[1, 0]] }],
    ['a delegation to another client', 'bob', { ...put('x'), as: ANN }],
    ['a delegation in another swarm', 'bob', { ...put('x'), as: delegation('ann', 'bob', digest('1'.repeat(64))) }],
    ['a delegation with another key', 'session', { ...put('x'), as: { ...ANN, key: delegation('bob', '').key } }],
    ['a malformed delegation', 'session', { ...put('x'), as: { key: 'A', signature: 'A' } }],
    ['a delegation to a member', 'n0', { ...put('x'), as: delegation('ann', 'n0') }],
  ])('rejects %s', (_, name, request) => {
    const bench = guarded();
    // Use a valid delegation first. Accepting that delegation must not cause the state to accept the invalid one that
    // follows.
    bench.ask('session', { op: 'tick', as: ANN });
    const before = bench.written;
    expect(bench.ask(name, request)).toMatchObject({ error: 'NOT_PERMITTED' });
    expect(bench.written).toBe(before);
  });

  it("lets any client write under a key prefix once an operator has removed the prefix's list of allowed writers", () => {
    const bench = guarded();
    bench.ask('operator', namespace('team/', null));
    expect(bench.ask('bob', put('team/x'))).not.toHaveProperty('error');
    expect(bench.state.namespaces).toEqual([
      { prefix: 'shut/', writers: [] },
      { prefix: 'team/bob/', writers: [idOf('bob')] },
    ]);
  });

  it("refuses to protect more than the maximum number of key prefixes, but still lets a protected prefix's writers be changed", () => {
    const bench = new Bench();
    bench.batch(
      'operator',
      Array.from({ length: BOUNDS.namespaces }, (_, n) => namespace(`${n}/`, [])),
    );
    expect(bench.ask('operator', namespace('more/', []))).toMatchObject({ error: 'STATE_FULL', limit: 'namespaces' });
    const writers = Array.from({ length: BOUNDS.writers }, (_, n) => `writer${n}`);
    bench.ask('operator', namespace('0/', writers));
    bench.restart();
    expect(bench.state.namespaces[0]?.writers).toEqual(writers.map(idOf));
  });
});
