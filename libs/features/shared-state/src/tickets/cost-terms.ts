// This file imports only types, so that pages can load it without the rest of the library.
import type { CostUnit, PolicyTerms } from './types';

/** Returns the rule for a ticket with this cost: that of the first tier that covers the cost, or else the policy's. */
export const ruleFor = (policy: Pick<PolicyTerms, 'rule' | 'tiers'>, cost: number): PolicyTerms['rule'] =>
  policy.tiers?.find((tier) => cost <= tier.up_to)?.rule ?? policy.rule;

/** Formats a cost or a budget's amount. For example, 1999 in the unit EUR with 2 decimals is `19.99 EUR`. */
export function amountText(cost: number, unit?: CostUnit): string {
  if (unit === undefined) return String(cost);
  // Dividing would round large amounts.
  const digits = String(Math.abs(cost)).padStart(unit.decimals + 1, '0');
  const point = digits.length - unit.decimals;
  const fraction = unit.decimals === 0 ? '' : `.${digits.slice(point)}`;
  return `${cost < 0 ? '-' : ''}${digits.slice(0, point)}${fraction} ${unit.name}`;
}
