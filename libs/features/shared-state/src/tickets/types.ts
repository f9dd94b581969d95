import type { TagCap, VoterTag } from '@concordat/ballots';

// Tickets, policies, budgets and halts, exactly as they are encoded in JSON (Spec §15). Times are log time in
// milliseconds since 1970, and parties are client ids.

/**
 * The named approval rules. Each requires a share of the total weight of all approvers, so an approver that does not
 * vote counts against the ticket.
 */
export const RULES = ['majority', 'two_thirds', 'unanimous'] as const;

/** A client that may vote on the tickets of a policy. */
export interface Approver {
  /** The approver's client id. */
  readonly id: string;
  /**
   * The 1 to 8 client ids that vote for this approver, who still has one vote. `id` then only identifies the approver,
   * and need not be in the list. Default: `[id]`.
   */
  readonly keys?: readonly string[];
  /** A display name. */
  readonly name?: string;
  /** The weight of the approver's vote. Default: 1. */
  readonly weight?: number;
  /** Labels that group approvers, so that the policy's `caps` can limit the weight of a group. */
  readonly tags?: Partial<Readonly<Record<VoterTag, string>>>;
}

/** The rule for tickets up to a certain cost. */
export interface CostTier {
  /** The highest cost that the tier covers. */
  readonly up_to: number;
  /** The approval that these tickets need, in the same form as a policy's `rule`. */
  readonly rule: (typeof RULES)[number] | number;
}

/** How costs are displayed. With `{ name: 'EUR', decimals: 2 }`, the cost 1999 is shown as `19.99 EUR`. */
export interface CostUnit {
  /** The unit's name: 1 to 16 ASCII letters. */
  readonly name: string;
  /** The number of a cost's digits that follow the decimal point, from 0 to 15. */
  readonly decimals: number;
}

/** A policy's optional terms for costs. They are absent from a policy that does not set them. */
export interface CostTerms {
  /**
   * A JSON pointer (RFC 6901) to the amount in a ticket's arguments, such as `/cents`. Members use that amount as the
   * ticket's cost, and ignore the cost that a requester declares or an executor reports.
   */
  readonly cost_from?: string;
  /**
   * Up to 8 tiers in ascending order of `up_to`. A ticket gets the rule of the first tier that covers its cost, or else
   * the policy's `rule`. Requires `cost_from`.
   */
  readonly tiers?: readonly CostTier[];
  /** The unit in which approvers see costs. It affects no decision. */
  readonly unit?: CostUnit;
}

/** A policy's optional terms for ticket keys. They are absent from a policy that does not set them. */
interface KeyTerms {
  /**
   * How long the key of a `done` or `failed` ticket is remembered after its end, in milliseconds. With 0, the key is
   * deleted with its ticket, and can then run again. Default: 400 days.
   */
  readonly remember_ms?: number;
  /**
   * If true, the oldest `done` and `failed` tickets shrink to their records before `keep_ms` has passed, when their
   * requester needs the room. From protocol 6 on, `lapsed` tickets are then deleted too, and every ticket with a
   * rejection stays whole. Default: false.
   */
  readonly shrink_early?: boolean;
}

/** The rules that an operator sets for one or more kinds of tickets. */
export interface PolicyTerms extends CostTerms, KeyTerms {
  /** The policy's name: 1 to 64 letters, digits or `_ . : -`. */
  readonly name: string;
  /**
   * The kinds of tickets that the policy governs. A kind can have only one policy. An empty list retires the policy.
   */
  readonly kinds: readonly string[];
  /** The client ids that may request tickets, or `'anybody'`, which includes callers without a key. */
  readonly requesters: readonly string[] | 'anybody';
  /** The clients that may vote on tickets. Required unless `rule` is 0. */
  readonly approvers?: readonly Approver[];
  /**
   * Limits on the voting weight of groups of approvers. A group consists of the approvers that have the same value for
   * a tag, and its limit is a percentage of the total weight. Default: none.
   */
  readonly caps?: readonly TagCap[];
  /**
   * The approval that a ticket needs: a share of all approvers' weight (`majority`, `two_thirds` or `unanimous`), or a
   * minimum total weight. With 0, no votes are needed and only the budget decides.
   */
  readonly rule: (typeof RULES)[number] | number;
  /** The client ids that may start a granted ticket and report its outcome. */
  readonly executors: readonly string[];
  /**
   * The name of the budget that tickets are charged to. The budget must already exist. Default: null, for no budget.
   */
  readonly budget?: string | null;
  /**
   * If true, a ticket must name a resource, and cannot run concurrently with any other ticket on that resource.
   * Default: false.
   */
  readonly exclusive?: boolean;
  /** The maximum time from the request of a ticket to its start, in milliseconds. Default: 1 hour. */
  readonly life_ms?: number;
  /**
   * The time after its start at which a ticket without a reported outcome becomes `unsure`, in milliseconds. Default:
   * 10 minutes.
   */
  readonly settle_ms?: number;
  /**
   * How long after the start a resource may accept the ticket's receipt, in milliseconds. It must not exceed
   * `settle_ms`. Default: 1 minute, or `settle_ms` if that is shorter.
   */
  readonly receipt_ms?: number;
  /** How long an ended ticket is kept whole, in milliseconds. Default: 30 days. */
  readonly keep_ms?: number;
  /**
   * Halts a kind automatically when this many of its tickets in a row fail or become `unsure`. Default: 0, which
   * disables automatic halts.
   */
  readonly halt_after?: number;
}

