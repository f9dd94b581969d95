import { ApiError } from '@concordat/api';
import { type Rejection, type RejectionCode } from '@concordat/protocol';
import { HostStoppedError } from '@concordat/replica-host';
import { invalidFields } from '@concordat/service';
import { type Gap } from '@concordat/storage';

/** Returns a 400 error for a malformed membership change. `reason` begins with the path of the invalid field. */
export function malformedOperation(reason: string): ApiError {
  const at = reason.indexOf(': ');
  return invalidFields([{ field: reason.slice(0, at).replace(/^operation\./, ''), message: reason.slice(at + 2) }]);
}

/** Returns a 400 error for a feature that this swarm or this kind of request does not support. */
export const notSupported = (field: string, message: string): ApiError =>
  new ApiError(400, 'NOT_SUPPORTED', `${field} ${message}`, [{ field, message }]);

/**
 * Returns a 404 error for an unknown proposal. `gaps` lists the ranges of decisions that this member does not have. The
 * proposal may be in one of those ranges, or below `firstSequence`.
 */
export const unknownProposal = (
  id: string,
  { gaps, firstSequence }: { readonly gaps: readonly Gap[]; readonly firstSequence: number },
): ApiError => {
  const pruned =
    firstSequence > 1
      ? `; it may be among the decisions before sequence ${firstSequence}, which this member has pruned`
      : '';
  const lacking = gaps
    .filter(({ through }) => through >= firstSequence)
    .map(({ from, through }) => (from === through ? String(from) : `${from} to ${through}`));
  const doubt =
    lacking.length === 0
      ? ''
      : `; this member is missing the decisions at sequences ${lacking.join(', ')}, so try another member too`;
  const details = [{ field: 'proposal_id', message: 'is unknown to this member' }];
  return new ApiError(404, 'UNKNOWN_PROPOSAL', `this member does not know proposal ${id}${pruned}${doubt}`, details);
};

/** Returns a 404 error for a proposal whose decision this member has pruned. */
export const prunedProposal = (id: string, sequence: number): ApiError => {
  const message = `proposal ${id} was ordered at sequence ${sequence}, but this member has pruned its outcome: try another member`;
  return new ApiError(404, 'PRUNED', message, [{ field: 'proposal_id', message: 'was pruned at this member' }]);
};

/** Returns a 503 error for a member that cannot exchange messages with a quorum. Both arguments are vote weights. */
export const noQuorum = (reachable: number, needed: number): ApiError =>
  new ApiError(503, 'NO_QUORUM', 'this member cannot currently reach a quorum: retry, or try another member', {
    heard: reachable,
    quorum: needed,
  });

/** Returns a 429 error for a full queue. */
export const poolFull = (reason: string): ApiError => new ApiError(429, 'POOL_FULL', reason);

const REFUSALS: Partial<Record<RejectionCode, readonly [status: number, code: string, field?: string]>> = {
  pool_full: [429, 'POOL_FULL'],
  disk_full: [507, 'DISK_FULL'],
  rate_limited: [429, 'RATE_LIMITED'],
  oversized: [413, 'PAYLOAD_TOO_LARGE', 'value'],
  malformed: [400, 'MALFORMED_ENVELOPE', 'envelope'],
  inauthentic_request: [400, 'INAUTHENTIC_REQUEST', 'envelope'],
  deadline_out_of_bounds: [400, 'INVALID_FIELD', 'timeout_ms'],
  nonce_used: [409, 'NONCE_USED', 'nonce'],
  not_a_member: [503, 'NOT_A_MEMBER'],
};

/** Converts a rejection by the gateway or the replica to an ApiError. */
export function refusalOf({ code, reason }: Rejection): ApiError {
  const [status, name, field] = REFUSALS[code] ?? [400, code.toUpperCase()];
  const details = field === undefined ? undefined : [{ field, message: reason }];
  return new ApiError(status, name, reason, details);
}

/** Returns a 503 error for a request that was interrupted because the member stopped. */
export const stopping = (): ApiError => new ApiError(503, 'STOPPING', 'this member is stopping');

/** Returns a 503 error for a request that was not accepted because the member is about to stop. */
export const leaving = (): ApiError =>
  new ApiError(503, 'LEAVING', 'this member is about to stop and accepts no more requests: try another member');

/** Converts a HostStoppedError to a 503 error. Returns any other value unchanged. */
export const translated = (thrown: unknown): unknown => (thrown instanceof HostStoppedError ? stopping() : thrown);

/** Returns a 403 error for a request that lacks the signature of an authorized party. */
export const unauthorised = (message: string): ApiError => new ApiError(403, 'UNAUTHORISED', message);
