import { type CallOptions, StateError, type SwarmTickets, type Ticket } from '@concordat/client';

/**
 * Returns a copy of the ticket for display, in which `arguments` also contains large arguments. They stay null if the
 * ticket has ended and the swarm has deleted them.
 */
export async function withArguments(
  tickets: Pick<SwarmTickets, 'argumentsOf'>,
  ticket: Ticket,
  options: CallOptions,
): Promise<Ticket> {
  if (ticket.arguments_bytes === undefined) return ticket;
  try {
    return { ...ticket, arguments: await tickets.argumentsOf(ticket, options) };
  } catch (thrown) {
    if (thrown instanceof StateError && thrown.code === 'ARGUMENTS_DROPPED') return ticket;
    throw thrown;
  }
}