/** One version of a policy, with all defaults filled in. */
export interface Policy extends Required<Omit<PolicyTerms, keyof CostTerms | keyof KeyTerms>>, CostTerms, KeyTerms {
  /** The version number. It starts at 1 and increases with each change of the policy. */
  readonly version: number;
}

/** A limit on the total cost of tickets. The sum of `spent` and `reserved` never exceeds `limit`. */
export interface TicketBudget {
  /** The name by which policies refer to the budget. */
  readonly name: string;
  /** The maximum total cost, in the same unit as the costs of the tickets. */
  readonly limit: number;
  /**
   * The length of a window in milliseconds. `spent` is reset to 0 after each window. 0 means that it is never reset.
   */
  readonly window_ms: number;
  /** The log time at which the current window started, in milliseconds since 1970. */
  readonly window_start: number;
  /** The total cost of the tickets that ended in the current window. */
  readonly spent: number;
  /** The total `cost_max` of the tickets that are granted, started or unsure. */
  readonly reserved: number;
}

export const HALT_SCOPES = ['all', 'kind', 'agent'] as const;
/** The scope of a halt: all tickets, the tickets of one kind, or one agent. */
export type HaltScope = (typeof HALT_SCOPES)[number];

/** A pause of ticket requests and starts. It lasts until an operator ends it with `resume`. */
export interface Halt {
  /** Whether the halt covers all tickets, one kind or one agent. */
  readonly scope: HaltScope;
  /** The halted kind or the halted agent's client id; empty for the scope `all`. */
  readonly name: string;
  /** The reason for the halt. May be empty. */
  readonly reason: string;
  /** The client id of the operator that set the halt; empty if the policy's `halt_after` or a succession set it. */
  readonly by: string;
  /**
   * The revision at which the halt was set. The tickets that the halt covers cannot start while it is active, so none
   * of them has a fence greater than this revision.
   */
  readonly revision: number;
}

/** The final outcomes that an executor can report for an action. */
export const ENDS = ['done', 'failed', 'no_effect'] as const;
/** A final outcome that an executor can report. */
export type End = (typeof ENDS)[number];

const OPEN_STATES = ['asked', 'granted', 'started', 'unsure'] as const;
export const TICKET_STATES = [...OPEN_STATES, 'refused', 'revoked', 'lapsed', ...ENDS] as const;
/**
 * The state of a ticket. The first four states are open, and the others are final.
 *
 * - `asked`: waiting for votes.
 * - `granted`: approved, and not yet started.
 * - `started`: an executor is running the action.
 * - `unsure`: the action started, but its outcome is unknown. In a successor swarm, it may not have started.
 * - `refused`: too few approvers agreed, or the budget had too little left.
 * - `revoked`: cancelled by the requester or an operator before the start.
 * - `lapsed`: expired before the start.
 * - `done`: the action succeeded.
 * - `failed`: the action failed, and may have had an effect.
 * - `no_effect`: the action is known to have had no effect.
 */
export type TicketState = (typeof TICKET_STATES)[number];

/** Returns true if a ticket in this state can never change state again. */
export const isFinal = (state: TicketState): boolean => !OPEN_STATES.some((open) => open === state);

/** Returns true if a ticket has ended, and its action had or may have had an effect. */
export const hasRun = ({ state }: { readonly state: TicketState }): boolean => state === 'done' || state === 'failed';

/** One approver's vote on a ticket. */
export interface TicketVote {
  /** The approver's client id. */
  readonly voter: string;
  /** The client id of the key that signed the vote, present only if it differs from `voter`. */
  readonly key?: string;
  /** The approver's display name from the policy; empty if the policy has none. */
  readonly name: string;
  /** True for an approval, false for a rejection. */
  readonly approve: boolean;
  /**
   * The reason that the approver gave for the vote. The reasons of a ticket have 8 KiB in total, divided equally among
   * its approvers. A longer reason is truncated and ends with `…`.
   */
  readonly reason: string;
  /** The log time of the vote, in milliseconds since 1970. Absent if the vote was cast before protocol 6. */
  readonly at?: number;
}

