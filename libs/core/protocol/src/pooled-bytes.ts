const SLAB_BYTES = 32 * 1024;
/** V8 keeps a smaller array on its heap, which is cheap. A larger one would waste much of a slab. */
const POOLED_BYTES = { min: 65, max: SLAB_BYTES / 8 };

let slab = new Uint8Array(0);
let used = 0;

/**
 * Returns a new array of zeros for public data that is needed briefly. Many such arrays share one buffer, because V8
 * needs microseconds to allocate and free each buffer. No part of it is used twice, but an array that is kept also
 * keeps the whole buffer in memory.
 */
export function pooledBytes(length: number): Uint8Array {
  if (!(length >= POOLED_BYTES.min && length <= POOLED_BYTES.max)) return new Uint8Array(length);
  if (used + length > slab.length) {
    slab = new Uint8Array(SLAB_BYTES);
    used = 0;
  }
  return slab.subarray(used, (used += length));
}
