import { TICKET_BOUNDS } from './bounds';
import { Budgets } from './budgets';
import { NamedStore, type TicketParts } from './named-store';
import { Policies } from './policies';
import { TicketRegistry } from './ticket-registry';
import type { Halt, Ticket } from './types';

/** The reason of the halt with which a successor starts. It is part of the state, so it must never change. */
const HALT_REASON = 'this swarm started from a snapshot, and tickets first requested after the snapshot can repeat';

/** The highest sum of a budget's `spent` and `reserved`. Sums up to this value are exact. */
const TAKEN_MAX = 9 * TICKET_BOUNDS.cost;

/**
 * Marks every open ticket as `unsure`, because the old swarm may have granted and started it after the snapshot, and
 * halts all tickets (Spec §7.13).
 */
export function inheritTickets(parts: TicketParts, stoppedAt: number): void {
  const registry = new TicketRegistry(parts);
  const budgets = new Budgets(parts);
  const policies = new Policies(parts, budgets);
  for (const ticket of [...registry.open.values()].sort((a, b) => a.id - b.id)) {
    if (ticket.state === 'unsure') continue;
    const lastStart = Math.min(ticket.expires_at, stoppedAt);
    const unsure: Ticket = {
      ...ticket,
      state: 'unsure',
      reason: `it was ${ticket.state} in the snapshot from which this swarm started`,
      waiting_for: [],
      budget: ticket.state === 'asked' ? reserve(budgets, ticket, stoppedAt) : ticket.budget,
      // An operator must not settle the ticket while a resource may still accept a receipt of the old swarm.
      use_by: ticket.use_by ?? lastStart + policies.recordedIn(ticket).receipt_ms,
    };
    registry.write(unsure, stoppedAt);
  }
  haltAll(parts);
}

/**
 * Reserves a ticket's cost, also beyond the budget's limit: any of the waiting tickets may have been granted. Returns
 * the name of the budget that holds the reservation, or null.
 */
function reserve(budgets: Budgets, ticket: Ticket, time: number): string | null {
  if (ticket.budget === null) return null;
  const { spent, reserved } = budgets.get(ticket.budget, time);
  if (ticket.cost_max > TAKEN_MAX - spent - reserved) return null;
  budgets.reserve(ticket, time);
  return ticket.budget;
}

function haltAll(parts: TicketParts): void {
  const halts = new NamedStore<Halt>(parts, 'halt');
  const earlier = halts.get('all/');
  if (earlier?.reason.startsWith(HALT_REASON) === true) return;
  const reason = earlier === undefined ? HALT_REASON : `${HALT_REASON}; ${earlier.by} had halted it: ${earlier.reason}`;
  halts.publish('all/', { scope: 'all', name: '', reason, by: '', revision: parts.store.revision + 1 });
}
