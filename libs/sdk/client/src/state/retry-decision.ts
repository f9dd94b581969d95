import { type AtRevision, type Failure, isRead, operationEntry, type StateOperation } from '@concordat/shared-state';
import { RefusedRequest } from '../ask-members';
import { UnreachableError } from '../swarm/errors';
import { isDiskFull } from '../swarm/write-outcome';
import { noTimeLeft } from './next-attempt';
import { stateErrorOf, unknownOutcome } from './state-error';

type Refusal = Failure & AtRevision;

/** An attempt to order a signed request that has not succeeded. */
export interface FailedAttempt {
  readonly operation: StateOperation;
  /**
   * `refusal` is the result that f + 1 members have signed, or null if they have signed that they have none. `doubt` is
   * a failure that no member has signed, so the request may have been executed.
   */
  readonly outcome: { readonly refusal: Refusal | null } | { readonly doubt: unknown };
  /** True if the request had an envelope of its own. */
  readonly wasAlone: boolean;
  /** The time until the call's timeout. */
  readonly leftMs: number;
  /** The time that another attempt of a write needs; see `attemptMinMs`. */
  readonly writeMinMs: number;
}

/** What the client does after a failed attempt. Each retry has a new nonce. */
export type RetryDecision =
  | { readonly step: 'retry' }
  | { readonly step: 'retry-alone' }
  | { readonly step: 'ask-operators'; readonly refusal: Refusal }
  | { readonly step: 'fail'; readonly error: unknown };

const RETRY: RetryDecision = { step: 'retry' };
const fail = (error: unknown): RetryDecision => ({ step: 'fail', error });

/** Returns whether a member with a full disk accepts the request, and the request may be executed twice. */
function mayRepeatAlone({ op }: StateOperation): boolean {
  const { onFullDisk, repeat } = operationEntry(op);
  return onFullDisk !== 'refuse' && repeat !== 'never';
}

/** Decides what follows a failed attempt. It reads no clock, and changes nothing. */
export function decideRetry(attempt: FailedAttempt): RetryDecision {
  const { operation, outcome, wasAlone } = attempt;
  if ('refusal' in outcome)
    return outcome.refusal === null
      ? withoutResult(attempt, new UnreachableError('members have no result for the request'), true)
      : afterRefusal(attempt, outcome.refusal);
  const { doubt } = outcome;
  // A member with a full disk rejects a whole envelope if it contains one new write.
  if (isDiskFull(doubt) && !wasAlone && mayRepeatAlone(operation)) return { step: 'retry-alone' };
  return withoutResult(attempt, doubt, doubt instanceof RefusedRequest && doubt.code === 'NONCE_USED');
}

function afterRefusal({ operation, leftMs, writeMinMs }: FailedAttempt, refusal: Refusal): RetryDecision {
  if (refusal.error === 'THRESHOLD_REQUIRED') return { step: 'ask-operators', refusal };
  if (refusal.error !== 'ENVELOPE_FULL') return fail(stateErrorOf(refusal));
  return leftMs <= (isRead(operation) ? 0 : writeMinMs) ? fail(noTimeLeft()) : RETRY;
}

/** `isForgotten` is true if the members no longer have the result, so that only a new request can get one. */
function withoutResult({ operation, leftMs }: FailedAttempt, cause: unknown, isForgotten: boolean): RetryDecision {
  // Retry a write only if f + 1 members have signed that it was not executed. The retry has a new nonce, so the
  // write could otherwise be executed twice.
  if (!isRead(operation)) return fail(unknownOutcome(cause));
  return !isForgotten || leftMs <= 0 ? fail(cause) : RETRY;
}
