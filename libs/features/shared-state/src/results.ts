import type { Params, ParamsArgument } from '@concordat/protocol';
import type { AppOutcomes } from './applications/types';
import type { ChangeOutcomes } from './changes/types';
import type { ClientOutcomes } from './clients/types';
import type { ParamNames, ReasonOf } from './failures/catalogue';
import { LIMIT_NAMES, type Limits } from './limits';
import type { OperationName } from './requests';
import type { TicketOutcomes } from './tickets/requests';
import type { Ticket } from './tickets/types';

/** A key with its value and metadata. */
export interface Entry {
  /** The key's full name. */
  readonly key: string;
  /** The key's value. */
  readonly value: string;
  /** The revision at which the key was last written. */
  readonly revision: number;
  /** The revision at which the key was created. */
  readonly created: number;
  /** The number of writes to the key since it was created, starting at 1. */
  readonly version: number;
  /** The id of the lease that the key is attached to, or null for none. The key is deleted when the lease ends. */
  readonly lease: number | null;
}

/** The entry of one lease in a lock's queue, as holder or as waiter. */
export interface Claim {
  /** The id of the lease. */
  readonly lease: number;
  /** The client id of the lease's owner; empty for a caller without a key. */
  readonly owner: string;
  /** The value that the client passed when it requested the lock; empty by default. */
  readonly value: string;
  /** The fencing token: the revision at which the lease acquired the lock. Null while the lease is waiting. */
  readonly fence: number | null;
}

/** The state of a lock. It lists at most 100 holders and 100 waiters. */
export interface LockState {
  /** The lock's name. */
  readonly name: string;
  /** The maximum number of concurrent holders; 0 if the lock is free. */
  readonly permits: number;
  /** The number of holders. */
  readonly held: number;
  /** The number of waiters. */
  readonly waiting: number;
  /** The first 100 holders, in arrival order. */
  readonly holders: readonly Claim[];
  /** The first 100 waiters, in queue order. */
  readonly waiters: readonly Claim[];
}

/** One change that a watch reports. */
export type Change =
  | ({ readonly kind: 'put' } & Entry)
  | { readonly kind: 'delete'; readonly key: string; readonly revision: number }
  /**
   * A lock was acquired or released. `key` is the lock's name. The revision of an `acquired` change is the holder's
   * fence.
   */
  | {
      readonly kind: 'acquired' | 'released';
      readonly key: string;
      readonly revision: number;
      readonly lease: number;
      readonly value: string;
    }
  /**
   * A ticket changed (`ticket`), or a policy, budget or halt changed (`terms`). `key` is `<kind>/<id>` for a ticket,
   * and otherwise `~policy/<name>`, `~budget/<name>` or `~halt/<scope>/<name>`. `value` is the item's JSON, or `null`
   * for a halt that has ended. A watch of `changes` reports each applied change as `terms` with the key `~change/<id>`.
   */
  | { readonly kind: 'ticket' | 'terms'; readonly key: string; readonly revision: number; readonly value: string };

/**
 * The result of one transaction step: `entry` for a get, `deleted` (0 or 1) for a delete, and an empty object for a
 * put.
 */
export type StepResult = { readonly entry: Entry | null } | { readonly deleted: number } | Record<string, never>;

/** The result fields of each operation. Every result also contains the revision. */
export interface Outcomes
  extends
    Record<
      Exclude<OperationName, keyof TicketOutcomes | keyof ChangeOutcomes | keyof ClientOutcomes | keyof AppOutcomes>,
      object
    >,
    AppOutcomes,
    TicketOutcomes,
    ChangeOutcomes,
    ClientOutcomes {
  get: { readonly entry: Entry | null };
  list: { readonly entries: readonly Entry[]; readonly more: boolean };
  delete: { readonly deleted: number };
  delete_prefix: { readonly deleted: number; readonly more: boolean };
  txn: { readonly succeeded: boolean; readonly results: readonly StepResult[] };
  /** `unordered` is present if keep-alives can renew the lease. */
  grant: { readonly lease: number; readonly unordered?: true };
  /** `ended` lists the leases that were not renewed, because they have ended or belong to another client. */
  renew: { readonly ended: readonly number[] };
  /**
   * `ahead` is the number of waiters in front of the caller. It is null if the caller holds the lock or did not join
   * the queue.
   */
  acquire: { readonly fence: number | null; readonly ahead: number | null };
  /** `lease` is null if the lock is held and the caller did not join the queue. */
  lock: Outcomes['acquire'] & { readonly lease: number | null; readonly unordered?: true };
  cancel_lock: Outcomes['release'];
  release: { readonly released: boolean };
  get_lock: { readonly lock: LockState };
  set_limits: { readonly limits: Limits };
}

