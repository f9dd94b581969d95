import { isFailure, type PolicyTerms, type TicketView } from '@concordat/shared-state';
import { LaterKeys } from '../operators/later-keys';
import { replacedIn } from '../operators/request-effects';
import type { Step } from '../tickets/ticket-log';
import type { Blame } from '../watch';
import { SWARM } from './locks';

const TERMS: readonly string[] = ['set_policy', 'set_budget', 'halt', 'resume'];

const sumOf = (numbers: Iterable<number>): number => [...numbers].reduce((sum, number) => sum + number, 0);

/**
 * Returns true if approval by `ids` satisfies the policy. The result is computed independently of the members' code.
 * Only one capped group is supported, because the simulator never generates more.
 */
export function areEnough({ approvers = [], caps: [cap] = [], rule }: PolicyTerms, ids: ReadonlySet<string>): boolean {
  if (rule === 'unanimous') return approvers.every(({ id }) => ids.has(id));
  const weightOf = (isTagged: boolean): number =>
    sumOf(approvers.map(({ weight = 1, tags }) => ((tags !== undefined) === isTagged ? weight : 0)));
  // Scale the capped group down, so that its weight does not exceed its allowed share of the total.
  const [allowed, claimed] = cap ? [cap.percent * weightOf(false), (100 - cap.percent) * weightOf(true)] : [1, 1];
  const parts = approvers.map(({ id, weight = 1, tags }) => ({
    id,
    count: tags && claimed > allowed ? Math.floor((1000 * weight * allowed) / claimed) : 1000 * weight,
  }));
  const all = sumOf(parts.map(({ count }) => count));
  const own = sumOf(parts.map(({ id, count }) => (ids.has(id) ? count : 0)));
  if (typeof rule === 'number') return own >= 1000 * rule;
  return rule === 'majority' ? own > all - own : own >= 2 * (all - own);
}

/** The reservations and spending of one budget, computed from the tickets alone. */
export class Accounts {
  /** The reserved cost, by ticket id. */
  readonly reservations = new Map<number, number>();
  private spendings: { readonly time: number; readonly cost: number }[] = [];

  constructor(
    public limit: number,
    private since: number,
    private windowMs: number,
  ) {}

  get reserved(): number {
    return sumOf(this.reservations.values());
  }

  spentAt(now: number): number {
    const windowOf = (time: number): number =>
      this.windowMs === 0 ? 0 : Math.floor((time - this.since) / this.windowMs);
    return sumOf(this.spendings.map(({ time, cost }) => (windowOf(time) === windowOf(now) ? cost : 0)));
  }

  /** A window of another length starts now, and keeps what was spent in the current one. */
  setWindow(windowMs: number, time: number): void {
    if (windowMs === this.windowMs) return;
    this.spendings = [{ time, cost: this.spentAt(time) }];
    this.since = time;
    this.windowMs = windowMs;
  }

  end(ticket: number, cost: number, time: number): void {
    if (this.reservations.delete(ticket)) this.spendings.push({ time, cost });
  }
}

/**
 * Tracks policies, budgets and halts from the operators' requests. Checks that only operators set them, and that no
 * budget is exceeded.
 */
export class TermsChecker {
  private readonly laterKeys = new LaterKeys();
  /** The newest policy for each kind of ticket. */
  readonly policies = new Map<string, PolicyTerms>();
  readonly budgets = new Map<string, Accounts>();
  private readonly halts = new Set<string>();

  constructor(
    private readonly blame: Blame,
    private readonly hasRights: (step: Step) => boolean,
  ) {}

  /** Returns the halt that applies to this kind of ticket or to one of these agents, if there is one. */
  haltOf(kind: string, agents: readonly string[]): string | undefined {
    return ['all/', `kind/${kind}`, ...agents.map((agent) => `agent/${agent}`)].find((name) => this.halts.has(name));
  }

  /**
   * Checks one executed request (a step). Call it after the tickets that the request changed have been recorded in the
   * budgets' `Accounts`.
   */
  check(step: Step): void {
    const { result, time, halts } = step;
    const operation = this.laterKeys.resolve(step.operation);
    for (const { scope, name } of halts) this.halts.add(`${scope}/${name}`);
    if (isFailure(result)) return;
    if (TERMS.includes(operation.op) && !this.hasRights(step))
      this.blame('ticket-permission', SWARM, `${operation.op} by a client that is not an operator`);
    if (operation.op === 'halt') this.halts.add(`${operation.scope}/${operation.name ?? ''}`);
    if (operation.op === 'resume') this.halts.delete(`${operation.scope}/${operation.name ?? ''}`);
    const replaced = replacedIn(result);
    if (replaced) this.laterKeys.add(replaced);
    if (replaced && this.halts.delete(`agent/${String(replaced.key_id)}`)) this.halts.add(`agent/${replaced.id}`);
    if (operation.op === 'set_policy') for (const kind of operation.kinds) this.policies.set(kind, operation);
    if (operation.op === 'set_budget') {
      const { name, limit, window_ms: windowMs } = operation;
      const accounts = this.budgets.get(name) ?? new Accounts(limit, time, windowMs ?? 0);
      if (windowMs !== undefined) accounts.setWindow(windowMs, time);
      accounts.limit = limit;
      this.budgets.set(name, accounts);
    }
    for (const [name, accounts] of this.budgets) {
      const taken = accounts.spentAt(time) + accounts.reserved;
      if (taken > accounts.limit)
        this.blame('ticket-budget', SWARM, `${taken} of ${name} are taken, of ${accounts.limit}`);
    }
  }

  /** Returns a member's budgets and halts, and the expected ones, as two strings to compare. */
  compare(view: TicketView, time: number): readonly [string, string] {
    const budgets = view.budgets.all(time).map(({ name, limit, spent, reserved }) => [name, limit, spent, reserved]);
    const due = [...this.budgets]
      .sort(([one], [other]) => (one < other ? -1 : 1))
      .map(([name, each]) => [name, each.limit, each.spentAt(time), each.reserved]);
    return [
      JSON.stringify([budgets, view.halts.all.map(({ scope, name }) => `${scope}/${name}`).sort()]),
      JSON.stringify([due, [...this.halts].sort()]),
    ];
  }
}
