import { type OPERATIONS, type OperationName } from '@concordat/api';
import { type Handlers } from '@concordat/service';
import { type MemberPort } from '../member/member-port';
import { AttestedApi } from './attested-api';
import { type NodeApi } from './node-api';
import { StateApi } from './state-api';
import { StateViews } from './state-views';

/** The operations about keys, leases and locks. */
export type StateCallName = {
  [N in OperationName]: (typeof OPERATIONS)[N] extends { readonly verb: `state.${string}` } ? N : never;
}[OperationName];

/** What a member answers about the shared state. */
export function stateHandlers(member: MemberPort, proposals: Pick<NodeApi, 'submit'>): Handlers<StateCallName> {
  const [state, views, attested] = [new StateApi(member), new StateViews(member), new AttestedApi(member, proposals)];
  return {
    get_key: (request, call) => state.get(request, call),
    list_keys: (request) => state.list(request),
    put_key: (request, call) => state.write('put', request, call),
    delete_key: (request, call) => state.write('delete', request, call),
    delete_prefix: (request) => state.order('delete_prefix', request),
    run_transaction: (request) => state.order('txn', request),
    watch_state: (request) => attested.watch(request),
    grant_lease: (request) => state.order('grant', request),
    renew_leases: (request) => state.order('renew', request),
    revoke_lease: (request) => state.order('revoke', request),
    acquire_lock: (request) => state.acquire(request),
    release_lock: (request) => state.order('release', request),
    explain_lock: (request) => views.lock(request),
    list_locks: (request) => views.locks(request),
    list_leases: (request) => views.leases(request),
    get_state_usage: () => views.usage(),
    submit_state: ({ envelope }) => attested.submit(envelope, 'write'),
    submit_state_reads: ({ envelope }) => attested.submit(envelope, 'read'),
    attest_state: (request) => attested.attest(request),
  };
}
