import type { AccessHistory } from './access-history';
import type { AppHandler } from './applications/app-handler';
import { runsCode } from './applications/run-observer';
import type { ChangeHandler } from './changes/change-handler';
import type { ClientHandler } from './clients/client-handler';
import type { Keys } from './keys';
import type { LeaseEnding } from './lease-ending';
import { LIMIT_NAMES, type Limits } from './limits';
import type { Locks } from './locks';
import type { Caller } from './namespaces';
import { permissionRefusal } from './operations/permission';
import { type MemberOperation, operationEntry } from './operations/table';
import type { Parts } from './parts';
import { passkeyVoter } from './passkeys/voter';
import type { StateOperation } from './requests';
import { isFailure, type Failure, type Outcomes } from './results';
import type { Scope } from './scopes/scope';
import { scopeRefusal } from './scopes/scope-refusal';
import type { Scopes } from './scopes/scopes';
import type { TicketHandler } from './tickets/ticket-handler';
import { transact } from './transaction';

/** The components that execute requests. */
export interface DispatchParts extends Pick<Parts, 'store' | 'leases' | 'namespaces'> {
  readonly accessHistory: AccessHistory;
  readonly keys: Keys;
  readonly locks: Locks;
  readonly leaseEnding: LeaseEnding;
  readonly scopes: Scopes;
  readonly tickets: TicketHandler;
  readonly clients: ClientHandler;
  readonly applications: AppHandler;
  readonly operatorChanges: ChangeHandler;
}

type Request = Exclude<StateOperation, MemberOperation>;

/** Checks a caller's permission and scope, and passes its request to the component that executes it. */
export class Dispatcher {
  constructor(private readonly parts: DispatchParts) {}

  /** `time` is the log time. */
  run(caller: Caller, request: Request, time: number): object {
    const { store, scopes, tickets, applications, accessHistory } = this.parts;
    const scope = scopes.of(caller);
    const refusal = permissionRefusal(caller, request.op) ?? scopeRefusal(scope, request);
    if (refusal !== undefined) return refusal;
    const before = store.revision;
    const execute = (): object => this.dispatch(caller, request, time, scope);
    // A second run of an application's code would double the work that the limits allow for one call.
    const outcome = runsCode(request)
      ? applications.invocations.observed(request, scope, execute)
      : tickets.withRoom(caller, time, execute);
    if (operationEntry(request.op).changesReadRules === true) scopes.lastRuleChange = store.revision;
    if (store.revision > before) accessHistory.record(caller, request, outcome, time);
    return outcome;
  }

  private dispatch(caller: Caller, request: Request, time: number, scope: Scope): object {
    const { store, keys, locks, leases, leaseEnding, namespaces, operatorChanges, clients, applications, tickets } =
      this.parts;
    switch (request.op) {
      case 'get':
        return { entry: keys.get(request.key) };
      case 'list':
        return keys.list(request, scope);
      case 'put':
      case 'delete': {
        const changed = keys.writeOne(caller, request);
        if (typeof changed !== 'number') return changed;
        return request.op === 'put' ? {} : { deleted: changed };
      }
      case 'delete_prefix':
        return keys.deletePrefix(caller, request.prefix, scope);
      case 'txn':
        return transact({ store, keys, locks }, caller, request);
      case 'grant':
        return leases.grant(caller, request);
      case 'renew':
        return leases.renew(caller, request.leases);
      case 'revoke':
        return leaseEnding.revoke(caller, request.lease);
      case 'acquire':
        return locks.acquire(caller, request);
      case 'lock':
        return locks.lock(caller, request);
      case 'cancel_lock': {
        const lease = locks.cancel(caller, request);
        if (lease !== undefined) leaseEnding.end(lease);
        return { released: lease !== undefined };
      }
      case 'release':
        return locks.release(caller, request.name, request.lease);
      case 'get_lock':
        return { lock: locks.state(request.name) };
      case 'set_limits':
        return this.setLimits(request);
      case 'set_namespace':
        return namespaces.set(request) ?? {};
      case 'tick':
        return {};
      case 'approve_change':
      case 'withdraw_change':
      case 'get_change':
      case 'list_changes':
        return operatorChanges.run(request, time);
      case 'admit_client':
      case 'revoke_client':
      case 'replace_client_key':
      case 'invite_person':
      case 'withdraw_invitations':
      case 'free_client':
      case 'get_clients':
      case 'list_clients':
      case 'get_quotas':
      case 'set_share':
      case 'set_access':
        return clients.run(caller, request, time);
      case 'deploy_app':
      case 'remove_app':
      case 'rollback_app':
      case 'pause_app':
      case 'resume_app':
      case 'restore_app':
      case 'restore_app_page':
      case 'call_app':
      case 'query_app':
      case 'get_app':
      case 'list_apps':
        return applications.run(caller, request, time, scope);
      case 'passkey_vote': {
        const voter = passkeyVoter(clients, request, time);
        return isFailure(voter) ? voter : this.run(voter, { ...request, op: 'vote' }, time);
      }
      default:
        return tickets.run(caller, request, time, scope);
    }
  }

  private setLimits(input: Partial<Limits>): Outcomes['set_limits'] | Failure {
    const { store, clients } = this.parts;
    const limits = { ...store.limits };
    for (const name of LIMIT_NAMES) limits[name] = input[name] ?? limits[name];
    const refusal = clients.parts.shares.fitInto(limits);
    if (refusal !== undefined) return refusal;
    store.limits = limits;
    store.revision++;
    return { limits: store.limits };
  }
}
