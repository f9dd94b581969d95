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
import { base64Url, record, type Shape } from './shape';

/** Says whether a signature by a key holds over bytes. */
export type KeyVerifier = (publicKey: Uint8Array, bytes: Uint8Array, signature: Uint8Array) => boolean;
/** A private key at work. */
export interface Pen {
  readonly publicKey: Uint8Array;
  readonly sign: (bytes: Uint8Array) => Uint8Array;
}

/** An object and whose signature stands under it. */
export interface Signed<T> {
  readonly value: T;
  /** Base64url. */
  readonly key: string;
  /** Base64url, over the bytes of `signingBytes`. */
  readonly signature: string;
}

/** What may be signed: texts of one sort never count as another. */
export type Purpose = 'appointment' | 'note' | 'log-head' | 'log-pruning' | 'succession';

/** Purpose, swarm, then the value as canonical JSON (RFC 8785). */
export const signingBytes = (purpose: Purpose, swarmId: Digest, value: unknown): Uint8Array =>
  concatBytes(asciiBytes(`concordat/1 ${purpose}\n`), digestBytes(swarmId), utf8Bytes(canonicalJson(value)));

/** Signs a value. */
export const signValue = <T>(purpose: Purpose, swarmId: Digest, value: T, pen: Pen): Signed<T> => ({
  value,
  key: toBase64Url(pen.publicKey),
  signature: toBase64Url(pen.sign(signingBytes(purpose, swarmId, value))),
});

/** True when the key that it names has signed it. */
export function isSignedByItsKey(
  purpose: Purpose,
  swarmId: Digest,
  { value, key, signature }: Signed<unknown>,
  verify: KeyVerifier,
): boolean {
  try {
    return verify(fromBase64Url(key), signingBytes(purpose, swarmId, value), fromBase64Url(signature));
  } catch (error) {
    // Nobody signs what has no canonical text.
    if (error instanceof RangeError) return false;
    throw error;
  }
}

/** A signed value whose content is read by `shape`. */
export const signedShape = <T>(shape: Shape<T>): Shape<Signed<T>> =>
  record({ value: shape, key: base64Url, signature: base64Url });
