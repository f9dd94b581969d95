import { blst, hasBlst, readPublicKey, readSignature } from './point';
import { isPortableBlsSignature } from './portable';
import { isBlsRefusal } from './refusal';
import { isReserved } from './reserved';

/**
 * True when 96 bytes are the signature of a message by the one key in 48 bytes, both canonical and of order r. For keys that need no
 * proof of possession, because nobody adds them up: the swarm's, and the members' parts of it. Never throws.
 */
export function isBlsSignature(publicKey: Uint8Array, message: Uint8Array, signature: Uint8Array): boolean {
  if (!hasBlst()) return isPortableBlsSignature(publicKey, message, signature);
  const key = readPublicKey(publicKey);
  const point = readSignature(signature, 'signature');
  if (isBlsRefusal(key) || isBlsRefusal(point) || isReserved(message)) return false;
  return blst().verify(message, key, point);
}
