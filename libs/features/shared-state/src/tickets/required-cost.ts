import { fail, type Failure } from '../results';
import { WITHOUT_EFFECT, type Policy, type Ticket } from './types';

/** The fields of `ask` that the rule reads. */
interface Request {
  readonly kind: string;
  readonly cost_max?: number | undefined;
  readonly again?: number | undefined;
}

/** Returns the failure of a request for a new ticket that would pass its policy's budget without a cost (Spec §15.4). */
export const costRefusal = (policy: Policy, request: Pick<Request, 'cost_max'>): Failure | undefined =>
  policy.budget === null || policy.cost_from !== undefined || request.cost_max !== undefined
    ? undefined
    : fail('INVALID_FIELD', 'cost_required', { field: 'cost_max', policy: policy.name, budget: policy.budget });

/** Applies that rule before a request is ordered, because members of protocol 6 count a missing cost as 0. */
export function missingCost(request: Request, policies: readonly Policy[]): Failure | undefined {
  const policy = policies.find(({ kinds }) => kinds.includes(request.kind));
  return policy && costRefusal(policy, request);
}

/** Returns true if a request only repeats `known`, the ticket of its key, and therefore needs no cost. */
export function repeatsTicket(request: Request, known: Ticket | null): boolean {
  if (known === null) return false;
  // Members replace a hidden ticket also without `again`.
  const mayBeReplaced = known.id === request.again || known.partial === 'hidden';
  return !(mayBeReplaced && WITHOUT_EFFECT.includes(known.state));
}
