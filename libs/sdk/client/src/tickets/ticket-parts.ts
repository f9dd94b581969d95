import type { Ticket } from '@concordat/shared-state';
import { type Channel, order } from '../state/channel';
import type { CallOptions } from '../state/types';
import type { Proofs } from '../swarm/proofs';
import type { Trust } from '../swarm/trust';
import { type TicketId, ticketIdOf } from './ticket-id';

/** The dependencies of SwarmTickets. `checks` is absent if the client has no genesis. */
export interface TicketParts {
  readonly channel: Channel;
  readonly closed: AbortSignal;
  readonly checks?: { readonly trust: Trust; readonly proofs: Proofs };
}

export function readTicket(
  parts: TicketParts,
  id: TicketId,
  options: CallOptions,
): Promise<{ readonly ticket: Ticket; readonly revision: number }> {
  return order(parts.channel, { op: 'get_ticket', ticket: ticketIdOf(id) }, options);
}
