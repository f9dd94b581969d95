import type { CostTerms } from '@concordat/shared-state';
import type { Stage } from './stage';

/** Amounts on both sides of each tier's limit, as JSON. */
const AMOUNTS = ['0', '15', '15', '16', '30', '31', '40'];
const INVALID_AMOUNTS = ['-5', '12.5', '"12"', 'null', '[12]'];

/** Draws a policy's cost terms. Some policies have none, so that a policy change can add or remove them. */
export function costTermsOf({ random, derivesCosts }: Stage): CostTerms {
  if (!derivesCosts || random.chance(0.2)) return {};
  const tiers = [
    { up_to: 15, rule: 0 },
    { up_to: 30, rule: random.pick([1, 'majority', 'unanimous'] as const) },
  ];
  return { cost_from: '/cents', tiers };
}

/** Draws the canonical arguments of an action. Their amount is unrelated to the cost that the requester claims. */
export function argumentsOf({ random, derivesCosts }: Stage, action: number): string {
  if (!derivesCosts) return `{"deed":${action}}`;
  return `{"cents":${random.pick(random.chance(0.15) ? INVALID_AMOUNTS : AMOUNTS)},"deed":${action}}`;
}
