import { checkUnicode, utf8Bytes, utf8Text } from './utf8';

/** Decodes hexadecimal text in either case. Throws a RangeError for an odd length or an invalid character. */
export function fromHex(text: string): Uint8Array {
  try {
    return Uint8Array.fromHex(text);
  } catch (cause) {
    throw new RangeError(`not hexadecimal text: ${text.slice(0, 80)}`, { cause });
  }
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
  if (/\P{ASCII}/u.test(text)) throw new RangeError(`not ASCII: ${text.slice(0, 80)}`);
  return utf8Bytes(text);
}

/** Decodes ASCII bytes. Throws a RangeError for a byte above 0x7f. */
export function asciiText(bytes: Uint8Array): string {
  if (bytes.some((byte) => byte > 0x7f)) throw new RangeError('not ASCII');
  return utf8Text(bytes);
}

/** Encodes bytes as base64url without padding (RFC 4648 §5). */
export const toBase64Url = (bytes: Uint8Array): string => bytes.toBase64({ alphabet: 'base64url', omitPadding: true });

/**
 * Decodes base64url without padding (RFC 4648 §5). Throws a RangeError if the text is invalid or not canonical.
 *
 * `fromBase64` alone ignores white space, padding and the unused bits of the last character. One key would then have
 * several texts, and could be counted twice.
 */
export function fromBase64Url(text: string): Uint8Array {
  checkUnicode(text);
  if (/[^\w-]/.test(text)) throw new RangeError('not base64url text');
  const bytes = text.length % 4 === 1 ? undefined : Uint8Array.fromBase64(text, { alphabet: 'base64url' });
  if (bytes === undefined || toBase64Url(bytes) !== text) throw new RangeError('not canonical base64url text');
  return bytes;
}
