import { POLICY_DEFAULTS, REMEMBER_MS } from './bounds';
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
    // A policy without the newer terms must have the same bytes as in protocols 2 and 3.
    ...(terms.cost_from !== undefined && { cost_from: terms.cost_from }),
    ...(terms.tiers !== undefined && terms.tiers.length > 0 && { tiers: terms.tiers }),
    ...(terms.unit !== undefined && { unit: terms.unit }),
    ...(terms.remember_ms !== undefined && { remember_ms: terms.remember_ms }),
    ...(terms.shrink_early === true && { shrink_early: true }),
  };
}

/**
 * Returns how long a stored policy's ticket keys are remembered, or 0 if they may be reused when their tickets are
 * deleted. Up to protocol 6, a `keep_ms` below the default implied 0, and a policy that was stored so keeps that meaning.
 */
export const rememberMsOf = (policy: Pick<Policy, 'keep_ms' | 'remember_ms'>): number =>
  policy.remember_ms ?? (policy.keep_ms < POLICY_DEFAULTS.keep_ms ? 0 : REMEMBER_MS);

/** Adds the default `remember_ms` to terms whose stored policy would otherwise remember no keys (Spec §15.11). */
export function withRememberMs<Terms extends Pick<PolicyTerms, 'keep_ms' | 'remember_ms'>>(terms: Terms): Terms {
  const { keep_ms: keepMs = POLICY_DEFAULTS.keep_ms, remember_ms: rememberMs = REMEMBER_MS } = terms;
  return keepMs < POLICY_DEFAULTS.keep_ms ? { ...terms, remember_ms: rememberMs } : terms;
}
