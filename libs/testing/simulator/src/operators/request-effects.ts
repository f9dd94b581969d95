import { invariant } from '@concordat/protocol';
import type { AdmittedClient, Result, StateChange, StateOperation } from '@concordat/shared-state';
import { FIRST_CODE } from '../applications/board-code';

/** What a state request does when it has operator rights. */
export interface RequestEffect {
  /** The item that the request modifies (Spec §16.5). */
  readonly item: string;
  /** The item's new value, or null if the request removes it. Absent if another workload's checkers follow it. */
  readonly value?: string | null;
  /** Whether the tickets and budgets can make the request fail. */
  readonly dependsOnTickets?: true;
  /** Whether the checker of admitted clients or of applications verifies the request's result. */
  readonly isCheckedElsewhere?: true;
}

/** The prefix of the keys that only operators write in a schedule. */
export const OPERATOR_KEYS = '~agent/';

/** Returns the effect of a request, or undefined if operator rights make no difference to the request. */
export function findEffect(request: StateOperation): RequestEffect | undefined {
  switch (request.op) {
    case 'put':
      return request.key.startsWith(OPERATOR_KEYS) ? { item: `key/${request.key}`, value: request.value } : undefined;
    case 'set_policy':
      return {
        item: `policy/${request.name}`,
        value: String(request.life_ms),
        dependsOnTickets: true,
        ...(request.if_version !== undefined && { isCheckedElsewhere: true }),
      };
    case 'set_budget':
      return { item: `budget/${request.name}`, value: String(request.limit), dependsOnTickets: true };
    case 'halt':
    case 'resume':
      return { item: `halt/${request.scope}/${request.name ?? ''}`, value: request.op === 'halt' ? 'halted' : null };
    case 'revoke_ticket':
    case 'finish':
      return { item: `ticket/${request.ticket}`, dependsOnTickets: true };
    case 'set_share':
      return { item: `share/${request.party}`, isCheckedElsewhere: true };
    case 'set_namespace':
      return { item: `namespace/${request.prefix}`, isCheckedElsewhere: true };
    case 'set_access':
    case 'set_limits':
      return { item: request.op, isCheckedElsewhere: true };
    case 'revoke_client':
    case 'replace_client_key':
      return { item: `client/${request.id}`, isCheckedElsewhere: true };
    case 'free_client':
      return { item: `${request.op}/${request.id}/${request.after ?? ''}`, isCheckedElsewhere: true };
    case 'deploy_app':
      return { item: `app/${request.app}`, value: String(request.code.length), isCheckedElsewhere: true };
    case 'remove_app':
      return { item: `app/${request.app}`, value: null, isCheckedElsewhere: true };
    case 'rollback_app':
      // A schedule only returns to the first code.
      return { item: `app/${request.app}`, value: String(FIRST_CODE.length), isCheckedElsewhere: true };
    case 'pause_app':
    case 'resume_app':
      return { item: `app-pause/${request.app}`, isCheckedElsewhere: true };
    case 'restore_app':
      return { item: `app-data/${request.app}`, isCheckedElsewhere: true };
    default:
      return undefined;
  }
}

/** Returns the client that a result contains, if its key was replaced. A halt of its new key is then its own. */
export function replacedIn(result: Result | undefined): AdmittedClient | undefined {
  const { client } = (result ?? {}) as { readonly client?: AdmittedClient };
  return client?.key_id === undefined ? undefined : client;
}

/** Returns the effect of the request inside a change. */
export function effectOf(request: StateChange['request']): RequestEffect {
  const effect = findEffect(request as StateOperation);
  invariant(effect !== undefined, `the reference model must know the request ${request.op}`);
  return effect;
}
