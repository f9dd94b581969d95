import { asciiBytes, fromHex } from './bytes';
import type { Digest } from './ids';

/**
 * Computes the 32-byte SHA-256 hash of the concatenated parts. Hosts pass a native implementation; `portableHash` is
 * the reference.
 */
export type Hash = (...parts: readonly Uint8Array[]) => Uint8Array;

/**
 * The purpose of a hash, used as its domain separator. Digests with different purposes can never be mistaken for each
 * other.
 */
export type HashPurpose =
  | 'epoch-table'
  | 'genesis'
  | 'null-batch'
  | 'payload'
  | 'envelope'
  | 'envelope-body'
  | 'client'
  | 'outcomes'
  | 'history'
  | 'member-key'
  | 'change'
  | 'state'
  | 'state-page'
  | 'initial-state'
  | 'state-answer'
  | 'passkey'
  | 'passkey-vote'
  | 'read-answer'
  | 'read-statement'
  | 'keep-alive'
  | 'ticket-arguments'
  | 'ticket-result'
  | 'checkpoint'
  | 'block'
  | 'root-block'
  | 'timeout'
  | 'evidence'
  | 'ballot'
  | 'open-ballot'
  | 'ballot-record';

const prefixes = new Map<HashPurpose, Uint8Array>();

function prefixOf(purpose: HashPurpose): Uint8Array {
  let prefix = prefixes.get(purpose);
  if (prefix === undefined) {
    prefix = asciiBytes(`concordat/1 ${purpose}\n`);
    prefixes.set(purpose, prefix);
  }
  return prefix;
}

/** Returns the 32 bytes of `SHA-256("concordat/1 <purpose>\n" || parts...)`. */
export function purposeHash(hash: Hash, purpose: HashPurpose, ...parts: readonly Uint8Array[]): Uint8Array {
  return hash(prefixOf(purpose), ...parts);
}

/** Returns the result of `purposeHash` as a hexadecimal Digest. */
export function purposeDigest(hash: Hash, purpose: HashPurpose, ...parts: readonly Uint8Array[]): Digest {
  return purposeHash(hash, purpose, ...parts).toHex() as Digest;
}

/** Converts a Digest to its 32 bytes. */
export const digestBytes = (value: Digest): Uint8Array => fromHex(value);

/** Converts 32 bytes to a Digest. Throws a RangeError for any other length. */
export function digestOfBytes(bytes: Uint8Array): Digest {
  if (bytes.length !== 32) throw new RangeError(`a digest must have 32 bytes, not ${String(bytes.length)}`);
  return bytes.toHex() as Digest;
}

/**
 * The digest of the null batch, which contains no requests. A NEW-VIEW uses it for sequences at which nothing was
 * prepared (Spec §3.4). It equals `purposeDigest(hash, 'null-batch')`, and is written out so that loading this module
 * needs no hash function.
 */
export const NULL_DIGEST: Digest = '99b40e40ecb831be43f9bfa15d34cde400262ad4f0c1d9579b465e8a1d405f7c' as Digest;
/** The all-zero digest. It marks an absent value, such as no next member table. */
export const ZERO_DIGEST: Digest = '0'.repeat(64) as Digest;
