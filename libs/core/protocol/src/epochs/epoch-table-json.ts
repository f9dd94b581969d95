import { fromBase64Url, toBase64Url } from '../bytes';
import {
  CAPABILITIES_MAX,
  CERTIFICATE_FORMS,
  checkEpochTable,
  ENGINES,
  EpochTableError,
  GUARD_ROLE_CODES,
  GUARDS_MAX,
  LEADER_ELECTIONS,
  MEMBERS_MAX,
  OPERATORS_MAX,
  REPUTATION_ONE,
  SIGNATURE_SCHEMES,
  type EpochTable,
  type Member,
  type TableGuard,
} from './epoch-table';
import { operatorFieldsOf } from './operators';
import type { Epoch, NodeId, Sequence } from '../ids';
import {
  anyNumber,
  anyString,
  bytes,
  canonicalInteger,
  type Check,
  type Checked,
  describeProblem,
  flag,
  list,
  must,
  oneOf,
  record,
} from '../json/checks';
import { unknownRules } from '../protocol-version';

const nameIn = <K extends string>(table: Readonly<Record<K, unknown>>): Check<K> => oneOf(Object.keys(table) as K[]);

// Defaults and extra decimals are rejected, so that each member table has only one JSON form.
export const trueOrAbsent: Check<true> = (value) => must(value === true, 'must be true, or absent');
const aboveOne: Check<number> = (value) =>
  anyNumber(value) ?? must(Number(value) >= 2, 'must be at least 2, or absent');
const someOf =
  <T>(max: number, item: Check<T>): Check<readonly T[]> =>
  (value) =>
    list(max, item)(value) ?? must((value as readonly T[]).length > 0, 'must have an item, or be absent');
const millionths = (value: number): number => Math.round(value * REPUTATION_ONE);
const reputation: Check<number> = (value) =>
  anyNumber(value) ?? must(millionths(Number(value)) / REPUTATION_ONE === value, 'must have at most 6 decimals');

const MEMBER = {
  node_id: anyString,
  public_key: bytes,
  weight: anyNumber,
  reputation,
  capabilities: list(CAPABILITIES_MAX, anyString),
};
const OPTIONAL_OF_MEMBER = { protocol: aboveOne, bls_key: bytes, bls_possession: bytes };
const firstMember = record(MEMBER, OPTIONAL_OF_MEMBER);
const guard = record({ node_id: anyString, role: nameIn(GUARD_ROLE_CODES), public_key: bytes, until: anyNumber });

/** The fields that a genesis shares with a member table. `checkEpochTable` checks the ranges of their values. */
export const TABLE_FIELDS = {
  engine: nameIn(ENGINES),
  signature_scheme: nameIn(SIGNATURE_SCHEMES),
  certificate_form: nameIn(CERTIFICATE_FORMS),
  leader_election: nameIn(LEADER_ELECTIONS),
  weighted_voting: flag,
  f: anyNumber,
  checkpoint_interval: anyNumber,
  window_size: anyNumber,
  batch_requests_max: anyNumber,
  batch_bytes_max: anyNumber,
  log_time_bound_ms: anyNumber,
  request_lifetime_max_ms: anyNumber,
  nonce_window: anyNumber,
  clients_max: anyNumber,
  members: list(MEMBERS_MAX, firstMember),
  operators: list(OPERATORS_MAX, bytes),
};
export const OPTIONAL_TABLE_FIELDS = {
  threshold_key: trueOrAbsent,
  operator_threshold: aboveOne,
  operator_names: someOf(OPERATORS_MAX, anyString),
  guards: someOf(GUARDS_MAX, guard),
};
const tableShape = record(
  {
    epoch: canonicalInteger(0),
    base_sequence: anyNumber,
    ...TABLE_FIELDS,
    members: list(MEMBERS_MAX, record({ ...MEMBER, isolated: flag }, OPTIONAL_OF_MEMBER)),
  },
  OPTIONAL_TABLE_FIELDS,
);
type TableJson = Checked<typeof tableShape>;

/** Converts a member table's settings to JSON. */
export const settingsToJson = (table: EpochTable): Record<string, unknown> => ({
  engine: table.engine,
  signature_scheme: table.signatureScheme,
  certificate_form: table.certificateForm,
  ...(table.thresholdKey ? { threshold_key: true } : {}),
  leader_election: table.leaderElection,
  weighted_voting: table.weightedVoting,
  f: table.f,
  checkpoint_interval: table.checkpointInterval,
  window_size: table.windowSize,
  batch_requests_max: table.batchRequestsMax,
  batch_bytes_max: table.batchBytesMax,
  log_time_bound_ms: table.logTimeBoundMs,
  request_lifetime_max_ms: table.requestLifetimeMaxMs,
  nonce_window: table.nonceWindow,
  clients_max: table.clientsMax,
});

