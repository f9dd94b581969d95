import { asciiBytes, asciiText } from './bytes';
import { digestBytes, digestOfBytes } from './hash';
import type { Digest } from './ids';

/** The error for malformed binary input. Message decoders catch it and return a Rejection. */
export class LayoutError extends Error {
  override readonly name = 'LayoutError';
}

/** Appends big-endian fields to a growing buffer. Throws a RangeError if a value does not fit its field. */
export class Writer {
  // This class avoids DataView for speed. V8 keeps a small typed array on its own heap, which is fast, but moves the
  // array off the heap as soon as its ArrayBuffer is accessed, as a DataView would do.
  private buffer: Uint8Array;
  private length = 0;

  /** `initial` is the size of the first buffer, or a buffer to overwrite. */
  constructor(initial: number | Uint8Array = 256) {
    this.buffer = typeof initial === 'number' ? new Uint8Array(initial) : initial;
  }

  private reserve(extra: number): number {
    const at = this.length;
    const needed = at + extra;
    if (needed > this.buffer.length) {
      const grown = new Uint8Array(Math.max(needed, this.buffer.length * 2));
      grown.set(this.buffer.subarray(0, at));
      this.buffer = grown;
    }
    this.length = needed;
    return at;
  }

  private putU32(at: number, value: number): void {
    this.buffer[at] = value >>> 24;
    this.buffer[at + 1] = value >>> 16;
    this.buffer[at + 2] = value >>> 8;
    this.buffer[at + 3] = value;
  }

  private static bound(value: number, max: number, field: string): void {
    if (!Number.isSafeInteger(value) || value < 0 || value > max)
      throw new RangeError(`${String(value)} is out of range for a ${field} field`);
  }

  u8(value: number): this {
    Writer.bound(value, 0xff, 'u8');
    const at = this.reserve(1);
    this.buffer[at] = value;
    return this;
  }

  u16(value: number): this {
    Writer.bound(value, 0xffff, 'u16');
    const at = this.reserve(2);
    this.buffer[at] = value >>> 8;
    this.buffer[at + 1] = value;
    return this;
  }

  u32(value: number): this {
    Writer.bound(value, 0xffffffff, 'u32');
    this.putU32(this.reserve(4), value);
    return this;
  }

  /** Appends a safe integer as an unsigned 64-bit field. */
  u64(value: number): this {
    Writer.bound(value, Number.MAX_SAFE_INTEGER, 'u64');
    const at = this.reserve(8);
    this.putU32(at, Math.floor(value / 0x1_0000_0000));
    this.putU32(at + 4, value % 0x1_0000_0000);
    return this;
  }

  /** Appends an unsigned 64-bit field of any value. */
  bigU64(value: bigint): this {
    if (value < 0n || value > 0xffff_ffff_ffff_ffffn)
      throw new RangeError(`${value.toString()} is out of range for a u64 field`);
    const at = this.reserve(8);
    this.putU32(at, Number(value >> 32n));
    this.putU32(at + 4, Number(value & 0xffff_ffffn));
    return this;
  }

  raw(bytes: Uint8Array): this {
    const at = this.reserve(bytes.length);
    this.buffer.set(bytes, at);
    return this;
  }

  digest(value: Digest): this {
    return this.raw(digestBytes(value));
  }

  /** Appends a u16 length and then the bytes. */
  short(bytes: Uint8Array): this {
    return this.u16(bytes.length).raw(bytes);
  }

  /** Appends a u32 length and then the bytes. */
  long(bytes: Uint8Array): this {
    return this.u32(bytes.length).raw(bytes);
  }

  /** Appends a u8 length and then the ASCII text. */
  text(value: string): this {
    const bytes = asciiBytes(value);
    return this.u8(bytes.length).raw(bytes);
  }

  /** Returns the bytes written so far. Later writes do not change the returned array. */
  bytes(): Uint8Array {
    // A full buffer can be returned without a copy. The next write would allocate a larger buffer, so it cannot change
    // the returned one.
    return this.length === this.buffer.length ? this.buffer : this.buffer.slice(0, this.length);
  }
}

const NO_BYTES = new Uint8Array(0);

