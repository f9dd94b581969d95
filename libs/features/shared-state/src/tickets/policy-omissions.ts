import { keysOf } from './approver-keys';
import { POLICY_DEFAULTS, REMEMBER_MS } from './bounds';
import type { Approver, Policy, PolicyTerms } from './types';

/** For each optional term: whether the stored value restricts or records more than the default does (Spec §20.16). */
const IS_STRICTER: Readonly<Partial<Record<keyof PolicyTerms, (policy: Policy) => boolean>>> = {
  budget: ({ budget }) => budget !== null,
  caps: ({ caps }) => caps.length > 0,
  exclusive: ({ exclusive }) => exclusive,
  halt_after: (policy) => policy.halt_after > 0,
  cost_from: (policy) => policy.cost_from !== undefined,
  tiers: ({ tiers }) => tiers !== undefined,
  unit: ({ unit }) => unit !== undefined,
  life_ms: (policy) => policy.life_ms < POLICY_DEFAULTS.life_ms,
  settle_ms: (policy) => policy.settle_ms < POLICY_DEFAULTS.settle_ms,
  receipt_ms: (policy) => policy.receipt_ms < Math.min(POLICY_DEFAULTS.receipt_ms, policy.settle_ms),
  keep_ms: (policy) => policy.keep_ms > POLICY_DEFAULTS.keep_ms,
  remember_ms: (policy) => (policy.remember_ms ?? 0) > REMEMBER_MS,
};

/** Without `keys`, an approver's id votes again, although that key was removed. */
function omittedOf(before: Approver, given: Approver): string[] {
  const omissions = {
    weight: given.weight === undefined && (before.weight ?? 1) !== 1,
    tags: given.tags === undefined && Object.keys(before.tags ?? {}).length > 0,
    keys: given.keys === undefined && !keysOf(before).includes(before.id),
  };
  const approver = before.name ?? before.id;
  return Object.entries(omissions).flatMap(([field, isOmitted]) => (isOmitted ? `${field} of ${approver}` : []));
}

/** Returns the terms of `before` that `terms` omits, and whose defaults would weaken the policy. */
export function weakeningOmissions(before: Policy, terms: Partial<PolicyTerms>): string[] {
  // The terms may not be valid yet.
  const approvers = [terms.approvers].flat();
  return [
    ...Object.entries(IS_STRICTER).flatMap(([field, isStricter]) =>
      terms[field as keyof PolicyTerms] === undefined && isStricter(before) ? field : [],
    ),
    ...before.approvers.flatMap((approver) => {
      const given = approvers.find((each) => each?.id === approver.id);
      return given === undefined ? [] : omittedOf(approver, given);
    }),
  ];
}

/** Returns the message for such omissions. `remedy` says how to change single terms, or to replace the policy. */
export const omissionMessage = ({ name }: Policy, omitted: readonly string[], remedy: string): string =>
  `nothing was changed, because the policy ${name} would be weaker without these omitted settings: ${omitted.join(', ')}. State them, ${remedy}`;
