import {
  fullestBudgets,
  HALT_SCOPES,
  isFinal,
  TICKET_STATES,
  type TicketState,
  type TicketView,
} from '@concordat/shared-state';
import { Gauge } from 'prom-client';
import { type Meters } from './meters';

const OPEN = TICKET_STATES.filter((state) => !isFinal(state));
const ENDED = TICKET_STATES.filter(isFinal);
/** The maximum number of budgets to export. A swarm can have a thousand, but alerts need only the fullest. */
const BUDGETS_MAX = 32;
const AMOUNTS = ['limit', 'spent', 'reserved'] as const;

type Ended = TicketView['registry']['ended'];

/** Creates a member's metrics for tickets. `sample` scans the open tickets in memory once, and never reads the tree. */
export function createTicketMetrics({
  registry,
  gauge,
  closed,
  closedGauge,
}: Pick<Meters, 'registry' | 'gauge' | 'closed' | 'closedGauge'>) {
  const open = closedGauge('tickets_open', 'Open tickets, by state.', 'state', OPEN);
  const oldest = gauge(
    'tickets_oldest_asked_seconds',
    'Age of the oldest ticket that is waiting for votes, in seconds; 0 if there is none.',
  );
  const ended = closed('tickets_ended_total', 'Tickets that have ended, by their final state.', 'state', ENDED);
  const halts = closedGauge('ticket_halts', 'Active halts, by scope.', 'scope', HALT_SCOPES);
  const ofBudgets = (name: string, help: string): Gauge =>
    new Gauge({ name, help, labelNames: ['budget'], registers: [registry] });
  const budgets = {
    limit: ofBudgets('ticket_budget_limit', `The limit of each of the ${BUDGETS_MAX} fullest budgets.`),
    spent: ofBudgets('ticket_budget_spent', "Total cost of the tickets that ended in the budget's current window."),
    reserved: ofBudgets(
      'ticket_budget_reserved',
      'Amount of the budget reserved by granted, started and unsure tickets.',
    ),
  };

  let last: { readonly ended: Ended; readonly counted: Ended } = { ended: new Map(), counted: new Map() };
  const countSince = (counted: Ended, now: Ended): void => {
    for (const [state, count] of now) ended.inc(state, count - (counted.get(state) ?? 0));
  };
  /**
   * Adds the tickets that ended since the last call to the counter. A state transfer replaces the map of counts with a
   * new map that starts at 0, so both the old and the new map are read.
   */
  const countEnded = (now: Ended): void => {
    countSince(last.counted, last.ended);
    if (now !== last.ended) countSince(new Map(), now);
    last = { ended: now, counted: new Map(now) };
  };

  const countOpen = (tickets: TicketView['registry']['open'], nowMs: number): void => {
    const counts: Partial<Record<TicketState, number>> = {};
    let askedAt = nowMs;
    for (const ticket of tickets.values()) {
      counts[ticket.state] = (counts[ticket.state] ?? 0) + 1;
      if (ticket.state === 'asked' && ticket.asked_at < askedAt) askedAt = ticket.asked_at;
    }
    for (const state of OPEN) open.set(state, counts[state] ?? 0);
    oldest.set((nowMs - askedAt) / 1_000);
  };

  /** All budgets, in ascending order of their names. */
  let all: ReturnType<TicketView['budgets']['all']> = [];

  return {
    /**
     * Replaces each budget's name in a scrape with its position, and each amount with a whole percentage of the limit.
     * All members agree on both, so alerts still work.
     */
    withoutBudgetData(body: string): string {
      return body.replaceAll(/\bbudget="([^"]*)"(.*) (\S+)$/gm, (_, name: string, rest: string, amount: string) => {
        const index = all.findIndex((budget) => budget.name === name);
        const limit = all[index]?.limit ?? 0;
        return `budget="#${index + 1}"${rest} ${limit === 0 ? 0 : Math.round((100 * Number(amount)) / limit)}`;
      });
    },
    /**
     * Updates the ticket metrics. `nowMs` is the wall-clock time in milliseconds since 1970. Log time is not used,
     * because it does not advance in an idle swarm.
     */
    sample(view: TicketView, nowMs: number): void {
      countOpen(view.registry.open, nowMs);
      countEnded(view.registry.ended);
      const active = view.halts.all;
      for (const scope of HALT_SCOPES) halts.set(scope, active.filter((halt) => halt.scope === scope).length);
      all = view.budgets.all(nowMs);
      const fullest = fullestBudgets(all, BUDGETS_MAX);
      for (const amount of AMOUNTS) {
        budgets[amount].reset();
        for (const budget of fullest) budgets[amount].set({ budget: budget.name }, budget[amount]);
      }
    },
  };
}
