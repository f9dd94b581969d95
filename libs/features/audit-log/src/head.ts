import {
  validateAppointment,
  isSignedByItsKey,
  signedAppointment,
  signedShape,
  signValue,
  type KeyVerifier,
  type KeySigner,
  type Signed,
  type SignedAppointment,
  listedAppointment,
  type GuardAuthority,
} from '@concordat/guards';
import {
  canonicalJson,
  equalBytes,
  fromHex,
  unlessThrown,
  utf8Bytes,
  utf8Text,
  verifyMerkleConsistency,
  type Digest,
  type Hash,
} from '@concordat/protocol';
import {
  canonicalInteger,
  type Check,
  type Checked,
  hexDigest,
  id,
  list,
  record,
  ShapeError,
  validated,
} from '@concordat/protocol/checks';
import { parseLogName } from './log-name';

/** Validates a log head. */
const headShape = record({
  /** The log's name, which is the logger's node id until a restore (see `logName`). */
  log: id,
  /** The number of entries. */
  size: canonicalInteger(1),
  /** The Merkle root of the entries. */
  root: hexDigest,
});
/** The size and root of a log at one point in time. Any two heads of the same log must be consistent (RFC 9162). */
export type LogHead = Checked<typeof headShape>;
/** Validates the shape of a signed head. */
export const signedHead = signedShape(headShape);

/** The maximum number of hashes in a consistency proof: two per tree level. */
const PROOF_MAX = 128;
const growthFields = {
  head: signedHead,
  /**
   * The proof that this head extends the last head that the members recorded for this log. It is empty for the first
   * head.
   */
  proof: list(PROOF_MAX, hexDigest),
};
const growthShape = record(growthFields, { appointment: signedAppointment });
/** Before protocol 3, the appointment is required. The order of the fields determines which error is reported. */
const appointedGrowthShape = record({ head: signedHead, appointment: signedAppointment, proof: growthFields.proof });
/**
 * The payload of a `log_head` request, which asks the members to record the current size and root of an audit log (Spec
 * §12.6).
 */
export type LogGrowth = Checked<typeof growthShape>;

export const signHead = (swarmId: Digest, head: LogHead, signer: KeySigner): Signed<LogHead> =>
  signValue('log-head', swarmId, head, signer);

/** Encodes a `log_head` request as canonical JSON in UTF-8. */
export const encodeGrowth = (growth: LogGrowth): Uint8Array => utf8Bytes(canonicalJson(growth));

/** Validates a JSON value as a `log_head` request. Returns an error message if it is invalid. */
export function growthIn(json: unknown, needsAppointment = false): LogGrowth | string {
  const shape: Check<LogGrowth> = needsAppointment ? appointedGrowthShape : growthShape;
  try {
    return validated(shape, json);
  } catch (error) {
    if (error instanceof ShapeError) return error.message;
    throw error;
  }
}

/** Parses an encoded `log_head` request, accepting only canonical JSON. Returns an error message if it is invalid. */
export function readGrowth(value: Uint8Array, needsAppointment = false): LogGrowth | string {
  const json = unlessThrown((): unknown => JSON.parse(utf8Text(value)));
  if (json === undefined) return 'the request must be JSON text in UTF-8';
  const growth = growthIn(json, needsAppointment);
  return typeof growth === 'string' || equalBytes(encodeGrowth(growth), value)
    ? growth
    : 'the request must be canonical JSON';
}

/** The inputs that are needed to verify a head. */
export interface HeadBasis extends GuardAuthority {
  readonly hash: Hash;
  readonly swarmId: Digest;
  /** True if an appointment also covers the restored logs of its logger. */
  readonly hasRestoredLogs?: boolean;
  readonly verify: KeyVerifier;
}

/** Verifies that a later head extends an earlier one. Returns an error message if it does not. */
export function validateGrowth(
  hash: Hash,
  earlier: Pick<LogHead, 'size' | 'root'>,
  later: Pick<LogHead, 'size' | 'root'>,
  proof: readonly string[],
): string | undefined {
  const { size, root } = earlier;
  if (later.size < size) return `the log has ${String(later.size)} entries, but had ${String(size)} before`;
  if (later.size === size)
    return later.root === root ? undefined : 'an earlier head has the same size but a different root';
  const range = { start: 0, end: size, root: fromHex(root) };
  return verifyMerkleConsistency(hash, range, later.size, proof.map(fromHex), fromHex(later.root))
    ? undefined
    : `the log does not extend the earlier log of ${String(size)} entries`;
}

/**
 * Verifies that a log head was signed by the log's memory logger, and that the logger's appointment is valid at
 * `timeMs`. Returns an error message if either check fails.
 */
export function validateHead(
  head: Signed<LogHead>,
  appointment: SignedAppointment | undefined,
  basis: HeadBasis,
  timeMs: number,
): string | undefined {
  const listed = listedAppointment(basis, head.key, timeMs);
  const guard = listed ?? appointment?.value;
  if (guard === undefined)
    return `the member table has no current appointment for the key that signed the head of ${head.value.log}`;
  const { role, public_key: key, node_id: nodeId } = guard;
  if (role !== 'memory-logger') return `a guard with the role ${role} may not write a log`;
  if (key !== head.key) return 'the appointment is for a different key';
  const isOwnRestored = basis.hasRestoredLogs === true && parseLogName(head.value.log).logger === nodeId;
  if (nodeId !== head.value.log && !isOwnRestored) return `the appointment is for a different log: ${nodeId}`;
  return (
    (listed ? undefined : appointment && validateAppointment(appointment, basis, timeMs)) ??
    (isSignedByItsKey('log-head', basis.swarmId, head, basis.verify) ? undefined : "the head's signature is invalid")
  );
}
