import { createHash, hash } from 'node:crypto';
import type { Hash } from '@concordat/protocol';
import { asPlain } from './bytes';

/** Inputs up to this size are concatenated and hashed in one call, which is faster for small inputs. */
const SCRATCH_BYTES = 4096;
const scratch = new Uint8Array(SCRATCH_BYTES);
/** The views of the start of `scratch`, by their length. */
const prefixes = new Array<Uint8Array | undefined>(SCRATCH_BYTES + 1).fill(undefined);

/** SHA-256 using OpenSSL. It computes the same function as `portableHash`, several times faster. */
export const nativeHash: Hash = (...parts) => {
  let length = 0;
  for (const part of parts) length += part.length;
  if (length > SCRATCH_BYTES) {
    const state = createHash('sha256');
    for (const part of parts) state.update(part);
    return asPlain(state.digest());
  }
  let at = 0;
  for (const part of parts) {
    scratch.set(part, at);
    at += part.length;
  }
  // Request the digest as a string. A Buffer would be allocated outside the heap, which costs more than the hashing.
  const text = hash('sha256', (prefixes[length] ??= scratch.subarray(0, length)), 'binary');
  const digest = new Uint8Array(text.length);
  for (let i = 0; i < digest.length; i++) digest[i] = text.charCodeAt(i);
  return digest;
};
