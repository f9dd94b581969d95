import { eachItem, eachMember, endOfValue, notJsonMessage, skipSpace } from '@concordat/protocol';
import { getBOMEncoding } from '@exodus/bytes/encoding-lite.js';

/**
 * The error for a file that is not valid JSON. The message, such as "is empty", is meant to be appended to the file's
 * name. The message never quotes the content, which may be a key or a token.
 */
export class JsonFileError extends Error {
  override readonly name = 'JsonFileError';
}

/**
 * Decodes a text file that a person may have edited or copied. Accepts UTF-8, and UTF-16 with a byte order mark, which
 * editors and PowerShell write on Windows. Throws a JsonFileError otherwise.
 */
export const fileText = (bytes: Uint8Array): string => fileDecoder(bytes)(bytes, true);

/** Returns a function that decodes the consecutive parts of a file like `fileText`, given the file's first bytes. */
export function fileDecoder(start: Uint8Array): (part: Uint8Array, isLast: boolean) => string {
  // The Encoding Standard's `decode` would replace invalid bytes, and so change a path or a name without an error.
  const decoder = new TextDecoder(getBOMEncoding(start) ?? 'utf-8', { fatal: true });
  return (part, isLast) => {
    try {
      return decoder.decode(part, { stream: !isLast });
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
