/**
 * The reasons for rejecting a message or request (Spec, Appendix C). The set is closed, because the codes are used as
 * metric labels and in API responses.
 */
export const REJECTION_CODES = [
  'oversized', // The message exceeds the size limit for its kind.
  'malformed', // The encoding or structure is invalid.
  'unsupported_version', // The wire format version is not supported.
  'unknown_kind', // The message kind does not exist in this version.
  'wrong_epoch', // The message is from a different epoch than the receiver's.
  'not_a_member', // The sender is not in the member table.
  'bad_signature', // The signature is missing, malformed or not the sender's.
  'bad_share', // A vote's BLS share is invalid.
  'bad_digest', // The signed digest does not match the content.
  'bad_certificate', // A certificate in the message is invalid.
  'replayed', // The STATUS or FETCH was already received.
  'bad_chunk', // The chunk is not part of the certified state.
  'inauthentic_request', // A request in the message lacks an authorized signature.
  'outside_window', // The sequence is outside the window in which members vote.
  'stale_view', // This member has already left the view.
  'future_view', // The view has not started on this member.
  'not_the_leader', // The sender, or a vote's receiver, is not the required leader.
  'conflicting_proposal', // The proposal conflicts with one that was already accepted.
  'time_out_of_bounds', // The batch's timestamp is too far from this member's clock.
  'batch_too_large', // There are more requests or bytes than the epoch allows.
  'contradictory_new_view', // The NEW-VIEW does not follow from its VIEW-CHANGEs.
  'redundant', // The message is already known or no longer needed.
  'unsolicited', // The response was not requested from this sender.
  'pool_full', // There is currently no room for the request.
  'disk_full', // The gateway accepts no new writes, because its disk is nearly full.
  'rate_limited', // The gateway is temporarily limiting new requests.
  'nonce_out_of_window', // The nonce is below the client's window, or too far above it.
  'nonce_used', // The nonce was already executed.
  'deadline_out_of_bounds', // The deadline has passed or is too far ahead.
] as const;

/** One of REJECTION_CODES. */
export type RejectionCode = (typeof REJECTION_CODES)[number];

/**
 * The result for invalid input. It is returned rather than thrown, so that a faulty peer cannot cause an exception.
 * `code` is for programs, and `reason` for people.
 */
export interface Rejection {
  readonly rejected: true;
  readonly code: RejectionCode;
  readonly reason: string;
}

export const reject = (code: RejectionCode, reason: string): Rejection => ({ rejected: true, code, reason });

/** Returns true if the value is a `Rejection`. */
export const isRejection = (value: unknown): value is Rejection =>
  typeof value === 'object' && value !== null && (value as { rejected?: unknown }).rejected === true;

/** A bug in this software. The process must stop before it signs anything else. */
export class InvariantError extends Error {
  override readonly name = 'InvariantError';
}

/**
 * Throws an InvariantError if `condition` is false. `what` states the expected condition. The check stays enabled in
 * production.
 */
export function invariant(condition: boolean, what: string): asserts condition {
  if (!condition) throw new InvariantError(`invariant broken: ${what}`);
}
