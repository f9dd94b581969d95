// The validator of JSON values. Members sign the reason and the parameters of a request's first problem, so neither
// these nor the order of the checks may change.
import { fromBase64Url } from '../bytes';
import { isId } from '../ids';
import { isRecord } from '../is-record';
import { fillTemplate, type Params } from '../message-template';
import { unlessThrown } from '../unless-thrown';

/** Why a value is invalid. If a part of the value is invalid, `params.field` is its path, such as `.then[0]`. */
export interface Problem {
  readonly reason: string;
  readonly params: Params;
}

/** Validates a value. Returns undefined if the value is a valid `T`. */
export interface Check<T = unknown> {
  (value: unknown): Problem | undefined;
  /** Never set. It lets the compiler infer `T`. */
  readonly accepts?: T;
}
/** The type of the values that a check accepts. */
export type Checked<C> = C extends Check<infer T> ? T : never;
/** The checks of an object's fields, by name. */
export type Checks = Readonly<Record<string, Check>>;

type RequiredFields<F extends Checks> = { readonly [K in keyof F]: Checked<F[K]> };
type OptionalFields<F extends Checks> = { readonly [K in keyof F]?: Checked<F[K]> };
type JsonObject = Readonly<Record<string, unknown>>;

/** Returns a problem with this reason, unless `isValid` is true. */
export const must = (isValid: boolean, reason: string, params: Params = {}): Problem | undefined =>
  isValid ? undefined : { reason, params };

/** Returns the path of the invalid part, which is empty if the value itself is invalid. */
export const pathOf = ({ params }: Problem): string => String(params['field'] ?? '');

/** Returns the problem of a part as a problem of the value that has this part at `path`. */
export const inside = (path: string, problem: Problem | undefined): Problem | undefined =>
  problem && { reason: problem.reason, params: { ...problem.params, field: path + pathOf(problem) } };

export const flag: Check<boolean> = (value) => must(typeof value === 'boolean', 'not_boolean');

/** Accepts an integer from `min` to `max`. */
export const integer =
  (min: number, max = Number.MAX_SAFE_INTEGER): Check<number> =>
  (value) =>
    must(Number.isSafeInteger(value) && (value as number) >= min && (value as number) <= max, 'not_integer', {
      min,
      max,
    });

/** Like `integer`, but rejects -0, which canonical JSON writes as 0. */
export const canonicalInteger =
  (min: number, max = Number.MAX_SAFE_INTEGER): Check<number> =>
  (value) =>
    integer(min, max)(value) ?? must(!Object.is(value, -0), 'not_integer', { min, max });

/** Accepts a number from 0 to 1. */
export const ratio: Check<number> = (value) =>
  must(typeof value === 'number' && value >= 0 && value <= 1, 'not_fraction');

/** Accepts any number but -0, which canonical JSON writes as 0. */
export const anyNumber: Check<number> = (value) =>
  must(typeof value === 'number' && !Object.is(value, -0), 'not_number');

export const anyString: Check<string> = (value) => must(typeof value === 'string', 'not_string');

/** Accepts a string of at most `max` UTF-16 code units. */
export const string =
  (max: number): Check<string> =>
  (value) =>
    must(typeof value === 'string' && value.length <= max, 'not_short_string', { max });

/** Accepts a node id. */
export const id: Check<string> = (value) => must(typeof value === 'string' && isId(value), 'not_id');

/** Accepts a SHA-256 hash in lower-case hex. */
export const hexDigest: Check<string> = (value) =>
  must(typeof value === 'string' && /^[0-9a-f]{64}$/.test(value), 'not_digest');

/** Accepts canonical base64url text of at least one byte (Spec §0.1). */
export const bytes: Check<string> = (value) =>
  must(
    typeof value === 'string' && value !== '' && unlessThrown(() => fromBase64Url(value)) !== undefined,
    'not_bytes',
  );

/** Accepts only the given string. */
export const exactly =
  <const T extends string>(expected: T): Check<T> =>
  (value) =>
    must(value === expected, 'not_expected', { expected });

/** Accepts one of the given strings. */
export const oneOf =
  <const T extends readonly string[]>(choices: T): Check<T[number]> =>
  (value) =>
    must(choices.includes(value as string), 'not_choice', { choices });

/** Accepts a list of at most `max` items. */
export const list =
  <T>(max: number, item: Check<T>): Check<readonly T[]> =>
  (value) => {
    if (!Array.isArray(value) || value.length > max) return must(false, 'not_list', { max });
    for (const [index, each] of value.entries()) {
      const problem = item(each);
      if (problem !== undefined) return inside(`[${String(index)}]`, problem);
    }
    return undefined;
  };

/** Accepts any object. The code that uses the object must validate its fields. */
export const anyObject: Check<JsonObject> = (value) => must(isRecord(value), 'not_object');

