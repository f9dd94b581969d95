import type { Route } from '@concordat/api/routes';
import { RefusedRequest } from '../ask-members';
import { NoRespondersError, NotSentError, UnknownOutcomeError } from './errors';

/**
 * The idempotent writes, which take effect only once even if they are sent repeatedly. All other idempotent operations
 * are reads.
 */
const IDEMPOTENT_WRITES: ReadonlySet<string | undefined> = new Set([
  'submit',
  'state.submit',
  'state.renew',
  'state.acquire',
  'tickets.ask',
  'tickets.revoke',
  'ballot.cast',
]);
/** Error codes that mean that this member did not accept the request, but another member might. */
const NOT_ACCEPTED: ReadonlySet<string> = new Set([
  'NO_QUORUM',
  'NOT_A_MEMBER',
  'LEAVING',
  'OVERLOADED',
  'DISK_FULL',
  'ACCESS_PENDING',
]);

/** Error codes with a status of 500 or more that another member would return too. */
const SAME_EVERYWHERE: ReadonlySet<string> = new Set(['STATE_FULL', 'NO_ORCHESTRATOR']);

/** Returns whether the operation changes the swarm's state. */
export const isWrite = ({ http, idempotent, verb }: Route): boolean =>
  http?.startsWith('POST ') === true && (idempotent !== true || IDEMPOTENT_WRITES.has(verb));

/**
 * Returns whether a member reports that it did not execute the request. An error without a code returns false, because
 * it comes from a proxy and not from a member.
 */
export const isRefusal = (thrown: unknown): thrown is RefusedRequest =>
  thrown instanceof RefusedRequest &&
  thrown.code !== '' &&
  ((thrown.status >= 400 && thrown.status < 500) || SAME_EVERYWHERE.has(thrown.code) || NOT_ACCEPTED.has(thrown.code));

/** Returns whether the request was certainly not accepted, so that even a non-idempotent write may be resent. */
export const wasNotTaken = (thrown: unknown): boolean =>
  thrown instanceof NotSentError ||
  thrown instanceof NoRespondersError ||
  (thrown instanceof RefusedRequest && NOT_ACCEPTED.has(thrown.code));

/** Returns whether the failure, or its cause, is a member's rejection for lack of disk space. */
export const isDiskFull = (thrown: unknown): boolean =>
  thrown instanceof RefusedRequest ? thrown.code === 'DISK_FULL' : thrown instanceof Error && isDiskFull(thrown.cause);

/** Returns whether a write that failed with this error may still have been executed. */
export const isInDoubt = (thrown: unknown): boolean => !wasNotTaken(thrown) && !isRefusal(thrown);

/** Wraps a write's failure in an UnknownOutcomeError if the write may have been executed. */
export const asWriteFailure = <T>(thrown: T): T | UnknownOutcomeError =>
  isInDoubt(thrown) ? new UnknownOutcomeError([thrown]) : thrown;
