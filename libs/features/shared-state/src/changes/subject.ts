import type { StateOperation } from '../requests';
import type { OperatorChange, StateChange } from './types';

/** A state request that a change can contain. */
export type OperatorRequest = Extract<StateOperation, { op: StateChange['request']['op'] }>;

/** Returns the request of a validated change. */
export const requestOf = ({ request }: StateChange): OperatorRequest => request as OperatorRequest;

/** The subject of a change that lowers the threshold. It cancels the earlier approvals of all changes. */
export const EVERYTHING = '*';

export const clientSubject = (id: string): string => `client/${id}`;
export const pauseSubject = (app: string): string => `app-pause/${app}`;
export const dataSubject = (app: string): string => `app-data/${app}`;

function subjectOfRequest(id: string, request: OperatorRequest): string | string[] {
  switch (request.op) {
    case 'put':
    case 'delete':
      return `key/${request.key}`;
    case 'txn': {
      const writes = [...(request.then ?? []), ...(request.else ?? [])].filter(({ op }) => op !== 'get');
      return [id, ...writes.map(({ key }) => `key/${key}`)];
    }
    case 'set_limits':
      return 'limits';
    case 'set_share':
      return `share/${request.party}`;
    case 'set_access':
      return 'access';
    case 'replace_client_key':
      return clientSubject(request.id);
    case 'deploy_app':
    case 'rollback_app':
    case 'remove_app':
      return `app/${request.app}`;
    case 'pause_app':
    case 'resume_app':
      return pauseSubject(request.app);
    case 'restore_app':
      return dataSubject(request.app);
    case 'set_namespace':
      return `namespace/${request.prefix}`;
    case 'set_policy':
      return `policy/${request.name}`;
    case 'set_budget':
    case 'restart_budget':
      return `budget/${request.name}`;
    case 'halt':
    case 'resume':
      return `halt/${request.scope}/${request.name ?? ''}`;
    case 'revoke_ticket':
    case 'finish':
      return `ticket/${request.ticket}`;
    case 'delete_prefix':
    case 'revoke':
    case 'revoke_client':
    case 'free_client':
      return id;
  }
}

function subjectOf(id: string, change: Exclude<OperatorChange, { kind: 'together' }>): string | string[] {
  switch (change.kind) {
    case 'state':
      return subjectOfRequest(id, requestOf(change));
    case 'override':
      return change.command['kind'] === 'level' ? 'protection-level' : id;
    case 'operators':
      return [
        change.threshold === undefined ? id : 'threshold',
        ...(change.add ?? []).map(({ name }) => `operator/${name}`),
      ];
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
    case 'reputation':
    case 'upgrade':
      return `${change.kind}/${change.node_id}`;
  }
}

/**
 * Returns the subjects of a change: the items that it modifies (Spec §16.5). Applying a change cancels all earlier approvals
 * that share a subject with it. Otherwise one operator could use forgotten approvals to undo a later decision.
 */
export const subjectsOf = (id: string, change: OperatorChange): string[] =>
  (change.kind === 'together' ? change.changes : [change]).flatMap((step) => subjectOf(id, step));
