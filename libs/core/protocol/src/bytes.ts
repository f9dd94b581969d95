import { temporaryUtf8, utf8Text } from './utf8';

const HEX = asciiBytes('0123456789abcdef');
const BASE64URL_CODES = asciiBytes('ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_');
const BASE64URL_VALUES = Int8Array.from({ length: 0x100 }, (_, code) => BASE64URL_CODES.indexOf(code));

/** Short texts share one buffer, because allocating it would take longer than encoding a digest or a signature. */
const sharedCodes = new Uint8Array(4096);

/** Returns a buffer for at least `count` character codes. The next call may return the same buffer. */
const codesFor = (count: number): Uint8Array => (count <= sharedCodes.length ? sharedCodes : new Uint8Array(count));

/** The codes of one digest. `String.fromCharCode` converts so few codes faster than the UTF-8 decoder. */
const digestCodes = Array.from({ length: 64 }, () => 0);

/** The same for one digest in base64url, such as a client id. */
const idCodes = Array.from({ length: 44 }, () => 0);

/** Encodes bytes as lower-case hexadecimal text. */
export function toHex(bytes: Uint8Array): string {
  const codes = bytes.length * 2 === digestCodes.length ? digestCodes : codesFor(bytes.length * 2);
  for (let i = 0; i < bytes.length; i++) {
    const byte = bytes[i] ?? 0;
    codes[2 * i] = HEX[byte >> 4] ?? 0;
    codes[2 * i + 1] = HEX[byte & 15] ?? 0;
  }
  return Array.isArray(codes) ? String.fromCharCode(...codes) : utf8Text(codes.subarray(0, bytes.length * 2));
}

/** Decodes hexadecimal text. Throws a RangeError for an odd length or an invalid character. */
export function fromHex(text: string): Uint8Array {
  const bytes = new Uint8Array(text.length >> 1);
  let wrong = 0;
  for (let i = 0; i < bytes.length; i++) {
    const high = nibble(text.charCodeAt(2 * i));
    const low = nibble(text.charCodeAt(2 * i + 1));
    wrong |= high | low;
    bytes[i] = (high << 4) | low;
  }
  if (wrong < 0 || text.length % 2 !== 0) {
    throw new RangeError(`not hexadecimal text: ${text.slice(0, 80)}`);
  }
  return bytes;
}

/** Returns the value of a hexadecimal digit from its character code, or -1 for any other character. */
function nibble(code: number): number {
  if (code >= 48 && code <= 57) return code - 48;
  const letter = code | 32;
  return letter >= 97 && letter <= 102 ? letter - 87 : -1;
}

/** Concatenates byte arrays into a new array. */
export function concatBytes(...parts: readonly Uint8Array[]): Uint8Array {
  let length = 0;
  for (const part of parts) length += part.length;
  const whole = new Uint8Array(length);
  let at = 0;
  for (const part of parts) {
    whole.set(part, at);
    at += part.length;
  }
  return whole;
}

/**
 * Returns true if both arrays contain the same bytes. It does not run in constant time, so never use it to compare
 * secrets.
 */
export function equalBytes(a: Uint8Array, b: Uint8Array): boolean {
  if (a.length !== b.length) return false;
  for (let i = 0; i < a.length; i++) if (a[i] !== b[i]) return false;
  return true;
}

/** Encodes ASCII text. Throws a RangeError for any other character. */
export function asciiBytes(text: string): Uint8Array {
  const bytes = new Uint8Array(text.length);
  for (let i = 0; i < text.length; i++) {
    const code = text.charCodeAt(i);
    if (code > 0x7f) throw new RangeError(`not ASCII: ${text.slice(0, 80)}`);
    bytes[i] = code;
  }
  return bytes;
}

/** Decodes ASCII bytes. Throws a RangeError for a byte above 0x7f. */
export function asciiText(bytes: Uint8Array): string {
  let text = '';
  for (const byte of bytes) {
    if (byte > 0x7f) throw new RangeError('not ASCII');
    text += String.fromCharCode(byte);
  }
  return text;
}

/** Encodes bytes as base64url without padding (RFC 4648 §5). */
export function toBase64Url(bytes: Uint8Array): string {
  const count = Math.ceil(bytes.length / 3) * 4;
  const codes = count === idCodes.length ? idCodes : codesFor(count);
  for (let i = 0, at = 0; i < bytes.length; i += 3, at += 4) {
    const word = ((bytes[i] ?? 0) << 16) | (byteOrZero(bytes, i + 1) << 8) | byteOrZero(bytes, i + 2);
    codes[at] = BASE64URL_CODES[word >> 18] ?? 0;
    codes[at + 1] = BASE64URL_CODES[(word >> 12) & 63] ?? 0;
    codes[at + 2] = BASE64URL_CODES[(word >> 6) & 63] ?? 0;
    codes[at + 3] = BASE64URL_CODES[word & 63] ?? 0;
  }
  // Drop one character for each byte that is missing from the last group of three.
  const length = Math.ceil((bytes.length * 4) / 3);
  return Array.isArray(codes) ? String.fromCharCode(...codes).slice(0, length) : utf8Text(codes.subarray(0, length));
}

/** V8 compiles slower code for a loop that has once read beyond the end of an array. */
const byteOrZero = (bytes: Uint8Array, at: number): number => (at < bytes.length ? (bytes[at] ?? 0) : 0);

/** Returns the value of a base64url digit, -1 for any other character, or 0 beyond the end of the text. */
const digitAt = (codes: Uint8Array, at: number): number =>
  at < codes.length ? (BASE64URL_VALUES[codes[at] ?? 0] ?? -1) : 0;

/** Decodes base64url without padding (RFC 4648 §5). Throws a RangeError if the text is invalid or not canonical. */
export function fromBase64Url(text: string): Uint8Array {
  const bytes = new Uint8Array((text.length * 3) >> 2);
  const codes = temporaryUtf8(text);
  let word = 0;
  for (let i = 0, at = 0; i < codes.length; i += 4, at += 3) {
    word =
      (digitAt(codes, i) << 18) | (digitAt(codes, i + 1) << 12) | (digitAt(codes, i + 2) << 6) | digitAt(codes, i + 3);
    if (word < 0) throw new RangeError('not base64url text');
    // A typed array ignores the writes of a short last group beyond its end.
    bytes[at] = word >> 16;
    bytes[at + 1] = word >> 8;
    bytes[at + 2] = word;
  }
  const tail = text.length % 4;
  const unusedBits = tail === 0 ? 0 : word & (tail === 2 ? 0xffff : 0xff);
  if (tail === 1 || unusedBits !== 0) throw new RangeError('not canonical base64url text');
  return bytes;
}
