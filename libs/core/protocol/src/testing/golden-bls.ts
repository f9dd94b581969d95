import { bls12_381 } from '@noble/curves/bls12-381.js';
import { asciiBytes, concatBytes } from '../bytes';
import { portableHash } from '../portable-hash';
import type { BlsRing } from './swarm';

const { longSignatures, G1, G2, fields } = bls12_381;
const TAG = 'BLS_SIG_BLS12381G2_XMD:SHA-256_SSWU_RO_POP_';

/** Returns the secret scalar for a name: a SHA-256 hash modulo the group order. */
const scalarOf = (name: string): bigint =>
  BigInt(`0x${portableHash(asciiBytes(`concordat golden bls key of ${name}`)).toHex()}`) % fields.Fr.ORDER;

const sign = (name: string, bytes: Uint8Array): Uint8Array =>
  longSignatures.hash(bytes, TAG).multiply(scalarOf(name)).toBytes();

/**
 * Real BLS12-381 signatures with keys derived from names. This implementation is independent of the one that members
 * use.
 */
export const goldenBls: BlsRing = {
  key(name) {
    const publicKey = G1.Point.BASE.multiply(scalarOf(name)).toBytes();
    return { publicKey, possession: sign(name, concatBytes(asciiBytes('concordat/1 bls-possession\n'), publicKey)) };
  },
  sign,
  sum: (signatures) =>
    signatures
      .map((signature) => G2.Point.fromBytes(signature))
      .reduce((a, b) => a.add(b), G2.Point.ZERO)
      .toBytes(),
};
