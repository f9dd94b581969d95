import {
  asciiBytes,
  canonicalJson,
  concatBytes,
  digestBytes,
  fromBase64Url,
  toBase64Url,
  utf8Bytes,
  type Digest,
} from '@concordat/protocol';
import { bytes, type Check, record } from '@concordat/protocol/checks';

/** Returns true if the signature over the bytes is valid for the key. */
export type KeyVerifier = (publicKey: Uint8Array, bytes: Uint8Array, signature: Uint8Array) => boolean;
/** A public key, and a function that signs with its private key. */
export interface KeySigner {
  readonly publicKey: Uint8Array;
  readonly sign: (bytes: Uint8Array) => Uint8Array;
}

/** A value with a signature and the signer's public key. */
export interface Signed<T> {
  readonly value: T;
  /** The signer's public key in base64url. */
  readonly key: string;
  /** The base64url signature over `signingBytes`. */
  readonly signature: string;
}

/** The domain separation labels. A signature for one purpose is never valid for another. */
export type Purpose = 'appointment' | 'note' | 'log-head' | 'log-pruning' | 'log-tickets' | 'log-damage' | 'succession';

/** Returns the bytes to sign: the purpose, the swarm id, and the value as canonical JSON (RFC 8785). */
export const signingBytes = (purpose: Purpose, swarmId: Digest, value: unknown): Uint8Array =>
  concatBytes(asciiBytes(`concordat/1 ${purpose}\n`), digestBytes(swarmId), utf8Bytes(canonicalJson(value)));

export const signValue = <T>(purpose: Purpose, swarmId: Digest, value: T, signer: KeySigner): Signed<T> => ({
  value,
  key: toBase64Url(signer.publicKey),
  signature: toBase64Url(signer.sign(signingBytes(purpose, swarmId, value))),
});

/**
 * Returns true if the signature is valid for the public key in the object's `key` field. Does not check whether that
 * key is trusted.
 */
export function isSignedByItsKey(
  purpose: Purpose,
  swarmId: Digest,
  { value, key, signature }: Signed<unknown>,
  verify: KeyVerifier,
): boolean {
  try {
    return verify(fromBase64Url(key), signingBytes(purpose, swarmId, value), fromBase64Url(signature));
  } catch (error) {
    // A value without a canonical encoding cannot have been signed.
    if (error instanceof RangeError) return false;
    throw error;
  }
}

/** Accepts a signed value whose content matches `shape`. Does not verify the signature. */
export const signedShape = <T>(shape: Check<T>): Check<Signed<T>> =>
  record({ value: shape, key: bytes, signature: bytes });
