import { similarTo, type Ticket, TICKET_BOUNDS } from '@concordat/shared-state';
import { hasCode } from '../state/state-error';
import type { CallOptions } from '../state/types';
import { actionDigest, argumentsText } from '../tickets/action-digest';
import type { SwarmTickets } from '../tickets/swarm-tickets';
import type { ActionCall } from './action-call';
import { isRejected, isUnfinished, isUnused, newestFirst } from './ticket-states';
import { pointerOf } from './tolerance';

/** Returns the candidates that have run or may still run, and that members would consider equal to the call. */
export async function equalAmong(
  candidates: readonly Ticket[],
  tickets: SwarmTickets,
  { request, tolerance = {} }: ActionCall,
  options: CallOptions,
): Promise<Ticket[]> {
  const digest = actionDigest(request);
  const text = argumentsText(request.arguments);
  const isSimilar = similarTo(text, { ignore: tolerance.ignored?.map(pointerOf), by_position: tolerance.byPosition });

  async function largeArguments(ticket: Ticket): Promise<string | null> {
    const difference = Math.abs((ticket.arguments_bytes ?? Infinity) - Buffer.byteLength(text));
    if (difference > TICKET_BOUNDS.surroundingsBytes || !isUnfinished(ticket)) return null;
    return tickets.argumentsOf(ticket, options).catch((thrown: unknown) => {
      if (hasCode(thrown, 'ARGUMENTS_DROPPED')) return null;
      throw thrown;
    });
  }

  async function isEqual(ticket: Ticket): Promise<boolean> {
    if (isUnused(ticket) || isRejected(ticket) || ticket.resource !== (request.resource ?? '')) return false;
    if (ticket.digest === digest) return true;
    // A remark about a public ticket would reveal private arguments.
    const json = request.salt === undefined ? (ticket.arguments ?? (await largeArguments(ticket))) : null;
    return json !== null && isSimilar(json);
  }

  const equal: Ticket[] = [];
  for (const ticket of newestFirst(candidates)) if (await isEqual(ticket)) equal.push(ticket);
  return equal;
}
