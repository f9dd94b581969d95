// Node.js and browsers have these two classes of the WHATWG Encoding Standard. They are deterministic and do no I/O, but
// are not part of ECMAScript, so a pure library has no types for them.
declare const TextEncoder: new () => { encode(text: string): Uint8Array };
declare const TextDecoder: new (
  encoding: 'utf-8',
  options: { readonly fatal: boolean; readonly ignoreBOM: boolean },
) => { decode(bytes: Uint8Array): string };

const encoder = new TextEncoder();
/** Without `ignoreBOM`, the decoder would remove U+FEFF from the start of a key or value. */
const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

const isSurrogate = (unit: number): boolean => unit >= 0xd800 && unit < 0xe000;

/** Throws a RangeError if the text contains an unpaired surrogate, which has no UTF-8 encoding. */
export function checkUnicode(text: string): void {
  if (!text.isWellFormed()) throw new RangeError('the text is not valid Unicode: it contains an unpaired surrogate');
}

/**
 * Returns the length of a text in UTF-8 bytes. An unpaired surrogate counts as two bytes, where the encoder would write
 * three. The count decides which error members sign for an invalid request, so it must not change.
 */
export function utf8Length(text: string): number {
  let bytes = text.length;
  for (let at = 0; at < text.length; at++) {
    const unit = text.charCodeAt(at);
    if (unit >= 0x80) bytes += unit < 0x800 || isSurrogate(unit) ? 1 : 2;
  }
  return bytes;
}

/** Encodes text as UTF-8. Throws a RangeError for an unpaired surrogate. */
export function utf8Bytes(text: string): Uint8Array {
  checkUnicode(text);
  return encoder.encode(text);
}

/** Decodes UTF-8. Throws a RangeError for invalid input, including overlong forms and surrogates. */
export function utf8Text(bytes: Uint8Array): string {
  try {
    return decoder.decode(bytes);
  } catch (cause) {
    throw new RangeError('not UTF-8', { cause });
  }
}
