import { type CallOptions, type SwarmTickets, type Ticket, type TicketRequest } from '@concordat/client';
import { isWithdrawn, outlookOf, withdraw } from '@concordat/client/internal';

/** Like `tickets.request`, but replaces a ticket that waits for replaced approvers. It does not wait for votes. */
export async function requestTicket(
  tickets: SwarmTickets,
  request: TicketRequest,
  options: CallOptions,
): Promise<Ticket> {
  const known = await tickets.request(request, options);
  const ticket =
    (await outlookOf(tickets, known, options)) === 'replaced'
      ? await withdraw(tickets, known, 'its approvers were replaced', options)
      : known;
  return isWithdrawn(ticket) ? tickets.request({ ...request, again: ticket.id }, options) : ticket;
}
