import { ZERO_DIGEST } from '@concordat/protocol';
import type { StateOperationName } from '@concordat/shared-state';
import type { Planted } from './planted';

/** The requests with which a caller tries to get the secret from one operation. */
export interface Probe<Known = Planted> {
  readonly requests: (known: Known) => readonly object[];
  /** True if each request gives the secret to a caller that is not restricted. */
  readonly reveals: boolean;
}

const revealing = (requests: Probe['requests'] = () => [{}]): Probe => ({ requests, reveals: true });
const plain = (requests: Probe['requests'] = () => [{}]): Probe => ({ requests, reveals: false });

const CALL_ID = 'c'.repeat(16);
const UNSIGNED = { revision: 0, key: 'AA', signature: 'AA' };

/** The probe of each state operation. Many writes reveal an item through their failure. */
export const STATE_PROBES: Readonly<Record<StateOperationName, Probe>> = {
  get: revealing(({ keys, appKeys }) => [...keys, ...appKeys].map((key) => ({ key }))),
  list: revealing(() => [
    { prefix: '', keys_only: true },
    { prefix: '~' },
    { prefix: '~app/blind/' },
    { prefix: 'team/', after: 'team/private/' },
  ]),
  put: revealing(({ keys }) => keys.map((key) => ({ key, value: '', if_revision: 0 }))),
  delete: revealing(({ keys }) => keys.map((key) => ({ key, if_revision: 0 }))),
  delete_prefix: revealing(() => [{ prefix: 'p' }]),
  txn: revealing(({ keys, neighbour }) =>
    keys.flatMap((key) => [
      { then: [{ op: 'get', key }] },
      { if: [{ key: neighbour, version: 0 }], else: [{ op: 'get', key }] },
    ]),
  ),
  grant: plain(() => [{ ttl_ms: 1000 }]),
  renew: plain(({ lease }) => [{ leases: [lease] }]),
  revoke: plain(({ lease }) => [{ lease }]),
  acquire: plain(({ lock, lease }) => [{ name: lock, lease }]),
  release: plain(({ lock, lease }) => [{ name: lock, lease }]),
  get_lock: revealing(({ lock }) => [{ name: lock }]),
  lock: plain(({ lock }) => [{ name: lock, ttl_ms: 1000, call_id: CALL_ID }]),
  cancel_lock: plain(({ lock }) => [{ name: lock, call_id: CALL_ID }]),
  set_limits: plain(),
  set_namespace: plain(() => [{ prefix: 'team/private/', writers: null }]),
  expire: plain(({ lease }) => [{ leases: [[lease, 0]] }]),
  begin_votes: plain(() => [{ run_id: CALL_ID }]),
  tick: plain(),

  ask: revealing(({ ticket: { id, kind, key, digest } }) => [
    { kind, key, digest },
    { kind, key, digest, again: id },
    { kind, key, arguments: '{}' },
    { kind: 'sell', key, digest },
  ]),
  upload_arguments: revealing(() => [{ kind: 'sell', key: 'k', data: 'AA' }]),
  vote: revealing(({ ticket: { id, digest } }) => [{ ticket: id, digest, cost_max: 0, approve: true }]),
  passkey_vote: revealing(({ passkeyVote }) => [passkeyVote]),
  revoke_ticket: revealing(({ ticket }) => [{ ticket: ticket.id }]),
  start: revealing(({ ticket: { id, kind, resource, digest } }) => [
    { ticket: id, kind, resource, digest, store: 's' },
  ]),
  finish: revealing(({ ticket }) => [{ ticket: ticket.id, outcome: 'done' }]),
  expire_tickets: plain(({ ticket }) => [{ tickets: [[ticket.id, 0]] }]),
  set_policy: plain(() => [{ name: 'p', kinds: ['sell'], requesters: [], rule: 0, executors: [] }]),
  set_budget: plain(() => [{ name: 'b', limit: 0 }]),
  restart_budget: plain(() => [{ name: 'b' }]),
  halt: plain(() => [{ scope: 'kind', name: 'wire' }]),
  resume: plain(() => [{ scope: 'kind', name: 'wire' }]),
  get_ticket: revealing(({ ticket }) => [{ ticket: ticket.id }]),
  get_arguments: revealing(({ ticket, largeTicket }) => [{ ticket: ticket.id }, { ticket: largeTicket.id }]),
  find_ticket: revealing(({ ticket: { kind, key } }) => [{ kind, key }]),
  equal_tickets: revealing(({ ticket: { kind, resource, digest } }) => [{ kind, resource, digest }]),
  list_tickets: revealing(({ ticket }) => [{}, { state: 'open', party: ticket.requester }]),
  get_policy: revealing(() => [{ name: 'private' }, { name: 'private', version: 1 }]),
  list_policies: revealing(),
  list_budgets: revealing(),
  list_halts: revealing(),

  approve_change: plain(() => [{ ...UNSIGNED, change: { kind: 'override', command: {} }, expires_at: 0 }]),
  withdraw_change: plain(() => [{ ...UNSIGNED, id: ZERO_DIGEST }]),
  get_change: revealing(({ change }) => [{ id: change }]),
  list_changes: revealing(),

  admit_client: plain(() => [{ party: 'node-1', name: 'second', key: 'AA', role: 'reader' }]),
  revoke_client: plain(({ client }) => [{ id: client }]),
  invite_person: plain(() => [{ party: 'node-1', person: 'second' }]),
  withdraw_invitations: plain(() => [{ party: 'node-1', person: 'second' }]),
  free_client: plain(({ client }) => [{ id: client }]),
  // Every client may look up a client whose id or name it knows, so this probe does not use the planted id.
  get_clients: plain(({ ticket }) => [{ clients: [ticket.requester, 'node-0/planted'] }]),
  list_clients: revealing(),
  get_quotas: revealing(({ client }) => [{ client }]),
  set_share: plain(() => [{ party: 'node-0' }]),
  set_access: plain(),
  replace_client_key: plain(({ ticket }) => [{ id: ticket.requester, key: 'AAAA', proof: 'AAAA' }]),

  deploy_app: plain(() => [{ app: 'vault', code: '', callers: 'anybody', readers: 'anybody' }]),
  remove_app: plain(() => [{ app: 'vault' }]),
  rollback_app: plain(() => [{ app: 'vault', version: 1, sha256: 'a'.repeat(64) }]),
  pause_app: plain(() => [{ app: 'vault' }]),
  resume_app: plain(() => [{ app: 'vault' }]),
  restore_app: plain(() => [{ app: 'vault', digest: 'a'.repeat(64), keys: 0, bytes: 0 }]),
  restore_app_page: plain(() => [{ app: 'vault', text: '' }]),
  call_app: revealing(() => ['read', 'fail'].map((name) => ({ app: 'vault', function: name }))),
  query_app: revealing(() => ['read', 'fail'].map((name) => ({ app: 'vault', function: name }))),
  get_app: revealing(() => [{ app: 'vault' }]),
  list_apps: revealing(),
};
