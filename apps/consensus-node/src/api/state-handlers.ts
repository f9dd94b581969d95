import { type OPERATIONS, type OperationName } from '@concordat/api';
import { type Handlers } from '@concordat/service';
import { type MemberPort } from '../member/member-port';
import { AttestedApi } from './attested-api';
import { ClientViews } from './client-views';
import { KeepAliveApi } from './keep-alive-api';
import { type NodeApi } from './node-api';
import { orderingHandlers } from './order-state';
import { ReadsApi } from './reads-api';
import { StateApi } from './state-api';
import { StateViews } from './state-views';
import { TicketsApi } from './tickets-api';

/** The names of the operations on keys, leases, locks and tickets. */
export type StateCallName = {
  [N in OperationName]: (typeof OPERATIONS)[N] extends { readonly verb: `${'state' | 'tickets'}.${string}` }
    ? N
    : never;
}[OperationName];

/** Returns the handlers of the shared-state operations. */
export function stateHandlers(member: MemberPort, proposals: Pick<NodeApi, 'submit'>): Handlers<StateCallName> {
  const [state, views, attested] = [new StateApi(member), new StateViews(member), new AttestedApi(member, proposals)];
  const reads = new ReadsApi(member);
  const keepAlives = new KeepAliveApi(member);
  const tickets = new TicketsApi(member, state);
  const clients = new ClientViews(member);
  return {
    ...orderingHandlers(member),
    get_key: (request, call) => state.get(request, call),
    list_keys: (request) => state.list(request),
    put_key: (request, call) => state.write('put', request, call),
    delete_key: (request, call) => state.write('delete', request, call),
    watch_state: (request) => attested.watch(request),
    keep_alive: (request) => keepAlives.renew(request),
    attest_renewals: (request) => keepAlives.attest(request),
    acquire_lock: (request) => state.acquire(request),
    release_lock: (request) => state.release(request),
    explain_lock: (request) => views.lock(request),
    list_locks: (request) => views.locks(request),
    list_leases: (request) => views.leases(request),
    get_state_usage: () => views.usage(),
    submit_state: ({ envelope }) => attested.submit(envelope, 'write'),
    submit_state_reads: ({ envelope }) => attested.submit(envelope, 'read'),
    attest_state: (request) => attested.attest(request),
    read_state: (request) => reads.read(request),
    attest_reads: (request) => reads.attest(request),

    ask_ticket: (request) => tickets.ask(request),
    get_ticket: (request) => tickets.get(request),
    get_arguments: (request) => tickets.arguments(request),
    find_ticket: (request) => tickets.find(request),
    list_tickets: (request) => tickets.list(request),
    get_receipt: (request) => tickets.receipt(request),
    get_policy: (request) => tickets.policy(request),
    list_policies: ({ after }) => tickets.here(({ policies }) => policies.list(after)),
    list_budgets: () => tickets.here(({ budgets }) => ({ budgets: budgets.all(member.now()) })),
    list_halts: () => tickets.here(({ halts }) => ({ halts: halts.all })),

    list_changes: (question) => views.pendingChanges(question),

    list_clients: (question) => clients.list(question),
    get_clients: (question) => clients.get(question),
    get_quotas: (question) => clients.quotas(question),
  };
}
