import { isFailure, type PolicyTerms, type Ticket } from '@concordat/shared-state';
import { largeArgumentsOf } from '../tickets/large-arguments';
import type { Step } from '../tickets/ticket-log';

// A model of costs from the arguments (Spec §15.10), for pointers to a top-level field. It shares no code with members.

function amountIn(text: string, pointer: string): number | undefined {
  const amount = (JSON.parse(text) as Record<string, unknown>)[pointer.slice(1)];
  return typeof amount === 'number' && Number.isInteger(amount) && amount >= 0 ? amount : undefined;
}

/** Returns the policy with the rule that applies to this cost. */
export function atCost(policy: PolicyTerms, cost: number): PolicyTerms {
  const { tiers = [] } = policy;
  const exceeded = tiers.filter((tier) => tier.up_to < cost).length;
  return { ...policy, rule: (tiers[exceeded] ?? policy).rule };
}

/** Describes how a ticket's costs differ from those that its policy and its arguments imply. */
export function costViolation(ticket: Ticket, { cost_from: pointer }: PolicyTerms): string | undefined {
  if (ticket.cost_from !== pointer) return "does not have its policy's cost_from";
  if (pointer === undefined) return undefined;
  const amount = amountIn(ticket.arguments ?? largeArgumentsOf(ticket.key), pointer);
  if (ticket.cost_max !== amount) return `costs ${ticket.cost_max}, but has the amount ${String(amount)}`;
  const due = ticket.state === 'done' || ticket.state === 'failed' ? amount : 0;
  return (ticket.cost ?? 0) === due ? undefined : `is ${ticket.state} and charged ${String(ticket.cost)}, not ${due}`;
}

/** Returns true if a request must not create a ticket. The workload sends such requests only from protocol 7 on. */
export const lacksCost = (operation: Step['operation'], { budget, cost_from: pointer }: PolicyTerms): boolean =>
  operation.op === 'ask' && operation.cost_max === undefined && typeof budget === 'string' && pointer === undefined;

/** Returns true if members refused a ticket request for a valid amount or cost, or a retry for its claimed cost. */
export function isWrongRefusal({ operation, result }: Step, policies: ReadonlyMap<string, PolicyTerms>): boolean {
  if (operation.op !== 'ask' || operation.arguments === undefined || !isFailure(result)) return false;
  const pointer = policies.get(operation.kind)?.cost_from;
  if (result.reason?.startsWith('amount_') === true)
    return pointer === undefined || amountIn(operation.arguments, pointer) !== undefined;
  if (result.reason === 'cost_required') return operation.cost_max !== undefined || pointer !== undefined;
  const { ticket } = result;
  if (result.error !== 'KEY_REUSED' || (ticket?.cost_from ?? pointer) === undefined) return false;
  return ticket?.arguments === operation.arguments && ticket.resource === operation.resource;
}
