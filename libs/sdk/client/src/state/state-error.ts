import {
  type ChangeProgress,
  type Entry,
  type Failure,
  validateRequest,
  COST_RULE,
  failureMessage,
  type StateOperation,
  type Ticket,
} from '@concordat/shared-state';
import { SwarmError, UnknownOutcomeError } from '../swarm/errors';

/**
 * The `code` of a {@link StateError}. After `UNKNOWN_OUTCOME`, a write may or may not have been executed. Any other
 * rejection of a write means that it was not executed. `NO_EFFECT` and the codes listed after it are thrown by
 * `withTicket`, and are documented there.
 */
export type StateErrorCode =
  | Failure['error']
  | 'APPROVALS_PENDING'
  | 'COMPACTED'
  | 'FUTURE_REVISION'
  | 'LOCK_TIMEOUT'
  | 'UNKNOWN_OUTCOME'
  | 'STILL_WAITING'
  | 'TOO_FEW_APPROVERS'
  | 'REJECTED'
  | 'NO_EFFECT'
  | 'FAILED'
  | 'UNSURE'
  | 'UNREPORTED'
  | 'STILL_RUNNING'
  | 'STORE_FAILED';

type Details = Pick<Failure, 'entry' | 'limit' | 'max' | 'missing' | 'ticket'> & {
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
  /** If members of protocol 4 or newer rejected the request: the code of the exact cause, such as `not_writer`. */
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
   * Set for the code `UNREPORTED`: the return value of the approved function, or its stored form. The
   * property is not enumerable, so that loggers omit it.
   */
  declare readonly result: unknown;

  constructor(
    readonly code: StateErrorCode,
    message: string,
    { reason, params, entry, ticket, limit, max, missing, compacted, progress, cause, result }: Details = {},
  ) {
    super(message, cause === undefined ? undefined : { cause });
    this.reason = reason;
    this.params = params;
    this.ticket = ticket;
    this.missing = missing;
    this.progress = progress;
    Object.defineProperty(this, 'result', { value: result });
    [this.entry, this.limit, this.max, this.compacted] = [entry, limit, max, compacted];
  }
}

export const hasCode = (thrown: unknown, code: StateErrorCode): boolean =>
  thrown instanceof StateError && thrown.code === code;

/** Returns the UNKNOWN_OUTCOME error for a write that members may have executed. */
export function unknownOutcome(failure: unknown): StateError {
  const { message, cause } = new UnknownOutcomeError([failure]);
  return new StateError('UNKNOWN_OUTCOME', message, { cause });
}

/** Returns the INVALID_FIELD error for a field that members would reject. */
export const invalid = (field: string, reason: string): StateError =>
  new StateError('INVALID_FIELD', `${field}: ${reason}`);

function rejectFractionalCost(request: Readonly<Record<string, unknown>>): void {
  for (const field of request['op'] === 'set_budget' ? ['limit'] : ['cost_max', 'cost'])
    if (typeof request[field] === 'number' && !Number.isInteger(request[field])) throw invalid(field, COST_RULE);
}

/** Validates a request and removes its undefined fields. Throws a StateError that names the invalid field. */
export function checkedRequest(request: object): StateOperation {
  const text = JSON.stringify(request, (field, value: unknown) => {
    if (typeof value === 'string' && /\p{Cs}/u.test(value)) throw invalid(field, 'contains an unpaired surrogate');
    // JSON cannot represent these types, and silently dropping the field could remove a condition from the request.
    if (typeof value === 'function' || typeof value === 'symbol' || typeof value === 'bigint')
      throw invalid(field, `must not be a ${typeof value}`);
    return value;
  });
  const json: unknown = JSON.parse(text);
  const error = validateRequest(json);
  if (error === undefined) return json as StateOperation;
  rejectFractionalCost(json as Readonly<Record<string, unknown>>);
  throw stateErrorOf(error);
}

/** Throws a StateError unless the value is undefined or a valid revision. */
export function checkRevision(field: string, revision: number | undefined): void {
  if (revision !== undefined && !(Number.isSafeInteger(revision) && revision >= 0))
    throw invalid(field, 'must be a non-negative integer');
}

/** Converts a verified failure to the error that the caller receives. */
export const stateErrorOf = (failure: Failure): StateError =>
  new StateError(failure.error, failureMessage(failure), failure);
