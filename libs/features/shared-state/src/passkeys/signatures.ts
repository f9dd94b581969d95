import { pow } from '@noble/curves/abstract/modular.js';
import { ed25519 } from '@noble/curves/ed25519.js';
import { p256 } from '@noble/curves/nist.js';
import { bytesToNumberBE } from '@noble/curves/utils.js';
import { sha256 } from '@noble/hashes/sha2.js';
import type { PasskeyAlgorithm } from './types';

// Members must agree on every signature, also on a malformed one. They therefore use only integer arithmetic in
// JavaScript, and not the OpenSSL of their Node.js version (Spec §18.1).

interface Scheme {
  isKey(key: Uint8Array): boolean;
  verify(key: Uint8Array, message: Uint8Array, signature: Uint8Array): boolean;
}

const RSA = { exponent: 65_537n, bytesMin: 256, bytesMax: 512 } as const;
/** The DER prefix of a SHA-256 digest (RFC 8017, section 9.2). */
const DIGEST_INFO = '3031300d060960864801650304020105000420';

/** RFC 8017, section 8.2.2. It compares the whole encoding, because lenient parsers of the padding accept forgeries. */
function verifyRsa(key: Uint8Array, message: Uint8Array, signature: Uint8Array): boolean {
  const modulus = bytesToNumberBE(key);
  const value = bytesToNumberBE(signature);
  if (signature.length !== key.length || value >= modulus) return false;
  const padded = `00${DIGEST_INFO}${sha256(message).toHex()}`.padStart(2 * (key.length - 2), 'f');
  return pow(value, RSA.exponent, modulus) === BigInt(`0x01${padded}`);
}

const SCHEMES: Readonly<Record<PasskeyAlgorithm, Scheme>> = {
  ES256: {
    isKey: (key) => p256.utils.isValidPublicKey(key, false),
    // Authenticators do not normalize s, so half of their signatures have the higher value.
    verify: (key, message, signature) => p256.verify(signature, message, key, { format: 'der', lowS: false }),
  },
  EdDSA: {
    isKey: (key) => ed25519.utils.isValidPublicKey(key, false) && !ed25519.Point.fromBytes(key).isSmallOrder(),
    verify: (key, message, signature) =>
      signature.length === 64 && ed25519.verify(signature, message, key, { zip215: false }),
  },
  RS256: {
    isKey: (key) =>
      key.length >= RSA.bytesMin && key.length <= RSA.bytesMax && key[0] !== 0 && (key.at(-1) ?? 0) % 2 === 1,
    verify: verifyRsa,
  },
};

/** Returns the checks for an algorithm. `verify` requires a key that `isKey` has accepted. Neither throws. */
export const passkeyScheme = (algorithm: PasskeyAlgorithm): Scheme => SCHEMES[algorithm];
