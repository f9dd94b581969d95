import { type CallOptions, type EarlierRejections, type SwarmTickets, type Ticket } from '@concordat/client';
import { NOT_SEARCHED, rejectionsField } from '@concordat/shared-state';
import { type EqualTicket } from '@concordat/shared-state/warnings';

/** A ticket for an approver's view, from which `ticketWarnings` builds the warnings of a repeat and of a rejection. */
export interface ComparedTicket extends Ticket {
  readonly equal?: readonly EqualTicket[] | null;
  readonly rejections?: EarlierRejections;
}

async function equalField(
  tickets: Pick<SwarmTickets, 'equal'>,
  ticket: Ticket,
  options: CallOptions,
): Promise<Pick<ComparedTicket, 'equal'>> {
  try {
    const found = await tickets.equal(ticket, { ...options, byPosition: true });
    if (found.tickets.length === 0) return found.indexed ? {} : { equal: null };
    return { equal: found.tickets.map(({ id, state }) => ({ id, state })) };
  } catch {
    return { equal: null };
  }
}

/**
 * Adds the equal tickets and the earlier rejections to a ticket that waits for votes. A dishonest requester mentions
 * neither in the purpose. Never rejects: after a failure, `equal` is null, and `rejections` is not complete.
 */
export async function withEqual(
  tickets: Pick<SwarmTickets, 'equal' | 'rejections'>,
  ticket: Ticket,
  options: CallOptions,
): Promise<ComparedTicket> {
  if (ticket.state !== 'asked' || ticket.partial !== undefined) return ticket;
  const [equal, rejections] = await Promise.all([
    equalField(tickets, ticket, options),
    tickets.rejections(ticket, options).catch(() => NOT_SEARCHED),
  ]);
  return { ...ticket, ...equal, ...rejectionsField(rejections) };
}
