import { nativeHash, signatureSuite, type SignFunction } from '@concordat/crypto';
import { type Cryptography } from '@concordat/simulator';

/**
 * Returns the production cryptography for the simulator: SHA-256 and Ed25519, with the same rules for accepting
 * signatures as real members.
 */
export function realCryptography(): Cryptography {
  const suite = signatureSuite('ed25519');
  const signers = new WeakMap<Uint8Array, SignFunction>();
  const signerOf = (secret: Uint8Array): SignFunction =>
    signers.getOrInsertComputed(secret, () => suite.prepareSigner(secret));
  return {
    hash: nativeHash,
    keys: {
      publicKeyOf: (secret) => suite.publicKeyOf(secret),
      sign: (secret, bytes) => signerOf(secret)(bytes),
      verify: ({ publicKey }, bytes, signature) => suite.verify(publicKey, bytes, signature),
      real: true,
    },
  };
}
