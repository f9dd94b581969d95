import type { Renewal } from '../expiry';
import type { EarlierRejections } from './rejections';
import type { Tolerance } from './similar-arguments';
import type { End, Halt, HaltScope, Policy, PolicyTerms, Ticket, TicketBudget, TicketState } from './types';

// The ticket requests, exactly as they are encoded in JSON (Spec §15.3).

export interface Ask {
  readonly op: 'ask';
  readonly kind: string;
  readonly key: string;
  readonly resource?: string;
  /** The arguments as canonical JSON. To keep the arguments out of the log, pass `digest` instead. */
  readonly arguments?: string;
  readonly digest?: string;
  /** The hashes of the uploaded parts of large arguments, in order. Requires `digest`. */
  readonly parts?: readonly string[];
  readonly purpose?: string;
  readonly cost_max?: number;
  /** The ticket's lifetime in milliseconds. It is capped at the policy's `life_ms`. */
  readonly life_ms?: number;
  /**
   * The id of the previous ticket with the same ticket key. Set this field to request a new ticket under that key. The
   * previous ticket must have ended without an effect.
   */
  readonly again?: number;
}

/** Uploads one part of large arguments for a later request with this kind and ticket key. */
export interface UploadArguments {
  readonly op: 'upload_arguments';
  readonly kind: string;
  readonly key: string;
  /** The part's bytes in base64url. */
  readonly data: string;
}

/** The operations on large arguments. */
type ArgumentsOperation =
  UploadArguments | { readonly op: 'get_arguments'; readonly ticket: number; readonly part?: number };

/** An approver's vote. It repeats the digest and the maximum cost that the approver was shown. */
export interface Vote {
  readonly op: 'vote';
  readonly ticket: number;
  readonly digest: string;
  readonly cost_max: number;
  readonly approve: boolean;
  readonly reason?: string;
}

/** An executor's request to start a ticket. It describes the action that the executor is about to run. */
export interface Start {
  readonly op: 'start';
  readonly ticket: number;
  readonly kind: string;
  readonly resource: string;
  readonly digest: string;
  readonly cost?: number;
  /**
   * The name of the store in which the executor records the action. The executor may repeat the request with the same
   * name, which changes nothing. The repeated request fails if the ticket is no longer `started`, is halted, or is past
   * its `use_by` time.
   */
  readonly store: string;
}

/** Reports the outcome of a started ticket, or settles a ticket that is `unsure`. */
export interface Finish {
  readonly op: 'finish';
  readonly ticket: number;
  readonly outcome: End | 'unsure';
  /** The actual cost. Default: `cost_max`, or 0 if the outcome is `no_effect`. */
  readonly cost?: number;
  readonly result?: string;
  readonly reason?: string;
  /** Lets operators settle an `unsure` ticket before its `use_by`. */
  readonly early?: boolean;
}

/** Selects the tickets to list. Tickets are listed newest first. */
export interface TicketFilter {
  /** Lists only tickets in this state. `open` matches every state that is not final. */
  readonly state?: TicketState | 'open';
  /** Lists only tickets of this kind. */
  readonly kind?: string;
  /**
   * Lists only tickets for which this client id is the requester, the executor, or an approver whose vote is awaited.
   */
  readonly party?: string;
  /** Lists only tickets with a lower id. Pass the `next` value of the previous result page. */
  readonly before?: number;
  /** The maximum number of tickets to return, from 1 to 200. Default: 200. */
  readonly limit?: number;
}

/** Lists tickets, newest first. */
export interface ListTickets extends TicketFilter {
  readonly op: 'list_tickets';
  /** Lists only tickets on which this approver or key has voted. */
  readonly voter?: string;
}

