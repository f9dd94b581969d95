import { bls12_381 } from '@noble/curves/bls12-381.js';
import { Writer } from '@concordat/protocol';
import { THRESHOLD_KINDS, THRESHOLD_VERSION } from './dealing-codec';
import { blsGroup, decodePoint, type BlsPoint } from './group';
import type { KeyShare } from './key-share';
import { interpolateAtZero } from './polynomial';
import { isThresholdRefusal, type ThresholdRefusal } from './refusal';

/** The size of a signature, which is a compressed point of G2. */
const SIGNATURE_BYTES = 96;
/** The domain separation tag for hashing messages to G2 (draft-irtf-cfrg-bls-signature, proof-of-possession scheme). */
export const SIGNATURE_TAG = 'BLS_SIG_BLS12381G2_XMD:SHA-256_SSWU_RO_POP_';

const { longSignatures } = bls12_381;
const G2 = bls12_381.G2.Point;
/** A point of BLS12-381's G2. */
export type SignaturePoint = InstanceType<typeof G2>;

const SIGNATURE_CURVE = { pointBytes: SIGNATURE_BYTES, parse: (bytes: Uint8Array) => G2.fromBytes(bytes) };

/** Hashes a message to G2 under SIGNATURE_TAG. */
const hashed = (message: Uint8Array): SignaturePoint => longSignatures.hash(message, SIGNATURE_TAG);

/**
 * Returns a member's partial signature on `message`, encoded as `u8 version, u8 kind, u8 group, u16 index` and 96
 * bytes. The caller must include a purpose in `message` for domain separation.
 */
export function signPartially(share: KeyShare, message: Uint8Array): Uint8Array {
  const head = new Writer(101).u8(THRESHOLD_VERSION).u8(THRESHOLD_KINDS.partialSignature).u8(blsGroup.id);
  return head.u16(share.index).raw(hashed(message).multiply(share.reveal()).toBytes()).bytes();
}

/** A raw 96-byte partial signature that another BLS implementation created and verified. */
export interface PlainPart {
  /** The member's index, from 1 to n. */
  readonly index: number;
  readonly signature: Uint8Array;
}

/**
 * Combines `threshold` partial signatures of distinct members without verifying them. It is for callers that have
 * already verified each part with a faster pairing implementation. Throws if a part is not a valid point.
 */
export const joinParts = (parts: readonly PlainPart[]): Uint8Array =>
  interpolateAtZero(
    blsGroup.order,
    parts.map(({ index, signature }) => ({ index, value: SIGNATURE_CURVE.parse(signature) })),
    G2.ZERO,
    (point, weight) => point.multiplyUnsafe(weight),
    (a, b) => a.add(b),
  ).toBytes();

/**
 * Decodes a 96-byte signature, which must be canonical, of prime order and not the identity. Does not verify it against
 * a message.
 */
export const decodeSignature = (bytes: Uint8Array): SignaturePoint | ThresholdRefusal =>
  decodePoint(SIGNATURE_CURVE, bytes, 'signature');

/** Returns true if the bytes are a valid ordinary BLS signature on `message` by the key. */
export function verifySignature(publicKey: BlsPoint, message: Uint8Array, bytes: Uint8Array): boolean {
  const point = decodeSignature(bytes);
  return !isThresholdRefusal(point) && longSignatures.verify(point, hashed(message), publicKey);
}
