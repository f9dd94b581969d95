import { markedText, markOf } from '@concordat/shared-state/text-blocks';

/** More deeply nested JSON is not indented, because the indentation would grow with the square of the depth. */
export const INDENTED_DEPTH_MAX = 16;

/** One token of valid JSON text. An empty object or array counts as one. */
const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|\{\s*\}|\[\s*\]|[{}[\],:]|[^\s{}[\],:"]+/g;

function isJsonContainer(text: string): boolean {
  try {
    const value: unknown = JSON.parse(text);
    return typeof value === 'object' && value !== null;
  } catch {
    return false;
  }
}

/**
 * Indents a JSON object or array, or returns undefined for any other text. It changes only the white space between
 * tokens: parsing and serializing would round large numbers, reorder fields and drop repeated ones.
 */
export function indentedJson(text: string): string | undefined {
  if (!isJsonContainer(text)) return undefined;
  let indented = '';
  let depth = 0;
  for (const [token] of text.matchAll(TOKEN)) {
    if (token === '{' || token === '[') indented += `${token}\n${'  '.repeat(++depth)}`;
    else if (token === '}' || token === ']') indented += `\n${'  '.repeat(--depth)}${token}`;
    else if (token === ',') indented += `,\n${'  '.repeat(depth)}`;
    else indented += token === ':' ? ': ' : token;
    if (depth > INDENTED_DEPTH_MAX) return undefined;
  }
  return indented;
}

/** Marks the invisible characters of a value. A final line feed gets a mark too, because it would leave no trace. */
export const wholeValueText = (value: string): string => markedText(value).replace(/\n$/, markOf);

/**
 * Marks the invisible characters of code, but keeps its indentation. JavaScript also ends a `//` comment at three other
 * characters than the line feed, so the code after them gets its own line.
 */
export const codeText = (code: string): string =>
  code
    .replaceAll('\r\n', '\n')
    .replaceAll(/[\r\u2028\u2029]/g, '$&\n')
    .replaceAll(/[^\t ]+/g, markedText);
