import { isDeepStrictEqual } from 'node:util';
import { fieldsOf, isObject } from './internals';

// A schema can generate values, such as the current time or a random id. They differ each time that a framework parses
// the same call, so the call runs with those of its ticket.

type Path = readonly string[];

export interface GeneratedValues {
  /** The input as the model sent it. */
  readonly sent: unknown;
  /** The result of parsing that input a second time. */
  readonly reparsed: unknown;
  readonly paths: readonly Path[];
}

// Frozen (specification 20.1): these rules decide the keys of released tickets. After any change, a replay could miss
// its ticket and run again. Users set `key` instead.

/** Matches a date, a time of day, or a Unix time. A second parse does not reveal a clock that has not advanced. */
const TIME = /\d{4}-\d\d|\d:\d\d|\d[./]\d\d?[./]\d{4}|\b20\d\d\b|\b20\d{6}\b|(?<!\d)(1[7-9]|2\d)\d{8}(\d{3})?(?!\d)/;

function generatedPaths(sent: unknown, parsed: unknown, reparsed: unknown): Path[] {
  if (!isObject(parsed)) return parsed !== sent && (parsed !== reparsed || TIME.test(String(parsed))) ? [[]] : [];
  return Object.entries(parsed).flatMap(([name, each]) =>
    generatedPaths(fieldsOf(sent)[name], each, fieldsOf(reparsed)[name]).map((path) => [name, ...path]),
  );
}

// End of the frozen rules.

/** Returns the values in `parsed` that the schema may generate differently next time, or undefined if there are none. */
export async function findGenerated(
  sent: unknown,
  parsed: unknown,
  parse: (sent: unknown) => unknown,
): Promise<GeneratedValues | undefined> {
  if (!isObject(sent) || !isObject(parsed) || Array.isArray(parsed) || isDeepStrictEqual(sent, parsed))
    return undefined;
  const reparsed = (await parse(sent)) ?? parsed;
  const paths = generatedPaths(sent, parsed, reparsed);
  return paths.length === 0 ? undefined : { sent, reparsed, paths };
}

/** Parses with a Standard Schema, such as zod's, or a schema of the AI SDK. Resolves with undefined for invalid input. */
export async function parseWith(schema: unknown, input: unknown): Promise<unknown> {
  const parser = Object(fieldsOf(schema)['~standard'] ?? schema) as { validate?(input: unknown): unknown };
  const { value, issues } = fieldsOf(await parser.validate?.(input));
  return issues === undefined ? value : undefined;
}

const valueAt = (value: unknown, path: Path): unknown => path.reduce((each, name) => fieldsOf(each)[name], value);

/** Returns the paths at which the model sent nothing. Any other value is the model's choice, and part of the action. */
export const defaultPaths = ({ sent, paths }: GeneratedValues): Path[] =>
  paths.filter((path) => (valueAt(sent, path) ?? null) === null);

/** Returns a copy of JSON data without the values at these paths. */
export function without(value: unknown, paths: readonly Path[]): unknown {
  const copy: unknown = JSON.parse(JSON.stringify(value));
  for (const path of paths) Reflect.deleteProperty(fieldsOf(valueAt(copy, path.slice(0, -1))), path.at(-1) ?? '');
  return copy;
}
