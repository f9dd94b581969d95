import {
  eachItem,
  eachMember,
  endOfValue,
  isExactJson,
  isRecord,
  isShallowJson,
  JsonText,
  skipSpace,
  writeJson,
} from '@concordat/protocol';
import { LostValue, strictJson } from './strict-json';

/**
 * A tree of field names that shows where a response contains proposed values. `true` marks a field that contains such a
 * value. Array levels are skipped: a path applies to every element.
 */
interface ValuePaths {
  readonly [field: string]: ValuePaths | true;
}

const BATCH: ValuePaths = { decisions: { value: true } };
const QUESTION: ValuePaths = { proposal: { value: true } };
/** The paths of proposed values in all responses and events. */
const VALUE_PATHS: ValuePaths = {
  decided_value: true,
  ...BATCH,
  batches: BATCH,
  results: { decided_value: true },
  recent_decisions: { decided_value: true },
  ...QUESTION,
  ballots: QUESTION,
};

/** Returns whether a parsed response contains a proposed value. Most do not, and their text need not be scanned. */
function hasValues(value: unknown, paths: ValuePaths): boolean {
  if (Array.isArray(value)) return value.some((item) => hasValues(item, paths));
  if (!isRecord(value)) return false;
  return Object.keys(value).some((key) => {
    const below = Object.hasOwn(paths, key) ? paths[key] : undefined;
    return below === true || (below !== undefined && hasValues(value[key], below));
  });
}

/** Replaces each proposed value with its original text. Returns the offset at which the JSON value at `at` ends. */
function keepTexts(text: string, at: number, value: unknown, paths: ValuePaths): number {
  // Check the type in the text as well as in the parsed value. If a JSON field appears twice, the parsed value comes
  // from the last occurrence, and an earlier occurrence may have another type.
  if (Array.isArray(value) && text.startsWith('[', at)) {
    let index = 0;
    return eachItem(text, at, (from) => keepTexts(text, from, value[index++], paths));
  }
  if (typeof value !== 'object' || value === null || !text.startsWith('{', at)) return endOfValue(text, at);
  return eachMember(text, at, (key, from) => {
    const below = Object.hasOwn(paths, key) ? paths[key] : undefined;
    const fields = value as Record<string, unknown>;
    if (below !== undefined && below !== true) return keepTexts(text, from, fields[key], below);
    const end = endOfValue(text, from);
    if (below === true) fields[key] = new JsonText(text.slice(from, end));
    return end;
  });
}

/**
 * Parses a member's response or event. Each proposed value becomes a {@link JsonText}, which preserves its exact text.
 * Throws a SyntaxError for invalid JSON.
 */
export function parseResponse(text: string): unknown {
  const value: unknown = JSON.parse(text);
  if (hasValues(value, VALUE_PATHS)) keepTexts(text, skipSpace(text, 0), value, VALUE_PATHS);
  return value;
}

/** A proposed value, both parsed and as text. */
export interface ParsedValue {
  readonly value: unknown;
  /**
   * The exact JSON text that was proposed. Undefined if the value is not JSON; `value` is then `{"$base64url": "..."}`.
   */
  readonly text: string | undefined;
  /** False if parsing lost information, such as digits or a duplicate key. */
  readonly isExact: boolean;
}

const utf8 = new TextEncoder();

/** Parses a proposed value's text. If there is no text, returns `value` unchanged. */
export function parseValueText(text: string | undefined, value: unknown): ParsedValue {
  if (text === undefined) return { value, text, isExact: true };
  return { value: JSON.parse(text), text, isExact: isShallowJson(utf8.encode(text)) && isExactJson(text) };
}

/** Parses a value that `parseResponse` preserved. `encoding` is the response's field `value_encoding`. */
export function parseSerializedValue(serialized: unknown, encoding: unknown): ParsedValue {
  const text = serialized instanceof JsonText ? serialized.text : JSON.stringify(serialized);
  return encoding === undefined ? parseValueText(text, serialized) : parseValueText(undefined, JSON.parse(text));
}

/** A JsonText is sent as written, so its numbers need no check. UTF-8 cannot encode an unpaired surrogate. */
function skipText(value: unknown, original: unknown): unknown {
  if (!(original instanceof JsonText)) return value;
  if (!original.text.isWellFormed()) throw new LostValue('an unpaired surrogate in a JsonText');
  return null;
}

/**
 * Throws a TypeError unless JSON can hold the value. It also throws for a nested JsonText with invalid text, because
 * copying that text verbatim could inject other fields into the surrounding JSON.
 */
export function checkJson(name: string, value: unknown): void {
  const advice = 'convert it to an object, array, string or finite number';
  strictJson(value, (problem) => new TypeError(`${name}: is not JSON: ${problem}; ${advice}`), skipText);
}

/**
 * Returns the JSON text of a value to propose, with each JsonText copied verbatim. Throws a TypeError if the value is
 * not JSON.
 */
export function proposedText(value: unknown, name = 'value'): string {
  checkJson(name, value);
  if (!(value instanceof JsonText)) return writeJson(value);
  // Trim white space, because it would be lost when the value is embedded in a response.
  const start = skipSpace(value.text, 0);
  return value.text.slice(start, endOfValue(value.text, start));
}
