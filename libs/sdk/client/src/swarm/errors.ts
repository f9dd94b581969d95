import { errorMessage } from '@concordat/protocol';
import { RefusedRequest } from '../refused-request';

/**
 * The base class of the client's errors. A member's error response is a `RefusedRequest`, which does not extend this
 * class.
 */
export class SwarmError extends Error {
  override readonly name: string = 'SwarmError';
}

/** No member responded in time. A write may still have been executed, unless the error is a {@link NotSentError}. */
export class UnreachableError extends SwarmError {
  override readonly name: string = 'UnreachableError';
}

/** No member received the request, because the name lookup or the connection failed. It is safe to retry. */
export class NotSentError extends UnreachableError {}

/** The TLS certificate at every address was rejected. Retrying does not help. */
export class UntrustedError extends NotSentError {}

/**
 * The broker reports that no member is subscribed. A member could forge this report, so it does not prove that the
 * request was not received.
 */
export class NoRespondersError extends UnreachableError {}

const REASONS_MAX = 4;
const REASON_LENGTH_MAX = 500;

function reasonOf(failure: unknown): string {
  const text = errorMessage(failure);
  const code = failure instanceof RefusedRequest && failure.code !== '' ? `${failure.code}: ` : '';
  return `${code}${text}`.slice(0, REASON_LENGTH_MAX);
}

/** Formats the last few distinct reasons of these failures for an error message. */
export const reasonsOf = (failures: readonly unknown[]): string =>
  [...new Set(failures.map(reasonOf))].slice(-REASONS_MAX).join('; ');

/** A write reached a member, and may have been executed. Check its effect before you retry. */
export class UnknownOutcomeError extends UnreachableError {
  override readonly name = 'UnknownOutcomeError';
  readonly code = 'UNKNOWN_OUTCOME';
  /** The failures of the individual attempts, oldest first. The last one is also the `cause`. */
  readonly failures: readonly unknown[];

  constructor(failures: readonly unknown[]) {
    const flat = failures.flatMap((each) => (each instanceof UnknownOutcomeError ? each.failures : [each]));
    super(`the request may have been executed: check before you retry (${reasonsOf(flat)})`, {
      cause: flat.at(-1),
    });
    this.failures = flat;
  }
}

/**
 * Returns the error for a call that has timed out. Its last attempt had little time, so an earlier attempt often shows
 * the cause. The class of the error stays that of the last attempt, which decides whether the outcome is known.
 */
export function withEarlierCause(last: unknown, earlier: unknown): unknown {
  if (earlier === undefined || !(last instanceof UnreachableError) || last.message === errorMessage(earlier))
    return last;
  if (last instanceof UnknownOutcomeError) return new UnknownOutcomeError([earlier, last]);
  const SameError = last.constructor as typeof UnreachableError;
  return new SameError(`${reasonOf(earlier)}; then ${last.message}`, { cause: last.cause });
}

/** A member reports that the proposal is not decided: it is still pending, has expired, or was rejected. */
export class NotDecidedError extends SwarmError {
  override readonly name = 'NotDecidedError';
  /**
   * `UNKNOWN_OUTCOME` if the proposal may still be decided: either it is pending, or too few members agree that it has
   * expired or was rejected. Otherwise `NOT_DECIDED`.
   */
  readonly code: 'NOT_DECIDED' | 'UNKNOWN_OUTCOME';

  constructor(
    readonly proposalId: string,
    /** The reported status. An `active` proposal may still be decided until its deadline. */
    readonly status: 'active' | 'expired' | 'rejected' | 'partial',
    isConfirmed = true,
  ) {
    super(
      `proposal ${proposalId} is ${status}${isConfirmed ? '' : ', but too few members confirm this status, so it may still be decided'}`,
    );
    this.code = isConfirmed && status !== 'active' ? 'NOT_DECIDED' : 'UNKNOWN_OUTCOME';
  }
}

/**
 * A response failed verification: its certificate, proof or signatures are missing or invalid. The member may be
 * faulty.
 */
export class UnprovenError extends SwarmError {
  override readonly name = 'UnprovenError';
}

/** Returns whether a failure is temporary: no member responded, or the member is overloaded or has no quorum. */
export const isTemporary = (thrown: unknown): boolean =>
  thrown instanceof UnreachableError ||
  (thrown instanceof RefusedRequest && (thrown.status === 429 || thrown.status === 503));

/** Returns whether the error reports a proposal that is still pending. */
export const isUndecided = (thrown: unknown): boolean =>
  thrown instanceof NotDecidedError && thrown.status === 'active';
