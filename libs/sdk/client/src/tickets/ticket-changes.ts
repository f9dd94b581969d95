import { type Change, isFinal, type Policy, type Ticket } from '@concordat/shared-state';
import { hasCode } from '../state/state-error';
import { changesAfter } from '../state/watch';
import { setLongTimer } from '../swarm/waiting';
import type { TicketId } from './ticket-id';
import { readTicket, type TicketParts } from './ticket-parts';
import type { TicketChange, TicketWaitOptions } from './types';

function toTicketChange(change: Change): TicketChange {
  const { revision, key } = change;
  const value: unknown = JSON.parse('value' in change ? change.value : 'null');
  return change.kind === 'ticket'
    ? { revision, ticket: value as Ticket }
    : { revision, name: key.slice(1), terms: value as Policy };
}

export async function* ticketChanges(
  parts: TicketParts,
  prefix: string,
  after: number,
  signal?: AbortSignal,
): AsyncGenerator<TicketChange> {
  const question = { of: 'tickets', prefix, after } as const;
  for await (const change of changesAfter(parts.channel, question, [signal, parts.closed]))
    yield toTicketChange(change);
}

/** Implements `SwarmTickets.wait`. */
export async function waitForTicket(
  parts: TicketParts,
  ticketOrId: Ticket | TicketId,
  options: TicketWaitOptions,
): Promise<Ticket> {
  const over = new AbortController();
  const cancel = setLongTimer(() => over.abort(), options.waitMs ?? Infinity);
  return waitUntil(parts, over.signal, ticketOrId, options).finally(cancel);
}

async function waitUntil(
  parts: TicketParts,
  waitTimeout: AbortSignal,
  ticketOrId: Ticket | TicketId,
  options: TicketWaitOptions,
): Promise<Ticket> {
  const { until, signal } = options;
  const isOver = ({ state }: Ticket): boolean => isFinal(state) || (until?.includes(state) ?? state !== 'asked');
  let { ticket, revision } =
    typeof ticketOrId !== 'object'
      ? await readTicket(parts, ticketOrId, options)
      : { ticket: ticketOrId, revision: ticketOrId.revision };
  // A watch omits the changes of a hidden ticket. This read fails instead.
  if (ticket.partial !== undefined && !isOver(ticket))
    ({ ticket, revision } = await readTicket(parts, ticket.id, options));
  while (!isOver(ticket) && !waitTimeout.aborted) {
    const key = `${ticket.kind}/${ticket.id}`;
    try {
      for await (const change of changesAfter(parts.channel, { of: 'tickets', prefix: key, after: revision }, [
        signal,
        waitTimeout,
        parts.closed,
      ])) {
        const ticketChange = toTicketChange(change);
        if (change.key === key && 'ticket' in ticketChange) ({ ticket } = ticketChange);
        if (isOver(ticket)) return ticket;
      }
    } catch (thrown) {
      if (!hasCode(thrown, 'COMPACTED')) throw thrown;
      ({ ticket, revision } = await readTicket(parts, ticket.id, options));
    }
    signal?.throwIfAborted();
    parts.closed.throwIfAborted();
  }
  return ticket;
}