/** A single-use approval for one action, from the request to the recorded outcome. */
export interface Ticket {
  /** The ticket's id, which is the revision at which it was requested. */
  readonly id: number;
  /** The revision of the ticket's last change. */
  readonly revision: number;
  /**
   * Present if only a part of the ticket is known: `id`, `state`, `kind`, and the `key`, `resource` and `digest` of the
   * request if they match. The other fields are empty, 0 or null.
   *
   * - `shrunk`: members keep only a record. It also has `started_at`, and `requester` if that is an admitted client.
   * - `hidden`: the ticket is outside the scope of the restricted client that presented its key or action.
   */
  readonly partial?: 'shrunk' | 'hidden';
  /** The ticket's current state. */
  readonly state: TicketState;
  /** The kind of action, such as `pay`. The kind determines the policy. */
  readonly kind: string;
  /** The requester's idempotency key, such as `invoice-17`. Within a kind, each key has one ticket. */
  readonly key: string;
  /** The resource that the action affects; empty if the requester named none. */
  readonly resource: string;
  /** The requester's client id; empty for a caller without a key. */
  readonly requester: string;
  /** Present if the requester has no key, and ownership ends at its party: the member that signed the request. */
  readonly party?: string;
  /** The hex digest of the action: its kind, resource and arguments. */
  readonly digest: string;
  /** The action's arguments as canonical JSON; null if they are private or larger than 16 KiB. */
  readonly arguments: string | null;
  /** The size of the arguments, present only if they are stored outside the ticket. `tickets.argumentsOf` reads them. */
  readonly arguments_bytes?: number;
  /** The requester's explanation for the approvers. */
  readonly purpose: string;
  /** The maximum cost of the action. A grant reserves this amount in the budget. */
  readonly cost_max: number;
  /** The JSON pointer to `cost_max` in the arguments. Present only if members took the cost from there. */
  readonly cost_from?: string;
  /** The name of the policy under which the ticket was requested. */
  readonly policy: string;
  /** The version of the policy at the time of the request. */
  readonly policy_version: number;
  /** The name of the budget that the ticket is charged to, or null for none. */
  readonly budget: string | null;
  /** True if the ticket cannot run concurrently with any other ticket on the same resource. */
  readonly exclusive: boolean;
  /** The log time at which the ticket was requested, in milliseconds since 1970. */
  readonly asked_at: number;
  /** The log time from which the ticket can no longer be approved or started, in milliseconds since 1970. */
  readonly expires_at: number;
  /** The votes cast so far, oldest first. */
  readonly votes: readonly TicketVote[];
  /** The client ids of the approvers whose votes are still awaited. */
  readonly waiting_for: readonly string[];
  /** The client id of the executor that started the ticket; null until the ticket starts. */
  readonly executor: string | null;
  /** The name of the executor's store that records the action; null until the ticket starts. */
  readonly store: string | null;
  /** The fencing token: the revision at which the ticket started. Null until then. */
  readonly fence: number | null;
  /** The log time at which the ticket started, in milliseconds since 1970; null until then. */
  readonly started_at: number | null;
  /**
   * The log time until which a resource may accept the ticket's receipt, in milliseconds since 1970; null until the
   * ticket starts.
   */
  readonly use_by: number | null;
  /** Present if operators settled the ticket before `use_by`. Its ticket key cannot be used again until that time. */
  readonly settled_early?: true;
  /**
   * The log time after which the ticket becomes `unsure` if no outcome is reported, in milliseconds since 1970; null
   * until the ticket starts.
   */
  readonly settle_by: number | null;
  /** The actual cost; null until the executor or an operator reports a final outcome. */
  readonly cost: number | null;
  /** The hex digest of the action's result; null if none was reported. */
  readonly result: string | null;
  /**
   * The client id that ended the ticket. Null if the ticket is open, or was ended by votes, by its budget or by a
   * timeout.
   */
  readonly ended_by: string | null;
  /** The log time at which the ticket ended, in milliseconds since 1970. Absent if it is open, or ended before protocol 6. */
  readonly ended_at?: number;
  /** The reason why the ticket is refused, revoked or unsure, or the reason reported with its outcome. May be empty. */
  readonly reason: string;
}

/**
 * The final states in which a ticket's action had no effect. After a ticket ends in one of these states, its ticket key
 * may be used for a new ticket.
 */
export const WITHOUT_EFFECT: readonly TicketState[] = ['refused', 'revoked', 'lapsed', 'no_effect'];
