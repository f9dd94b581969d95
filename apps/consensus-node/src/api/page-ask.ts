import { type ApiEndpoint, OPERATIONS } from '@concordat/api';
import { askMembers } from '@concordat/client';
import { parseResponse } from '@concordat/client/internal';
import { type Bus } from '@concordat/nats';
import { type PageAsk, parsed } from '@concordat/service';
import { createJob } from '../load/member-load';
import { type MemberPort } from '../member/member-port';
import { AttestedApi } from './attested-api';
import { ChangeChecks } from './change-checks';
import { ClientViews } from './client-views';
import { LogHeadsApi } from './log-heads-api';
import { NodeApi } from './node-api';
import { type ReaderId, readLocally } from './scoped-reads';
import { StateApi } from './state-api';
import { StateViews } from './state-views';
import { clusterStatusAnswer } from './status-answers';
import { TicketsApi } from './tickets-api';

/** The routes of the live page are closed to restricted clients. */
const UNFILTERED: ReaderId = undefined;

/**
 * Returns the function through which a member's live page sends requests. The member serves its own operations
 * directly, which works even while the broker is down. Requests to guards go over the bus.
 */
export function askFor(member: MemberPort, bus: Pick<Bus, 'request'>): PageAsk {
  const others = askMembers(bus, member.genesis.swarm, parseResponse);
  const [api, heads] = [new NodeApi(member), new LogHeadsApi(member)];
  const [state, views] = [new StateApi(member), new StateViews(member)];
  const [tickets, attested] = [new TicketsApi(member, state), new AttestedApi(member, api)];
  const clients = new ClientViews(member);
  const checks = new ChangeChecks(member);
  const own: Partial<Record<ApiEndpoint, (question: object) => unknown>> = {
    'cluster.status': () => clusterStatusAnswer(member, UNFILTERED),
    'cluster.log-heads': () => heads.list(),
    history: (question) => api.history(parsed(OPERATIONS.get_history.request, question)),
    consensus: (question) => api.consensus(parsed(OPERATIONS.get_proposal.request, question).proposal_id),
    propose: (question) => api.propose(parsed(OPERATIONS.propose.request, question)),
    why: (question) => api.why(parsed(OPERATIONS.explain_proposal.request, question).proposal_id),
    'state.usage': () => views.usage(UNFILTERED),
    'state.get': (question) => state.entry(parsed(OPERATIONS.get_key.request, question), UNFILTERED),
    'state.list': (question) => state.read('list', parsed(OPERATIONS.list_keys.request, question), UNFILTERED),
    'state.locks': (question) => views.locks(parsed(OPERATIONS.list_locks.request, question), UNFILTERED),
    'state.leases': (question) => views.leases(parsed(OPERATIONS.list_leases.request, question), UNFILTERED),
    'state.changes': (question) =>
      'change' in question
        ? checks.preview(parsed(OPERATIONS.check_change.request, question))
        : views.pendingChanges(parsed(OPERATIONS.list_changes.request, question)),
    'state.client-lookup': (question) => clients.get(parsed(OPERATIONS.get_clients.request, question)),
    'state.clients': (question) => clients.list(parsed(OPERATIONS.list_clients.request, question)),
    'state.quotas': (question) => clients.quotas(parsed(OPERATIONS.get_quotas.request, question), UNFILTERED),
    'state.apps': (question) => state.read('list_apps', parsed(OPERATIONS.list_apps.request, question), UNFILTERED),
    'state.app': (question) => state.read('get_app', parsed(OPERATIONS.get_app.request, question), UNFILTERED),
    'state.submit': (question) =>
      attested.submit(parsed(OPERATIONS.submit_state.request, question).envelope, 'write', UNFILTERED),
    'tickets.get': (question) => tickets.get(parsed(OPERATIONS.get_ticket.request, question), UNFILTERED),
    'tickets.list': (question) =>
      readLocally(member, UNFILTERED, 'list_tickets', parsed(OPERATIONS.list_tickets.request, question)),
    'tickets.equal': (question) =>
      readLocally(member, UNFILTERED, 'equal_tickets', parsed(OPERATIONS.equal_tickets.request, question)),
    'tickets.arguments': (question) =>
      tickets.arguments(parsed(OPERATIONS.get_arguments.request, question), UNFILTERED),
    'tickets.policy': (question) =>
      readLocally(member, UNFILTERED, 'get_policy', parsed(OPERATIONS.get_policy.request, question)),
    'tickets.policies': (question) =>
      readLocally(member, UNFILTERED, 'list_policies', parsed(OPERATIONS.list_policies.request, question)),
    'tickets.budgets': () => readLocally(member, UNFILTERED, 'list_budgets'),
    'tickets.halts': () => readLocally(member, UNFILTERED, 'list_halts'),
  };
  return async (endpoint, question = {}, options = {}) => {
    const answer = options.node === undefined ? own[endpoint] : undefined;
    if (answer === undefined) return others(endpoint, question, options);
    await member.load.thread.enter(createJob('page'));
    return answer(question);
  };
}
