import { tooFewGroups } from '@concordat/ballots';
import { canonicalJson, invariant, utf8Bytes } from '@concordat/protocol';
import { answerBytes } from '../work-limit';
import { decodeJson, encodeJson, inSpace } from '../layout';
import { BOUNDS } from '../limits';
import { fail, full, isFailure, type Failure } from '../results';
import { UNRESTRICTED } from '../scopes/scope';
import { sharedKey } from './approver-keys';
import { TICKET_BOUNDS } from './bounds';
import type { Budgets } from './budgets';
import type { TicketOutcomes } from './requests';
import { NamedStore, type TicketParts } from './named-store';
import { policyWithDefaults } from './policy-defaults';
import { suffice } from './tally';
import type { Policy, PolicyTerms, Ticket } from './types';

const versionKey = (name: string, version: number): Uint8Array =>
  inSpace('version').raw(utf8Bytes(name)).u8(0).u64(version).bytes();

/** Checks that the tiers ascend, and that the approvers with the ids `all` can satisfy each tier's rule. */
function validateTiers(policy: Policy, all: readonly string[]): Failure | undefined {
  if (policy.tiers === undefined) return undefined;
  if (policy.cost_from === undefined) return fail('INVALID_FIELD', 'tiers_without_pointer', { field: 'tiers' });
  let previous = -1;
  for (const [index, { up_to: upTo, rule }] of policy.tiers.entries()) {
    if (upTo <= previous)
      return fail('INVALID_FIELD', 'tiers_not_ascending', { field: `tiers[${index}].up_to`, previous });
    const field = `tiers[${index}].rule`;
    // Without approvers, `unanimous` would grant every ticket.
    if (all.length === 0 && rule !== 0) return fail('INVALID_FIELD', 'tier_without_approvers', { field });
    if (!suffice({ ...policy, rule }, all)) return fail('INVALID_FIELD', 'rule_too_high', { field });
    previous = upTo;
  }
  return undefined;
}

/**
 * Checks the constraints that involve several fields of a policy. Returns undefined if the policy
 * is valid.
 */
export function validatePolicy(policy: Policy): Failure | undefined {
  const { approvers, caps, rule } = policy;
  const bytes = encodeJson(policy).length;
  if (bytes > TICKET_BOUNDS.policyBytes)
    return fail('INVALID_FIELD', 'policy_too_large', { field: 'request', bytes, max: TICKET_BOUNDS.policyBytes });
  // A receipt must expire before the ticket can be settled. Otherwise a resource could accept the receipt of a ticket
  // that an operator has already settled.
  if (policy.receipt_ms > policy.settle_ms)
    return fail('INVALID_FIELD', 'receipt_outlives_ticket', { field: 'receipt_ms' });
  if (rule !== 0 && approvers.length === 0) return fail('INVALID_FIELD', 'no_approvers', { field: 'approvers' });
  const shared = sharedKey(approvers);
  if (shared !== undefined) return fail('INVALID_FIELD', 'key_of_two_approvers', { field: 'approvers', key: shared });
  for (const cap of caps) {
    const groups = tooFewGroups(cap, approvers);
    if (groups !== undefined)
      return fail('INVALID_FIELD', 'cap_too_low', { field: 'caps', groups, tag: cap.tag, percent: cap.percent });
  }
  const all = approvers.map(({ id }) => id);
  return suffice(policy, all) ? validateTiers(policy, all) : fail('INVALID_FIELD', 'rule_too_high', { field: 'rule' });
}

/**
 * Stores the policies, which define the requesters, approvers and executors of each kind of ticket (Spec §15.1). All
 * versions of a policy are kept.
 */
export class Policies {
  private readonly newest: NamedStore<Policy>;
  private readonly byKind = new Map<string, Policy>();

  constructor(
    private readonly parts: TicketParts,
    private readonly budgets: Pick<Budgets, 'has'>,
  ) {
    this.newest = new NamedStore(parts, 'policy');
    for (const policy of this.newest.all) for (const kind of policy.kinds) this.byKind.set(kind, policy);
  }

  get size(): number {
    return this.newest.size;
  }

  /** The newest version of each policy, sorted by name. */
  get all(): Policy[] {
    return this.newest.all;
  }

  /** Returns the policy that currently applies to new tickets of this kind. */
  of(kind: string): Policy | undefined {
    return this.byKind.get(kind);
  }

  /** Returns a version of a policy; by default the newest. */
  get(name: string, version?: number): Policy | undefined {
    const newest = this.newest.get(name);
    if (version === undefined || version === newest?.version) return newest;
    const stored = this.parts.store.tree.get(versionKey(name, version));
    return stored && (decodeJson(stored) as Policy);
  }

  /** Returns the policy version under which the ticket was requested. */
  recordedIn(ticket: Ticket): Policy {
    const policy = this.get(ticket.policy, ticket.policy_version);
    invariant(policy !== undefined, 'the policy version that a ticket names must exist');
    return policy;
  }

  /** Lists the newest version of each policy in the scope, sorted by name. */
  list(after = '', scope = UNRESTRICTED): TicketOutcomes['list_policies'] {
    const policies: Policy[] = [];
    let bytes = 0;
    for (const policy of this.all.filter((each) => each.name > after && scope.hasPolicy(each))) {
      if (bytes > BOUNDS.answerBytes) return { policies, more: true };
      policies.push(policy);
      bytes += answerBytes(policy);
    }
    return { policies, more: false };
  }

  /** Returns the result of `set`, and changes nothing. */
  checkSet(terms: PolicyTerms & { readonly if_version?: number }): TicketOutcomes['set_policy'] | Failure {
    const { store } = this.parts;
    const before = this.newest.get(terms.name);
    const policy = policyWithDefaults(terms, (before?.version ?? 0) + 1);
    if (before !== undefined && canonicalJson({ ...before, version: policy.version }) === canonicalJson(policy))
      return { policy: before };
    const version = before?.version ?? 0;
    if (terms.if_version !== undefined && terms.if_version !== version)
      return fail('CONFLICT', 'policy_version_differs', { name: terms.name, version, expected: terms.if_version });
    const refusal = this.refusal(policy) ?? store.lackOfRoom(before === undefined ? encodeJson(policy).length : 0);
    return refusal ?? { policy };
  }

  /** Stores a new version of a policy, unless the terms equal those of the newest version. */
  set(terms: PolicyTerms & { readonly if_version?: number }): TicketOutcomes['set_policy'] | Failure {
    const { store } = this.parts;
    const before = this.newest.get(terms.name);
    const checked = this.checkSet(terms);
    if (isFailure(checked) || checked.policy === before) return checked;
    const { policy } = checked;
    if (before !== undefined) store.set(versionKey(before.name, before.version), encodeJson(before));
    for (const kind of before?.kinds ?? []) this.byKind.delete(kind);
    for (const kind of policy.kinds) this.byKind.set(kind, policy);
    this.newest.publish(policy.name, policy);
    return { policy };
  }

  private refusal(policy: Policy): Failure | undefined {
    const { name, kinds, budget, version } = policy;
    const problem = validatePolicy(policy);
    if (problem !== undefined) return problem;
    if (budget !== null && !this.budgets.has(budget))
      return fail('INVALID_FIELD', 'no_such_budget', { field: 'budget', budget });
    for (const kind of kinds) {
      const other = this.of(kind)?.name ?? name;
      if (other !== name) return fail('CONFLICT', 'kind_has_policy', { kind, policy: other });
    }
    return version === 1 && this.newest.size >= TICKET_BOUNDS.policies
      ? full('policies', TICKET_BOUNDS.policies)
      : undefined;
  }
}
