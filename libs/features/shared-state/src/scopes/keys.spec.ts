import { portableHash, ZERO_DIGEST } from '@concordat/protocol';
import * as fc from 'fast-check';
import { BOUNDS } from '../limits';
import { validateRequest } from '../read-request';
import type { UnorderedRead } from '../reads/question';
import { answerDigest } from '../reads/statement';
import type { StateRequest } from '../requests';
import type { Outcomes } from '../results';
import { Bench, delegation, idOf } from '../testing/bench';
import { admissionOf, ClientBench } from '../testing/client-bench';
import { watchRefusal } from './scope-refusal';

const reader = idOf('eve');
const OWN = `~${reader}/`;
const VISIBLE = ['news/a', 'team/a', 'team/z', `${OWN}a`];
const HIDDEN = ['open', 'team', 'team/private/', 'team/private/a', 'team0', `~${idOf('ann')}/a`, `~${reader}a`];
const namespace = (prefix: string, writers: string[] | null, readers?: string[]): StateRequest => ({
  op: 'set_namespace',
  prefix,
  writers,
  ...(readers && { readers }),
});
const keysOf = (result: unknown): string[] => (result as Outcomes['list']).entries.map(({ key }) => key);

let bench: ClientBench;
const evaluate = (read: UnorderedRead) => bench.state.evaluate([{ nonce: ZERO_DIGEST, reads: [read], reader }])[0];
const reasonOfGet = (key: string): unknown => bench.run('eve', { op: 'get', key }).reason;

beforeEach(() => {
  bench = new ClientBench();
  bench.admit('n1', 'eve', { role: 'restricted' });
  bench.run('operator', namespace('team/', [reader]));
  bench.run('operator', namespace('team/private/', []));
  bench.run('operator', namespace('news/', [], [reader]));
  for (const key of [...VISIBLE, ...HIDDEN]) bench.put('operator', key);
});

describe('a restricted client', () => {
  it('reads its own prefix and the namespaces that list it, and no other key', () => {
    for (const key of VISIBLE) expect(bench.run('eve', { op: 'get', key }).entry?.key).toBe(key);
    for (const key of HIDDEN) expect(reasonOfGet(key)).toBe('outside_scope');
    for (const key of ['~', '~epoch']) expect(bench.run('eve', { op: 'get', key }).entry).toBeNull();
  });

  it('writes only in its own prefix and where it is a writer', () => {
    expect([...VISIBLE, ...HIDDEN, '~epoch'].filter((key) => !bench.put('eve', key).error)).toEqual(VISIBLE.slice(1));
  });

  it('gets the same failure for every request that names a hidden key or lock, whether or not it exists', () => {
    const lease = bench.run('eve', { op: 'grant', ttl_ms: 1000 }).revision;
    for (const key of ['open', 'absent']) {
      const requests: StateRequest[] = [
        { op: 'put', key, value: '', if_revision: 1 },
        { op: 'delete', key, if_revision: 1 },
        { op: 'txn', if: [{ key, is: '<', value: 'w' }] },
        { op: 'txn', if: [{ lock: key, fence: 1 }] },
        { op: 'txn', then: [{ op: 'get', key }] },
        { op: 'txn', if: [{ key: 'team/a', version: 0 }], else: [{ op: 'get', key }] },
        { op: 'list', prefix: key },
        { op: 'delete_prefix', prefix: key },
        { op: 'get_lock', name: key },
        { op: 'acquire', name: key, lease },
        { op: 'lock', name: key, ttl_ms: 1000, call_id: 'c'.repeat(16) },
      ];
      const failure = { error: 'NOT_PERMITTED', reason: 'outside_scope', params: { name: key, client: reader } };
      for (const request of requests)
        expect(bench.run('session', { ...request, as: delegation('eve', 'session') })).toEqual({
          revision: lease,
          ...failure,
        });
    }
  });

  it('lists and deletes by prefix as if hidden keys were absent', () => {
    expect(keysOf(bench.run('eve', { op: 'list', prefix: '' }))).toEqual(VISIBLE);
    expect(bench.run('eve', { op: 'list', prefix: 'team', limit: 2 })).toMatchObject({ more: false });
    expect(bench.run('eve', { op: 'delete_prefix', prefix: 'team' })).toMatchObject({ deleted: 2, more: false });
    expect(keysOf(bench.state.list({ prefix: 'team' }))).toEqual(['team', 'team/private/', 'team/private/a', 'team0']);
  });

  it("does not see other clients' own prefixes through a namespace with the empty prefix", () => {
    bench.run('operator', namespace('', [], [reader]));
    expect(keysOf(bench.run('eve', { op: 'list', prefix: '~' }))).toEqual([`${OWN}a`]);
    expect(reasonOfGet(`~${idOf('ann')}/a`)).toBe('outside_scope');
  });

  it('watches and lists only the keys and locks in its scope', () => {
    const lease = bench.run('operator', { op: 'grant', ttl_ms: 1000 }).revision;
    for (const name of [...VISIBLE, ...HIDDEN]) bench.run('operator', { op: 'acquire', name, lease });
    const scope = bench.state.scopeOf(reader);
    for (const kind of ['keys', 'locks'] as const) {
      expect(bench.state.changes({ of: kind, prefix: '', after: 0, reader })?.changes.map(({ key }) => key)).toEqual(
        VISIBLE,
      );
      expect(watchRefusal(scope, { of: kind, prefix: 'team/private/' })?.reason).toBe('outside_scope');
    }
    expect([...bench.state.lockNames('', undefined, scope)]).toEqual(VISIBLE);
  });

  it('cannot list clients or changes, and reads only its own quota', () => {
    const scope = bench.state.scopeOf(reader);
    for (const op of ['list_clients', 'list_changes'] as const)
      expect(bench.run('eve', { op }).reason).toBe('closed_to_restricted');
    expect(watchRefusal(scope, { of: 'changes', prefix: '' })?.reason).toBe('closed_to_restricted');
    expect(scope.hasChange({ kind: 'terms', key: '~change/all', revision: 1, value: '{}' })).toBe(false);
    expect(bench.run('eve', { op: 'get_quotas' }).reason).toBe('other_quota');
    expect(bench.run('eve', { op: 'get_quotas', client: idOf('ann') }).reason).toBe('other_quota');
    expect(bench.run('eve', { op: 'get_quotas', client: reader })).toMatchObject({ quotas: [{ holder: 'n1/eve' }] });
  });

  it('lists exactly the keys that it can get, for any nested namespaces and any cursor', async () => {
    const name = fc.string({ unit: fc.constantFrom('a', 'b', '\uffff', '😀'), maxLength: 3 });
    const namespaces = fc.array(fc.tuple(name, fc.boolean()));
    await fc.assert(
      fc.property(namespaces, fc.array(name, { minLength: 20 }), name, (spaces, keys, after) => {
        const plain = new Bench();
        plain.ask('n1', { ...admissionOf('n1', 'eve'), role: 'restricted' });
        plain.batch(
          'operator',
          spaces.map(([prefix, isListed]) => namespace(prefix, [], isListed ? [reader] : [])),
        );
        plain.batch(
          'operator',
          keys.map((key) => ({ op: 'put', key, value: '' })),
        );
        const list = { op: 'list', prefix: '', ...(after !== '' && { after }) } as const;
        const readable = keysOf(plain.ask('ann', list)).filter((key) => plain.state.scopeOf(reader).hasName(key));
        expect(keysOf(plain.ask('eve', list))).toEqual(readable);
      }),
    );
  });

  it('spends its work limit on the ranges of its scope, and not on hidden keys', () => {
    const plain = new Bench();
    plain.ask('n1', { ...admissionOf('n1', 'eve'), role: 'restricted' });
    plain.batch(
      'operator',
      Array.from({ length: 2000 }, (_, at) => ({ op: 'put', key: `k${at}`, value: '' })),
    );
    const lastOfManyLists = (): unknown =>
      plain.batch('eve', Array<StateRequest>(100).fill({ op: 'list', prefix: '' })).at(-1);
    expect(lastOfManyLists()).toMatchObject({ entries: [] });
    plain.batch(
      'operator',
      Array.from({ length: BOUNDS.namespaces }, (_, at) => namespace(`${at}/`, [reader])),
    );
    expect(lastOfManyLists()).toMatchObject({ error: 'ENVELOPE_FULL' });
  });
});