/**
 * Reads the fields that `Writer` writes. Every read is bounds-checked and throws a LayoutError on failure. Byte fields
 * are returned as views, not copies.
 */
export class Reader {
  private readonly buffer: Uint8Array;
  private at = 0;

  constructor(bytes: Uint8Array) {
    // Use a plain Uint8Array, because `slice` on a Node.js Buffer does not copy.
    const isPlain = bytes.constructor === Uint8Array;
    this.buffer = isPlain ? bytes : new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  }

  /** The number of bytes read so far. */
  get offset(): number {
    return this.at;
  }

  /** The number of unread bytes. */
  get left(): number {
    return this.buffer.length - this.at;
  }

  /** Advances by `count` bytes, and returns the offset of the first of them. */
  skip(count: number): number {
    if (count > this.left)
      throw new LayoutError(
        `the data is truncated: ${String(count)} bytes are needed at offset ${String(this.at)}, but only ${String(this.left)} remain`,
      );
    const at = this.at;
    this.at += count;
    return at;
  }

  /**
   * Reads `count` bytes as a big-endian number. The result is exact up to 2^53. A larger value may be rounded, but
   * never to less than 2^53, so the caller can detect the overflow.
   */
  private unsigned(count: number): number {
    const { buffer } = this;
    let value = 0;
    for (let at = this.skip(count); at < this.at; at++) value = value * 256 + (buffer[at] ?? 0);
    return value;
  }

  u8(): number {
    return this.unsigned(1);
  }

  u16(): number {
    return this.unsigned(2);
  }

  u32(): number {
    return this.unsigned(4);
  }

  u64(): number {
    const value = this.unsigned(8);
    if (!Number.isSafeInteger(value))
      throw new LayoutError(`the u64 at offset ${String(this.at - 8)} exceeds the limit of 2^53-1`);
    return value;
  }

  bigU64(): bigint {
    return (BigInt(this.unsigned(4)) << 32n) | BigInt(this.unsigned(4));
  }

  raw(count: number): Uint8Array {
    const at = this.skip(count);
    // Return a shared empty array for empty fields. Most requests have no metadata, and a separate empty view would use
    // more memory than the rest of the request.
    return count === 0 ? NO_BYTES : this.buffer.subarray(at, at + count);
  }

  digest(): Digest {
    return digestOfBytes(this.raw(32));
  }

  short(max = 0xffff): Uint8Array {
    return this.raw(this.bounded(this.u16(), max));
  }

  long(max: number): Uint8Array {
    return this.raw(this.bounded(this.u32(), max));
  }

  text(max = 0xff): string {
    const bytes = this.raw(this.bounded(this.u8(), max));
    if (bytes.length === 0) return '';
    try {
      return asciiText(bytes);
    } catch {
      throw new LayoutError(`text at offset ${String(this.at - bytes.length)} is not ASCII`);
    }
  }

  /**
   * Reads a u16 count of items of at least `itemBytesMin` bytes each. Throws if the count exceeds `max` or the
   * remaining input, so the caller can safely allocate for it.
   */
  count(max: number, itemBytesMin: number): number {
    return this.checkCount(this.u16(), max, itemBytesMin);
  }

  /**
   * Validates an item count that was already read, and returns it. Throws if the count exceeds `max`, or if the items
   * cannot fit into the remaining input.
   */
  checkCount(count: number, max: number, itemBytesMin: number): number {
    if (this.bounded(count, max) * itemBytesMin > this.left)
      throw new LayoutError(
        `the data is truncated: ${String(count)} items do not fit into the remaining ${String(this.left)} bytes`,
      );
    return count;
  }

  /** Throws unless all bytes have been read. Trailing bytes could carry data that no signature covers. */
  end(): void {
    if (this.left !== 0) throw new LayoutError(`${String(this.left)} unexpected bytes follow the end of the data`);
  }

  /** Validates a length that was already read, and returns it. */
  bounded(value: number, max: number): number {
    if (value > max)
      throw new LayoutError(`length ${String(value)} at offset ${String(this.at)} exceeds the limit of ${String(max)}`);
    return value;
  }
}
