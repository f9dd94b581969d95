import type { Ticket, TicketState } from '@concordat/shared-state';
import { isClientKind } from '../clients/names';
import type { Random } from '../random';
import type { Acting } from '../state/state-handler';
import type { Roles } from './draws';
import type { TicketEvent } from './reach';
import type { TicketCalls } from './ticket-calls';

/** The context that all simulated ticket clients share. */
export interface Stage {
  readonly calls: TicketCalls;
  readonly random: Random;
  readonly roles: Roles;
  /** True if policies can take the cost from the arguments. */
  readonly derivesCosts: boolean;
  /** True if members refuse a request without a cost under a budget. */
  readonly requiresCosts: boolean;
  readonly reached: Set<TicketEvent>;
  /** Starts a concurrent client. The schedule waits for it to finish. */
  readonly spawn: (acting: Acting) => void;
}

/** A digest that matches no requested action. */
export const OTHER_DIGEST = 'f'.repeat(64);

/** Spawns `act` once for each ticket, when some member shows the ticket in the given state. Runs forever. */
export function* forEachTicket({ calls, spawn }: Stage, state: TicketState, act: (ticket: Ticket) => Acting): Acting {
  for (const seen = new Set<number>(); ; yield) {
    for (const ticket of calls.sampleTickets()?.registry.open.values() ?? []) {
      if (seen.has(ticket.id) || ticket.state !== state || isClientKind(ticket.kind)) continue;
      seen.add(ticket.id);
      spawn(act(ticket));
    }
  }
}
