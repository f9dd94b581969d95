import type { ProtocolFeature } from '@concordat/protocol';
import type { Ticket } from '@concordat/shared-state';
import type { CallOptions } from '../state/types';
import type { TicketStore } from '../tickets/ticket-store';
import type { TicketedResult, TicketRequest } from '../tickets/types';
import type { LoopOptions } from './approval-loop';
import type { CallTolerance } from './tolerance';

/** What an approval is bound to, although the arguments do not show it: a function or a conversation. */
export interface Caller {
  /** What the approvers read, such as `function handler in archive.mjs`. */
  readonly label: string;
  /** 16 hex digits. Every reader of the swarm sees them. */
  readonly id: string;
  /**
   * What happens if the key has another caller's ticket. With `blocked`, the call may be a retry after a deployment, and
   * fails. With `separate`, it is another action, and gets its own key. With `excluded`, the call fails without
   * touching that ticket, and the entry point chooses another key.
   */
  readonly others: 'blocked' | 'separate' | 'excluded';
  /** With `separate`, the end of the caller's own key. Default: `id`. */
  readonly keySuffix?: string | undefined;
  /** Whether a ticket that names no caller, as a hidden one or those of version 0.3.0, is this caller's. Default: true. */
  readonly ownsUnmarked?: boolean | undefined;
}

/** One call, as an entry point describes it (docs/actions.md). */
export interface ActionCall {
  /** `costMax` is undefined if the user has declared no cost. */
  readonly request: TicketRequest;
  /** Whether the `user` chose the key, the entry point derived it by `default`, or it is random for each `call`. */
  readonly keyedBy: 'user' | 'default' | 'call';
  readonly caller?: Caller | undefined;
  readonly tolerance?: CallTolerance | undefined;
  /** Returns further tickets of equal actions, which the entry point finds by their keys, before a new ticket. */
  readonly findEqual?: ((options: CallOptions) => Promise<readonly Ticket[]>) | undefined;
  /** Receives the equal tickets that have run, newest first, before a new ticket. It may throw to prevent that ticket. */
  readonly checkEarlier?: ((runs: readonly Ticket[]) => unknown) | undefined;
  /**
   * Members find a finished run only by its exact arguments. If `checkEarlier` needs similar runs from before this
   * feature, the call also lists the kind's latest tickets in a swarm that may have such runs.
   */
  readonly checksRunsBefore?: ProtocolFeature | undefined;
  /** If false, a ticket that lapsed or had no effect ends the call with `WRONG_STATE`, unless `request.again` names it. */
  readonly asksAgain?: boolean | undefined;
  /** If true, the action may run again once the swarm has forgotten its key. */
  readonly reuse?: boolean | undefined;
}

/** Runs the action of one call. */
export interface Executor<Result> {
  readonly store?: TicketStore | undefined;
  /** Awaited before a granted ticket starts. If it throws, the ticket stays granted. */
  beforeStart?(ticket: Ticket): unknown;
  /** Receives a granted ticket, or an unfinished one that this client has started with `store`. */
  run(ticket: Ticket, options: CallOptions & { readonly waitMs: number }): Promise<TicketedResult<Result>>;
}

/** Returns a command line that reaches the call's swarm, or undefined if the key file of the client is unknown. */
export type CommandOf = (words: readonly string[], signer: 'client' | 'operator') => string | undefined;

export interface ActionOptions extends LoopOptions {
  readonly command: CommandOf;
  /** Creates the policy of a kind, if the swarm allows that. */
  readonly ensurePolicy?: ((kind: string) => Promise<void>) | undefined;
  /** Receives the call's own ticket whenever it was selected. The ticket of an error can be that of an equal action. */
  readonly onTicket?: ((ticket: Ticket) => void) | undefined;
}
