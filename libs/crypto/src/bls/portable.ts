import { BLS_PUBLIC_KEY_BYTES, BLS_SIGNATURE_BYTES, type BlsKey } from '@concordat/protocol';
import { blsGroup, isThresholdRefusal, verifySignature, type BlsPoint } from '@concordat/threshold';
import { textKey } from '../bytes';
import { RecentCache } from '../recent-cache';
import { isReserved, possessionBytes } from './reserved';

/** Keys whose proofs held, by key and proof: a proof costs a verification, and certificates of one epoch have most signers in common. */
const proven = new RecentCache<BlsPoint>(1024);

/** The key's point, when it is one of order r and its proof holds. */
function readProvenKey({ publicKey, possession }: BlsKey): BlsPoint | undefined {
  if (publicKey.length !== BLS_PUBLIC_KEY_BYTES || possession.length !== BLS_SIGNATURE_BYTES) return undefined;
  const name = `${textKey(publicKey)} ${textKey(possession)}`;
  const known = proven.get(name);
  if (known !== undefined) return known;
  const key = blsGroup.decode(publicKey, 'public key');
  if (isThresholdRefusal(key) || !verifySignature(key, possessionBytes(publicKey), possession)) return undefined;
  proven.set(name, key);
  return key;
}

/** Whether `checkBlsPossession` accepts a key and its proof, in plain JavaScript. */
export const isPortableProvenKey = (key: BlsKey): boolean => readProvenKey(key) !== undefined;

/** `isBlsSignature` in plain JavaScript: the same verdict on any bytes, some thirty times slower. */
export function isPortableBlsSignature(publicKey: Uint8Array, message: Uint8Array, signature: Uint8Array): boolean {
  const key = blsGroup.decode(publicKey, 'public key');
  return !isThresholdRefusal(key) && !isReserved(message) && verifySignature(key, message, signature);
}

/** `verifyAggregateByKeys` in plain JavaScript: the same verdict on any bytes. */
export function verifyPortableAggregate(keys: readonly BlsKey[], message: Uint8Array, signature: Uint8Array): boolean {
  if (isReserved(message)) return false;
  const owners = new Set<string>();
  let sum = blsGroup.zero;
  for (const key of keys) {
    const point = readProvenKey(key);
    if (point === undefined) return false;
    owners.add(textKey(key.publicKey));
    sum = blsGroup.add(sum, point);
  }
  // The identity: nobody signed, or the keys cancel out, and then one owner has them all.
  return owners.size === keys.length && !blsGroup.isIdentity(sum) && verifySignature(sum, message, signature);
}