/** Accepts an object with all `required` fields, any of the `optional` fields, and no others. Ignores their values. */
export const fieldNames =
  (required: readonly string[], optional: readonly string[]): Check<JsonObject> =>
  (value) => {
    if (!isRecord(value)) return anyObject(value);
    const name = Object.keys(value).find((field) => !required.includes(field) && !optional.includes(field));
    if (name !== undefined) return must(false, 'unknown_property', { name });
    const missing = required.find((field) => !Object.hasOwn(value, field));
    return missing === undefined ? undefined : inside(`.${missing}`, must(false, 'missing_property'));
  };

/** Like `record`, but reports the first unknown or invalid field in the object's order, and then a missing field. */
export function object(required: Checks, optional: Checks = {}): Check {
  const needed = Object.keys(required);
  const checks = new Map(Object.entries({ ...required, ...optional }));
  return (value) => {
    if (!isRecord(value)) return anyObject(value);
    for (const [field, each] of Object.entries(value)) {
      const check = checks.get(field);
      const problem = check === undefined ? must(false, 'unknown_field') : check(each);
      if (problem !== undefined) return inside(`.${/^\w{1,40}$/.test(field) ? field : 'a field'}`, problem);
    }
    const missing = needed.find((field) => !Object.hasOwn(value, field));
    return missing === undefined ? undefined : inside(`.${missing}`, must(false, 'required_field'));
  };
}

/** Accepts an object that has these fields and no others. Checks all names before the first value. */
export function record<const R extends Checks>(required: R): Check<RequiredFields<R>>;
export function record<const R extends Checks, const O extends Checks>(
  required: R,
  optional: O,
): Check<RequiredFields<R> & OptionalFields<O>>;
export function record(required: Checks, optional: Checks = {}): Check {
  const names = fieldNames(Object.keys(required), Object.keys(optional));
  const values = object(required, optional);
  return (value) => names(value) ?? values(value);
}

/** Accepts an object whose field `tag` selects one of `checks`, which then validates the whole object. */
export function tagged(tag: string, checks: ReadonlyMap<string, Check>): Check {
  const checkTag = oneOf([...checks.keys()]);
  return (value) => {
    if (!isRecord(value)) return anyObject(value);
    const check = checks.get(value[tag] as string);
    return check === undefined ? inside(`.${tag}`, checkTag(value[tag])) : check(value);
  };
}

/** Accepts a tagged union of records: the field `tag` selects the other fields. */
export function variants<const K extends string, const V extends Readonly<Record<string, Checks>>>(
  tag: K,
  fields: V,
): Check<{ readonly [W in keyof V]: { readonly [P in K]: W } & RequiredFields<V[W]> }[keyof V]>;
export function variants(tag: string, fields: Readonly<Record<string, Checks>>): Check {
  const checks = new Map<string, Check>();
  for (const [name, others] of Object.entries(fields)) checks.set(name, record({ [tag]: anyString, ...others }));
  return tagged(tag, checks);
}

/** The wording of problems that no member signs. The shared state has its own catalogue of messages. */
const MESSAGES: Readonly<Record<string, string>> = {
  not_boolean: 'must be true or false',
  not_integer: 'must be an integer from {min} to {max}',
  not_number: 'must be a number',
  not_fraction: 'must be a number from 0 to 1',
  not_string: 'must be text',
  not_short_string: 'must be text of at most {max} characters',
  not_id: 'must match [A-Za-z0-9_-]{1,63}',
  not_digest: 'must be 64 lower-case hex characters',
  not_bytes: 'must be base64url text of at least one byte',
  not_expected: 'must be {expected}',
  not_choice: 'must be one of {choices}',
  not_list: 'must be a list of at most {max} items',
  not_object: 'must be an object',
  unknown_property: 'is not a known field',
  missing_property: 'is missing',
};

/** Returns the invalid field of the value at `path`, and what is wrong with it. The top-level value is called `whole`. */
export function describeProblem(problem: Problem, path: string, whole: string): [field: string, text: string] {
  const { reason, params } = problem;
  const part = pathOf(problem) + (reason === 'unknown_property' ? `.${String(params['name']).slice(0, 80)}` : '');
  const field = path === '' ? part.replace(/^\./, '') : path + part;
  return [field === '' ? whole : field, fillTemplate(MESSAGES[reason] ?? reason, params)];
}

/** Describes a problem of the value at `path`, which is empty for the top-level value. */
export const problemMessage = (problem: Problem, path: string, whole = 'it'): string =>
  describeProblem(problem, path, whole).join(' ');

/** A JSON value does not have the expected shape. `message` names the invalid field. */
export class ShapeError extends Error {
  override readonly name = 'ShapeError';
}

/** Returns a value with its type. Throws a ShapeError that names `path` if the value is invalid. */
export function validated<T>(check: Check<T>, value: unknown, path = ''): T {
  const problem = check(value);
  if (problem !== undefined) throw new ShapeError(problemMessage(problem, path));
  return value as T;
}
