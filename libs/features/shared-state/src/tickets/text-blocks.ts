// Prepares multi-line text for approvers, in the same way for the command line and the live page. This file has no
// imports, so that the page can load it without the rest of the library.

/** The maximum number of strings that are shown as text. Further strings stay in the JSON, with `\n` escapes. */
export const TEXT_BLOCKS_MAX = 100;

/** A multi-line string of a ticket's arguments. */
export interface TextBlock {
  /** The string's placeholder in the JSON and its length, such as `‹text 1›, 3 lines`. */
  readonly title: string;
  /** The result of `markedText`. */
  readonly text: string;
}

const NAMES: Readonly<Record<string, string>> = { '\t': 'tab', '\r': 'CR', ' ': 'space' };

/** Invisible characters, unusual white space, a space that ends a line, and the character that begins a mark. */
const MARKED = /(?![\n ])[\p{Cc}\p{Cf}\p{Cs}\p{Z}\p{Default_Ignorable_Code_Point}‹]| (?=\n|$)/gu;

/** A string in JSON text, followed by a colon if it is a field name. */
const JSON_STRING = /"[^"\\]*(?:\\.[^"\\]*)*":?/g;

/** Returns the visible form of a character, such as `‹tab›` or `‹U+202E›`. */
export function markOf(character: string): string {
  const code = (character.codePointAt(0) ?? 0).toString(16).toUpperCase();
  return `‹${NAMES[character] ?? `U+${code.padStart(4, '0')}`}›`;
}

/**
 * Replaces invisible characters with marks, and keeps line feeds. Different texts give different results. Backslash
 * escapes would not achieve that without doubling the backslashes of a script.
 */
export const markedText = (text: string): string => text.replace(MARKED, markOf);

/**
 * Takes the multi-line strings out of valid JSON text, so that a long text cannot hide the fields after it. Their
 * placeholders have no quotes, so no JSON value looks like one. The caller must still escape the returned JSON.
 */
export function splitTextBlocks(source: string): { readonly json: string; readonly blocks: readonly TextBlock[] } {
  const blocks: TextBlock[] = [];
  const json = source.replace(JSON_STRING, (token) => {
    if (blocks.length >= TEXT_BLOCKS_MAX || token.endsWith(':')) return token;
    const text = JSON.parse(token) as string;
    if (!text.includes('\n')) return token;
    const placeholder = `‹text ${blocks.length + 1}›`;
    blocks.push({ title: `${placeholder}, ${text.split('\n').length} lines`, text: markedText(text) });
    return placeholder;
  });
  return { json, blocks };
}
