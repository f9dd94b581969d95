import {
  BLS_PUBLIC_KEY_BYTES,
  BLS_SIGNATURE_BYTES,
  CAPABILITIES_MAX,
  CERTIFICATE_FORMS,
  checkEpochTable,
  ENGINES,
  EpochTableError,
  GUARD_ROLE_CODES,
  GUARDS_MAX,
  LEADER_ELECTIONS,
  MEMBERS_MAX,
  needsBlsKeys,
  OPERATORS_MAX,
  SIGNATURE_SCHEMES,
  type EpochTable,
  type Member,
  type TableGuard,
} from './epoch-table';
import { operatorFieldsOf, type OperatorFields } from './operators';
import { purposeDigest, type Hash } from '../hash';
import type { Digest, Epoch, NodeId, Sequence } from '../ids';
import { LayoutError, Reader, Writer } from '../wire';

const KEY_BYTES_MAX = 600;
/** The bits of the flag byte. The bit `operatorFields` says that the fields of protocol 3 follow the operators' keys. */
const FLAGS = { weightedVoting: 1, thresholdKey: 2, operatorFields: 4 } as const;

const hasOperatorFields = (table: OperatorFields): boolean => Object.keys(operatorFieldsOf(table)).length > 0;

const flagsOf = (table: EpochTable): number =>
  (table.weightedVoting ? FLAGS.weightedVoting : 0) |
  (table.thresholdKey ? FLAGS.thresholdKey : 0) |
  (hasOperatorFields(table) ? FLAGS.operatorFields : 0);

/** One byte per member stores the isolation flag in bit 0, and the member's protocol minus 1 in the higher bits. */
const ISOLATED = 1;
const PROTOCOL_SHIFT = 1;

/** Returns the canonical encoding of a member table, over which its hash is computed (Spec §2.4). */
export function encodeEpochTable(table: EpochTable): Uint8Array {
  const writer = new Writer(512)
    .u64(table.epoch)
    .u64(table.baseSequence)
    .u8(ENGINES[table.engine])
    .u8(SIGNATURE_SCHEMES[table.signatureScheme])
    .u8(CERTIFICATE_FORMS[table.certificateForm])
    .u8(LEADER_ELECTIONS[table.leaderElection])
    .u8(flagsOf(table))
    .u16(table.f)
    .u32(table.checkpointInterval)
    .u32(table.windowSize)
    .u32(table.batchRequestsMax)
    .u32(table.batchBytesMax)
    .u64(table.logTimeBoundMs)
    .u64(table.requestLifetimeMaxMs)
    .u32(table.nonceWindow)
    .u32(table.clientsMax)
    .u16(table.members.length);
  for (const member of table.members) {
    writer
      .text(member.nodeId)
      .short(member.publicKey)
      .u32(member.weight)
      .u32(member.reputation)
      .u8((member.isolated ? ISOLATED : 0) | ((member.protocol - 1) << PROTOCOL_SHIFT))
      .u8(member.capabilities.length);
    for (const capability of member.capabilities) writer.text(capability);
    if (member.bls !== undefined) writer.raw(member.bls.publicKey).raw(member.bls.possession);
  }
  writer.u16(table.operators.length);
  for (const key of table.operators) writer.short(key);
  if (hasOperatorFields(table)) writeOperatorFields(writer, table);
  return writer.bytes();
}

function writeOperatorFields(writer: Writer, table: EpochTable): void {
  const { operatorThreshold = 1, operatorNames = [], guards = [] } = table;
  writer.u16(operatorThreshold).u16(operatorNames.length);
  for (const name of operatorNames) writer.text(name);
  writer.u16(guards.length);
  for (const { nodeId, role, publicKey, until } of guards)
    writer.text(nodeId).u8(GUARD_ROLE_CODES[role]).short(publicKey).u64(until);
}

/** Returns the hash of a member table. Members include it in every statement that they sign. */
export const epochTableHash = (hash: Hash, table: EpochTable): Digest =>
  purposeDigest(hash, 'epoch-table', encodeEpochTable(table));