/** Converts a member to JSON as in a genesis, which has no `isolated` field. */
export const memberToJson = (member: Member): Record<string, unknown> => ({
  node_id: member.nodeId,
  public_key: toBase64Url(member.publicKey),
  weight: member.weight,
  reputation: member.reputation / REPUTATION_ONE,
  capabilities: member.capabilities,
  ...(member.protocol === 1 ? {} : { protocol: member.protocol }),
  ...(member.bls === undefined
    ? {}
    : { bls_key: toBase64Url(member.bls.publicKey), bls_possession: toBase64Url(member.bls.possession) }),
});

const guardToJson = ({ nodeId, role, publicKey, until }: TableGuard): Record<string, unknown> => ({
  node_id: nodeId,
  role,
  public_key: toBase64Url(publicKey),
  until,
});

/** Converts the operators and the guards to JSON fields. A field of protocol 3 is omitted if it has its default. */
export function operatorsToJson(table: EpochTable): Record<string, unknown> {
  const { operatorThreshold, operatorNames, guards } = operatorFieldsOf(table);
  return {
    operators: table.operators.map(toBase64Url),
    ...(operatorThreshold === undefined ? {} : { operator_threshold: operatorThreshold }),
    ...(operatorNames === undefined ? {} : { operator_names: operatorNames }),
    ...(guards === undefined ? {} : { guards: guards.map(guardToJson) }),
  };
}

/**
 * Converts a member table to JSON (Spec §2.4), with snake_case field names and binary values in base64url. Each table
 * has exactly one JSON form, so that tables can be compared.
 */
export const epochTableToJson = (table: EpochTable): Record<string, unknown> => ({
  epoch: table.epoch,
  base_sequence: table.baseSequence,
  ...settingsToJson(table),
  members: table.members.map((member) => ({ ...memberToJson(member), isolated: member.isolated })),
  ...operatorsToJson(table),
});

/**
 * Parses and validates a member table in its JSON form (Spec §2.4). Throws an EpochTableError that names the invalid
 * field.
 */
export const epochTableFromJson = (value: unknown): EpochTable => tableOf(shaped(tableShape, value, 'table'));

/** Returns a value with its type. Throws an EpochTableError that names the invalid field, or else `whole`. */
export function shaped<T>(check: Check<T>, value: unknown, whole: string): T {
  const problem = check(value);
  if (problem !== undefined) throw new EpochTableError(...describeProblem(problem, '', whole));
  return value as T;
}

/**
 * Validates a member table that was read from a file or the network. Also checks that this release supports the table's
 * protocol, because the caller will verify signatures against the table. Throws an EpochTableError.
 */
export function checkReadTable(table: EpochTable): void {
  checkEpochTable(table);
  const unknown = unknownRules(table);
  if (unknown !== undefined) throw new EpochTableError('members', unknown);
}

function memberOf(json: TableJson['members'][number], index: number): Member {
  const { bls_key: key, bls_possession: possession } = json;
  if ((key === undefined) !== (possession === undefined))
    throw new EpochTableError(`members[${index}].${key === undefined ? 'bls_key' : 'bls_possession'}`, 'is missing');
  return {
    nodeId: json.node_id as NodeId,
    publicKey: fromBase64Url(json.public_key),
    weight: json.weight,
    reputation: millionths(json.reputation),
    capabilities: [...json.capabilities],
    protocol: json.protocol ?? 1,
    ...(key && possession && { bls: { publicKey: fromBase64Url(key), possession: fromBase64Url(possession) } }),
    isolated: json.isolated,
  };
}

const guardOf = ({ node_id: nodeId, role, public_key: key, until }: Checked<typeof guard>): TableGuard => ({
  nodeId,
  role,
  publicKey: fromBase64Url(key),
  until,
});

/** Converts well-formed JSON to a member table. Throws an EpochTableError if the table is invalid. */
export function tableOf(json: TableJson): EpochTable {
  const table: EpochTable = {
    epoch: json.epoch as Epoch,
    baseSequence: json.base_sequence as Sequence,
    engine: json.engine,
    signatureScheme: json.signature_scheme,
    certificateForm: json.certificate_form,
    thresholdKey: json.threshold_key === true,
    leaderElection: json.leader_election,
    weightedVoting: json.weighted_voting,
    f: json.f,
    checkpointInterval: json.checkpoint_interval,
    windowSize: json.window_size,
    batchRequestsMax: json.batch_requests_max,
    batchBytesMax: json.batch_bytes_max,
    logTimeBoundMs: json.log_time_bound_ms,
    requestLifetimeMaxMs: json.request_lifetime_max_ms,
    nonceWindow: json.nonce_window,
    clientsMax: json.clients_max,
    members: json.members.map(memberOf),
    operators: json.operators.map(fromBase64Url),
    ...(json.operator_threshold !== undefined && { operatorThreshold: json.operator_threshold }),
    ...(json.operator_names && { operatorNames: [...json.operator_names] }),
    ...(json.guards && { guards: json.guards.map(guardOf) }),
  };
  checkReadTable(table);
  return table;
}
