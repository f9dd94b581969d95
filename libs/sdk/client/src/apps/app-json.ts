import { type JsonText, utf8Length } from '@concordat/protocol';
import { APP_BOUNDS, roundedNumberProblem } from '@concordat/shared-state';
import { LostValue, strictJson } from '../json/strict-json';
import { invalid } from '../state/state-error';

/** A JsonText is recognised by its fields, because the test kit's bundle has its own copy of that class. */
function roundedInText(original: unknown): string | undefined {
  const json = original as Partial<JsonText> | null | undefined;
  return typeof json?.parse === 'function' && typeof json.text === 'string'
    ? roundedNumberProblem(json.text)
    : undefined;
}

function rejectRounded(value: unknown, original: unknown): unknown {
  const rounded = roundedInText(original);
  if (rounded !== undefined) throw new LostValue(`a JsonText ${rounded}`);
  return value;
}

/** Like `strictJson`, but also rejects a JsonText with a number that an application would round. */
export const appJson = (value: unknown, errorOf: (problem: string) => Error): string =>
  strictJson(value, errorOf, rejectRounded);

/** Returns the JSON text of a function's input. Throws a StateError if the input is not JSON, or is too large. */
export function inputText(input: unknown = {}): string {
  const text = appJson(input, (problem) => invalid('input', `is not JSON: ${problem}`));
  // `JSON.rawJSON` can produce any number.
  const rounded = roundedNumberProblem(text);
  if (rounded !== undefined) throw invalid('input', rounded);
  const bytes = utf8Length(text);
  if (bytes <= APP_BOUNDS.jsonBytes) return text;
  throw invalid('input', `has ${bytes} bytes as JSON, but the limit is ${APP_BOUNDS.jsonBytes}`);
}
