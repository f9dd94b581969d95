import type { Ticket, TicketFilter } from '@concordat/shared-state';
import type { CallOptions } from '../state/types';
import { unlessAborted } from '../swarm/waiting';
import type { SwarmTickets } from '../tickets/swarm-tickets';
import { Turns } from '../tickets/turns';

interface Reads {
  readonly turns: Turns<string>;
  /** The reads that have not been sent yet. A read that is under way could miss a change that preceded a later call. */
  readonly unsent: Map<string, Promise<readonly Ticket[]>>;
}

const readsByClient = new WeakMap<SwarmTickets, Reads>();

async function read(tickets: SwarmTickets, filter: TicketFilter, options: CallOptions): Promise<readonly Ticket[]> {
  const { tickets: page, next } = await tickets.list(filter, options);
  if (next === null || filter.limit !== undefined) return page;
  return [...page, ...(await read(tickets, { ...filter, before: next }, options))];
}

/**
 * Lists all matching tickets, or with a `limit` one page. Concurrent calls share their reads, because each call of a
 * batch would otherwise download the tickets of all the others.
 */
export function listShared(
  tickets: SwarmTickets,
  filter: TicketFilter,
  { timeoutMs, signal }: CallOptions,
): Promise<readonly Ticket[]> {
  const reads: Reads = readsByClient.get(tickets) ?? { turns: new Turns(), unsent: new Map() };
  readsByClient.set(tickets, reads);
  const name = JSON.stringify([filter, timeoutMs]);
  const listed =
    reads.unsent.get(name) ??
    reads.turns.run(name, () => {
      reads.unsent.delete(name);
      return read(tickets, filter, { timeoutMs });
    });
  reads.unsent.set(name, listed);
  return unlessAborted(listed, signal);
}
