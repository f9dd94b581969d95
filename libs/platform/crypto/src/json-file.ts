import { eachItem, eachMember, endOfValue, notJsonMessage, skipSpace } from '@concordat/protocol';

/**
 * The error for a file that is not valid JSON. The message, such as "is empty", is meant to be appended to the file's
 * name. The message never quotes the content, which may be a key or a token.
 */
export class JsonFileError extends Error {
  override readonly name = 'JsonFileError';
}

/**
 * Returns the byte order if the file is UTF-16, and undefined otherwise. Without a byte order mark, UTF-16 is
 * recognized by a zero among the first two bytes, because JSON text always starts with an ASCII character.
 */
function utf16Order([first, second]: Uint8Array): 'little' | 'big' | undefined {
  if ((first === 0xff && second === 0xfe) || (first !== 0 && second === 0)) return 'little';
  if ((first === 0xfe && second === 0xff) || (first === 0 && second !== 0)) return 'big';
  return undefined;
}

/**
 * Decodes a text file that a person may have edited or copied. Accepts UTF-8, and the UTF-16 that editors and
 * PowerShell produce on Windows, with or without a byte order mark. Throws a JsonFileError otherwise.
 */
export const fileText = (bytes: Uint8Array): string => fileDecoder(bytes)(bytes, true);

/** Returns a function that decodes the consecutive parts of a file like `fileText`, given the file's first bytes. */
export function fileDecoder(start: Uint8Array): (part: Uint8Array, isLast: boolean) => string {
  const order = utf16Order(start);
  const decoder = new TextDecoder(order === undefined ? 'utf-8' : 'utf-16le', { fatal: order === undefined });
  return (part, isLast) => {
    try {
      return decoder.decode(order === 'big' ? Buffer.from(part).swap16() : part, { stream: !isLast });
    } catch {
      throw new JsonFileError('is not UTF-8 or UTF-16 text');
    }
  };
}

/** Parses a JSON file in any encoding that `fileText` accepts. Throws a JsonFileError if it is invalid. */
export function fileJson(bytes: Uint8Array): unknown {
  const text = fileText(bytes);
  try {
    return JSON.parse(text) as unknown;
  } catch {
    throw new JsonFileError(text.trim() === '' ? 'is empty' : `is ${notJsonMessage(text)}`);
  }
}

/** The path of a value in a JSON file, such as `['rules', 0, 'tool']`. */
export type FieldPath = readonly PropertyKey[];

/** No settings file is nested more deeply. */
const LEVELS_MAX = 8;

/** Returns the path and the line of each value in valid JSON text. A field that appears twice is listed twice. */
function fieldLines(text: string): (readonly [path: string, line: number])[] {
  const lines: (readonly [string, number])[] = [];
  let line = 1;
  let counted = 0;
  const visit = (path: FieldPath, at: number): number => {
    for (; counted < at; counted++) if (text[counted] === '\n') line++;
    lines.push([JSON.stringify(path), line]);
    let index = 0;
    if (path.length === LEVELS_MAX) return endOfValue(text, at);
    if (text[at] === '{') return eachMember(text, at, (name, from) => visit([...path, name], from));
    return text[at] === '[' ? eachItem(text, at, (from) => visit([...path, index++], from)) : endOfValue(text, at);
  };
  visit([], skipSpace(text, 0));
  return lines;
}

/** Returns the line of a value in valid JSON text, or of the object that lacks it. */
export function lineOfField(text: string, path: FieldPath): number {
  const lines = new Map(fieldLines(text));
  return [path, path.slice(0, -1)].map((each) => lines.get(JSON.stringify(each))).find(Boolean) ?? 1;
}

/** Like `fileJson`, but also rejects a field that appears twice, because its first value would be ignored. */
export function settingsJson(bytes: Uint8Array): unknown {
  const value = fileJson(bytes);
  const seen = new Set<string>();
  for (const [path, line] of fieldLines(fileText(bytes))) {
    if (seen.has(path)) throw new JsonFileError(`repeats a field at line ${line}`);
    seen.add(path);
  }
  return value;
}
