import type { MemberIndex } from '@concordat/protocol';
import {
  isFailure,
  type PolicyTerms,
  type StateView,
  type Ticket,
  type TicketOperation,
  type TicketState,
} from '@concordat/shared-state';
import { isClientKind } from '../clients/names';
import { largeArgumentsOf } from '../tickets/large-arguments';
import type { Step } from '../tickets/ticket-log';
import type { Blame } from '../watch';
import { SWARM } from './locks';
import { atCost, costViolation, isWrongRefusal, lacksCost } from './ticket-costs';
import { areEnough, TermsChecker } from './ticket-terms';

type Moves = Readonly<Partial<Record<TicketState, Step['operation']['op'][]>>>;

const ENDS: Moves = { done: ['finish'], failed: ['finish'], no_effect: ['finish'] };
const WITHDRAWALS: Moves = { revoked: ['revoke_ticket'], lapsed: ['expire_tickets'] };
/** The allowed state transitions, with the operations that cause them (Spec §15.4). A state without a row is final. */
const MOVES: Readonly<Partial<Record<TicketState | 'none', Moves>>> = {
  none: { asked: ['ask'], granted: ['ask'] },
  asked: { asked: ['vote'], granted: ['vote'], refused: ['vote'], ...WITHDRAWALS },
  granted: { started: ['start'], ...WITHDRAWALS },
  started: { unsure: ['finish', 'expire_tickets'], ...ENDS },
  unsure: ENDS,
};
const WITHOUT_EFFECT: readonly TicketState[] = ['refused', 'revoked', 'lapsed', 'no_effect'];

export const isOpen = (state: TicketState): boolean => state in MOVES;

/** The history of one ticket according to the log. */
export interface Followed {
  /** The ticket after each change, oldest first. */
  readonly versions: Ticket[];
  ticket: Ticket;
  readonly requester: string;
  /** The policy that was current when the ticket was requested. */
  readonly policy: PolicyTerms;
  readonly approvers: Set<string>;
  /** The request that started the ticket. */
  start?: Step;
}

/**
 * Follows each ticket through the log, and checks each change against the request that caused it. It shares no code
 * with the members.
 */
export class TicketsChecker {
  readonly followed = new Map<number, Followed>();
  readonly terms: TermsChecker;
  private readonly compared = new WeakMap<StateView, number>();
  private fence = 0;
  private last = { revision: 0, time: 0 };

  /** `hasRights` returns true for a request that has operator rights. */
  constructor(
    private readonly blame: Blame,
    private readonly hasRights: (step: Step) => boolean,
  ) {
    this.terms = new TermsChecker(blame, hasRights);
  }

  checkStep(step: Step): void {
    const { operation, caller, result, time } = step;
    const known = 'ticket' in operation && !isFailure(result) ? this.followed.get(operation.ticket) : undefined;
    if (known !== undefined && operation.op === 'vote') {
      const { ticket, requester, approvers } = known;
      const isSame = operation.digest === ticket.digest && operation.cost_max === ticket.cost_max;
      if (operation.approve && isSame && caller !== requester) approvers.add(caller);
    }
    if (known !== undefined && operation.op === 'start') this.checkStart(known, step, operation);
    if (
      operation.op === 'ask' &&
      !isClientKind(operation.kind) &&
      !isFailure(result) &&
      'repeated' in result &&
      result.ticket.arguments !== (operation.arguments ?? null)
    )
      this.broken('ticket-key', result.ticket, 'was returned for a request with different arguments');
    if (isWrongRefusal(step, this.terms.policies))
      this.blame('ticket-cost', SWARM, `${JSON.stringify(operation)} is refused for its cost`);
    for (const ticket of step.tickets) this.changed(ticket, step);
    this.terms.check(step);
    this.last = { revision: Math.max(this.last.revision, result.revision), time };
  }

  /**
   * Checks that an up-to-date correct member has the tickets, budgets and halts that the log implies, even after a
   * restart, state transfer or epoch change.
   */
  checkMember(member: MemberIndex, view: StateView): void {
    const { revision, time } = this.last;
    if (view.revision !== revision || this.compared.get(view) === revision) return;
    this.compared.set(view, revision);
    const [has, due] = this.terms.compare(view.tickets, time);
    if (has !== due) this.blame('ticket-state', member, `its budgets and halts are ${has}, not ${due}`);
    for (const [id, { ticket }] of this.followed) {
      const { open } = view.tickets.registry;
      const due = isOpen(ticket.state) ? ticket.revision : undefined;
      if (open.get(id)?.revision !== due)
        this.blame('ticket-state', member, `ticket ${id} is not ${ticket.state} here`);
      if (ticket.arguments_bytes === undefined) continue;
      const stored = view.tickets.large.stored.read(ticket, 0);
      if (isFailure(stored) || stored.text !== largeArgumentsOf(ticket.key))
        this.blame('ticket-state', member, `ticket ${id} does not have the uploaded arguments here`);
    }
  }

