import type { Ticket } from '@concordat/shared-state';
import { type Channel, order } from '../state/channel';
import type { CallOptions } from '../state/types';
import { ticketIdOf } from './ticket-id';

/** Votes on a ticket, and returns the updated ticket. The live page uses this without the rest of `SwarmTickets`. */
export async function sendVote(
  channel: Channel,
  { id, digest, cost_max: costMax }: Pick<Ticket, 'id' | 'digest' | 'cost_max'>,
  approve: boolean,
  options: CallOptions & { readonly reason?: string | undefined },
): Promise<Ticket> {
  const { reason } = options;
  const request = { op: 'vote', ticket: ticketIdOf(id), digest, cost_max: costMax, approve, reason } as const;
  return (await order(channel, request, options)).ticket;
}
