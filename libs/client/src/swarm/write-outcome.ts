import type { Route } from '@concordat/api/routes';
import { RefusedRequest } from '../ask-members';
import { NoRespondersError, NotSentError, UnknownOutcomeError } from './errors';

/** Writes that are executed once however often they are sent. All other idempotent calls only read. */
const IDEMPOTENT_WRITES: ReadonlySet<string | undefined> = new Set([
  'submit',
  'state.submit',
  'state.renew',
  'state.acquire',
  'tickets.ask',
  'tickets.revoke',
  'ballot.cast',
]);
/** Errors of a member that has not taken the request, where another member may take it. */
const NOT_TAKEN: ReadonlySet<string> = new Set(['NO_QUORUM', 'NOT_A_MEMBER', 'LEAVING', 'OVERLOADED']);

/** Whether the operation changes something in the swarm. */
export const isWrite = ({ http, idempotent, verb }: Route): boolean =>
  http?.startsWith('POST ') === true && (idempotent !== true || IDEMPOTENT_WRITES.has(verb));

/** Whether a member says that it has not executed the request. An error without a code is a proxy's, which cannot know. */
export const isRefusal = (thrown: unknown): thrown is RefusedRequest =>
  thrown instanceof RefusedRequest &&
  thrown.code !== '' &&
  ((thrown.status >= 400 && thrown.status < 500) || thrown.code === 'STATE_FULL' || NOT_TAKEN.has(thrown.code));

/** Whether even a write that must not be sent twice may go to another member. */
export const wasNotTaken = (thrown: unknown): boolean =>
  thrown instanceof NotSentError ||
  thrown instanceof NoRespondersError ||
  (thrown instanceof RefusedRequest && NOT_TAKEN.has(thrown.code));

/** Whether the member may have executed the write that failed so. */
export const isInDoubt = (thrown: unknown): boolean => !wasNotTaken(thrown) && !isRefusal(thrown);

/** What the caller of a write is told of a single failure. */
export const asWriteFailure = <T>(thrown: T): T | UnknownOutcomeError =>
  isInDoubt(thrown) ? new UnknownOutcomeError([thrown]) : thrown;
