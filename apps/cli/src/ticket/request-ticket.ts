import { type SwarmTickets, type Ticket, type TicketRequest, type TicketState } from '@concordat/client';
import { type Output } from '../output/output';
import { awaitedText, actionText, namingPolicy } from './text';

const WITHOUT_EFFECT: readonly TicketState[] = ['refused', 'revoked', 'lapsed', 'no_effect'];

/**
 * Returns true if a ticket ended without effect. Only then can `--again` request a new ticket with the same ticket key.
 */
export const hadNoEffect = ({ state }: Ticket): boolean => WITHOUT_EFFECT.includes(state);

/** Applies `--again`: returns a request that replaces the key's ticket, if that ticket ended without effect. */
export async function withAgain(
  tickets: Pick<SwarmTickets, 'find'>,
  ask: TicketRequest,
  { again = false, timeoutMs }: { readonly again?: boolean; readonly timeoutMs: number },
): Promise<TicketRequest> {
  const known = again ? await tickets.find(ask.kind, ask.key, { timeoutMs }) : null;
  return { ...ask, again: known !== null && hadNoEffect(known) ? known.id : undefined };
}

/** Prints the approvers whose votes a ticket is waiting for. */
export async function printAwaited(
  tickets: Pick<SwarmTickets, 'policy'>,
  ticket: Ticket,
  output: Pick<Output, 'event'>,
  timeoutMs: number,
  link: string | undefined,
): Promise<void> {
  const who = awaitedText(ticket, await namingPolicy(tickets, ticket, timeoutMs));
  output.event(
    { event: 'waiting', ticket: ticket.id, waiting_for: ticket.waiting_for, link },
    `concordat: ticket ${ticket.id} (${actionText(ticket)}) is waiting for the vote of ${who}${link === undefined ? '' : `: ${link}`}`,
  );
}
