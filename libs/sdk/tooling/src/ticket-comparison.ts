import { type CallOptions, StateError, type SwarmTickets, type Ticket } from '@concordat/client';
import { type EqualTicket } from '@concordat/shared-state/warnings';

/** A ticket for an approver's view, from which `ticketWarnings` builds the warning of a repeat. */
type ComparedTicket = Ticket & { readonly equal?: readonly EqualTicket[] | null };

/** The codes with which a swarm before protocol 5 refuses the search, depending on the kind of client. */
const UNSUPPORTED: readonly string[] = ['CHANGE_REFUSED', 'INVALID_FIELD'];

/**
 * Adds the equal tickets that members find to a ticket that waits for votes. A dishonest requester omits the remark in
 * the purpose. Never rejects: after a failure, `equal` is null.
 */
export async function withEqual(
  tickets: Pick<SwarmTickets, 'equal'>,
  ticket: Ticket,
  options: CallOptions,
): Promise<ComparedTicket> {
  if (ticket.state !== 'asked' || ticket.partial !== undefined) return ticket;
  try {
    const found = await tickets.equal(ticket, { ...options, byPosition: true });
    if (found.tickets.length === 0) return found.indexed ? ticket : { ...ticket, equal: null };
    return { ...ticket, equal: found.tickets.map(({ id, state }) => ({ id, state })) };
  } catch (thrown) {
    return thrown instanceof StateError && UNSUPPORTED.includes(thrown.code) ? ticket : { ...ticket, equal: null };
  }
}