describe('the readers of a namespace', () => {
  it('stay when only the writers change, also in a successor', () => {
    bench.run('operator', namespace('news/', [idOf('ann')]));
    bench.succeed();
    expect(reasonOfGet('news/a')).toBeUndefined();
  });

  it('lose their access when they or the namespace are removed', () => {
    for (const removal of [namespace('news/', [], []), namespace('news/', null)]) {
      bench.run('operator', namespace('news/', [], [reader]));
      bench.run('operator', removal);
      bench.run('operator', namespace('news/', []));
      expect(reasonOfGet('news/a')).toBe('outside_scope');
    }
  });

  it('lose the keys of a nested namespace as soon as it is created', () => {
    expect(keysOf(bench.run('eve', { op: 'list', prefix: 'news/' }))).toEqual(['news/a']);
    bench.run('operator', namespace('news/a', []));
    expect(keysOf(evaluate({ op: 'list', prefix: 'news/' })?.results[0])).toEqual([]);
  });

  it('are limited to 1,000, and require protocol 4', () => {
    const ids = Array.from({ length: BOUNDS.writers }, (_, at) => idOf(String(at)));
    expect(bench.run('operator', namespace('big/', ids, [...ids, reader])).error).toBe('INVALID_FIELD');
    expect(bench.run('operator', namespace('big/', ids, ids)).error).toBeUndefined();
    expect(validateRequest(namespace('a', [], []), 3)?.error).toBe('INVALID_FIELD');
  });
});

describe('an unordered read that names a reader', () => {
  it('is filtered by the recorded role of that client, also after its revocation', () => {
    bench.revokeClient('n1', 'eve');
    expect(keysOf(evaluate({ op: 'list', prefix: '' })?.results[0])).toEqual(VISIBLE);
  });

  it('is not dated before the last change of a namespace, a policy or the role', () => {
    const since = (): unknown => evaluate({ op: 'list', prefix: '' })?.since;
    expect(bench.run('operator', namespace('open', [reader])).revision).toBe(since());
    expect(bench.policy({ rule: 1 }).revision).toBe(since());
    expect(bench.admit('n1', 'eve', { role: 'proposer' }).revision).toBe(since());
  });

  it('is not dated before a namespace changed, if the member has restarted since', () => {
    const { revision } = bench.run('operator', namespace('open', [reader]));
    bench.nextEpoch();
    expect(evaluate({ op: 'get', key: 'open' })?.since).toBe(revision);
  });

  it('dates a full page by the next visible key, and not by a hidden one', () => {
    const { revision } = bench.put('operator', 'team/y');
    bench.put('operator', 'team/private/a');
    expect(evaluate({ op: 'list', prefix: 'team/', limit: 1 })?.since).toBe(revision);
  });

  it('has another digest than the same read for anybody else', () => {
    const digestFor = (named: object): string =>
      answerDigest(portableHash, { nonce: ZERO_DIGEST, reads: [], ...named }, []);
    expect(new Set([{}, { reader }, { reader: idOf('ann') }].map(digestFor)).size).toBe(3);
  });
});
