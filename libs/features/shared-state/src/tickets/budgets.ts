import { invariant } from '@concordat/protocol';
import { fail, full, isFailure, type Failure } from '../results';
import { TICKET_BOUNDS } from './bounds';
import type { TicketOutcomes } from './requests';
import { NamedStore, type TicketParts } from './named-store';
import type { Ticket, TicketBudget } from './types';

type Reservation = Pick<Ticket, 'budget' | 'cost_max'>;

/**
 * Returns the budget as of `time`. If a new budget period (`window_ms`) has started, `spent` is reset to 0, but
 * reservations are kept.
 */
function at(budget: TicketBudget, time: number): TicketBudget {
  const { window_ms: windowMs, window_start: start } = budget;
  if (windowMs === 0 || time < start + windowMs) return budget;
  return { ...budget, spent: 0, window_start: time - ((time - start) % windowMs) };
}

/**
 * Stores the budgets, which limit the total cost of tickets (Spec §15.1). The sum of `spent` and `reserved` never
 * exceeds a budget's limit, except through the tickets that a successor inherits (Spec §7.13).
 */
export class Budgets {
  private readonly items: NamedStore<TicketBudget>;

  constructor(parts: TicketParts) {
    this.items = new NamedStore(parts, 'budget');
  }

  has(name: string): boolean {
    return this.items.get(name) !== undefined;
  }

  /** Returns all budgets as of `time`, sorted by name. */
  all(time: number): TicketBudget[] {
    return this.items.all.map((budget) => at(budget, time));
  }

  /** Creates or updates a budget. An update keeps the spent and reserved amounts. */
  set(name: string, limit: number, windowMs: number | undefined, time: number): TicketOutcomes['set_budget'] | Failure {
    return this.publish(this.checkSet(name, limit, windowMs, time));
  }

  /** Returns the result of `set`, and changes nothing. */
  checkSet(
    name: string,
    limit: number,
    windowMs: number | undefined,
    time: number,
  ): TicketOutcomes['set_budget'] | Failure {
    const known = this.items.get(name);
    if (known === undefined && this.items.size >= TICKET_BOUNDS.budgets) return full('budgets', TICKET_BOUNDS.budgets);
    const before = at(known ?? { name, limit, window_ms: 0, window_start: time, spent: 0, reserved: 0 }, time);
    const taken = before.spent + before.reserved;
    if (limit < taken) return fail('OVER_BUDGET', 'limit_below_usage', { used: taken, budget: name });
    // When the length of the window changes, a new window starts now. If the old start time were kept, a shorter window
    // could already have ended, and `spent` would be reset.
    const isNewWindow = windowMs !== undefined && windowMs !== before.window_ms;
    const budget = { ...before, limit, ...(isNewWindow && { window_ms: windowMs, window_start: time }) };
    return { budget };
  }

  /** Starts a new window now. As at the end of any window, reservations are kept. */
  restart(name: string, time: number): TicketOutcomes['restart_budget'] | Failure {
    return this.publish(this.checkRestart(name, time));
  }

  /** Returns the result of `restart`, and changes nothing. */
  checkRestart(name: string, time: number): TicketOutcomes['restart_budget'] | Failure {
    if (!this.has(name)) return fail('INVALID_FIELD', 'no_such_budget', { field: 'name', budget: name });
    const budget = { ...this.get(name, time), window_start: time, spent: 0 };
    return { budget };
  }

  /** Returns a failure if the budget has too little left to reserve the ticket's `cost_max`. */
  lackOf({ budget: name, cost_max: cost }: Reservation, time: number): Failure | undefined {
    if (name === null) return undefined;
    const { limit, spent, reserved } = this.get(name, time);
    const left = limit - spent - reserved;
    return cost > left ? fail('OVER_BUDGET', 'budget_too_low', { budget: name, left, cost }) : undefined;
  }

  reserve({ budget: name, cost_max: cost }: Reservation, time: number): void {
    if (name !== null) this.change(name, cost, 0, time);
  }

  /** Releases a ticket's reservation, and adds the actual cost `spent` to the budget. */
  release({ budget: name, cost_max: cost }: Reservation, spent: number, time: number): void {
    if (name !== null) this.change(name, -cost, spent, time);
  }

  private publish(outcome: TicketOutcomes['set_budget'] | Failure): TicketOutcomes['set_budget'] | Failure {
    if (!isFailure(outcome)) this.items.publish(outcome.budget.name, outcome.budget);
    return outcome;
  }

  private change(name: string, reserved: number, spent: number, time: number): void {
    const budget = this.get(name, time);
    this.items.keep(name, { ...budget, reserved: budget.reserved + reserved, spent: budget.spent + spent });
  }

  /** Returns a budget as of `time`. The budget must exist. */
  get(name: string, time: number): TicketBudget {
    const budget = this.items.get(name);
    invariant(budget !== undefined, 'the budget that a policy names must exist');
    return at(budget, time);
  }
}
