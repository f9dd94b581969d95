import { POLICY_DEFAULTS } from './bounds';
import type { Policy, PolicyTerms } from './types';

/** Returns the policy that members store for these terms. */
export function policyWithDefaults(terms: PolicyTerms, version: number): Policy {
  const {
    name,
    kinds,
    requesters,
    rule,
    executors,
    approvers = [],
    caps = [],
    budget = null,
    exclusive = false,
  } = terms;
  const settleMs = terms.settle_ms ?? POLICY_DEFAULTS.settle_ms;
  return {
    ...{ name, version, kinds, requesters, approvers, caps, rule, executors, budget, exclusive },
    life_ms: terms.life_ms ?? POLICY_DEFAULTS.life_ms,
    settle_ms: settleMs,
    receipt_ms: terms.receipt_ms ?? Math.min(POLICY_DEFAULTS.receipt_ms, settleMs),
    keep_ms: terms.keep_ms ?? POLICY_DEFAULTS.keep_ms,
    halt_after: terms.halt_after ?? 0,
    // A policy without cost terms must have the same bytes as in protocols 2 and 3.
    ...(terms.cost_from !== undefined && { cost_from: terms.cost_from }),
    ...(terms.tiers !== undefined && terms.tiers.length > 0 && { tiers: terms.tiers }),
    ...(terms.unit !== undefined && { unit: terms.unit }),
  };
}
