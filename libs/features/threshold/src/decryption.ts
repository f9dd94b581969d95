import { Writer } from '@concordat/protocol';
import { accept, decodeWith, readHead, readIndex, THRESHOLD_KINDS, THRESHOLD_VERSION } from './dealing-codec';
import { decodeScalar, encodeScalar, SCALAR_BYTES, type Group } from './group';
import { hashToScalar, u16 } from './hashing';
import type { SharedKey } from './key-generation';
import type { KeyShare } from './key-share';
import { interpolateAtZero } from './polynomial';
import { refuse, type ThresholdRefusal } from './refusal';

/**
 * An ElGamal ciphertext of the message M under the public key K: `ephemeral` = r * B and `body` = M + r * K, where B is
 * the base point and r is a secret nonce. The sender must prove separately that the ciphertext is well formed.
 */
export interface Ciphertext<P> {
  readonly ephemeral: P;
  readonly body: P;
}

/** One member's partial decryption: its share multiplied by the ephemeral point. */
export interface PartialDecryption<P> {
  /** The member's index, from 1 to n. */
  readonly index: number;
  readonly point: P;
}

/**
 * Computes the Chaum-Pedersen challenge over the whole statement: the key, the member, its public share, the
 * ciphertext, the partial decryption and both commitments.
 */
function challengeOf<P>(
  key: SharedKey<P>,
  index: number,
  { ephemeral, body }: Ciphertext<P>,
  point: P,
  [onBase, onEphemeral]: readonly [P, P],
): bigint {
  const { group, transcript, publicShares } = key;
  const publicShare = publicShares[index - 1] ?? group.zero;
  const points = [publicShare, ephemeral, body, point, onBase, onEphemeral].map((each) => group.encode(each));
  return hashToScalar(group, 'decryption', transcript, u16(index), ...points);
}

/**
 * Returns a member's partial decryption with its proof, encoded as `u8 version, u8 kind, u8 group, u16 index, point,
 * challenge, response`. Returns a refusal if the ephemeral point is the identity or the share does not belong to the
 * key. The proof's nonce is a hash of the share and the statement, so no randomness is needed.
 */
export function decryptPartially<P>(
  key: SharedKey<P>,
  share: KeyShare,
  ciphertext: Ciphertext<P>,
): Uint8Array | ThresholdRefusal {
  const { group, transcript } = key;
  const { index } = share;
  const secret = share.reveal();
  const { ephemeral, body } = ciphertext;
  if (group.isIdentity(ephemeral)) return refuse('identity_point', 'the ephemeral point is the identity');
  const publicShare = key.publicShares[index - 1];
  if (publicShare === undefined || !group.equal(group.scale(group.base, secret), publicShare))
    return refuse('bad_share', `share ${String(index)} does not belong to this key`, index);
  const point = group.scale(ephemeral, secret);
  const statement = [encodeScalar(secret), transcript, u16(index), group.encode(ephemeral), group.encode(body)];
  const nonce = hashToScalar(group, 'nonce', ...statement);
  const nonces = [group.scale(group.base, nonce), group.scale(ephemeral, nonce)] as const;
  const challenge = challengeOf(key, index, ciphertext, point, nonces);
  const response = (nonce + challenge * secret) % group.order;
  const head = new Writer().u8(THRESHOLD_VERSION).u8(THRESHOLD_KINDS.partialDecryption).u8(group.id).u16(index);
  return head.raw(group.encode(point)).raw(encodeScalar(challenge)).raw(encodeScalar(response)).bytes();
}

/** Decodes and verifies one member's partial decryption of `ciphertext`. */
export function verifyPartialDecryption<P>(
  key: SharedKey<P>,
  ciphertext: Ciphertext<P>,
  bytes: Uint8Array,
): PartialDecryption<P> | ThresholdRefusal {
  const { group } = key;
  const { ephemeral } = ciphertext;
  if (group.isIdentity(ephemeral)) return refuse('identity_point', 'the ephemeral point is the identity');
  const what = 'partial decryption';
  return decodeWith(bytes, what, (reader) => {
    readHead(reader, THRESHOLD_KINDS.partialDecryption, group, what);
    const index = readIndex(reader, key.publicShares.length, what);
    const point = accept(group.decode(reader.raw(group.pointBytes), what, index));
    const challenge = accept(decodeScalar(group, reader.raw(SCALAR_BYTES), `challenge of ${what}`, index));
    const response = accept(decodeScalar(group, reader.raw(SCALAR_BYTES), `response of ${what}`, index));
    const nonceOf = (base: P, image: P): P =>
      group.subtract(group.scalePublic(base, response), group.scalePublic(image, challenge));
    const publicShare = key.publicShares[index - 1] ?? group.zero;
    const nonces = [nonceOf(group.base, publicShare), nonceOf(ephemeral, point)] as const;
    if (challengeOf(key, index, ciphertext, point, nonces) !== challenge)
      accept(refuse('bad_proof', `the proof of member ${String(index)}'s ${what} is invalid`, index));
    return { index, point };
  });
}

/** Decrypts `ciphertext` from exactly `threshold` already verified partial decryptions of distinct members. */
export function joinDecryptions<P>(
  group: Group<P>,
  ciphertext: Ciphertext<P>,
  partials: readonly PartialDecryption<P>[],
): P {
  const values = partials.map(({ index, point }) => ({ index, value: point }));
  const shared = interpolateAtZero(
    group.order,
    values,
    group.zero,
    (point, weight) => group.scalePublic(point, weight),
    (a, b) => group.add(a, b),
  );
  return group.subtract(ciphertext.body, shared);
}
