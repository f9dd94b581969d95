import type { DispatchParts } from '../dispatcher';
import { isFailure, type Failure } from '../results';
import { UNRESTRICTED } from '../scopes/scope';
import { checkTransaction } from '../transaction';
import { THE_OPERATORS } from './lone-operators';
import type { OperatorRequest } from './subject';

type Parts = Omit<DispatchParts, 'scopes' | 'accessHistory'>;

function check(parts: Parts, request: OperatorRequest, time: number): object | undefined {
  const { store, keys, leases, namespaces, tickets, clients, applications } = parts;
  switch (request.op) {
    case 'put':
    case 'delete':
      return keys.checkOne(THE_OPERATORS, request);
    case 'delete_prefix':
      return keys.checkPrefix(THE_OPERATORS, request.prefix, UNRESTRICTED);
    case 'txn':
      return checkTransaction(parts, THE_OPERATORS, request);
    case 'revoke':
      return leases.all.get(request.lease) ?? leases.own(THE_OPERATORS, request.lease);
    case 'set_limits':
      return clients.parts.shares.checkLimits({ ...store.limits, ...request });
    case 'set_share':
      return clients.parts.shares.check(request);
    case 'set_namespace':
      return namespaces.lackOfRoom(request);
    case 'set_policy':
      return tickets.policies.checkSet(tickets.termsOf(request));
    case 'set_budget':
      return tickets.budgets.checkSet(request.name, request.limit, request.window_ms, time);
    case 'restart_budget':
      return tickets.budgets.checkRestart(request.name, time);
    case 'halt':
      return tickets.halts.checkSet(request);
    case 'revoke_ticket':
    case 'finish':
      return tickets.checkEnd(THE_OPERATORS, request, time);
    case 'revoke_client':
    case 'free_client':
    case 'replace_client_key':
      return clients.check(THE_OPERATORS, request);
    case 'deploy_app':
      return applications.deployments.check(request);
    case 'rollback_app':
    case 'pause_app':
    case 'resume_app':
    case 'restore_app':
      return applications.checkRepair(request);
    case 'remove_app':
      return applications.run(THE_OPERATORS, { op: 'get_app', app: request.app }, time, UNRESTRICTED);
    // `ChangeEffects` checks a resume in every protocol, and `set_access` cannot fail.
    case 'resume':
    case 'set_access':
      return undefined;
  }
}

/** Returns the failure that an approved request would have now, from the checks of its execution. Changes nothing. */
export function dryRun(parts: Parts, request: OperatorRequest, time: number): Failure | undefined {
  const outcome = check(parts, request, time);
  if (outcome === undefined || !isFailure(outcome)) return undefined;
  return parts.tickets.canMakeRoom(THE_OPERATORS, outcome) ? undefined : outcome;
}
