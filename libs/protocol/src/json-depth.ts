/** Levels of lists and objects that a value or metadata may be nested in: what every JSON reader and writer can take. */
export const JSON_DEPTH_MAX = 64;

const QUOTE = 0x22;
const BACKSLASH = 0x5c;

/**
 * True when no place in the JSON text is nested more deeply than `depthMax`. Looks at brackets outside of strings only,
 * so that it is cheap and safe before anything is parsed.
 */
export function isShallowJson(bytes: Uint8Array, depthMax = JSON_DEPTH_MAX): boolean {
  let depth = 0;
  let inString = false;
  for (let i = 0; i < bytes.length; i++) {
    const byte = bytes[i] ?? 0;
    if (inString) {
      if (byte === BACKSLASH) i++;
      else if (byte === QUOTE) inString = false;
    } else if (byte === QUOTE) inString = true;
    else if (byte === 0x5b || byte === 0x7b) {
      if (++depth > depthMax) return false;
    } else if (byte === 0x5d || byte === 0x7d) depth--;
  }
  return true;
}
