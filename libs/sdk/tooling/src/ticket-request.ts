import { type CallOptions, type SwarmTickets, type Ticket, type TicketRequest } from '@concordat/client';
import { currentPolicy, hasReplacedApprovers, isWithdrawn, withdraw } from '@concordat/client/internal';

/** Returns true if a ticket of this client waits for approvers who have been replaced. */
export const needsNewRequest = async (tickets: SwarmTickets, ticket: Ticket, options: CallOptions): Promise<boolean> =>
  ticket.state === 'asked' &&
  hasReplacedApprovers(tickets, ticket, await currentPolicy(tickets, ticket, options), options);

/** Like `tickets.request`, but replaces a ticket that waits for replaced approvers. It does not wait for votes. */
export async function requestTicket(
  tickets: SwarmTickets,
  request: TicketRequest,
  options: CallOptions,
): Promise<Ticket> {
  const known = await tickets.request(request, options);
  const ticket = (await needsNewRequest(tickets, known, options))
    ? await withdraw(tickets, known, 'its approvers were replaced', options)
    : known;
  return isWithdrawn(ticket) ? tickets.request({ ...request, again: ticket.id }, options) : ticket;
}
