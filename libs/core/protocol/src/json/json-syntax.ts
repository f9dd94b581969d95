import { skipSpace } from './json-scan';

/**
 * The first syntax error in a JSON text. The error never quotes the text, because the text may contain a private key or
 * a token.
 */
export interface JsonSyntaxError {
  /** The line number, counted from 1. */
  readonly line: number;
  /** The column in code points, counted from 1. */
  readonly column: number;
  /** A description of the error, such as `expected ':'`. */
  readonly problem: string;
}

interface Failure {
  readonly offset: number;
  readonly problem: string;
}

/** The offset after a token, or the reason why scanning failed. */
type Scanned = number | Failure;

const LITERAL = /true|false|null|-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?/y;
const ESCAPE = /\\(?:["\\/bfnrt]|u[\da-fA-F]{4})/y;
const CLOSING: Readonly<Record<string, string>> = { '{': '}', '[': ']' };

function scanPattern(pattern: RegExp, text: string, offset: number, problem: string): Scanned {
  pattern.lastIndex = offset;
  return pattern.test(text) ? pattern.lastIndex : { offset, problem };
}

function scanString(text: string, start: number): Scanned {
  let offset: Scanned = start + 1;
  while (typeof offset === 'number') {
    const character = text.charAt(offset);
    if (character === '"') return offset + 1;
    if (character === '' || character === '\n' || character === '\r')
      return { offset, problem: 'expected the closing quote of a string' };
    if (character < ' ') return { offset, problem: 'unescaped control character' };
    offset = character === '\\' ? scanPattern(ESCAPE, text, offset, 'invalid escape sequence') : offset + 1;
  }
  return offset;
}

/** Scans a property name and its colon. */
function scanName(text: string, start: number): Scanned {
  if (text[start] !== '"') return { offset: start, problem: 'expected a property name in double quotes' };
  const end = scanString(text, start);
  if (typeof end !== 'number') return end;
  const colon = skipSpace(text, end);
  return text[colon] === ':' ? colon + 1 : { offset: colon, problem: "expected ':'" };
}

/** Returns the first syntax error. Uses an explicit stack, so that deep nesting cannot overflow the call stack. */
function firstFailure(text: string): Failure | undefined {
  const closings: string[] = [];
  let expected: 'name' | 'value' | 'separator' = 'value';
  let scanned: Scanned = 0;
  while (typeof scanned === 'number') {
    const offset = skipSpace(text, scanned);
    const character = text.charAt(offset);
    const closing = CLOSING[character];
    if (expected === 'name') {
      scanned = scanName(text, offset);
      expected = 'value';
    } else if (expected === 'value' && closing !== undefined) {
      closings.push(closing);
      scanned = skipSpace(text, offset + 1);
      if (text[scanned] === closing) expected = 'separator';
      else if (closing === '}') expected = 'name';
    } else if (expected === 'value') {
      scanned = character === '"' ? scanString(text, offset) : scanPattern(LITERAL, text, offset, 'expected a value');
      expected = 'separator';
    } else {
      const open = closings.at(-1);
      if (open === undefined) return character === '' ? undefined : { offset, problem: 'expected the end of the text' };
      if (character === open) closings.pop();
      else if (character === ',') expected = open === '}' ? 'name' : 'value';
      else return { offset, problem: `expected ',' or '${open}'` };
      scanned = offset + 1;
    }
  }
  return scanned;
}

/**
 * Locates the first syntax error in a text. Returns undefined for valid JSON. The error message of `JSON.parse` is
 * unsuitable for users: it quotes the text, which may be secret, and often has no position.
 */
export function findJsonSyntaxError(text: string): JsonSyntaxError | undefined {
  const failure = firstFailure(text);
  if (failure === undefined) return undefined;
  let line = 1;
  let column = 1;
  let previous = '';
  for (const character of text.slice(0, failure.offset)) {
    if (character === '\r' || (character === '\n' && previous !== '\r')) line++;
    column = character === '\r' || character === '\n' ? 1 : column + 1;
    previous = character;
  }
  return { line, column, problem: failure.problem };
}

/**
 * Returns the error message for a text that `JSON.parse` rejected, such as `not JSON: expected ':' at line 3, column
 * 9`.
 */
export function notJsonMessage(text: string): string {
  const error = findJsonSyntaxError(text);
  if (error === undefined) return 'not JSON';
  return `not JSON: ${error.problem} at line ${String(error.line)}, column ${String(error.column)}`;
}