/** The error codes of rejected requests, with their HTTP status. A rejected request changes nothing. */
export const FAILURES = {
  INVALID_FIELD: 400,
  NOT_ADMITTED: 403,
  NOT_PERMITTED: 403,
  THRESHOLD_REQUIRED: 403,
  LEASE_ENDED: 404,
  NO_POLICY: 404,
  UNKNOWN_APP: 404,
  UNKNOWN_CLIENT: 404,
  UNKNOWN_TICKET: 404,
  ALREADY_APPLIED: 409,
  ARGUMENTS_DIFFER: 409,
  CHANGE_REFUSED: 409,
  CONFLICT: 409,
  HALTED: 409,
  HAS_VOTED: 409,
  KEY_REUSED: 409,
  OVER_BUDGET: 409,
  PARTS_MISSING: 409,
  RESOURCE_BUSY: 409,
  STALE_APPROVAL: 409,
  WRONG_STATE: 409,
  ARGUMENTS_DROPPED: 410,
  ANSWER_TOO_LARGE: 413,
  APP_ERROR: 422,
  APP_LIMIT: 422,
  /** Earlier requests in the same envelope or batch exhausted the work limit. The client should retry. */
  ENVELOPE_FULL: 429,
  STATE_FULL: 507,
} as const;

/** The result of a rejected request. `failureMessage` returns its text. */
export interface Failure {
  readonly error: keyof typeof FAILURES;
  /** From protocol 4 on: the code of the exact cause, such as `not_writer`. */
  readonly reason?: string;
  /** From protocol 4 on: the values that the reason's message names. */
  readonly params?: Params;
  /** In protocols 2 and 3: the sentence that members sign in place of `reason` and `params`. */
  readonly message?: string;
  /** For a CONFLICT on a key: the key's current entry. */
  readonly entry?: Entry | null;
  /** For a request about an existing ticket: the current ticket. */
  readonly ticket?: Ticket;
  /** For STATE_FULL: the name of the limit that was reached. `max` is its value. */
  readonly limit?: string;
  readonly max?: number;
  /** For STATE_FULL, if a quota or share was reached: the client's full name, the party, or `~pool`. */
  readonly holder?: string;
  /** For PARTS_MISSING: the positions in `parts` of the parts to upload. */
  readonly missing?: readonly number[];
  /** For APP_ERROR in version 2 of the sandbox: the `code` of the thrown value, if it is a text or a safe integer. */
  readonly app_code?: string | number;
  /** For APP_ERROR and APP_LIMIT in version 2: the innermost position in the module, if known. Both start at 1. */
  readonly line?: number;
  readonly column?: number;
  /** The active functions, innermost first, as lines of the form `at bid (app.mjs:3:11)`. */
  readonly stack?: string;
}

/** The revision of the state after a request. A repeated call has that of its first result (Spec §19.6). */
export interface AtRevision {
  readonly revision: number;
}

/** The result of executing a request. All honest members compute the same result. */
export type Result<Op extends OperationName = OperationName> = AtRevision & (Outcomes[Op] | Failure);

export const isFailure = (outcome: object): outcome is Failure => 'error' in outcome;

/** Builds a failure with a reason from the catalogue. */
export const fail = <Code extends Failure['error'], R extends ReasonOf<Code>>(
  error: Code,
  reason: R,
  ...[params]: ParamsArgument<ParamNames<Code, R>>
): Failure => ({ error, reason, params: params ?? {} });

/** Builds a STATE_FULL failure. A full state rejects the request and never evicts data to make room. */
export const full = (limit: string, max: number): Failure => ({
  ...fail('STATE_FULL', LIMIT_NAMES.some((name) => name === limit) ? 'limit_reached' : 'fixed_limit_reached', {
    limit,
    max,
  }),
  limit,
  max,
});

/** The overhead that is counted for each item of a result, in addition to its key and value. */
export const ANSWER_ITEM_BYTES = 64;
