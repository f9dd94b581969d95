import { ApiError, type OperationName } from '@concordat/api';
import { type StatusPort } from '../member/member-port';

/** The operations that diagnosis and `operator snapshot save` need. None of them signs anything. */
const SERVED: ReadonlySet<OperationName | undefined> = new Set([
  'get_health',
  'get_cluster_status',
  'get_certified_state',
  'get_snapshot',
  'list_snapshot_records',
  'list_epochs',
  'list_evidence',
  'get_evidence',
  'list_log_heads',
] as const);

/** These read the decision store. If it is ahead of the state, it may contain the caller's revocation. */
const STORED_DECISIONS: ReadonlySet<OperationName | undefined> = new Set([
  'get_proposal',
  'get_history',
  'list_batch_certificates',
] as const);

/**
 * Throws an ApiError if the member has halted or is migrating, and does not serve the operation meanwhile. The code is
 * NO_QUORUM, because clients then know that the call had no effect, and try another member.
 */
export function checkServed({ halt, migration }: StatusPort, name?: OperationName): void {
  if (halt !== undefined && !SERVED.has(name) && !(STORED_DECISIONS.has(name) && !halt.wasExecuted))
    throw new ApiError(503, 'NO_QUORUM', halt.message);
  if (migration !== undefined && !SERVED.has(name) && !STORED_DECISIONS.has(name) && name !== 'approve_migration')
    throw new ApiError(503, 'NO_QUORUM', migration.message);
}
