import { createRequire } from 'node:module';
import type * as Blst from '@chainsafe/blst';
import { bls12_381 } from '@noble/curves/bls12-381.js';
import { sha256 } from '@noble/hashes/sha2.js';
import { makeDealing } from './dealing';
import { decryptPartially, joinDecryptions, verifyPartialDecryption } from './decryption';
import { blsGroup, ristrettoGroup } from './group';
import type { SharedKey } from './key-generation';
import { decodeSignature, joinParts, signPartially, verifySignature } from './signature';
import { filled, good, instanceFor, keyOf } from './testing/members';

const blst = createRequire(__filename)('@chainsafe/blst') as typeof Blst;

const encryptPoint = <P>({ group, publicKey }: SharedKey<P>, message: P, nonce: bigint) => ({
  ephemeral: group.scale(group.base, nonce),
  body: group.add(message, group.scale(publicKey, nonce)),
});

describe('a 3-of-4 threshold signature', () => {
  const { key, shares } = keyOf(instanceFor(blsGroup, 4, 1, 3));
  const message = new TextEncoder().encode('checkpoint 7');
  const parts = shares.map((share) => signPartially(share, message));
  const joined = (...indexes: number[]) =>
    joinParts(indexes.map((index) => ({ index, signature: parts[index - 1]!.slice(5) })));

  it('is the same from different sets of partial signatures, and the blst library verifies it', () => {
    const signature = joined(1, 2, 3);
    expect(joined(4, 3, 1)).toEqual(signature);
    expect(signature).toHaveLength(96);
    const publicKey = blst.PublicKey.fromBytes(blsGroup.encode(key.publicKey), true);
    expect(blst.verify(message, publicKey, blst.Signature.fromBytes(signature, true))).toBe(true);
    expect(verifySignature(key.publicKey, message, signature)).toBe(true);
    expect(verifySignature(key.publicKey, new Uint8Array(1), signature)).toBe(false);
  });

  it('has partial signatures that the blst library verifies under the public key shares', () => {
    const part = blst.Signature.fromBytes(parts[1]!.slice(5), true);
    expect(blst.verify(message, blst.PublicKey.fromBytes(blsGroup.encode(key.publicShares[1]!)), part)).toBe(true);
  });

  // The compressed point with x = 2. It is on the curve y² = x³ + 4(1 + u), but not in the prime-order subgroup.
  const outside = new Uint8Array(96).with(0, 0x80).with(95, 2);
  it.each([
    { name: 'an invalid curve point', bytes: new Uint8Array(96), code: 'not_a_point' },
    { name: 'the identity point', bytes: bls12_381.G2.Point.ZERO.toBytes(), code: 'identity_point' },
    { name: 'a point outside the subgroup', bytes: outside, code: 'outside_subgroup' },
  ])('rejects a signature with $name', ({ bytes, code }) => {
    expect(decodeSignature(bytes)).toMatchObject({ refused: true, code });
  });

  it('needs three different members', () => {
    expect(verifySignature(key.publicKey, message, joined(1, 2))).toBe(false);
  });
});

describe('2-of-4 threshold decryption', () => {
  const G = ristrettoGroup;
  const { key, shares } = keyOf(instanceFor(G, 4, 1, 2));
  const vote = G.scale(G.base, 42n);
  const ciphertext = encryptPoint(key, vote, 77n);
  const parts = shares.map((share) => good(decryptPartially(key, share, ciphertext)));

  it('returns the plaintext from any two different partial decryptions', () => {
    const verified = parts.map((part) => good(verifyPartialDecryption(key, ciphertext, part)));
    for (const [a, b] of [
      [0, 1],
      [3, 1],
      [2, 3],
    ] as const)
      expect(G.equal(joinDecryptions(G, ciphertext, [verified[a]!, verified[b]!]), vote)).toBe(true);
    expect(G.equal(joinDecryptions(G, ciphertext, [verified[0]!]), vote)).toBe(false);
  });

  it('rejects a partial decryption that is corrupt, or is for another ciphertext or key', () => {
    for (let at = 0; at < parts[0]!.length; at += 7) {
      const bad = parts[0]!.with(at, parts[0]![at]! ^ 1);
      expect(verifyPartialDecryption(key, ciphertext, bad)).toMatchObject({ refused: true });
    }
    const swapped = { ...ciphertext, body: G.base };
    expect(verifyPartialDecryption(key, swapped, parts[0]!)).toMatchObject({ code: 'bad_proof', index: 1 });
    const other = keyOf(instanceFor(G, 4, 1, 2, { purpose: 'other' }));
    expect(verifyPartialDecryption(other.key, ciphertext, parts[0]!)).toMatchObject({ code: 'bad_proof', index: 1 });
    expect(decryptPartially(key, other.shares[0]!, ciphertext)).toMatchObject({ code: 'bad_share', index: 1 });
    expect(decryptPartially(key, shares[0]!, { ...ciphertext, ephemeral: G.zero })).toMatchObject({
      code: 'identity_point',
    });
  });
});

it('threshold keys, dealings, partial signatures and partial decryptions match fixed test vectors', () => {
  const { key, shares } = keyOf(instanceFor(blsGroup, 4, 1, 3));
  const ballots = keyOf(instanceFor(ristrettoGroup, 4, 1, 2));
  const sealed = encryptPoint(ballots.key, ristrettoGroup.base, 5n);
  expect(blsGroup.encode(key.publicKey).toHex()).toBe(
    '8f681be3a562bb11c1ab795ee654b962682ae9fbbc0fb0962c22bfe595f228054818ce66112124b213ff7e7b9121442f',
  );
  expect(key.transcript.slice(0, 16).toHex()).toBe('bc158b3b00e5f1ee7c0bb70c24d76c49');
  expect(ristrettoGroup.encode(ballots.key.publicKey).toHex()).toBe(
    '003ce25c448047b6eaf421e1dd1f882b769ffbd85055b05052df9708cf95e678',
  );
  expect(signPartially(shares[0]!, new Uint8Array(1)).toHex()).toBe(
    '0102010001a5da4e92d02b62292af2c0199e25f8ecfa6d524cfc3edc3ba3207bb377a75e92d654057adaff4eb237ccb5c67f3a79c406a1cba6b5aff43b8f3b6b72d14f431dc0f09e901a2ffd2347efdefb7088ca499ef13aa469018cca70ed702b2b5b130b',
  );
  expect(good(decryptPartially(ballots.key, ballots.shares[0]!, sealed)).toHex()).toBe(
    '0103020001229fcc142c522a5dbf0cf3e2f34e71b4b740f05c94055501dcec89fc6fa733280418664997610d8ad86a48068e0ed04610f5a9037b8f5d01a82104a535841cf0037ba50b9bf556ba29015f390d113509472f3ad77fdacf1471c23c9f3fb45723',
  );
  expect(sha256(makeDealing(instanceFor(ristrettoGroup, 4, 1, 2), 1, filled(1))).toHex()).toBe(
    '2600c70d9a990b9f0ee192d189b4dc6213487f82b71d933a34e6ebc2bfe4ad0f',
  );
});
