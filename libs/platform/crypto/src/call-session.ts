import { createHmac, createPublicKey, diffieHellman, generateKeyPairSync, timingSafeEqual } from 'node:crypto';
import { toBase64Url } from '@concordat/protocol';
import { nativeHash } from './hash';

const TAG_BYTES = 16;
const KEY_BYTES = 32;

/** The calls from one member to another under one secret (Spec §13.8). The caller tags them, and the other accepts them. */
export class CallSession {
  /** The number of the last call that was tagged or accepted. */
  private counter = 0;

  constructor(private readonly secret: Uint8Array) {}

  /** Returns the number and the tag of the next call. */
  next(subject: string, payload: Uint8Array): readonly [counter: number, tag: string] {
    return [++this.counter, this.tagOf(this.counter, subject, payload)];
  }

  /** Returns true, at most once, for a call with a valid tag. The broker keeps the order of one connection's calls. */
  accept(counter: number, tag: string, subject: string, payload: Uint8Array): boolean {
    if (!Number.isSafeInteger(counter) || counter <= this.counter) return false;
    const given = Buffer.from(tag);
    const expected = Buffer.from(this.tagOf(counter, subject, payload));
    if (given.length !== expected.length || !timingSafeEqual(given, expected)) return false;
    this.counter = counter;
    return true;
  }

  private tagOf(counter: number, subject: string, payload: Uint8Array): string {
    const hmac = createHmac('sha256', this.secret)
      .update(`${String(counter)} ${subject}\n`)
      .update(payload);
    return toBase64Url(hmac.digest().subarray(0, TAG_BYTES));
  }
}

/** One side's X25519 key for one session. It is never stored. */
export class ExchangeKey {
  private readonly pair = generateKeyPairSync('x25519');
  /** In base64url. The DER form ends with the raw key. */
  readonly publicKey = this.pair.publicKey
    .export({ type: 'spki', format: 'der' })
    .subarray(-KEY_BYTES)
    .toString('base64url');

  /** Returns undefined if the other side's public key is invalid. Both sides must pass the same transcript. */
  sessionWith(otherKey: string, transcript: Uint8Array): CallSession | undefined {
    try {
      const publicKey = createPublicKey({ format: 'jwk', key: { kty: 'OKP', crv: 'X25519', x: otherKey } });
      return new CallSession(nativeHash(diffieHellman({ privateKey: this.pair.privateKey, publicKey }), transcript));
    } catch {
      return undefined;
    }
  }
}
