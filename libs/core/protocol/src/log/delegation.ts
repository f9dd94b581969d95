import { asciiBytes, concatBytes, fromBase64Url, toBase64Url } from '../bytes';
import { digestBytes, type Hash } from '../hash';
import type { Digest } from '../ids';
import { unlessError } from '../unless-thrown';
import { clientId, decodeFirstRequest, type Envelope } from './envelope';
import { METADATA_BYTES_MAX, ORDINARY_CATEGORIES, type Category, type Request } from './request';

/** A client's permission for a session key to sign on its behalf. Both fields are in base64url. */
export interface Delegation {
  /** The client's public key. */
  readonly key: string;
  /** The client's signature over `delegationBytes`. */
  readonly signature: string;
}

/** The delegation in an envelope of proposals (Spec §9.14). It is not verified yet. */
export interface ProposalDelegation {
  readonly as: Delegation;
  /** The proposer of all requests. The delegation is valid only if this is the id of `as.key`. */
  readonly proposer: string;
  /** The metadata of the first request, as its proposer wrote it. */
  readonly metadata: Uint8Array;
}

/** The inputs for verifying a delegation. */
export interface DelegationVerifier {
  readonly hash: Hash;
  readonly swarmId: Digest;
  readonly verify: (publicKey: Uint8Array, bytes: Uint8Array, signature: Uint8Array) => boolean;
}

const DELEGATION_DOMAIN = asciiBytes('concordat/1 delegate\n');
const FIELD_START = '{"$as":"';
const FIELD_START_BYTES = asciiBytes(FIELD_START);
const FIELD_VALUE = /^([\w-]+)\.([\w-]+)$/;
const OPENING_BRACE = 0x7b;
const QUOTE = 0x22;

const isOrdinary = (category: Category): boolean => (ORDINARY_CATEGORIES as readonly Category[]).includes(category);

/**
 * Returns the bytes that a client signs to let another client, `delegateId`, act on its behalf. Processes that share
 * one signing key would choose the same nonces, so each process signs its requests with a separate delegate key.
 */
export const delegationBytes = (swarmId: Digest, delegateId: string): Uint8Array =>
  concatBytes(DELEGATION_DOMAIN, digestBytes(swarmId), asciiBytes(delegateId));

/** Returns the id of the key that signed a delegation to `delegateId`, or undefined if the delegation is invalid. */
export function delegatorOf(
  { hash, swarmId, verify }: DelegationVerifier,
  as: Delegation,
  delegateId: string,
): string | undefined {
  const key = unlessError(RangeError, () => fromBase64Url(as.key));
  const signature = unlessError(RangeError, () => fromBase64Url(as.signature));
  if (key === undefined || signature === undefined) return undefined;
  return verify(key, delegationBytes(swarmId, delegateId), signature) ? clientId(hash, key) : undefined;
}

/** Signs the delegation of `client` to a session's public key. */
export function signDelegation(
  { hash, swarmId }: Omit<DelegationVerifier, 'verify'>,
  client: { readonly publicKey: Uint8Array; readonly sign: (bytes: Uint8Array) => Uint8Array },
  sessionKey: Uint8Array,
): Delegation {
  const signature = client.sign(delegationBytes(swarmId, clientId(hash, sessionKey)));
  return { key: toBase64Url(client.publicKey), signature: toBase64Url(signature) };
}

/** Returns the most bytes that a delegation adds to a request's metadata. */
export const delegationFieldBytes = ({ key, signature }: Delegation): number =>
  FIELD_START.length + key.length + signature.length + '."}'.length;

/** Returns true if this request can be the first of a delegated envelope. */
export const canCarryDelegation = ({ category, metadata }: Request, as: Delegation): boolean =>
  isOrdinary(category) &&
  (metadata[0] ?? OPENING_BRACE) === OPENING_BRACE &&
  metadata.length + delegationFieldBytes(as) <= METADATA_BYTES_MAX;

/**
 * Inserts a delegation as the first field of a request's metadata. The envelope's layout stays the same, so the rules
 * for certificates do not change. The proposer's own text is kept byte for byte.
 */
export function withDelegation(metadata: Uint8Array, { key, signature }: Delegation): Uint8Array {
  const field = `${FIELD_START}${key}.${signature}"`;
  if (metadata.length === 0) return asciiBytes(`${field}}`);
  const hasFields = metadata.includes(QUOTE);
  return concatBytes(asciiBytes(field + (hasFields ? ',' : ' ')), metadata.subarray(1));
}

/**
 * Returns the delegation that an envelope of proposals carries. Its requests must name a proposer, which the clients
 * do only together with a delegation. Metadata that a program received from others therefore never counts as one.
 */
export function proposalDelegationOf({ signer, summary, bytes }: Envelope): ProposalDelegation | undefined {
  const { proposer = '', categories } = summary;
  if (proposer === '' || signer.kind !== 'client' || !categories.every(isOrdinary)) return undefined;
  const { metadata } = decodeFirstRequest(bytes, summary.count);
  if (!FIELD_START_BYTES.every((byte, index) => metadata[index] === byte)) return undefined;
  const end = metadata.indexOf(QUOTE, FIELD_START.length);
  if (end < 0) return undefined;
  const [, key, signature] = FIELD_VALUE.exec(String.fromCharCode(...metadata.subarray(FIELD_START.length, end))) ?? [];
  if (key === undefined || signature === undefined) return undefined;
  const rest = metadata.subarray(end + 2);
  const own = rest.length === 0 ? rest : concatBytes(Uint8Array.of(OPENING_BRACE), rest);
  return { as: { key, signature }, proposer, metadata: own };
}
