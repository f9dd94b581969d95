import type { TicketEnd } from './types';

/** Returns the fields of a stored outcome that the swarm records. `tickets.finish` rejects a store's own fields. */
export const endOf = ({ outcome, cost, result, reason }: TicketEnd): TicketEnd => ({ outcome, cost, result, reason });
