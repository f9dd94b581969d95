import type { End, Halt, Policy, Ticket, TicketBudget, TicketState } from '@concordat/shared-state';
import type { CallOptions } from '../state/types';

/** The action that a ticket approves. */
export interface TicketAction {
  /** The kind of action, such as `pay`. It selects the policy. */
  readonly kind: string;
  /** The object that the action affects, such as an account. Default: an empty string. */
  readonly resource?: string | undefined;
  /** The action's exact arguments, with all defaults filled in. They must be plain JSON, with numbers below 2^53. */
  readonly arguments: unknown;
  /**
   * A secret of at least 16 characters that keeps the arguments out of the log. The requester must then send the
   * arguments and the salt to the approvers and the executor.
   */
  readonly salt?: string | undefined;
}

/** The input of `tickets.request`. */
export interface TicketRequest extends TicketAction {
  /**
   * The idempotency key of the action, such as `invoice-17`. Within a kind, all requests with this key get the same
   * ticket.
   */
  readonly key: string;
  /** An explanation for the approvers. */
  readonly purpose?: string | undefined;
  /** The most that the action may cost, in the budget's units. A budget requires it, unless `cost_from` replaces it. */
  readonly costMax?: number | undefined;
  /** The ticket's lifetime in milliseconds. Default and maximum: the policy's `life_ms`. */
  readonly lifeMs?: number | undefined;
  /**
   * Requests a new ticket for a `key` that was used before. Pass the id of the earlier ticket, which must have ended
   * without an effect.
   */
  readonly again?: number | undefined;
}

/** The input of `tickets.start`. The action must match the one that was approved. */
export interface TicketStart extends TicketAction {
  /**
   * The id of the store that ensures that the action runs only once. Repeating a start with the same store has no
   * further effect.
   */
  readonly store: string;
  /** The expected cost. The start is rejected if it exceeds the ticket's `cost_max`. */
  readonly cost?: number | undefined;
}

/** The outcome that `tickets.finish` records. */
export interface TicketEnd {
  /** Whether the action succeeded (`done`), `failed`, had `no_effect`, or has an unknown outcome (`unsure`). */
  readonly outcome: End | 'unsure';
  /** The actual cost. Default: the ticket's `cost_max`, or 0 for `no_effect`. Ignored with `cost_from`. */
  readonly cost?: number | undefined;
  /** The result as a string. The ticket stores only its digest. */
  readonly result?: string | undefined;
  /** An explanation, which every reader of the swarm can see. */
  readonly reason?: string | undefined;
  /**
   * Lets operators settle an `unsure` ticket before its `use_by`, which a wrong date can put far into the future. First
   * make sure that no resource accepts the receipt. The ticket key stays used until `use_by`.
   */
  readonly early?: boolean | undefined;
}

/** The options of `tickets.find`. */
export interface FindTicketOptions extends CallOptions {
  /** The action for which you use the key. A partial ticket has its `digest` and `resource` if they match. */
  readonly action?: Omit<TicketAction, 'kind'> | undefined;
}

/** The options of `tickets.equal`. They apply only to the comparison with `started` and `unsure` tickets. */
export interface EqualTicketsOptions extends CallOptions {
  /** Up to 256 JSON pointers to values in the arguments that may differ. */
  readonly ignore?: readonly string[] | undefined;
  /** If true, the arguments are a function's parameters: a list of them, or the only one. A list may be longer. */
  readonly byPosition?: boolean | undefined;
}

/** The result of `tickets.equal`. */
export interface EqualTickets {
  /** Newest first. A ticket that has shrunk, or is hidden from this client, is partial and has no key. */
  readonly tickets: readonly Ticket[];
  /** True if the action has more tickets that have run or wait. */
  readonly more: boolean;
  /** False while the members still index the tickets of a migrated swarm. */
  readonly indexed: boolean;
}

/** The options of `tickets.wait`. */
export interface TicketWaitOptions extends CallOptions {
  /** The states that end the wait. Default: every state except `asked`. A final state always ends the wait. */
  readonly until?: readonly TicketState[] | undefined;
  /**
   * The longest wait in milliseconds, after which the call resolves with the ticket's current state. Default: no limit.
   */
  readonly waitMs?: number | undefined;
}

/** The options of `tickets.awaitApproval`. `timeoutMs` applies to each request for a ticket. */
export interface AwaitApprovalOptions extends CallOptions {
  /** The longest wait in milliseconds, after which the call rejects with `STILL_WAITING`. Default: no limit. */
  readonly waitMs?: number | undefined;
  /** Called and awaited once for each ticket whose votes the call has to wait for. */
  readonly onWaiting?: ((ticket: Ticket) => unknown) | undefined;
}

/** The options of `tickets.watch`. */
export interface TicketWatchOptions extends CallOptions {
  /** Watches only tickets of this kind, and omits policies, budgets and halts. */
  readonly kind?: string | undefined;
  /** The revision after which the watch starts. Default: the current revision. */
  readonly after?: number | undefined;
}

/**
 * One change: an updated `ticket`, or the `terms` of a policy, budget or halt. `terms` is null when a halt has ended.
 */
export type TicketChange = { readonly revision: number } & (
  | { readonly ticket: Ticket }
  /** `name` is `policy/<name>`, `budget/<name>` or `halt/<scope>/<name>`. */
  | { readonly name: string; readonly terms: Policy | TicketBudget | Halt | null }
);

/** The scope of a halt: one kind of ticket, one agent by client id, or all tickets. */
export type HaltTarget = { readonly kind: string } | { readonly agent: string } | 'all';

/** The options of `setPolicy`. */
export interface SetPolicyOptions extends CallOptions {
  /** Rejects a change with `CONFLICT` unless the policy has this version. 0 means no policy. */
  readonly ifVersion?: number | undefined;
  /** Lets omitted terms return to their defaults, even if that weakens the policy. Default: false. */
  readonly replace?: boolean | undefined;
}

/** The option of every function that stores the result of an effect. */
export interface StoredResultOptions<Result> {
  /**
   * Selects what the store keeps of a result, as in `(transfer) => transfer.id`. A repeated call returns that value, and
   * the call that ran the effect returns the whole result. The function may be asynchronous, and receives an iterator's
   * items as an array. If it throws, the ticket is still `done`, with a warning and without a stored result.
   */
  readonly storedResult?: ((result: Result) => unknown) | undefined;
}

/** The result of a `withTicket` function, or of a protected function's `run`. */
export interface TicketedResult<Result> {
  /** The effect's return value. If `repeated` is true, this is the value that the earlier call stored. */
  readonly result: Result;
  /** The finished ticket. */
  readonly ticket: Ticket;
  /** True if the effect ran in an earlier call, and this call only returned the stored result. */
  readonly repeated: boolean;
  /** Present if the result could not be stored unchanged, or if the charge was invalid. */
  readonly warning?: string;
  /**
   * Only `run` sets this, where other calls throw `RESULT_UNAVAILABLE`. `result` is then null, or the JSON form of a
   * result that could not be stored unchanged, and `warning` says why.
   */
  readonly resultUnavailable?: true;
}
