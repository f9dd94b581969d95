import type { NameWith } from '../operations/table';
import type { StateOperation } from '../requests';

/** Returns the id of the client that has or had the key with this id, or else that id itself. */
type IdOf = (keyId: string) => string;

/** Returns the fields of a request that name clients, with `idOf` applied to each name. */
function clientFields(request: StateOperation, idOf: IdOf): object | undefined {
  const all = <Other>(ids: readonly string[] | Other): readonly string[] | Other =>
    Array.isArray(ids) ? [...new Set((ids as readonly string[]).map(idOf))] : ids;
  switch (request.op) {
    case 'set_policy':
      return {
        requesters: all(request.requesters),
        executors: all(request.executors),
        approvers: request.approvers?.map((each) => ({
          ...each,
          id: idOf(each.id),
          ...(each.keys && { keys: all(each.keys) }),
        })),
      };
    case 'set_namespace':
      return { writers: all(request.writers), readers: all(request.readers) };
    case 'deploy_app':
      return { callers: all(request.callers), readers: all(request.readers) };
    case 'halt':
    case 'resume':
      return request.scope === 'agent' ? { name: request.name && idOf(request.name) } : undefined;
    case 'revoke_client':
    case 'free_client':
    case 'replace_client_key':
      return { id: idOf(request.id) };
    case 'get_quotas':
      return { client: request.client && idOf(request.client) };
    case 'list_tickets':
      return { party: request.party && idOf(request.party), voter: request.voter && idOf(request.voter) };
    case 'set_limits':
    case 'set_budget':
    case 'restart_budget':
    case 'set_share':
    case 'set_access':
    case 'remove_app':
    case 'rollback_app':
    case 'pause_app':
    case 'resume_app':
    case 'restore_app':
      return undefined;
    default:
      // Operators' requests grant and remove rights, so each needs a case above.
      request.op satisfies NameWith<{ permission: 'anybody' | 'party' | 'member' }>;
      return undefined;
  }
}

/**
 * Replaces the ids of clients' later keys with the ids of their clients (Spec §17.10). A halt or a policy that names a
 * new key would otherwise have no effect.
 */
export function withClientIds<Request extends StateOperation>(request: Request, idOf: IdOf): Request {
  const fields = clientFields(request, idOf);
  return fields === undefined ? request : { ...request, ...fields };
}
