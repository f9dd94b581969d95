/*
 * Finds where things stand in JSON text. All of it takes text that JSON.parse takes, and reads each character once; for other text the
 * results mean nothing, but they come.
 */
const [QUOTE, BACKSLASH, COMMA] = [0x22, 0x5c, 0x2c];
const [LIST, LIST_END, OBJECT, OBJECT_END] = [0x5b, 0x5d, 0x7b, 0x7d];

const isSpace = (code: number): boolean => code === 0x20 || code === 0x0a || code === 0x0d || code === 0x09;

/** Place of the first character from `at` on that is no white space. */
export function skipSpace(text: string, at: number): number {
  let next = at;
  while (isSpace(text.charCodeAt(next))) next++;
  return next;
}

function endOfText(text: string, at: number): number {
  for (let quote = text.indexOf('"', at + 1); quote !== -1; quote = text.indexOf('"', quote + 1)) {
    let backslashes = 0;
    while (text.charCodeAt(quote - 1 - backslashes) === BACKSLASH) backslashes++;
    if (backslashes % 2 === 0) return quote + 1;
  }
  return text.length;
}

function endOfWord(text: string, at: number): number {
  for (let i = at; i < text.length; i++) {
    const code = text.charCodeAt(i);
    if (code === COMMA || code === LIST_END || code === OBJECT_END || isSpace(code)) return i;
  }
  return text.length;
}

/** Where the value that begins at `at` ends. */
export function endOfValue(text: string, at: number): number {
  const first = text.charCodeAt(at);
  if (first === QUOTE) return endOfText(text, at);
  if (first !== OBJECT && first !== LIST) return endOfWord(text, at);
  let depth = 0;
  for (let i = at; i < text.length; i++) {
    const code = text.charCodeAt(i);
    if (code === QUOTE) i = endOfText(text, i) - 1;
    else if (code === OBJECT || code === LIST) depth++;
    else if ((code === OBJECT_END || code === LIST_END) && --depth === 0) return i + 1;
  }
  return text.length;
}

/** Takes each value that stands between the brackets at `at` and their end, which is the result. `take` returns where its value ends. */
function eachBetween(text: string, at: number, end: number, take: (from: number) => number): number {
  let next = skipSpace(text, at + 1);
  while (next < text.length && text.charCodeAt(next) !== end) {
    next = skipSpace(text, take(next));
    if (text.charCodeAt(next) === COMMA) next = skipSpace(text, next + 1);
  }
  return next + 1;
}

/** Takes the items of the list at `at`, and returns where it ends. `take` is told where an item begins, and returns where it ends. */
export const eachItem = (text: string, at: number, take: (from: number) => number): number =>
  eachBetween(text, at, LIST_END, take);

/** The same with the members of the object at `at`. One that stands twice is taken twice. */
export const eachMember = (text: string, at: number, take: (key: string, from: number) => number): number =>
  eachBetween(text, at, OBJECT_END, (from) => {
    const end = endOfText(text, from);
    const written = text.slice(from + 1, end - 1);
    const key = written.includes('\\') ? (JSON.parse(text.slice(from, end)) as string) : written;
    return take(key, skipSpace(text, skipSpace(text, end) + 1));
  });

/** The texts of an object's members, each as it was written; of one that stands twice the last, as JSON.parse has it. Empty for no object. */
export function memberTexts(text: string): ReadonlyMap<string, string> {
  const texts = new Map<string, string>();
  const start = skipSpace(text, 0);
  if (text.charCodeAt(start) !== OBJECT) return texts;
  eachMember(text, start, (key, from) => {
    const end = endOfValue(text, from);
    texts.set(key, text.slice(from, end));
    return end;
  });
  return texts;
}

/** Levels of lists and objects that a value or metadata may be nested in: what every JSON reader and writer can take. */
export const JSON_DEPTH_MAX = 64;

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
