import { errorMessage, InvariantError } from '@concordat/protocol';

/**
 * The reason why a host fail-stopped.
 *
 * - `storage`: the vote log or another store failed.
 * - `invariant`: an assertion caught a bug.
 * - `defect`: any other unexpected error.
 * - `replica`: the replica found that it cannot continue safely.
 * - `execution`: a decided batch could not be executed. The cause is an ExecutionFailure.
 * - `unknown-vote`: a peer showed a vote by this member that is missing from its vote log. The member must not restart
 *   on this data.
 */
type HaltCode = 'storage' | 'invariant' | 'defect' | 'replica' | 'execution' | 'unknown-vote';

/** The cause of a fail-stop, for the exit message. */
export interface HaltReason {
  readonly code: HaltCode;
  readonly message: string;
  /** The underlying error; absent for `replica` and `unknown-vote`. */
  readonly cause?: unknown;
}

/**
 * The error for a submission that fails because the host has stopped or fail-stopped. It is unknown whether the
 * envelope was admitted.
 */
export class HostStoppedError extends Error {
  override readonly name = 'HostStoppedError';
}

/** Wraps an error from a storage port, so that the host reports it with the code `storage`. */
export class StoragePortError extends Error {
  override readonly name = 'StoragePortError';

  constructor(cause: unknown) {
    super(errorMessage(cause), { cause });
  }
}

/** Classifies an error that stops the host. */
export function haltReasonOf(error: unknown): HaltReason {
  if (error instanceof StoragePortError) return { code: 'storage', message: error.message, cause: error.cause };
  const message = errorMessage(error);
  return { code: error instanceof InvariantError ? 'invariant' : 'defect', message, cause: error };
}
