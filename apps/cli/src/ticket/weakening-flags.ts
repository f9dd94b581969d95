import { type Policy, type PolicyTerms, StateError } from '@concordat/client';
import { omissionMessage, weakeningOmissions } from '@concordat/shared-state';

/** The flag of each term that has one. */
const FLAG_OF: Readonly<Record<string, string>> = {
  budget: '--budget',
  exclusive: '--exclusive',
  halt_after: '--halt-after',
  cost_from: '--cost-from',
  tiers: '--up-to',
  unit: '--unit',
  life_ms: '--life',
  settle_ms: '--unsure-after',
  keep_ms: '--keep',
  remember_ms: '--remember',
  kinds: '--kind',
  requesters: '--requester',
  executors: '--executor',
  rule: '--rule',
};

/** Returns the terms for which only the command has defaults, and whose defaults drop a kind or give a new right. */
function weakenedByDefaults(before: Policy, terms: PolicyTerms, given: object): string[] {
  const widens = (now: Policy['requesters'], earlier: Policy['requesters']): boolean =>
    earlier !== 'anybody' && [now].flat().some((id) => !earlier.includes(id));
  const weight = (terms.approvers ?? []).reduce((sum, each) => sum + (each.weight ?? 1), 0);
  const isWeaker = {
    kinds: before.kinds.some((kind) => !terms.kinds.includes(kind)),
    requesters: widens(terms.requesters, before.requesters),
    executors: widens(terms.executors, before.executors),
    rule: typeof before.rule === 'number' ? before.rule > Math.floor(weight / 2) + 1 : before.rule !== 'majority',
  };
  return Object.entries(isWeaker).flatMap(([field, weakens]) => (weakens && !(field in given) ? field : []));
}

/** Throws a StateError if `ticket policy set` would weaken a policy. `given` has the terms that the user stated. */
export function refuseWeakening(before: Policy, terms: PolicyTerms, given: object, hasFlags: boolean): void {
  const omitted = [...weakenedByDefaults(before, terms, given), ...weakeningOmissions(before, terms)];
  if (omitted.length === 0) return;
  const shown = omitted.map((field) => (hasFlags ? (FLAG_OF[field] ?? field) : field));
  const remedy = `change single settings with \`concordat ticket policy update ${before.name}\`, or pass --replace`;
  throw new StateError('CHANGE_REFUSED', omissionMessage(before, shown, remedy));
}
