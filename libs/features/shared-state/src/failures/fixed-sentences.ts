import { fillTemplate } from '@concordat/protocol';
import type { Failure } from '../results';
import { failureMessage } from './messages';

/** The sentences that members sign in protocols 2 and 3, by reason, where the catalogue differs. Never change one. */
const SENTENCES: Readonly<Record<string, string>> = {
  action_differs: 'ticket {ticket} is for another kind, resource or arguments',
  all_halted: 'everything is halted since revision {revision}{note}',
  arguments_or_digest: '{field}: must be given, or digest in their place',
  budget_too_low: 'the budget {budget} has {left} left, not {cost}',
  cap_too_low: '{field}: {groups} values of {tag} at {percent} percent each leave the rest to nobody',
  cost_exceeds_ticket: 'ticket {ticket} may cost {max}, not {cost}',
  cost_too_high: '{field}: must be {max} at the most',
  delegation_by_gateway: 'as: a gateway acts for no key',
  empty_text: '{field}: must be text of one character at least',
  fixed_limit_reached: 'the limit {limit} is {max}',
  invalid_delegation: 'as: the signature does not hold for this client',
  key_absent: '{key} is absent',
  key_written_twice: '{field}: must be a list that writes each key once',
  kind_has_policy: 'the kind {kind} has the policy {policy}',
  kind_without_policy: 'no policy is for the kind {kind}',
  limit_below_usage: '{used} of {budget} are spent or reserved: the limit cannot be less',
  limit_reached: 'the limit {limit} is {max}',
  may_not_finish: 'only its executor or an operator says what came of a ticket',
  may_not_revoke: 'only its requester or an operator revokes a ticket',
  name_and_scope_differ: '{field}: comes with the scopes kind and agent, and only with them',
  no_such_budget: '{field}: there is no {budget}: set it first',
  no_such_lease: 'lease {lease} has ended, or never was',
  no_such_policy: 'there is no such version of a policy {policy}',
  no_such_ticket: 'there is no ticket {ticket}, or it has ended long ago',
  not_approver: '{caller} is no approver of the policy {policy}',
  not_executor: '{caller} is no executor of the policy {policy}',
  not_gateway: 'only members call leases expired',
  not_lease_owner: "lease {lease} is another client's",
  not_one_comparison: '{field}: must be about one of {choices}',
  not_operator: "it takes an operator's key",
  not_requester: '{caller} is no requester of the policy {policy}',
  not_rule: '{field}: must be the weight that has to approve, or one of {words}',
  not_writer: "{name}: {caller} is no writer of the namespace '{namespace}'",
  opposite_vote: '{voter} has voted otherwise',
  own_ticket: 'a requester has no vote on its own ticket',
  permits_differ: '{name} is held with {held} permits, not {requested}',
  receipt_outlives_ticket: '{field}: must be settle_ms at the most',
  receipt_still_valid: 'the receipt of ticket {ticket} lives for {left_ms} ms more',
  repeated_item: '{field}: must be a list that has each {property} once',
  reserved_name: '{name}: below ~ a client has ~<its id>/ alone',
  reserved_prefix: '{field}: must be outside of ~',
  resource_in_use: 'ticket {ticket} has the resource',
  resource_required: '{field}: is required by the exclusive policy {policy}',
  revision_differs: '{key} has revision {revision}',
  rule_too_high: '{field}: must not be more than all approvers weigh',
  scope_halted: 'the {scope} {name} is halted since revision {revision}{note}',
  ticket_in_other_state: 'ticket {ticket} is {state}',
  ticket_key_used: 'the key has ticket {ticket}, for other arguments or another cost',
  ticket_too_late: 'the time of ticket {ticket} has passed',
  too_few_approvers: 'without its requester the approvers of the policy {policy} are too few',
  transaction_reads_too_much: 'a transaction reads {max} bytes at most',
  vote_differs: 'ticket {ticket} is for other arguments or another cost than the vote',
  voter_halted: 'the agent {voter} is halted',
  work_limit_reached: 'the requests before it fill the {scope}',
};

/** Returns the text of a failure that is the same in every release, and can therefore be signed or stored. */
export function fixedSentence(failure: Failure): string {
  const template = SENTENCES[failure.reason ?? ''];
  return template === undefined ? failureMessage(failure) : fillTemplate(template, failure.params ?? {});
}

/** Returns a failure as protocols 2 and 3 sign it: with a sentence in place of the reason and the parameters. */
export function withSentence(failure: Failure): Failure {
  const { error, reason, params, ...details } = failure;
  if (reason === undefined || params === undefined) return failure;
  return { error, message: fixedSentence(failure), ...details };
}
