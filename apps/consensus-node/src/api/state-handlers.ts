import { type OPERATIONS, type OperationName } from '@concordat/api';
import { type Handlers } from '@concordat/service';
import { type GuardsPort, type OrderingPort, type PeersPort } from '../member/member-port';
import { appHandlers } from './apps-api';
import { AttestedApi } from './attested-api';
import { ChangeChecks } from './change-checks';
import { ClientViews } from './client-views';
import { KeepAliveApi } from './keep-alive-api';
import { type NodeApi } from './node-api';
import { orderingHandlers } from './order-state';
import { ReadsApi } from './reads-api';
import { checkQueryCaller, readerOf, readLocally } from './scoped-reads';
import { StateApi } from './state-api';
import { StateViews } from './state-views';
import { TicketsApi } from './tickets-api';

/** The names of the operations on keys, leases, locks, tickets and applications. */
export type StateCallName = {
  [N in OperationName]: (typeof OPERATIONS)[N] extends { readonly verb: `${'state' | 'tickets'}.${string}` }
    ? N
    : never;
}[OperationName];

/** Returns the handlers of the shared-state operations. */
export function stateHandlers(
  member: OrderingPort & PeersPort & GuardsPort,
  proposals: Pick<NodeApi, 'submit'>,
): Handlers<StateCallName> {
  const [state, views, attested] = [new StateApi(member), new StateViews(member), new AttestedApi(member, proposals)];
  const reads = new ReadsApi(member);
  const keepAlives = new KeepAliveApi(member);
  const tickets = new TicketsApi(member, state);
  const checks = new ChangeChecks(member);
  const clients = new ClientViews(member);
  return {
    ...orderingHandlers(member),
    ...appHandlers(member, state),
    get_key: (request, call) => state.get(request, call),
    list_keys: (request, call) => state.read('list', request, readerOf(call)),
    put_key: (request, call) => state.write('put', request, call),
    delete_key: (request, call) => state.write('delete', request, call),
    watch_state: (request, call) => attested.watch(request, readerOf(call)),
    keep_alive: (request) => keepAlives.renew(request),
    attest_renewals: (request) => keepAlives.attest(request),
    acquire_lock: (request) => state.acquire(request),
    release_lock: (request) => state.release(request),
    explain_lock: (request, call) => views.lock(request, readerOf(call)),
    list_locks: (request, call) => views.locks(request, readerOf(call)),
    list_leases: (request, call) => views.leases(request, readerOf(call)),
    get_state_usage: (_, call) => views.usage(readerOf(call)),
    submit_state: ({ envelope }, call) => attested.submit(envelope, 'write', readerOf(call)),
    submit_state_reads: ({ envelope }, call) => attested.submit(envelope, 'read', readerOf(call)),
    attest_state: (request) => attested.attest(request),
    attest_results: (request) => attested.attestResults(request),
    read_state: (request, call) => {
      checkQueryCaller(request, call);
      return reads.read(request, readerOf(call));
    },
    attest_reads: (request) => reads.attest(request),

    ask_ticket: (request) => tickets.ask(request),
    get_ticket: (request, call) => tickets.get(request, readerOf(call)),
    get_arguments: (request, call) => tickets.arguments(request, readerOf(call)),
    find_ticket: (request, call) => readLocally(member, readerOf(call), 'find_ticket', request),
    equal_tickets: (request, call) => readLocally(member, readerOf(call), 'equal_tickets', request),
    list_tickets: (request, call) => readLocally(member, readerOf(call), 'list_tickets', request),
    get_receipt: (request, call) => tickets.receipt(request, readerOf(call)),
    get_policy: (request, call) => readLocally(member, readerOf(call), 'get_policy', request),
    list_policies: (request, call) => tickets.policies(request, readerOf(call)),
    list_budgets: (_, call) => readLocally(member, readerOf(call), 'list_budgets'),
    list_halts: (_, call) => readLocally(member, readerOf(call), 'list_halts'),

    list_changes: (question) => views.pendingChanges(question),
    check_change: (question) => checks.preview(question),

    list_clients: (question) => clients.list(question),
    get_clients: (question) => clients.get(question),
    get_quotas: (question, call) => clients.quotas(question, readerOf(call)),
  };
}
