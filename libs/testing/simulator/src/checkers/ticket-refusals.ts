import type { Step } from '../tickets/ticket-log';
import { areEnough } from './ticket-terms';
import type { TicketsChecker } from './tickets';

/**
 * Returns true if the rules of tickets give a reason to refuse a request that has operator rights. Call it before the
 * checker processes the step.
 */
export function mayRefuse({ followed, terms }: TicketsChecker, { operation, time }: Step): boolean {
  const ticket = 'ticket' in operation ? followed.get(operation.ticket)?.ticket : undefined;
  switch (operation.op) {
    case 'set_policy': {
      // The checker of admitted clients verifies the condition.
      if (operation.if_version !== undefined) return true;
      const { budget, approvers = [] } = operation;
      const lacksBudget = typeof budget === 'string' && !terms.budgets.has(budget);
      return lacksBudget || !areEnough(operation, new Set(approvers.map(({ id }) => id)));
    }
    case 'set_budget': {
      const accounts = terms.budgets.get(operation.name);
      return accounts !== undefined && operation.limit < accounts.spentAt(time) + accounts.reserved;
    }
    case 'revoke_ticket':
      return ticket?.state !== 'asked' && ticket?.state !== 'granted';
    case 'finish':
      return ticket?.state !== 'unsure' || time < (ticket.use_by ?? 0);
    default:
      return false;
  }
}
