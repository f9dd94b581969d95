import type { ApiVerb } from '@concordat/api';
import { httpCall, routeOf, SIGNATURE_HEADER } from '@concordat/api/routes';
import { approvalsText, type Approval, type Operation } from '@concordat/consensus';

/** The call that hands in each kind of change. */
export const CHANGE_CALLS = {
  join: 'add_member',
  leave: 'remove_member',
  rotate: 'rotate_member_key',
  isolate: 'isolate_member',
  release: 'release_member',
  upgrade: 'upgrade_member',
  reputation: 'update_reputation',
} as const;

/** A change of the member table as members take it. */
export interface ChangeRequest {
  /** For POST. */
  readonly path: string;
  /** For NATS. */
  readonly verb: ApiVerb;
  /** The operation without its kind, which path and verb say. */
  readonly body: Readonly<Record<string, unknown>>;
  readonly headers: Readonly<Record<string, string>>;
}

/** How an operation and its approvals are handed to a member. */
export function changeRequest(operation: Operation, approvals: readonly Approval[]): ChangeRequest {
  const route = routeOf(CHANGE_CALLS[operation.kind]);
  return {
    path: httpCall(route, {}).path,
    verb: route.verb as ApiVerb,
    body: Object.fromEntries(Object.entries(operation).filter(([field]) => field !== 'kind')),
    headers: { [SIGNATURE_HEADER]: approvalsText(approvals) },
  };
}
