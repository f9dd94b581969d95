import type { StateOperation } from '../requests';
import type { OperatorChange, StateChange } from './types';

/** A state request that a change can contain. */
export type OperatorRequest = Extract<StateOperation, { op: StateChange['request']['op'] }>;

/** Returns the request of a validated change. */
export const requestOf = ({ request }: StateChange): OperatorRequest => request as OperatorRequest;

function subjectOfRequest(request: OperatorRequest): string | undefined {
  switch (request.op) {
    case 'put':
    case 'delete':
      return `key/${request.key}`;
    case 'set_limits':
      return 'limits';
    case 'set_namespace':
      return `namespace/${request.prefix}`;
    case 'set_policy':
      return `policy/${request.name}`;
    case 'set_budget':
      return `budget/${request.name}`;
    case 'halt':
    case 'resume':
      return `halt/${request.scope}/${request.name ?? ''}`;
    case 'revoke_ticket':
    case 'finish':
      return `ticket/${request.ticket}`;
    default:
      return undefined;
  }
}

function subjectOf(id: string, change: Exclude<OperatorChange, { kind: 'together' }>): string {
  switch (change.kind) {
    case 'state':
      return subjectOfRequest(requestOf(change)) ?? id;
    case 'override':
      return change.command['kind'] === 'level' ? 'protection-level' : id;
    case 'operators':
      return change.threshold === undefined ? id : 'threshold';
    case 'appoint':
    case 'dismiss':
      return `guard/${change.node_id}`;
    case 'join':
    case 'leave':
    case 'rotate':
      return `member/${change.node_id}`;
    case 'isolate':
    case 'release':
      return `isolation/${change.node_id}`;
    default:
      return `${change.kind}/${change.node_id}`;
  }
}

/**
 * Returns the subjects of a change: the items that it modifies (Spec §16.5). Applying a change cancels all earlier approvals
 * that share a subject with it. Otherwise one operator could use forgotten approvals to undo a later decision.
 */
export const subjectsOf = (id: string, change: OperatorChange): string[] =>
  (change.kind === 'together' ? change.changes : [change]).map((step) => subjectOf(id, step));
