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
  type CertificateForm,
  type EngineName,
  type EpochTable,
  type LeaderElection,
  type Member,
  type SignatureScheme,
  type TableGuard,
} from './epoch-table';
import { operatorFieldsOf, type OperatorFields } from './operators';
import type { Epoch, NodeId, Sequence } from '../ids';
import { unknownRules } from '../protocol-version';

/** The fields of a member table other than its epoch, base sequence, members and operators. */
type Settings = Omit<EpochTable, 'epoch' | 'baseSequence' | 'members' | 'operators'>;
type Fields = Readonly<Record<string, unknown>>;

/** The JSON field names of a member table's settings, in output order. */
export const SETTING_KEYS = [
  'engine',
  'signature_scheme',
  'certificate_form',
  'threshold_key',
  'leader_election',
  'weighted_voting',
  'f',
  'checkpoint_interval',
  'window_size',
  'batch_requests_max',
  'batch_bytes_max',
  'log_time_bound_ms',
  'request_lifetime_max_ms',
  'nonce_window',
  'clients_max',
];
const MEMBER_KEYS = [
  'node_id',
  'public_key',
  'weight',
  'reputation',
  'capabilities',
  'protocol',
  'bls_key',
  'bls_possession',
];
/** The JSON field names of the operators and the guards. */
export const OPERATOR_KEYS = ['operators', 'operator_threshold', 'operator_names', 'guards'];
const TABLE_KEYS = ['epoch', 'base_sequence', ...SETTING_KEYS, 'members', ...OPERATOR_KEYS];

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
export function epochTableFromJson(value: unknown): EpochTable {
  const fields = knownFields(value, 'table', TABLE_KEYS);
  const table: EpochTable = {
    epoch: numberAt(fields, 'epoch') as Epoch,
    baseSequence: numberAt(fields, 'base_sequence') as Sequence,
    ...settingsFromJson(fields),
    members: listAt(fields, 'members', MEMBERS_MAX).map((member, index) => {
      const path = `members[${String(index)}]`;
      const { isolated, ...rest } = knownFields(member, path, [...MEMBER_KEYS, 'isolated']);
      if (typeof isolated !== 'boolean') throw new EpochTableError(`${path}.isolated`, 'must be true or false');
      return { ...memberFromJson(rest, path), isolated };
    }),
    ...operatorsFromJson(fields),
  };
  if (!Number.isSafeInteger(table.epoch) || table.epoch < 0)
    throw new EpochTableError('epoch', 'must be a non-negative integer');
  checkReadTable(table);
  return table;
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

/** Returns the fields of an object. Throws an EpochTableError if the value is not an object or has an unknown field. */
export function knownFields(value: unknown, path: string, known: readonly string[]): Fields {
  if (typeof value !== 'object' || value === null || Array.isArray(value))
    throw new EpochTableError(path, 'must be an object');
  const fields = value as Fields;
  for (const key of Object.keys(fields))
    if (!known.includes(key)) throw new EpochTableError(`${path}.${key.slice(0, 80)}`, 'is an unknown field');
  return fields;
}

function numberAt(fields: Fields, key: string, path = key): number {
  const value = fields[key];
  if (typeof value !== 'number' || Object.is(value, -0)) throw new EpochTableError(path, 'must be a number');
  return value;
}

/** Returns the string in the field `key`. Throws an EpochTableError for any other type. */
export function textAt(fields: Fields, key: string, path = key): string {
  const value = fields[key];
  if (typeof value !== 'string') throw new EpochTableError(path, 'must be text');
  return value;
}

/** Returns the array in the field `key`. Throws an EpochTableError for any other type, or for more than `max` items. */
export function listAt(fields: Fields, key: string, max: number, path = key): readonly unknown[] {
  const value = fields[key];
  if (!Array.isArray(value)) throw new EpochTableError(path, 'must be a list');
  if (value.length > max)
    throw new EpochTableError(path, `has ${String(value.length)} items, which exceeds the limit of ${String(max)}`);
  return value;
}

function textsAt(fields: Fields, key: string, max: number, path = key): string[] {
  const list = listAt(fields, key, max, path);
  if (!list.every((item) => typeof item === 'string')) throw new EpochTableError(path, 'must be a list of texts');
  return [...list];
}

function oneOf<T extends string>(fields: Fields, key: string, allowed: readonly T[], path = key): T {
  const value = textAt(fields, key, path);
  const found = allowed.find((candidate) => candidate === value);
  if (found === undefined)
    throw new EpochTableError(path, `must be one of ${allowed.join(', ')}, not ${value.slice(0, 80)}`);
  return found;
}

function keyFromText(text: string, path: string): Uint8Array {
  try {
    return fromBase64Url(text);
  } catch (error) {
    throw new EpochTableError(path, (error as Error).message);
  }
}

/** Parses the settings from the fields of a member table or a genesis. */
export function settingsFromJson(fields: Fields): Settings {
  const weightedVoting = fields['weighted_voting'];
  if (typeof weightedVoting !== 'boolean') throw new EpochTableError('weighted_voting', 'must be true or false');
  const thresholdKey = fields['threshold_key'];
  if (thresholdKey !== undefined && thresholdKey !== true)
    throw new EpochTableError('threshold_key', 'must be true, or absent');
  return {
    engine: oneOf(fields, 'engine', Object.keys(ENGINES) as EngineName[]),
    signatureScheme: oneOf(fields, 'signature_scheme', Object.keys(SIGNATURE_SCHEMES) as SignatureScheme[]),
    certificateForm: oneOf(fields, 'certificate_form', Object.keys(CERTIFICATE_FORMS) as CertificateForm[]),
    thresholdKey: thresholdKey === true,
    leaderElection: oneOf(fields, 'leader_election', Object.keys(LEADER_ELECTIONS) as LeaderElection[]),
    weightedVoting,
    f: numberAt(fields, 'f'),
    checkpointInterval: numberAt(fields, 'checkpoint_interval'),
    windowSize: numberAt(fields, 'window_size'),
    batchRequestsMax: numberAt(fields, 'batch_requests_max'),
    batchBytesMax: numberAt(fields, 'batch_bytes_max'),
    logTimeBoundMs: numberAt(fields, 'log_time_bound_ms'),
    requestLifetimeMaxMs: numberAt(fields, 'request_lifetime_max_ms'),
    nonceWindow: numberAt(fields, 'nonce_window'),
    clientsMax: numberAt(fields, 'clients_max'),
  };
}

/** Parses the output of `memberToJson`. */
export function memberFromJson(value: unknown, path: string): Omit<Member, 'isolated'> {
  const fields = knownFields(value, path, MEMBER_KEYS);
  return {
    nodeId: textAt(fields, 'node_id', `${path}.node_id`) as NodeId,
    publicKey: keyFromText(textAt(fields, 'public_key', `${path}.public_key`), `${path}.public_key`),
    weight: numberAt(fields, 'weight', `${path}.weight`),
    reputation: reputationAt(fields, `${path}.reputation`),
    capabilities: textsAt(fields, 'capabilities', CAPABILITIES_MAX, `${path}.capabilities`),
    protocol: protocolAt(fields, `${path}.protocol`),
    ...blsKeyAt(fields, path),
  };
}

/** Parses a member's protocol. Protocol 1 must be omitted, so that each member table has only one JSON form. */
function protocolAt(fields: Fields, path: string): number {
  if (fields['protocol'] === undefined) return 1;
  const protocol = numberAt(fields, 'protocol', path);
  if (protocol < 2) throw new EpochTableError(path, 'must be at least 2, or absent');
  return protocol;
}

/** Parses a member's BLS key and its proof of possession. Both must be present, or neither. */
function blsKeyAt(fields: Fields, path: string): Pick<Member, 'bls'> {
  if (fields['bls_key'] === undefined && fields['bls_possession'] === undefined) return {};
  const at = (key: string): Uint8Array => keyFromText(textAt(fields, key, `${path}.${key}`), `${path}.${key}`);
  return { bls: { publicKey: at('bls_key'), possession: at('bls_possession') } };
}

function reputationAt(fields: Fields, path: string): number {
  const value = numberAt(fields, 'reputation', path);
  const reputation = Math.round(value * REPUTATION_ONE);
  // Reject extra decimals, so that each member table has only one JSON form.
  if (reputation / REPUTATION_ONE !== value) throw new EpochTableError(path, 'must have at most 6 decimals');
  return reputation;
}

function guardFromJson(value: unknown, index: number): TableGuard {
  const path = `guards[${String(index)}]`;
  const fields = knownFields(value, path, ['node_id', 'role', 'public_key', 'until']);
  return {
    nodeId: textAt(fields, 'node_id', `${path}.node_id`),
    role: oneOf(fields, 'role', Object.keys(GUARD_ROLE_CODES) as TableGuard['role'][], `${path}.role`),
    publicKey: keyFromText(textAt(fields, 'public_key', `${path}.public_key`), `${path}.public_key`),
    until: numberAt(fields, 'until', `${path}.until`),
  };
}

/** Parses the output of `operatorsToJson`. Defaults must be omitted, so that each member table has only one JSON form. */
export function operatorsFromJson(fields: Fields): Pick<EpochTable, 'operators'> & OperatorFields {
  const has = (key: string): boolean => fields[key] !== undefined;
  if (fields['operator_threshold'] === 1)
    throw new EpochTableError('operator_threshold', 'must be at least 2, or absent');
  for (const key of ['operator_names', 'guards'])
    if (Array.isArray(fields[key]) && fields[key].length === 0)
      throw new EpochTableError(key, 'must have an item, or be absent');
  return {
    operators: textsAt(fields, 'operators', OPERATORS_MAX).map((text, index) =>
      keyFromText(text, `operators[${String(index)}]`),
    ),
    ...(has('operator_threshold') ? { operatorThreshold: numberAt(fields, 'operator_threshold') } : {}),
    ...(has('operator_names') ? { operatorNames: textsAt(fields, 'operator_names', OPERATORS_MAX) } : {}),
    ...(has('guards') ? { guards: listAt(fields, 'guards', GUARDS_MAX).map(guardFromJson) } : {}),
  };
}
