import { FIRST_PROTOCOL } from '@concordat/protocol';
import { validateRequest } from '../read-request';
import type { StateOperation } from '../requests';
import { Bench } from '../testing/bench';
import { operationEntry, type NameWith, operationNames } from './table';
import { withSentence } from '../failures/fixed-sentences';

const OF_PROTOCOL_2 =
  'get, list, put, delete, delete_prefix, txn, grant, renew, revoke, acquire, release, get_lock, set_limits, ' +
  'set_namespace, expire, tick, ask, vote, revoke_ticket, start, finish, expire_tickets, set_policy, set_budget, ' +
  'halt, resume, get_ticket, find_ticket, list_tickets, get_policy, list_policies, list_budgets, list_halts';
const NEW_IN_PROTOCOL_3 =
  'approve_change, withdraw_change, get_change, list_changes, upload_arguments, get_arguments, lock, cancel_lock';
const IN_CHANGES =
  'put, delete, delete_prefix, txn, revoke, set_limits, set_namespace, set_policy, set_budget, halt, resume, ' +
  'revoke_ticket, finish';

const PRIVILEGED: Record<NameWith<{ permission: 'operator' | 'member' }>, object> = {
  set_limits: { keys: 5 },
  set_namespace: { prefix: 'a/', writers: [] },
  set_policy: { name: 'pay', kinds: ['pay'], requesters: 'anybody', rule: 0, executors: [] },
  set_budget: { name: 'daily', limit: 5 },
  restart_budget: { name: 'daily' },
  halt: { scope: 'all' },
  resume: { scope: 'all' },
  set_share: { party: 'n0', keys: 5 },
  set_access: { closed: true },
  replace_client_key: { id: 'a'.repeat(43), key: 'AAAA', proof: 'AAAA' },
  deploy_app: { app: 'a', code: 'x', callers: [] },
  remove_app: { app: 'a' },
  rollback_app: { app: 'a', version: 1, sha256: 'a'.repeat(64) },
  pause_app: { app: 'a' },
  resume_app: { app: 'a' },
  restore_app: { app: 'a', digest: 'a'.repeat(64), keys: 0, bytes: 0 },
  expire: { leases: [] },
  expire_tickets: { tickets: [] },
  begin_votes: { run_id: 'a'.repeat(16) },
};

describe('the table of state operations', () => {
  it.each([
    ['sharedState', 'put'],
    ['largeArguments', 'upload_arguments'],
    ['lockRequest', 'lock'],
    ['pendingChanges', 'approve_change'],
    ['admittedClients', 'admit_client'],
    ['applications', 'call_app'],
    ['appRepairs', 'rollback_app'],
    ['equalSearch', 'equal_tickets'],
    ['keyReplacement', 'replace_client_key'],
  ] as const)('begins the feature %s and its operation %s in the same protocol', (feature, op) => {
    expect(operationEntry(op).since).toBe(FIRST_PROTOCOL[feature]);
  });

  it.each([
    ['derivedCosts', 'set_policy', 'cost_from'],
    ['keepAlives', 'grant', 'unordered'],
    ['idempotencyKeys', 'call_app', 'idempotency_key'],
    ['keptSharedKeys', 'free_client', 'delete_shared'],
    ['keyRecords', 'set_policy', 'remember_ms'],
    ['ownershipByParty', 'set_access', 'owners_by_party'],
    ['sandboxVersions', 'deploy_app', 'sandbox'],
  ] as const)('begins the feature %s and a field of %s in the same protocol: %s', (feature, op, field) => {
    expect(operationEntry(op).added?.[FIRST_PROTOCOL[feature]]).toHaveProperty(field);
  });

  it.each([
    [2, { op: '?' }, `op: must be one of ${OF_PROTOCOL_2}`],
    [3, { op: '?' }, `op: must be one of ${OF_PROTOCOL_2}, ${NEW_IN_PROTOCOL_3}`],
    [
      3,
      { op: 'approve_change', change: { kind: 'state', request: { op: '?' } } },
      `change.request.op: must be one of ${IN_CHANGES}`,
    ],
    [2, { op: 'ask', kind: 'pay', key: 'a', parts: [] }, 'parts: is not known'],
    [3, { op: 'grant', ttl_ms: 1000, unordered: true }, 'unordered: is not known'],
  ])('keeps the error that members of protocol %i sign for %j', (protocol, request, message) => {
    const failure = validateRequest(request, protocol);
    expect(failure && withSentence(failure)).toEqual({ error: 'INVALID_FIELD', message });
  });

  it('keeps the operations that change read rules, and those with a costly check', () => {
    expect(operationNames((entry) => entry.changesReadRules === true)).toEqual([
      'set_namespace',
      'set_policy',
      'deploy_app',
      'remove_app',
    ]);
    expect(operationNames((entry) => entry.checkInChange === 'costly').sort()).toEqual([
      'delete_prefix',
      'deploy_app',
      'replace_client_key',
      'restore_app',
    ]);
  });

  it.each(Object.entries(PRIVILEGED))('permits %s only to the callers that its entry names', (op, fields) => {
    const request = { op, ...fields } as StateOperation;
    const permitted = ['ann', 'operator', 'n0'].filter(
      (caller) => (new Bench().ask(caller, request) as { error?: string }).error !== 'NOT_PERMITTED',
    );
    expect(permitted).toEqual([operationEntry(request.op).permission === 'member' ? 'n0' : 'operator']);
  });
});
