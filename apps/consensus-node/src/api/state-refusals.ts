import { ApiError } from '@concordat/api';
import {
  type AtRevision,
  type Failure,
  FAILURES,
  simpleCopy,
  validateRequest,
  failureMessage,
  type StateView,
} from '@concordat/shared-state';
import { invalidFields } from '@concordat/service';

function rejectSurrogates(field: string, value: unknown): unknown {
  if (typeof value === 'string' && !value.isWellFormed())
    throw invalidFields([{ field, message: 'contains an unpaired surrogate' }]);
  return value;
}

function copyAsJson(request: object): object {
  const text = JSON.stringify(request);
  // A replacer is slow. JSON.stringify escapes every unpaired surrogate, so most requests need none.
  if (text.includes('\\ud')) JSON.stringify(request, rejectSurrogates);
  return JSON.parse(text) as object;
}

/**
 * Validates a request as the members would, and returns it as plain JSON without undefined fields. Throws an ApiError
 * that names the invalid field.
 */
export function checkedRequest(request: object): object {
  const json = simpleCopy(request) ?? copyAsJson(request);
  const failure = validateRequest(json);
  if (failure === undefined) return json;
  const field = String(failure.params?.['field']);
  throw invalidFields([{ field, message: failureMessage(failure).slice(`${field}: `.length) }]);
}

/** Converts the result of a failed request, which changed nothing, to an ApiError. */
export function failed(failure: Failure & AtRevision): ApiError {
  const details = Object.fromEntries(
    Object.entries(failure).filter(([name]) => name !== 'error' && name !== 'message'),
  );
  return new ApiError(FAILURES[failure.error], failure.error, failureMessage(failure), details);
}

/** Returns a 503 error for data that this member does not have yet, or no longer has. */
export const behind = (what: string): ApiError => new ApiError(503, 'BEHIND', `${what}: try another member`);

/**
 * Returns a 400 error for a requested revision that the swarm has not reached. `current` is the swarm's latest
 * revision, as returned by a linearizable read.
 */
export const futureRevision = (wanted: number, current: number): ApiError =>
  new ApiError(
    400,
    'FUTURE_REVISION',
    `the swarm has not reached revision ${wanted}, it is at revision ${current}: check that the revision comes from this swarm`,
    { wanted, revision: current },
  );

/**
 * Returns a 503 error for a request with an unknown outcome. The request may have been executed, or may be executed
 * later.
 */
export const notExecuted = (proposalId: string, hasIdempotencyKey = false): ApiError =>
  new ApiError(
    503,
    'NOT_EXECUTED',
    `the request was submitted as ${proposalId}, but this member has no result for it: ${hasIdempotencyKey ? 'it is safe to repeat it with the same idempotency key' : 'check its outcome before you retry'}`,
    {
      proposal_id: proposalId,
    },
  );

/** Returns a 410 error for a watch whose starting revision was compacted. */
export const compactedError = (after: number, { usage: { compacted } }: StateView): ApiError =>
  new ApiError(
    410,
    'COMPACTED',
    `changes up to revision ${compacted} were compacted, so a watch cannot start after ${after}: list again, and watch from the list's revision`,
    {
      after,
      compacted,
    },
  );

/** Returns a 503 error for a result that fewer than f + 1 members have signed. */
export const notAttested = (): ApiError =>
  new ApiError(503, 'NOT_ATTESTED', 'too few members signed the result: retry the request');

/** Returns a 503 error for a request to sign at a node that has no key in the current epoch. */
export const notAMember = (): ApiError =>
  new ApiError(503, 'NOT_A_MEMBER', 'this node is not currently a member of the swarm');
