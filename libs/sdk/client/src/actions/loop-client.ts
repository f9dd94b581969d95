import type { Policy, Ticket, TicketBudget } from '@concordat/shared-state';
import type { RunningWork } from '../state/running-work';
import type { CallOptions } from '../state/types';
import type { KeyLookup } from '../tickets/key-lookup';
import type { TicketFeeds } from '../tickets/ticket-feeds';
import type { TicketRequest } from '../tickets/types';
import type { TicketStore } from '../tickets/ticket-store';

/** The parts of a client that only the approval loop and executors use. */
export interface LoopParts {
  readonly feeds: TicketFeeds;
  /** Aborts when the client begins to close. */
  readonly closed: AbortSignal;
  readonly running: RunningWork;
  readonly keysOf: KeyLookup;
  /** The default store, if the swarm provides one. */
  readonly store?: TicketStore | undefined;
  /** The oldest protocol under which a ticket of this swarm may have been requested. Only `old-keys/` reads it. */
  readonly firstProtocol: number;
}

/** What the approval loop needs of `SwarmTickets`, which itself uses the loop. */
export interface LoopClient {
  readonly id: string | undefined;
  readonly loopParts: LoopParts;
  request(action: TicketRequest, options: CallOptions): Promise<Ticket>;
  get(id: number, options: CallOptions): Promise<Ticket>;
  revoke(id: number, options: CallOptions & { readonly reason: string }): Promise<Ticket>;
  policy(name: string, options: CallOptions & { readonly version?: number }): Promise<Policy>;
  policies(options: CallOptions): Promise<readonly Policy[]>;
  budgets(options: CallOptions): Promise<readonly TicketBudget[]>;
}
