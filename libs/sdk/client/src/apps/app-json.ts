import { errorMessage, type JsonText, utf8Length } from '@concordat/protocol';
import { APP_BOUNDS, roundedNumberProblem } from '@concordat/shared-state';
import { invalid } from '../state/state-error';

/** Names a value that JSON would lose or alter. Returns undefined for any other value. */
function nameIfLost(value: unknown): string | undefined {
  if (typeof value === 'number') return Number.isFinite(value) ? undefined : String(value);
  if (value === null || typeof value === 'string' || typeof value === 'boolean') return undefined;
  const type = Object.prototype.toString.call(value).slice('[object '.length, -1);
  return type === 'Object' || type === 'Array' ? undefined : `a value of type ${type}`;
}

/** A JsonText is recognised by its fields, because the test kit's bundle has its own copy of that class. */
function roundedInText(original: unknown): string | undefined {
  const json = original as Partial<JsonText> | null | undefined;
  return typeof json?.parse === 'function' && typeof json.text === 'string'
    ? roundedNumberProblem(json.text)
    : undefined;
}

function rejectLost(this: Readonly<Record<string, unknown>>, key: string, value: unknown): unknown {
  const rounded = roundedInText(this[key]);
  if (rounded !== undefined) throw new TypeError(`a JsonText ${rounded}`);
  const lost = value === undefined && !Array.isArray(this) ? undefined : nameIfLost(value);
  if (lost !== undefined) throw new TypeError(key === '' ? lost : `${lost} at '${key}'`);
  return value;
}

/** Returns a value's JSON text, without undefined properties. Throws `errorOf` if JSON would lose anything else. */
export function strictJson(value: unknown, errorOf: (problem: string) => Error): string {
  let text: unknown;
  try {
    text = JSON.stringify(value, rejectLost);
  } catch (thrown) {
    throw errorOf(errorMessage(thrown));
  }
  if (typeof text !== 'string') throw errorOf('undefined');
  return text;
}

/** Returns the JSON text of a function's input. Throws a StateError if the input is not JSON, or is too large. */
export function inputText(input: unknown = {}): string {
  const text = strictJson(input, (problem) => invalid('input', `is not JSON: ${problem}`));
  // `JSON.rawJSON` can produce any number.
  const rounded = roundedNumberProblem(text);
  if (rounded !== undefined) throw invalid('input', rounded);
  const bytes = utf8Length(text);
  if (bytes <= APP_BOUNDS.jsonBytes) return text;
  throw invalid('input', `has ${bytes} bytes as JSON, but the limit is ${APP_BOUNDS.jsonBytes}`);
}
