import { existsSync } from 'node:fs';
import { normalizeText } from '@concordat/protocol';

export { normalizeText };

/** A setting or argument after quotes and white space are trimmed. */
export interface NormalizedInput {
  readonly text: string;
  /**
   * Why the input is invalid. The message completes a sentence that starts with the name of the setting or argument.
   */
  readonly error?: string;
}

type Unfinished = readonly [pattern: RegExp, fault: string];

/** Patterns of shell syntax that was left unprocessed in a path, each with its error message. */
const UNFINISHED: readonly Unfinished[] = [
  [/^["']|["']$/, 'must have quotation marks at both ends or at none'],
  [/^~(?=\/|$)/, 'must be a full path (only a shell expands ~ to your home directory)'],
  [/^\$\w+|\$\{\w+\}/, 'must be a full path (only a shell expands variables)'],
];
const COMMENT: Unfinished = [/\s#\s/, 'must have no trailing comment (it would become part of the path)'];

/**
 * Returns whether `path` exists on disk up to the end of the segment that contains the offset `through`. If it does,
 * characters such as `~` or `$` in that segment belong to a real file name and are not unexpanded shell syntax.
 */
function isNamedSo(path: string, through: number): boolean {
  const end = path.indexOf('/', through);
  return existsSync(end < 0 ? path : path.slice(0, end));
}

function checkedPath(raw: string, unfinished: readonly Unfinished[]): NormalizedInput {
  // If a file or directory exists under the raw name, including any quotes or spaces, keep using it. Normalizing the
  // name would point to a different path, and the existing data would appear to be lost.
  if (raw !== '' && existsSync(raw)) return { text: raw };
  const text = normalizeText(raw);
  for (const [pattern, error] of unfinished) {
    const found = pattern.exec(text);
    if (found !== null && !isNamedSo(text, found.index + found[0].length)) return { text, error };
  }
  return { text };
}

/**
 * Normalizes a path from the command line like `normalizeText`. A path that exists under exactly the given name is
 * returned unchanged.
 */
export const normalizePath = (raw: string): NormalizedInput => checkedPath(raw, UNFINISHED);

const NAMES_PATH = /_(FILE|DIR|BIN)$|^LOCAL_CONTROL$/;

/** Normalizes the value of a setting from the environment or from a file. An unset setting becomes the empty string. */
export const normalizeSetting = (name: string, raw = ''): NormalizedInput =>
  NAMES_PATH.test(name) ? checkedPath(raw, [...UNFINISHED, COMMENT]) : { text: normalizeText(raw) };
