import { pooledBytes } from './pooled-bytes';

// Node.js and browsers have these two classes of the WHATWG Encoding Standard. They are deterministic and do no I/O, but
// are not part of ECMAScript, so a pure library has no types for them.
declare const TextEncoder: new () => {
  encode(text: string): Uint8Array;
  encodeInto(text: string, bytes: Uint8Array): { readonly written: number };
};
declare const TextDecoder: new (
  encoding: 'utf-8',
  options: { readonly fatal: boolean; readonly ignoreBOM: boolean },
) => { decode(bytes: Uint8Array): string };

const encoder = new TextEncoder();
/** Without `ignoreBOM`, the decoder would remove U+FEFF from the start of a key or value. */
const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

/** Texts of up to this many code units are encoded in `scratch`, because `encode` allocates outside the heap. */
const SCRATCH_UNITS = 64 * 1024;
/** A code unit needs at most three bytes. */
const scratch = new Uint8Array(3 * SCRATCH_UNITS);
/** Below this many code units, a loop is faster than a call to the encoder. */
const SHORT_UNITS = 32;
/** V8 keeps an array of up to this size on its heap. The decoder would move it out, which is slow. */
const HEAP_BYTES = 64;

const LONE_SURROGATE = /[\ud800-\udfff]/u;
const isSurrogate = (unit: number): boolean => unit >= 0xd800 && unit < 0xe000;

/** Throws a RangeError if the text contains an unpaired surrogate, which has no UTF-8 encoding. */
export function checkUnicode(text: string): void {
  if (LONE_SURROGATE.test(text))
    throw new RangeError('the text is not valid Unicode: it contains an unpaired surrogate');
}

/**
 * Returns the length of a text in UTF-8 bytes. An unpaired surrogate counts as two bytes, where the encoder would write
 * three. The count decides which error members sign for an invalid request, so it must not change.
 */
export function utf8Length(text: string): number {
  if (text.length >= SHORT_UNITS && text.length <= SCRATCH_UNITS && !LONE_SURROGATE.test(text))
    return encoder.encodeInto(text, scratch).written;
  let bytes = text.length;
  for (let at = 0; at < text.length; at++) {
    const unit = text.charCodeAt(at);
    if (unit >= 0x80) bytes += unit < 0x800 || isSurrogate(unit) ? 1 : 2;
  }
  return bytes;
}

/** Returns the bytes of a text, or undefined if it has a character outside ASCII. */
function asciiOnly(text: string): Uint8Array | undefined {
  const bytes = new Uint8Array(text.length);
  for (let at = 0; at < text.length; at++) {
    const unit = text.charCodeAt(at);
    if (unit >= 0x80) return undefined;
    bytes[at] = unit;
  }
  return bytes;
}

/** Encodes text as UTF-8. Throws a RangeError for an unpaired surrogate. */
export function utf8Bytes(text: string): Uint8Array {
  const ascii = text.length < SHORT_UNITS ? asciiOnly(text) : undefined;
  if (ascii !== undefined) return ascii;
  checkUnicode(text);
  if (text.length > SCRATCH_UNITS) return encoder.encode(text);
  return scratch.slice(0, encoder.encodeInto(text, scratch).written);
}

/**
 * Like `utf8Bytes`, but the next call to this module may overwrite the result. Use it for bytes that are read once,
 * because V8 allocates every array above 64 bytes outside its heap.
 */
export function temporaryUtf8(text: string): Uint8Array {
  if (text.length > SCRATCH_UNITS) return utf8Bytes(text);
  checkUnicode(text);
  return scratch.subarray(0, encoder.encodeInto(text, scratch).written);
}

/** Like `utf8Bytes`, for bytes that are needed briefly. See `pooledBytes`. */
export function pooledUtf8(text: string): Uint8Array {
  if (text.length < SHORT_UNITS || text.length > SCRATCH_UNITS) return utf8Bytes(text);
  const encoded = temporaryUtf8(text);
  const bytes = pooledBytes(encoded.length);
  bytes.set(encoded);
  return bytes;
}

/** Returns the text of a few bytes, or undefined if one is outside ASCII. */
function asciiOnlyText(bytes: Uint8Array): string | undefined {
  const codes: number[] = [];
  for (const byte of bytes) {
    if (byte >= 0x80) return undefined;
    codes.push(byte);
  }
  return String.fromCharCode(...codes);
}

/** Decodes UTF-8. Throws a RangeError for invalid input, including overlong forms and surrogates. */
export function utf8Text(bytes: Uint8Array): string {
  const ascii = bytes.length <= HEAP_BYTES ? asciiOnlyText(bytes) : undefined;
  if (ascii !== undefined) return ascii;
  try {
    return decoder.decode(bytes);
  } catch (cause) {
    throw new RangeError('not UTF-8', { cause });
  }
}
