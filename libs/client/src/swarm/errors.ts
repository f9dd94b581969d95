import { RefusedRequest } from '../ask-members';

/** Something that a swarm was asked for did not come about. */
export class SwarmError extends Error {
  override readonly name: string = 'SwarmError';
}

/** Nobody answered, or not in time. What was asked for may have happened all the same, unless it says otherwise. */
export class UnreachableError extends SwarmError {
  override readonly name = 'UnreachableError';
}

/** The proposal was ordered, and came to nothing: its time was over, or it was not allowed. */
export class NotDecidedError extends SwarmError {
  override readonly name = 'NotDecidedError';
  constructor(
    readonly proposalId: string,
    /** `active`: it may still be decided, until its deadline. */
    readonly status: 'active' | 'expired' | 'rejected' | 'partial',
  ) {
    super(`proposal ${proposalId} is ${status}`);
  }
}

/** An answer came without a proof that holds: whoever answered is faulty, or lies. */
export class UnprovenError extends SwarmError {
  override readonly name = 'UnprovenError';
}

/** What goes over by itself: nobody answers, or whoever does has no room or no quorum now. */
export const isPassing = (thrown: unknown): boolean =>
  thrown instanceof UnreachableError ||
  (thrown instanceof RefusedRequest && (thrown.status === 429 || thrown.status === 503));

/** It may still be decided. */
export const isUndecided = (thrown: unknown): boolean =>
  thrown instanceof NotDecidedError && thrown.status === 'active';