/** Decodes and validates the output of `encodeEpochTable`. Throws a LayoutError on invalid input. */
export function decodeEpochTable(bytes: Uint8Array): EpochTable {
  const reader = new Reader(bytes);
  const { operatorFields, ...settings } = {
    epoch: reader.u64() as Epoch,
    baseSequence: reader.u64() as Sequence,
    engine: nameOf(ENGINES, reader.u8(), 'engine'),
    signatureScheme: nameOf(SIGNATURE_SCHEMES, reader.u8(), 'signature scheme'),
    certificateForm: nameOf(CERTIFICATE_FORMS, reader.u8(), 'certificate form'),
    leaderElection: nameOf(LEADER_ELECTIONS, reader.u8(), 'leader election'),
    ...readFlags(reader.u8()),
    f: reader.u16(),
    checkpointInterval: reader.u32(),
    windowSize: reader.u32(),
    batchRequestsMax: reader.u32(),
    batchBytesMax: reader.u32(),
    logTimeBoundMs: reader.u64(),
    requestLifetimeMaxMs: reader.u64(),
    nonceWindow: reader.u32(),
    clientsMax: reader.u32(),
  };
  const table: EpochTable = {
    ...settings,
    members: readMembers(reader, needsBlsKeys(settings)),
    operators: readOperators(reader),
    ...(operatorFields ? readOperatorFields(reader) : {}),
  };
  reader.end();
  try {
    checkEpochTable(table);
  } catch (error) {
    if (error instanceof EpochTableError) throw new LayoutError(`epoch table: ${error.message}`);
    throw error;
  }
  return table;
}

function readFlags(value: number): Record<keyof typeof FLAGS, boolean> {
  if (value > (FLAGS.weightedVoting | FLAGS.thresholdKey | FLAGS.operatorFields))
    throw new LayoutError(`flags ${String(value)} are not known`);
  return {
    weightedVoting: (value & FLAGS.weightedVoting) !== 0,
    thresholdKey: (value & FLAGS.thresholdKey) !== 0,
    operatorFields: (value & FLAGS.operatorFields) !== 0,
  };
}

const readBlsKey = (reader: Reader): Required<Pick<Member, 'bls'>> => ({
  bls: {
    publicKey: reader.raw(BLS_PUBLIC_KEY_BYTES).slice(),
    possession: reader.raw(BLS_SIGNATURE_BYTES).slice(),
  },
});

function readMembers(reader: Reader, withBlsKeys: boolean): Member[] {
  const members: Member[] = [];
  const count = reader.count(MEMBERS_MAX, 1 + 1 + 2 + 32 + 4 + 4 + 1 + 1);
  for (let i = 0; i < count; i++) {
    const nodeId = reader.text() as NodeId;
    const publicKey = reader.short(KEY_BYTES_MAX).slice();
    const weight = reader.u32();
    const reputation = reader.u32();
    const statusBits = reader.u8();
    const isolated = (statusBits & ISOLATED) !== 0;
    const protocol = (statusBits >> PROTOCOL_SHIFT) + 1;
    const named = reader.u8();
    if (named > CAPABILITIES_MAX) throw new LayoutError(`too many capabilities: ${String(named)}`);
    const capabilities = Array.from({ length: named }, () => reader.text());
    const bls = withBlsKeys ? readBlsKey(reader) : {};
    members.push({ nodeId, publicKey, weight, reputation, isolated, capabilities, protocol, ...bls });
  }
  return members;
}

function readOperators(reader: Reader): Uint8Array[] {
  const count = reader.count(OPERATORS_MAX, 2 + 32);
  return Array.from({ length: count }, () => reader.short(KEY_BYTES_MAX).slice());
}

const readGuard = (reader: Reader): TableGuard => ({
  nodeId: reader.text(),
  role: nameOf(GUARD_ROLE_CODES, reader.u8(), 'guard role'),
  publicKey: reader.short(KEY_BYTES_MAX).slice(),
  until: reader.u64(),
});

function readOperatorFields(reader: Reader): OperatorFields {
  const fields = operatorFieldsOf({
    operatorThreshold: reader.u16(),
    operatorNames: Array.from({ length: reader.count(OPERATORS_MAX, 2) }, () => reader.text()),
    guards: Array.from({ length: reader.count(GUARDS_MAX, 2 + 1 + 2 + 32 + 8) }, () => readGuard(reader)),
  });
  // Each member table has exactly one encoding.
  if (!hasOperatorFields(fields))
    throw new LayoutError('the operator fields must be omitted if all have their defaults');
  return fields;
}

function nameOf<N extends string>(codes: Readonly<Record<N, number>>, code: number, what: string): N {
  const name = (Object.keys(codes) as N[]).find((candidate) => codes[candidate] === code);
  if (name !== undefined) return name;
  throw new LayoutError(`${what} ${String(code)} is not known`);
}
