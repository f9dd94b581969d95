import type { ApiEndpoint } from '@concordat/api';
import { httpCall, routeOf, SIGNATURE_HEADER } from '@concordat/api/routes';
import { approvalsText, type Approval, type Operation } from '@concordat/protocol';
import { checkSurplus } from '../options/check-options';

/** The name of the API operation for each kind of membership change. */
export const CHANGE_CALLS = {
  join: 'add_member',
  leave: 'remove_member',
  rotate: 'rotate_member_key',
  isolate: 'isolate_member',
  release: 'release_member',
  upgrade: 'upgrade_member',
  reputation: 'update_reputation',
} as const;

/** A membership change, ready to send to a member over HTTP or NATS. */
export interface ChangeRequest {
  /** The path for an HTTP POST. */
  readonly path: string;
  /** The NATS endpoint. */
  readonly verb: ApiEndpoint;
  /** The request body: all fields of the operation except `kind`, which the path or endpoint already implies. */
  readonly body: Readonly<Record<string, unknown>>;
  readonly headers: Readonly<Record<string, string>>;
}

/** Builds the request that submits a membership change with its approvals. */
export function changeRequest(operation: Operation, approvals: readonly Approval[], ...surplus: []): ChangeRequest {
  checkSurplus('changeRequest', surplus);
  const route = routeOf(CHANGE_CALLS[operation.kind]);
  return {
    path: httpCall(route, {}).path,
    verb: route.verb as ApiEndpoint,
    body: Object.fromEntries(Object.entries(operation).filter(([field]) => field !== 'kind')),
    headers: { [SIGNATURE_HEADER]: approvalsText(approvals) },
  };
}
