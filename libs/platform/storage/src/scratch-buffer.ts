/** The size of the largest buffer that a ScratchBuffer keeps. */
export const SCRATCH_BYTES_MAX = 1024 * 1024;

/**
 * Reusable memory for bytes that are encoded, written synchronously and then discarded. Allocating a new buffer for each
 * batch costs more than filling it.
 */
export class ScratchBuffer {
  private buffer = new Uint8Array(0);

  /** Returns `length` bytes with arbitrary content. They are valid until the next call. */
  readonly take = (length: number): Uint8Array => {
    if (length > SCRATCH_BYTES_MAX) return new Uint8Array(length);
    if (length > this.buffer.length) this.buffer = new Uint8Array(Math.min(2 * length, SCRATCH_BYTES_MAX));
    return this.buffer.subarray(0, length);
  };
}
