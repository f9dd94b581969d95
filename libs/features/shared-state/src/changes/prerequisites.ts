import type { Failure } from '../results';
import { requestOf } from './subject';
import type { OperatorChange } from './types';

/**
 * Returns true if a pending change may remove the cause of another change's failure (Spec §16.4). An operator can then
 * approve both in one sitting, such as a budget and the policy that uses it.
 */
export function mayResolve(pending: OperatorChange, { error, reason, params = {} }: Failure): boolean {
  if (pending.kind !== 'state') {
    const steps = pending.kind === 'together' ? pending.changes : [pending];
    return reason === 'not_party' && steps.some((step) => step.kind === 'join' && step.node_id === params['party']);
  }
  const request = requestOf(pending);
  switch (reason ?? '') {
    case 'no_such_budget':
      return request.op === 'set_budget' && request.name === params['budget'];
    case 'limit_below_usage':
      return request.op === 'restart_budget' && request.name === params['budget'];
    case 'kind_has_policy':
    case 'key_in_policy':
      return request.op === 'set_policy' && request.name === params['policy'];
    case 'client_not_revoked':
    case 'name_taken':
      return request.op === 'revoke_client';
    case 'app_keys_exist':
      return request.op === 'delete' || request.op === 'delete_prefix';
    case 'restore_exceeds_quota':
      return request.op === 'deploy_app' && request.app === params['app'];
    case 'shares_exceed_limit':
      return request.op === 'set_limits' || request.op === 'set_share';
    default:
      return error === 'STATE_FULL' && request.op === 'set_limits';
  }
}