/** Finds the tickets of an action, and the started and unsure tickets of similar ones. */
export interface EqualTickets extends Tolerance {
  readonly op: 'equal_tickets';
  readonly kind: string;
  readonly resource?: string;
  readonly digest: string;
  /** The arguments as canonical JSON. Without them or `ticket`, only the digest is compared. */
  readonly arguments?: string;
  /** The id of the action's own ticket. Its arguments are compared, whatever their size, and it is not listed. */
  readonly ticket?: number;
  /** The `next` value of the previous result page. */
  readonly before?: number;
}

/** Finds the ticket of a key. From protocol 5 on, a partial ticket repeats `resource` and `digest` if they match. */
export interface FindTicket {
  readonly op: 'find_ticket';
  readonly kind: string;
  readonly key: string;
  readonly resource?: string;
  readonly digest?: string;
}

export interface HaltName {
  readonly scope: HaltScope;
  readonly name?: string;
}

export type TicketOperation =
  | Ask
  | ArgumentsOperation
  | Vote
  | { readonly op: 'revoke_ticket'; readonly ticket: number; readonly reason?: string }
  | Start
  | Finish
  /**
   * A member's expiry vote for these tickets. Each entry is a ticket id and its fence, or 0 if the ticket has not
   * started.
   */
  | { readonly op: 'expire_tickets'; readonly tickets: readonly Renewal[] }
  | ({ readonly op: 'set_policy'; readonly if_version?: number } & PolicyTerms)
  | { readonly op: 'set_budget'; readonly name: string; readonly limit: number; readonly window_ms?: number }
  | { readonly op: 'restart_budget'; readonly name: string }
  | ({ readonly op: 'halt'; readonly reason?: string } & HaltName)
  | ({ readonly op: 'resume' } & HaltName)
  | { readonly op: 'get_ticket'; readonly ticket: number }
  | FindTicket
  | EqualTickets
  | ListTickets
  | { readonly op: 'get_policy'; readonly name: string; readonly version?: number }
  | { readonly op: 'list_policies'; readonly after?: string }
  | { readonly op: 'list_budgets' }
  | { readonly op: 'list_halts' };

interface OneTicket {
  readonly ticket: Ticket;
}

/** The result fields of each ticket operation. Every result also contains the revision. */
export interface TicketOutcomes {
  /** `repeated` is true if the ticket key already had this ticket. */
  ask: OneTicket & { readonly repeated: boolean };
  upload_arguments: object;
  /** `text` is null if the arguments are private. */
  get_arguments: { readonly text: string | null; readonly more: boolean };
  vote: OneTicket;
  passkey_vote: OneTicket;
  revoke_ticket: OneTicket;
  start: OneTicket;
  finish: OneTicket;
  set_policy: { readonly policy: Policy };
  set_budget: { readonly budget: TicketBudget };
  restart_budget: { readonly budget: TicketBudget };
  halt: { readonly halt: Halt };
  resume: { readonly resumed: boolean };
  get_ticket: OneTicket;
  find_ticket: { readonly ticket: Ticket | null };
  /**
   * The pages together have all equal tickets that are started or unsure. The last page, whose `next` is null, adds the
   * three newest that have run and the three newest that wait; `more` is true if there are older ones. `indexed` is
   * false for a short time after the upgrade to protocol 5, while tickets that ran before it may be missing.
   *
   * From protocol 6 on, the last page of a request with `ticket` also has that ticket's `rejections`, unless members
   * still index the tickets that ended before the upgrade.
   */
  equal_tickets: {
    readonly tickets: readonly Ticket[];
    readonly next: number | null;
    readonly more: boolean;
    readonly indexed: boolean;
    readonly rejections?: EarlierRejections;
  };
  /**
   * `next` is the value to pass as `before` to get the next result page, or null on the last page. A page may be empty
   * even if more pages follow.
   */
  list_tickets: { readonly tickets: readonly Ticket[]; readonly next: number | null };
  get_policy: { readonly policy: Policy };
  list_policies: { readonly policies: readonly Policy[]; readonly more: boolean };
  list_budgets: { readonly budgets: readonly TicketBudget[] };
  list_halts: { readonly halts: readonly Halt[] };
}
