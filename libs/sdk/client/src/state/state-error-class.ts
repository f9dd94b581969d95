// The test kit's bundle imports this file from the client's bundle, so that `instanceof` works for the errors of both.
import type { ChangeProgress, Entry, Failure, Ticket } from '@concordat/shared-state';
import { SwarmError } from '../swarm/errors';

/**
 * The `code` of a {@link StateError}. After `UNKNOWN_OUTCOME`, a write may or may not have been executed. Any other
 * rejection of a write means that it was not executed. `NO_EFFECT` and the codes listed after it are thrown by
 * `withTicket`, and are documented there.
 */
export type StateErrorCode =
  | Failure['error']
  | 'APPROVALS_PENDING'
  | 'WOULD_LOSE_QUORUM'
  | 'COMPACTED'
  | 'FUTURE_REVISION'
  | 'LOCK_TIMEOUT'
  | 'UNKNOWN_OUTCOME'
  | 'STILL_WAITING'
  | 'TOO_FEW_APPROVERS'
  | 'REJECTED'
  | 'NO_EFFECT'
  | 'FAILED'
  | 'RESULT_UNAVAILABLE'
  | 'UNSURE'
  | 'UNREPORTED'
  | 'STILL_RUNNING'
  | 'STORE_FAILED';

type Details = Pick<
  Failure,
  'entry' | 'limit' | 'max' | 'missing' | 'ticket' | 'app_code' | 'line' | 'column' | 'stack'
> & {
  readonly reason?: string | undefined;
  readonly params?: Failure['params'];
  readonly compacted?: number;
  readonly progress?: ChangeProgress;
  readonly cause?: unknown;
  readonly result?: unknown;
};

/**
 * A call of `swarm.state`, `swarm.tickets`, an application or a `withTicket` function failed, or its outcome is
 * unknown. `code` gives the reason.
 */
export class StateError extends SwarmError {
  override readonly name = 'StateError';
  /** If members rejected the request: the code of the exact cause, such as `not_writer`. */
  readonly reason: string | undefined;
  /** The values that the message of `reason` names. Programs should read these, because the wording can change. */
  readonly params: Failure['params'];
  /** After `CONFLICT` on a key: the key's current entry, or null if the key does not exist. */
  readonly entry: Entry | null | undefined;
  /** After a call about a ticket: the ticket's current state. */
  readonly ticket: Ticket | undefined;
  /** After `STATE_FULL`, or for arguments that are too large: the name of the limit that was reached. */
  readonly limit: string | undefined;
  /** The value of the limit that `limit` names. */
  readonly max: number | undefined;
  /** After `PARTS_MISSING`: the positions of the parts of large arguments that the members lack. */
  readonly missing: readonly number[] | undefined;
  /** Set for the code `COMPACTED`: the lowest revision that a watch can still use as its `after` option. */
  readonly compacted: number | undefined;
  /** After `APPROVALS_PENDING`: the id of the pending change, its approvals, and the operators that are missing. */
  readonly progress: ChangeProgress | undefined;
  /**
   * After `UNREPORTED` or `RESULT_UNAVAILABLE`: the return value of the approved function, or its stored form, if any.
   * The property is not enumerable, so that loggers omit it.
   */
  declare readonly result: unknown;
  /** After `APP_ERROR`: the `code` of the thrown value. Only version 2 of the sandbox sets this and the next three. */
  declare readonly appCode?: string | number;
  /** The line of the deployed code at which an application failed, starting at 1. */
  declare readonly line?: number;
  /** The column in that line, starting at 1. */
  declare readonly column?: number;
  /** The application's active functions, innermost first, one per line. `stack` shows them too. */
  declare readonly appStack?: string;

  constructor(
    readonly code: StateErrorCode,
    message: string,
    { reason, params, entry, ticket, limit, max, missing, compacted, progress, cause, result, ...ofApp }: Details = {},
  ) {
    super(message, cause === undefined ? undefined : { cause });
    this.reason = reason;
    this.params = params;
    this.ticket = ticket;
    this.missing = missing;
    this.progress = progress;
    Object.defineProperty(this, 'result', { value: result });
    [this.entry, this.limit, this.max, this.compacted] = [entry, limit, max, compacted];
    if (ofApp.app_code !== undefined) this.appCode = ofApp.app_code;
    if (ofApp.line !== undefined) this.line = ofApp.line;
    if (ofApp.column !== undefined) this.column = ofApp.column;
    if (typeof ofApp.stack !== 'string') return;
    this.appStack = ofApp.stack;
    // Test runners and loggers often print only `stack`.
    const frames = ofApp.stack.replace(/^/gm, '    ');
    this.stack = String(this.stack).replace(/(?=\n {4}at )|$/, () => `\n${frames}`);
  }
}
