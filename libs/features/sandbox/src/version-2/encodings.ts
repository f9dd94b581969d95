/** The part of the prelude that defines `btoa`, `atob`, `TextEncoder` and `TextDecoder`. */
export const ENCODINGS = String.raw`{
  const { decodeURIComponent, encodeURIComponent, escape, unescape, ArrayBuffer, Uint8Array } = globalThis;
  const { fromCharCode } = String;
  const DIGITS = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/';
  const DIGIT_VALUES = new Uint8Array(128);
  for (let index = 0; index < 64; index++) DIGIT_VALUES[DIGITS.charCodeAt(index)] = index;
  const required = (values) => values.length > 0 ? ''.concat(values[0]) : refuse('the text must be specified');
  const invalidCharacter = (message) => domError('InvalidCharacterError', 5, message);

  // A binary string has one character for each byte.
  function binaryOf(bytes) {
    let binary = '';
    for (let at = 0; at < bytes.length; at += 4096) binary += apply(fromCharCode, null, bytes.subarray(at, at + 4096));
    return binary;
  }

  define(globalThis, 'btoa', function btoa(...values) {
    const binary = required(values);
    const digits = [];
    for (let at = 0; at < binary.length; at += 3) {
      const a = binary.charCodeAt(at), b = binary.charCodeAt(at + 1), c = binary.charCodeAt(at + 2);
      if ((a | b | c) > 255) throw invalidCharacter('btoa accepts only characters up to U+00FF');
      digits.push(DIGITS[a >> 2], DIGITS[(a & 3) << 4 | b >> 4]);
      digits.push(b >= 0 ? DIGITS[(b & 15) << 2 | c >> 6] : '=', c >= 0 ? DIGITS[c & 63] : '=');
    }
    return digits.join('');
  });

  define(globalThis, 'atob', function atob(...values) {
    let digits = required(values).replace(/[\t\n\f\r ]+/g, '');
    if (digits.length % 4 === 0 && digits.endsWith('=')) digits = slice(digits, 0, digits.endsWith('==') ? -2 : -1);
    if (digits.length % 4 === 1 || /[^A-Za-z0-9+/]/.test(digits)) throw invalidCharacter('the text is not valid base64');
    const bytes = new Uint8Array(digits.length * 3 >> 2);
    for (let at = 0, length = 0, bits = 0; at < digits.length; at++) {
      bits = bits << 6 | DIGIT_VALUES[digits.charCodeAt(at)];
      if (at & 3) bytes[length++] = bits >> 6 - 2 * (at & 3);
    }
    return binaryOf(bytes);
  });

  function encode(text) {
    const binary = unescape(encodeURIComponent(text.toWellFormed()));
    const bytes = new Uint8Array(binary.length);
    for (let at = binary.length; at--; ) bytes[at] = binary.charCodeAt(at);
    return bytes;
  }

  define(globalThis, 'TextEncoder', class TextEncoder {
    get [Symbol.toStringTag]() { return 'TextEncoder'; }
    get encoding() { return 'utf-8'; }
    encode(text = '') { return encode(''.concat(text)); }
    encodeInto(text, target) {
      if (typeof text !== 'string' || !(target instanceof Uint8Array)) refuse('encodeInto takes a string and a Uint8Array');
      const bytes = encode(slice(text, 0, target.length + 1));
      let written = bytes.length < target.length ? bytes.length : target.length;
      while (bytes[written] >> 6 === 2) written--;
      const part = bytes.subarray(0, written);
      target.set(part);
      return { read: decode(binaryOf(part)).length, written };
    }
  });

  // A character of several bytes, the longest valid start of one, or another byte that is not ASCII.
  const SEQUENCE = new RegExp([
    /[\xc2-\xdf][\x80-\xbf]/,
    /(?:\xe0[\xa0-\xbf]|\xed[\x80-\x9f]|[\xe1-\xec\xee\xef][\x80-\xbf])[\x80-\xbf]?/,
    /(?:\xf0[\x90-\xbf]|\xf4[\x80-\x8f]|[\xf1-\xf3][\x80-\xbf])[\x80-\xbf]{0,2}/,
    /[\x80-\xff]/,
  ].map(({ source }) => source).join('|'), 'g');
  const isComplete = (sequence) => sequence.length === (sequence < '\xe0' ? 2 : sequence < '\xf0' ? 3 : 4);

  function decode(binary, isFatal) {
    const valid = binary.replace(SEQUENCE, (sequence) => isComplete(sequence) ? sequence : '\xef\xbf\xbd');
    if (isFatal && valid !== binary)
      throw assign(new TypeError('the bytes are not valid UTF-8'), { code: 'ERR_ENCODING_INVALID_ENCODED_DATA' });
    return decodeURIComponent(escape(valid));
  }

  function bytesOf(source) {
    if (ArrayBuffer.isView(source)) return new Uint8Array(source.buffer, source.byteOffset, source.byteLength);
    const isBuffer = source instanceof ArrayBuffer || source instanceof SharedArrayBuffer;
    return isBuffer ? new Uint8Array(source) : refuse('decode takes an ArrayBuffer or a view of one');
  }

  define(globalThis, 'TextDecoder', class TextDecoder {
    #fatal;
    #ignoreBOM;
    constructor(label = 'utf-8', options) {
      if (!/^utf-?8$/i.test(label)) unsupported('the encoding ' + label, 'use utf-8');
      this.#fatal = !!options?.fatal;
      this.#ignoreBOM = !!options?.ignoreBOM;
    }
    get [Symbol.toStringTag]() { return 'TextDecoder'; }
    get encoding() { return 'utf-8'; }
    get fatal() { return this.#fatal; }
    get ignoreBOM() { return this.#ignoreBOM; }
    decode(source = new Uint8Array(0), options) {
      if (options?.stream) unsupported('the option stream', 'decode all bytes at once');
      const text = decode(binaryOf(bytesOf(source)), this.#fatal);
      return text[0] === '\ufeff' && !this.#ignoreBOM ? slice(text, 1) : text;
    }
  });
}`;
