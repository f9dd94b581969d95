import { asciiBytes, concatBytes, fromBase64Url, toBase64Url } from '../bytes';
import { utf8Bytes, utf8Text } from '../utf8';
import { canonicalJson } from '../json/canonical-json';
import { digestBytes } from '../hash';
import { MEMBERS_MAX, type BlsKey } from '../epochs/epoch-table';
import { VALUE_BYTES_MAX } from '../log/request';
import { Writer } from '../wire';
import type { Digest, Epoch, NodeId, Sequence } from '../ids';
import { fieldsOf, isBase64Url, parseOperation, type Operation } from './operation';
import { isRefusal, refuse, type Refusal } from './refusal';

/** One key's signature that approves an operation. */
export interface Approval {
  readonly publicKey: Uint8Array;
  /** The signature over `operationBytes`. */
  readonly signature: Uint8Array;
}

/** The value of a request of category `system`: a change of the member table and its approvals (Spec §7.1). */
export interface SystemRequest {
  readonly operation: Operation;
  readonly approvals: readonly Approval[];
}

const OPERATION_DOMAIN = asciiBytes('concordat/1 operation\n');
const JOIN_DOMAIN = asciiBytes('concordat/1 join\n');

/**
 * Returns the bytes that an approval signs: the domain separator, the swarm id, and the operation as canonical JSON
 * (RFC 8785).
 */
export const operationBytes = (swarmId: Digest, operation: Operation): Uint8Array =>
  concatBytes(OPERATION_DOMAIN, digestBytes(swarmId), utf8Bytes(canonicalJson(operation)));

/** The statement that a new key signs as its proof of possession. */
export interface JoinStatement {
  readonly epoch: Epoch;
  readonly stableSequence: Sequence;
  readonly nodeId: NodeId;
  readonly publicKey: Uint8Array;
  /** The accompanying BLS12-381 key, if the member table requires one. */
  readonly bls?: BlsKey;
}

const NOTHING = new Uint8Array(0);

/**
 * Returns the bytes that a new key signs for a join or a rotation. The signature proves that the requester has the
 * private key.
 */
export const joinProofBytes = (swarmId: Digest, statement: JoinStatement): Uint8Array =>
  new Writer(304)
    .raw(JOIN_DOMAIN)
    .digest(swarmId)
    .u64(statement.epoch)
    .u64(statement.stableSequence)
    .short(asciiBytes(statement.nodeId))
    .raw(statement.publicKey)
    .raw(statement.bls?.publicKey ?? NOTHING)
    .raw(statement.bls?.possession ?? NOTHING)
    .bytes();

/** Signs bytes with the caller's private key. */
export type KeySigner = (bytes: Uint8Array) => Uint8Array;

/**
 * Returns the fields of a `join` or `rotate` operation that describe the new key, including its proof of possession.
 */
export const provenKey = (swarmId: Digest, statement: JoinStatement, sign: KeySigner) =>
  ({
    epoch: statement.epoch,
    stable_sequence: statement.stableSequence,
    node_id: statement.nodeId,
    public_key: toBase64Url(statement.publicKey),
    proof_of_possession: toBase64Url(sign(joinProofBytes(swarmId, statement))),
    ...(statement.bls === undefined
      ? {}
      : { bls_key: toBase64Url(statement.bls.publicKey), bls_possession: toBase64Url(statement.bls.possession) }),
  }) satisfies Partial<Operation>;

/** Signs an approval of an operation. */
export const approve = (swarmId: Digest, operation: Operation, publicKey: Uint8Array, sign: KeySigner): Approval => ({
  publicKey,
  signature: sign(operationBytes(swarmId, operation)),
});

/** Encodes a system request as canonical JSON in UTF-8. */
export const encodeSystemRequest = ({ operation, approvals }: SystemRequest): Uint8Array =>
  utf8Bytes(
    canonicalJson({
      operation,
      approvals: approvals.map(({ publicKey, signature }) => ({
        key: toBase64Url(publicKey),
        signature: toBase64Url(signature),
      })),
    }),
  );

/**
 * Parses a system request. Fields may be in any order, but the JSON must otherwise be canonical: no white space, no
 * duplicate fields, and canonical numbers and strings. This ensures that all JSON parsers read the same value.
 */
export function parseSystemRequest(value: Uint8Array): SystemRequest | Refusal {
  if (value.length > VALUE_BYTES_MAX) return refuse(`request: must have at most ${String(VALUE_BYTES_MAX)} bytes`);
  let text: string;
  let json: unknown;
  try {
    text = utf8Text(value);
    json = JSON.parse(text);
  } catch {
    return refuse('request: must be JSON text in UTF-8');
  }
  const read = fieldsOf('request', json, ['operation', 'approvals']);
  if (isRefusal(read)) return read;
  const operation = parseOperation(read.fields['operation']);
  if (isRefusal(operation)) return operation;
  const approvals = parseApprovals(read.fields['approvals']);
  if (isRefusal(approvals)) return approvals;
  // Check that the JSON is canonical by serializing it again: duplicate fields and other non-canonical forms change in
  // the round trip. Do this last, when the nesting depth is known to be small.
  if (JSON.stringify(json) !== text)
    return refuse(
      'request: must be JSON without white space or duplicate keys, with numbers and strings as in RFC 8785',
    );
  return { operation, approvals };
}

function parseApprovals(value: unknown): readonly Approval[] | Refusal {
  if (!Array.isArray(value) || value.length === 0 || value.length > MEMBERS_MAX)
    return refuse(`approvals: must be a list of 1 to ${String(MEMBERS_MAX)} objects`);
  const approvals: Approval[] = [];
  const keys = new Set<string>();
  for (const [index, item] of value.entries()) {
    const path = `approvals[${String(index)}]`;
    const read = fieldsOf(path, item, ['key', 'signature']);
    if (isRefusal(read)) return read;
    const { key, signature } = read.fields;
    if (typeof key !== 'string' || !isBase64Url(key)) return refuse(`${path}.key: must be base64url text`);
    if (typeof signature !== 'string' || !isBase64Url(signature))
      return refuse(`${path}.signature: must be base64url text`);
    if (keys.has(key)) return refuse(`${path}.key: appears twice`);
    keys.add(key);
    approvals.push({ publicKey: fromBase64Url(key), signature: fromBase64Url(signature) });
  }
  return approvals;
}
