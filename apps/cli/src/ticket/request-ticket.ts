import { type SwarmTickets, type Ticket, type TicketRequest, type TicketState } from '@concordat/client';
import { linksText, type StateClient, type VoteLink } from '@concordat/client/internal';
import { type Output } from '../output/output';
import { linkFields } from './links';
import { awaitedText, actionText, shownPolicy } from './text';
import { namesIn } from '../clients/shown-names';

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
  swarm: Pick<StateClient, 'tickets' | 'clients'>,
  ticket: Ticket,
  output: Pick<Output, 'event' | 'json'>,
  timeoutMs: number,
  links: readonly VoteLink[],
): Promise<void> {
  const policy = await shownPolicy(swarm.tickets, ticket, timeoutMs);
  const names = await namesIn(swarm, [ticket.waiting_for, policy?.approvers], output);
  const who = awaitedText(ticket, names, policy);
  const link = linksText(links);
  output.event(
    { event: 'waiting', ticket: ticket.id, waiting_for: ticket.waiting_for, ...linkFields(links) },
    `concordat: ticket ${ticket.id} (${actionText(ticket)}) is waiting for the vote of ${who}${link === undefined ? '' : `: ${link}`}`,
  );
}
