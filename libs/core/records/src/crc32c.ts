/** The Castagnoli polynomial in reflected form (RFC 3720, appendix B.4). */
const POLYNOMIAL = 0x82f63b78;

/** The number of bytes that one step of the slicing algorithm processes. */
const STEP_BYTES = 16;

/** The entry at `256 * k + byte` is the contribution of a byte that is followed by k more bytes. */
const TABLE = buildTable();

function buildTable(): Int32Array {
  const table = new Int32Array(256 * STEP_BYTES);
  for (let byte = 0; byte < 256; byte++) {
    let crc = byte;
    for (let bit = 0; bit < 8; bit++) crc = (crc & 1) === 1 ? (crc >>> 1) ^ POLYNOMIAL : crc >>> 1;
    table[byte] = crc;
  }
  for (let at = 256; at < table.length; at++) {
    const crc = table[at - 256] ?? 0;
    table[at] = (crc >>> 8) ^ (table[crc & 0xff] ?? 0);
  }
  return table;
}

/** Returns the contribution of a little-endian word that is followed by `following` more bytes. */
const contribution = (word: number, following: number): number =>
  (TABLE[256 * (following + 3) + (word & 0xff)] ?? 0) ^
  (TABLE[256 * (following + 2) + ((word >>> 8) & 0xff)] ?? 0) ^
  (TABLE[256 * (following + 1) + ((word >>> 16) & 0xff)] ?? 0) ^
  (TABLE[256 * following + (word >>> 24)] ?? 0);

/**
 * Returns the CRC-32C of `bytes[start..end)` as a u32. To checksum data in pieces, pass the checksum so far as
 * `previous`: `crc32c(ab) === crc32c(b, 0, b.length, crc32c(a))`. A CRC detects corruption, not forgery.
 */
export function crc32c(bytes: Uint8Array, start = 0, end = bytes.length, previous = 0): number {
  let crc = ~previous;
  let at = start;
  if (end - start >= STEP_BYTES) {
    const words = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
    for (const last = Math.min(end, bytes.length) - STEP_BYTES; at <= last; at += STEP_BYTES) {
      // Only the last term depends on the previous step, so the processor can compute the others ahead.
      crc =
        contribution(words.getInt32(at + 12, true), 0) ^
        contribution(words.getInt32(at + 8, true), 4) ^
        contribution(words.getInt32(at + 4, true), 8) ^
        contribution(words.getInt32(at, true) ^ crc, 12);
    }
  }
  for (; at < end; at++) crc = (TABLE[(crc ^ (bytes[at] ?? 0)) & 0xff] ?? 0) ^ (crc >>> 8);
  return ~crc >>> 0;
}