  /**
   * Checks a successful start request. Every such request is checked, even a repeated one that does not change the
   * ticket, because each success permits the executor to run the action.
   */
  private checkStart(known: Followed, step: Step, { store, digest }: Extract<TicketOperation, { op: 'start' }>): void {
    const { ticket, policy, requester, start: first } = known;
    const { caller, time } = step;
    const isRepeated = first?.caller === caller && 'store' in first.operation && first.operation.store === store;
    if (ticket.state !== (isRepeated ? 'started' : 'granted'))
      this.broken('ticket-start', ticket, `is ${ticket.state}, and the store ${store} starts it`);
    if (!isRepeated && time >= ticket.expires_at) this.broken('ticket-start', ticket, 'starts after it has expired');
    if (digest !== ticket.digest) this.broken('ticket-start', ticket, 'starts with other arguments');
    if (![policy, this.terms.policies.get(ticket.kind)].every((each) => each?.executors.includes(caller)))
      this.broken('ticket-permission', ticket, 'is started by a client that is not an executor');
    const halt = this.terms.haltOf(ticket.kind, [requester, caller]);
    if (halt !== undefined) this.broken('ticket-halt', ticket, `starts under the halt ${halt}`);
    known.start ??= step;
  }

  private changed(ticket: Ticket, step: Step): void {
    const { operation, caller, time } = step;
    const { id, state } = ticket;
    const from = this.followed.get(id)?.ticket.state ?? 'none';
    if (MOVES[from]?.[state]?.includes(operation.op) !== true)
      this.broken(
        from in MOVES ? 'ticket-move' : 'ticket-final',
        ticket,
        `goes from ${from} to ${state} by ${operation.op}`,
      );
    const known = this.followed.get(id) ?? this.opened(ticket, caller);
    if (known === undefined) return;
    const { policy, requester, approvers, start } = known;
    const accounts = this.terms.budgets.get(policy.budget ?? '');
    const wrongCost = costViolation(ticket, policy);
    if (wrongCost !== undefined) this.broken('ticket-cost', ticket, wrongCost);
    if (from === 'none' && lacksCost(operation, policy)) this.broken('ticket-cost', ticket, 'has no declared cost');
    const isApproved = areEnough(atCost(policy, ticket.cost_max), approvers);
    if (state === 'asked' && isApproved) this.broken('ticket-votes', ticket, 'waits although its rule is satisfied');
    if (state === 'granted') {
      if (!isApproved) this.broken('ticket-votes', ticket, `is granted by ${approvers.size} approvers`);
      accounts?.reservations.set(id, ticket.cost_max);
    }
    if (state === 'started') this.checkResource(ticket, policy);
    if (state === 'revoked' && caller !== requester && !this.hasRights(step))
      this.broken('ticket-permission', ticket, 'is revoked by a client that is neither its requester nor an operator');
    if (operation.op === 'finish' && caller !== start?.caller) {
      const usableUntil = (start?.time ?? 0) + (policy.receipt_ms ?? 0);
      if (!this.hasRights(step) || from !== 'unsure' || time < usableUntil)
        this.broken('ticket-settle', ticket, 'is ended by another client while its executor may still act');
    }
    if ((ticket.cost ?? 0) > ticket.cost_max) this.broken('ticket-budget', ticket, 'costs more than its maximum');
    if (!isOpen(state)) accounts?.end(id, ticket.cost ?? 0, time);
    known.ticket = ticket;
    known.versions.push(ticket);
  }

  private opened(ticket: Ticket, requester: string): Followed | undefined {
    const { id, kind, key } = ticket;
    for (const { ticket: other } of this.followed.values())
      if (other.kind === kind && other.key === key && !WITHOUT_EFFECT.includes(other.state))
        this.broken('ticket-key', ticket, `has the key of ticket ${other.id}, which is ${other.state}`);
    const policy = this.terms.policies.get(kind);
    if (policy === undefined) this.broken('ticket-permission', ticket, 'has no policy');
    else this.followed.set(id, { versions: [], ticket, requester, policy, approvers: new Set() });
    return this.followed.get(id);
  }

  private checkResource(ticket: Ticket, { exclusive }: PolicyTerms): void {
    const fence = ticket.fence ?? 0;
    if (fence <= this.fence) this.broken('ticket-fence', ticket, `has the fence ${fence} after ${this.fence}`);
    this.fence = fence;
    for (const { ticket: other, policy } of this.followed.values()) {
      const isRunning = other.state === 'started' || other.state === 'unsure';
      if (isRunning && other.resource === ticket.resource && (exclusive === true || policy.exclusive === true))
        this.broken(
          'ticket-exclusive',
          ticket,
          `starts while ticket ${other.id} is ${other.state} on ${other.resource}`,
        );
    }
  }

  private broken(rule: string, { id }: Ticket, text: string): void {
    this.blame(rule, SWARM, `ticket ${id} ${text}`);
  }
}
