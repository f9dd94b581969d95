import { hkdfSync, randomBytes } from 'node:crypto';
import { InvariantError, type BlsKey } from '@concordat/protocol';
import type { SecretKey } from '@chainsafe/blst';
import type { KeyPair } from '../suite';
import { blst } from './point';
import { isReserved, possessionBytes } from './reserved';

/** The size of a private key: a big-endian scalar from 1 to r - 1. */
const BLS_PRIVATE_KEY_BYTES = 32;

/** Creates BLS signatures with one member's key. */
export interface BlsSigner {
  /** 48 bytes: a compressed point of G1. */
  readonly publicKey: Uint8Array;
  /**
   * Returns the deterministic 96-byte signature of a message. Throws an InvariantError if the message has the prefix
   * reserved for proofs of possession. Signatures can be aggregated only if all signers sign the same message. The
   * caller must include a domain separator in the message.
   */
  sign(message: Uint8Array): Uint8Array;
  /**
   * Returns the 96-byte proof of possession, which shows that the public key was not derived from other members' keys.
   */
  provePossession(): Uint8Array;
}

/** Generates a key pair with KeyGen (draft-irtf-cfrg-bls-signature §2.3) from 32 random bytes. */
export function generateBlsKey(): KeyPair {
  const material = randomBytes(BLS_PRIVATE_KEY_BYTES);
  try {
    const secret = blst().SecretKey.fromKeygen(material);
    return { publicKey: secret.toPublicKey().toBytes(), privateKey: secret.toBytes() };
  } finally {
    material.fill(0);
  }
}

/** The domain separation label for deriving the BLS key from a signing key. */
const DERIVATION = Buffer.from('concordat/1 bls key');

/**
 * Derives a member's BLS private key by running KeyGen on its signing key, which must have at least 32 bytes. A member
 * thus stores only one secret, and rotating the signing key rotates both. KeyGen uses HKDF, so signatures made with one
 * key reveal nothing about the other.
 */
export const deriveBlsKey = (privateKey: Uint8Array): Uint8Array =>
  blst().SecretKey.fromKeygen(privateKey, DERIVATION).toBytes();

/** The domain separation label for deriving the dealer seed from a signing key. */
const DEALER = Buffer.from('concordat/1 dealer seed');

/**
 * Derives the 32-byte secret seed from which a member computes its dealings, which are its contributions to distributed
 * key generation. The seed is derived from the signing key, so a member produces the same dealing after a restart. The
 * same seed is safe for all epochs, because each dealing also depends on its epoch.
 */
export const deriveDealerSeed = (privateKey: Uint8Array): Uint8Array =>
  new Uint8Array(hkdfSync('sha256', privateKey, new Uint8Array(0), DEALER, 32));

/** Returns the BLS public key and proof of possession for the member table, derived from a member's signing key. */
export function blsKeyOf(privateKey: Uint8Array): BlsKey {
  const signer = createBlsSigner(deriveBlsKey(privateKey));
  return { publicKey: signer.publicKey, possession: signer.provePossession() };
}

function readPrivateKey(privateKey: Uint8Array): SecretKey {
  const binding = blst();
  try {
    return binding.SecretKey.fromBytes(privateKey);
  } catch {
    // Omit the cause, so that the error cannot leak key material.
    throw new RangeError('a BLS private key must be a 32-byte scalar from 1 to r - 1');
  }
}

/**
 * Creates a signer that parses the private key once. Throws a RangeError, which contains no key material, if the key is
 * invalid.
 */
export function createBlsSigner(privateKey: Uint8Array): BlsSigner {
  const secret = readPrivateKey(privateKey);
  const publicKey = secret.toPublicKey().toBytes();
  return {
    publicKey,
    sign(message) {
      if (isReserved(message))
        throw new InvariantError('cannot sign a message with the prefix reserved for proofs of possession');
      return secret.sign(message).toBytes();
    },
    provePossession: () => secret.sign(possessionBytes(secret.toPublicKey().toBytes())).toBytes(),
  };
}
