import { pathOf, type Problem } from '../json/checks';
import { fillTemplate, type Params, type ParamsArgument, type Placeholders } from '../message-template';
import type { Refusal } from './refusal';

/** The messages for a malformed change, by reason. They are part of the shared state's catalogue of failures. */
export const FIELD_MESSAGES = {
  not_integer: '{field}: must be an integer from {min} to {max}',
  not_object: '{field}: must be an object',
  not_choice: '{field}: must be one of {choices}',
  not_bytes: '{field}: must be base64url text of at least one byte',
  not_id: '{field}: must be [A-Za-z0-9_-]{1,63}',
  not_id_list: '{field}: must be a list of at most {max} texts, each [A-Za-z0-9_-]{1,63}',
  not_number: '{field}: must be a number',
  not_fraction: '{field}: must be a number from 0 to 1',
  not_unicode: '{field}: must be Unicode text of at most {max} characters',
  not_key_list: '{field}: must be a list of 1 to {max} public keys in base64url',
  not_named_key_list: '{field}: must be a list of 1 to {max} objects with a name and a key',
  not_step_list: '{field}: must be a list of 2 to {max} objects',
  not_change_kind: '{field}: is not a known kind of change',
  not_omitted: '{field}: must be omitted',
  unknown_property: '{field}: {name} is not known',
  malformed_property: '{field}: a field is not known',
  missing_property: '{field}: is missing',
  incomplete_bls_key: '{field}: must be given together with bls_possession, or both must be omitted',
} as const;

/** The messages for a change that the rules of the member table forbid. They are part of the same catalogue. */
export const TABLE_MESSAGES = {
  table_invalid: '{field}: would be invalid in the new member table',
  table_out_of_range: '{field}: must be an integer from {min} to {max}, not {value}',
  table_lacks_bls_key: '{field}: is missing',
  table_forbids_bls_key: '{field}: must be absent, because this member table does not use BLS keys',
  table_repeats_value: '{field}: appears twice',
  table_repeats_name: '{field}: {name} appears twice',
  table_repeats_key: '{field}: a key appears twice',
  too_many_isolated: '{field}: {isolated} are isolated, at most f = {f} may be',
  invalid_evidence: 'the proof is not valid evidence against {node_id}',
  operator_key_used: 'the key for {name} has been used by a member or an operator before: generate a new key',
  too_many_keys: 'this swarm has reached its lifetime limit of {max} keys',
  proof_of_other_epoch: "the key's proof is for epoch {epoch}, but the current epoch is {current}",
  proof_of_future_sequence: "the key's proof refers to sequence {sequence}, which the swarm has not reached",
  proof_too_old: "the key's proof is more than {max} sequences old",
  member_key_used: 'the key has been used by a member of this swarm before: generate a new key',
  too_many_member_keys: 'this swarm has reached its lifetime limit of {max} member keys',
  invalid_possession: 'the proof of possession is invalid',
  invalid_bls_possession: 'the BLS key or its proof of possession is invalid',
  messages_too_large: "the largest message would have {bytes} bytes, but the broker's limit is {max}",
  already_member: '{node_id} is already a member',
  not_member: '{node_id} is not a member',
  bls_key_unchanged: 'the BLS key has to change too',
  already_isolated: '{node_id} is already isolated',
  not_isolated: '{node_id} is not isolated',
  already_upgraded: '{node_id} is already recorded as supporting protocol {protocol}',
  key_of_operator: 'the key belongs to an operator',
  key_of_member: 'the key already belongs to {node_id}',
  last_member: 'the last member cannot leave',
  too_few_members: '{n} members cannot tolerate f = {f}: n >= 3f + 1',
  f_required: '{n} members cannot tolerate f = {f}: the operation must specify f, at most {max}',
  not_operator_key: 'a key to remove does not belong to an operator',
  already_operator: 'the key for {name} already belongs to an operator',
  threshold_unchanged: 'the operator threshold is already {threshold}',
  last_operator: 'the last operator cannot be removed',
  threshold_too_high:
    'the threshold {threshold} would exceed the number of operators: the change must set a threshold of at most {max}',
  not_guard: '{node_id} is not a guard in the member table',
} as const;

const MESSAGES = { ...FIELD_MESSAGES, ...TABLE_MESSAGES };
type Reason = keyof typeof MESSAGES;

/** The refusal of a change of the member table, with the code and parameters that members sign (Spec §14.3). */
export interface Violation extends Refusal {
  readonly reason: Reason;
  readonly params: Params;
}

/** Builds a violation. If its message names a field, `violationAt` adds that field. */
export function violation<R extends Reason>(
  reason: R,
  ...params: ParamsArgument<Exclude<Placeholders<(typeof MESSAGES)[R]>, 'field'>>
): Violation;
export function violation(reason: Reason, params: Params = {}): Violation {
  return { refused: fillTemplate(MESSAGES[reason], params), reason, params };
}

/** Returns the violation for a problem of the field with this path. The problem's reason must have a message above. */
export function violationAt(path: string, problem: Problem): Violation {
  const reason = problem.reason as Reason;
  const params = { ...problem.params, field: path + pathOf(problem) };
  return { refused: fillTemplate(MESSAGES[reason], params), reason, params };
}
