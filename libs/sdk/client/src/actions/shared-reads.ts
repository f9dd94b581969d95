import type { Ticket, TicketFilter, TicketOutcomes } from '@concordat/shared-state';
import type { CallOptions } from '../state/types';
import { unlessAborted } from '../swarm/waiting';
import { Turns } from '../tickets/turns';

/** The part of `SwarmTickets` that lists tickets. */
export interface TicketLister {
  list(filter: TicketFilter, options: CallOptions): Promise<TicketOutcomes['list_tickets']>;
}

interface Reads {
  readonly turns: Turns<string>;
  /** The reads that have not been sent yet. A read that is under way could miss a change that preceded a later call. */
  readonly unsent: Map<string, Promise<unknown>>;
}

const readsByClient = new WeakMap<TicketLister, Reads>();

async function listAll(tickets: TicketLister, filter: TicketFilter, options: CallOptions): Promise<readonly Ticket[]> {
  const { tickets: page, next } = await tickets.list(filter, options);
  if (next === null || filter.limit !== undefined) return page;
  return [...page, ...(await listAll(tickets, { ...filter, before: next }, options))];
}

/**
 * Lets concurrent calls with the same `question` share a read. Each call of a batch would otherwise download the tickets
 * of all the others.
 */
export function readShared<T>(
  tickets: TicketLister,
  question: unknown,
  { timeoutMs, signal }: CallOptions,
  read: (options: CallOptions) => Promise<T>,
): Promise<T> {
  const reads: Reads = readsByClient.get(tickets) ?? { turns: new Turns(), unsent: new Map() };
  readsByClient.set(tickets, reads);
  const name = JSON.stringify([question, timeoutMs]);
  const result =
    reads.unsent.get(name) ??
    reads.turns.run(name, () => {
      reads.unsent.delete(name);
      return read({ timeoutMs });
    });
  reads.unsent.set(name, result);
  return unlessAborted(result as Promise<T>, signal);
}

/** Lists all matching tickets, or with a `limit` one page. */
export const listShared = (
  tickets: TicketLister,
  filter: TicketFilter,
  options: CallOptions,
): Promise<readonly Ticket[]> => readShared(tickets, filter, options, (limits) => listAll(tickets, filter, limits));
