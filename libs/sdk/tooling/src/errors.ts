import type { ErrorCode } from '@concordat/api';
import type CODES from './error-codes.json';

/** The codes that docs/errors.md lists for one part of the product, with those that this part passes on. */
export type DocumentedCode<Part extends keyof typeof CODES = 'command'> =
  keyof (typeof CODES)[Part] | keyof typeof CODES.clients | ErrorCode | `${'HTTP' | 'SERVICE_ERROR'}_${number}`;

/** The exit codes of the CLI. Scripts depend on these values. */
export const EXIT = {
  /** The command succeeded, the request was decided, or the verified item is valid. */
  done: 0,
  /** The request was not decided, or the verified item is invalid. */
  no: 1,
  /** The command line or the request is invalid. */
  usage: 2,
  /** No server responds. */
  unreachable: 3,
  /** Verification needs data that is not available, such as the epoch chain. */
  unjudged: 4,
  /** The stored key, the ticket or the application does not exist. */
  absent: 5,
  /** The approval was recorded, but the change needs more approvals. */
  pending: 6,
  /** The result was printed or saved, but lacks a part that the user has asked for. */
  partial: 7,
  /**
   * `lock` timed out while waiting for the lock. `lock` passes on the exit code of its command, so 75 and 76 were
   * chosen because few commands use them.
   */
  lockBusy: 75,
  /** `lock` stopped its command because the lock was lost. */
  lockLost: 76,
  /** A `ticket` command timed out while waiting. The value is the same as for `lock`. */
  stillWaiting: 75,
  /** `ticket run` did not run the user's command, because the ticket was not approved. */
  noLeave: 77,
  /** The outcome of a ticket's action is unknown. */
  unsure: 78,
  /** The command of `lock` or `ticket run` cannot be executed. Shells use 126 and 127 in the same way. */
  notRunnable: 126,
  /** The command of `lock` or `ticket run` was not found. */
  notFound: 127,
} as const;

/** A value of EXIT, or the exit code of the user's command that `lock` or `ticket run` ran. */
export type ExitCode = number;

/** Further facts about an error: `fields` for `--json`, and otherwise `lines` below the message. */
interface ErrorDetails {
  readonly fields: object;
  readonly lines: readonly string[];
}

type CliErrorOptions = ErrorOptions & { readonly details?: ErrorDetails | undefined };

/**
 * An error that is shown to the user. The message is one sentence for people, and `code` identifies the error for
 * scripts. With the exit code `done`, it ends a command early, and the message is printed as the result.
 */
export class CliError extends Error {
  override readonly name = 'CliError';
  readonly details: ErrorDetails | undefined;

  constructor(
    readonly exitCode: ExitCode,
    readonly code: DocumentedCode,
    message: string,
    options?: CliErrorOptions,
  ) {
    super(message, options);
    this.details = options?.details;
  }
}

/** Creates the error for an invalid command line or invalid input (exit code 2). */
export const usageError = (message: string, options?: CliErrorOptions): CliError =>
  new CliError(EXIT.usage, 'USAGE', message, options);

/** Returns the message of a thrown value. */
export const messageOf = (thrown: unknown): string => (thrown instanceof Error ? thrown.message : String(thrown));

/**
 * Returns true if an exit code means that a command was stopped before it could report its outcome: 124 from
 * timeout(1), 128 + n from a shell after signal n, or an NTSTATUS error on Windows, which may be shown as negative.
 */
export const isAbnormalExit = (code: ExitCode): boolean =>
  code === 124 || (code > 128 && code <= 192) || code >>> 28 === 0xc;

/** Returns the exit code for an HTTP error status from a member. */
export function exitCodeOfStatus(status: number): ExitCode {
  // 404, 409, and errors about capacity or quorum mean "not decided". Other 4xx statuses mean that the request is
  // invalid.
  return status >= 400 && status < 500 && ![404, 408, 409, 429].includes(status) ? EXIT.usage : EXIT.no;
}
