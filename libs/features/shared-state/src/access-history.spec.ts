import { toBase64Url, utf8Bytes, ZERO_DIGEST } from '@concordat/protocol';
import { replacementBytes } from './clients/client-record';
import type { WatchQuestion } from './history';
import { operationNames } from './operations/table';
import type { StateRequest } from './requests';
import { watchRefusal } from './scopes/scope-refusal';
import { basisIn, delegation, idOf, keyOf, signatureOf } from './testing/bench';
import { admissionOf, ClientBench } from './testing/client-bench';
import { TERMS } from './testing/ticket-bench';

const id = idOf('alice');
const proof = toBase64Url(signatureOf('next', replacementBytes(ZERO_DIGEST, id)));

function recordsOf(bench: ClientBench, act: () => unknown, question: Partial<WatchQuestion> = {}): unknown[] {
  const after = bench.state.revision;
  act();
  const { changes } = bench.state.changes({ of: 'access', prefix: '', after, ...question })!;
  return changes.map((change) => 'value' in change && (JSON.parse(change.value) as unknown));
}

it('the history records every audited operation once, with its caller', () => {
  const bench = new ClientBench();
  bench.run('operator', { op: 'deploy_app', app: 'a', code: 'first', callers: 'anybody' });
  const requests: [string, StateRequest][] = [
    ['n0', admissionOf('n0', 'alice')],
    ['operator', { op: 'replace_client_key', id, key: toBase64Url(keyOf('next')), proof }],
    ['n0', { op: 'revoke_client', id }],
    ['n0', { op: 'free_client', id }],
    ['n0', { op: 'invite_person', party: 'n0', person: 'bob' }],
    ['n0', { op: 'withdraw_invitations', party: 'n0', person: 'bob' }],
    ['operator', { op: 'set_share', party: 'n0', keys: 5 }],
    ['operator', { op: 'set_access', closed: true }],
    ['operator', { op: 'set_limits', leases: 10_000 }],
    ['operator', { op: 'set_namespace', prefix: 'a/', writers: [] }],
    ['operator', { op: 'set_policy', ...TERMS, rule: 1 }],
    ['operator', { op: 'set_budget', name: 'money', limit: 1 }],
    ['operator', { op: 'restart_budget', name: 'money' }],
    ['operator', { op: 'halt', scope: 'all' }],
    ['operator', { op: 'resume', scope: 'all' }],
    ['operator', { op: 'deploy_app', app: 'a', code: '{}', callers: 'anybody' }],
    ['operator', { op: 'rollback_app', app: 'a', version: 1, sha256: basisIn(5).hash(utf8Bytes('first')).toHex() }],
    ['operator', { op: 'pause_app', app: 'a' }],
    ['operator', { op: 'resume_app', app: 'a' }],
    ['operator', { op: 'restore_app', app: 'a', digest: ZERO_DIGEST, keys: 0, bytes: 0 }],
    ['operator', { op: 'remove_app', app: 'a' }],
  ];
  for (const [name, request] of requests) {
    const caller = name === 'n0' ? { party: 'n0' } : { by: idOf(name), party: null };
    expect(recordsOf(bench, () => bench.run(name, request))).toMatchObject([
      { ...caller, time: bench.time, request: { op: request.op } },
    ]);
  }
  const audited = operationNames(({ audited }) => audited === 'request' || audited === 'terms');
  expect(requests.map(([, { op }]) => op).sort()).toEqual(audited.sort());
});

it('every write that needs the rights of an operator or a party is audited', () => {
  expect(operationNames(({ permission, audited }) => /operator|party/.test(permission) && audited === 'no')).toEqual(
    [],
  );
});

it('the history records no request that failed or changed nothing', () => {
  const bench = new ClientBench();
  expect(recordsOf(bench, () => bench.admit('n0', 'alice'))).toMatchObject([{ client: id }]);
  expect(recordsOf(bench, () => [bench.admit('n0', 'alice'), bench.revokeClient('n1', 'alice')])).toEqual([]);
  expect(bench.state.changes({ of: 'access', prefix: '~access/admit', after: 0 })?.changes).toHaveLength(1);
});

it('the record of the largest namespace has the lengths of its lists, and no delegation', () => {
  const bench = new ClientBench();
  const writers = Array.from({ length: 1000 }, (_, at) => idOf(`c${at}`));
  const request = { op: 'set_namespace', prefix: 'a/', writers, readers: writers } as const;
  const [record] = recordsOf(bench, () => bench.run('session', { ...request, as: delegation('operator', 'session') }));
  expect(record).toHaveProperty('request', { ...request, writers: 1000, readers: 1000 });
});

it('watchers of changes and restricted clients do not see audited requests', () => {
  const bench = new ClientBench();
  expect(recordsOf(bench, () => bench.admit('n0', 'alice', { role: 'restricted' }), { of: 'changes' })).toEqual([]);
  expect(recordsOf(bench, () => bench.admit('n0', 'bob'), { reader: id })).toEqual([]);
  expect(watchRefusal(bench.state.scopeOf(id), { of: 'access', prefix: '' })).toMatchObject({ error: 'NOT_PERMITTED' });
});

it('the history records audited requests only from protocol 5 on', () => {
  const bench = new ClientBench({}, basisIn(4));
  expect(recordsOf(bench, () => bench.admit('n0', 'alice'))).toEqual([]);
  bench.upgrade();
  expect(recordsOf(bench, () => bench.revokeClient('n0', 'alice'))).toMatchObject([{ client: id }]);
});
