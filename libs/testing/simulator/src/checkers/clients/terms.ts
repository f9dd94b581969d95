import { canonicalJson } from '@concordat/protocol';
import {
  policyWithDefaults,
  type Halt,
  type Policy,
  type StateView,
  type TicketBudget,
  type TicketOutcomes,
} from '@concordat/shared-state';
import type { ClientModel, Findings, Step } from './model';

/** Returns true if a policy lists the client as an approver or executor. */
export const actsUnder = (id: string, policy: Policy | undefined): boolean =>
  policy !== undefined && (policy.executors.includes(id) || policy.approvers.some((each) => each.id === id));

/** Checks `if_version` and the new version (Spec §15.1), and applies the request to the model. */
export function checkPolicy(model: ClientModel, findings: Findings, step: Step<'set_policy'>): void {
  const { actor, request, status, result } = step;
  if (!actor.hasOperatorRights) return;
  const versions = model.policies.get(request.name) ?? [];
  const terms = model.storedTerms(request);
  const isSame = canonicalJson(versions.at(-1) ?? null) === canonicalJson(policyWithDefaults(terms, versions.length));
  if (request.if_version !== undefined) {
    const isOutdated = request.if_version !== versions.length;
    findings.expect('policy-version', 'whether it conflicts', status === 'CONFLICT', isOutdated && !isSame);
    if (isOutdated) findings.reach(isSame ? 'policy_repeated' : 'policy_outdated');
    else if (status === 'ok') findings.reach('policy_version_matched');
  }
  if (status !== 'ok') return;
  if (!isSame) versions.push(policyWithDefaults(terms, versions.length + 1));
  model.policies.set(request.name, versions);
  findings.expect('policy-version', 'the policy', 'policy' in result && result.policy, versions.at(-1));
}

function termsScopeOf(model: ClientModel, id: string) {
  const hasPolicy = (policy: Policy | undefined): boolean =>
    actsUnder(id, policy) || policy?.requesters === 'anybody' || policy?.requesters.includes(id) === true;
  const hasBudget = ({ name }: { readonly name: string }): boolean =>
    model.currentPolicies.some((policy) => policy.budget === name && hasPolicy(policy));
  const hasHalt = ({ scope, name }: Pick<Halt, 'scope' | 'name'>): boolean =>
    ({ all: true, agent: name === id, kind: hasPolicy(model.policyOf(name)) })[scope];
  return { hasPolicy, hasBudget, hasHalt };
}

/** Returns false if a caller is restricted, and the policy of a kind is outside its scope. */
export const hasKindInScope = (model: ClientModel, id: string, kind: string): boolean =>
  !model.isRestricted(id) || termsScopeOf(model, id).hasPolicy(model.policyOf(kind));

/** Returns whether a restricted client's watch must show a change of a policy, a budget or a halt (Spec §17.7). */
export function watchesTerms(
  model: ClientModel,
  findings: Findings,
  id: string,
  { key, value }: { readonly key: string; readonly value: string },
): boolean {
  const { hasPolicy, hasBudget, hasHalt } = termsScopeOf(model, id);
  const [kind, scope, name] = key.slice(1).split('/') as ['policy' | 'budget' | 'halt', Halt['scope'], string];
  const isShown = {
    policy: () => hasPolicy(JSON.parse(value) as Policy),
    budget: () => hasBudget(JSON.parse(value) as TicketBudget),
    // The change that ends a halt has no value.
    halt: () => hasHalt({ scope, name }),
  }[kind]();
  findings.reach(`${kind}_change_${isShown ? 'shown' : 'hidden'}`);
  return isShown;
}

/** Checks which policies, budgets and halts a restricted client sees (Spec §17.7). */
export function checkTermsScope(model: ClientModel, findings: Findings, step: Step, { tickets }: StateView): void {
  const { actor, request, status } = step;
  const result = step.result as Partial<
    TicketOutcomes['list_policies'] & TicketOutcomes['list_budgets'] & TicketOutcomes['list_halts']
  >;
  const { hasPolicy, hasBudget, hasHalt } = termsScopeOf(model, actor.id);
  const checkList = <Item>(
    kind: 'policy' | 'budget' | 'halt',
    found: unknown,
    all: readonly Item[],
    has: (item: Item) => boolean,
  ): void => {
    findings.expect('client-scope', 'the list', found, all.filter(has));
    for (const item of all) findings.reach(`${kind}_${has(item) ? 'shown' : 'hidden'}`);
  };
  if (request.op === 'list_policies') checkList('policy', result.policies, model.currentPolicies, hasPolicy);
  if (request.op === 'list_budgets') checkList('budget', result.budgets, tickets.budgets.all(model.time), hasBudget);
  if (request.op === 'list_halts') checkList('halt', result.halts, tickets.halts.all, hasHalt);
  if (request.op === 'get_policy') {
    const versions = model.policies.get(request.name) ?? [];
    const policy = versions[(request.version ?? versions.length) - 1];
    findings.expect('client-scope', 'whether the policy is shown', status === 'ok', hasPolicy(policy));
    if (policy !== undefined && hasPolicy(policy) !== hasPolicy(versions.at(-1))) findings.reach('old_policy_differs');
  }
  if (request.op === 'ask' || request.op === 'upload_arguments') {
    const policy = model.policyOf(request.kind);
    findings.expect('client-scope', 'whether the kind is hidden', status === 'NO_POLICY', !hasPolicy(policy));
    if (policy !== undefined && !hasPolicy(policy)) findings.reach('kind_hidden');
  }
}
