import type { Policy, Ticket, TicketBudget } from '@concordat/shared-state';
import type { CallOptions } from '../state/types';
import type { TicketFeeds } from '../tickets/ticket-feeds';
import type { TicketRequest } from '../tickets/types';

/** The parts of a client that only the approval loop uses. */
export interface LoopParts {
  readonly feeds: TicketFeeds;
  readonly closed: AbortSignal;
}

/** What the approval loop needs of `SwarmTickets`, which itself uses the loop. */
export interface LoopClient {
  readonly id: string | undefined;
  readonly loopParts: LoopParts;
  request(action: TicketRequest, options: CallOptions): Promise<Ticket>;
  revoke(id: number, options: CallOptions & { readonly reason: string }): Promise<Ticket>;
  policy(name: string, options: CallOptions & { readonly version?: number }): Promise<Policy>;
  policies(options: CallOptions): Promise<readonly Policy[]>;
  budgets(options: CallOptions): Promise<readonly TicketBudget[]>;
}
