import { fromBase64Url, isId, unlessThrown } from '@concordat/protocol';

/** A JSON value does not have the expected shape. `message` names the invalid field. */
export class ShapeError extends Error {
  override readonly name = 'ShapeError';
}

/**
 * Validates a JSON value and returns it with its type. Throws a ShapeError that names `path` if the value is invalid.
 */
export type Shape<T> = (value: unknown, path: string) => T;
/** The type that a shape returns. */
export type Shaped<S> = S extends Shape<infer T> ? T : never;

const fail = (path: string, must: string): never => {
  throw new ShapeError(`${path === '' ? 'it' : path} ${must}`);
};

const check =
  <T>(isValid: (value: unknown) => value is T, must: string): Shape<T> =>
  (value, path) =>
    isValid(value) ? value : fail(path, must);

/** Accepts an integer from `min` to `max`. */
export const integer = (min: number, max = Number.MAX_SAFE_INTEGER): Shape<number> =>
  check(
    (value): value is number =>
      Number.isSafeInteger(value) && !Object.is(value, -0) && (value as number) >= min && (value as number) <= max,
    `must be an integer from ${String(min)} to ${String(max)}`,
  );

/** Accepts a number from 0 to 1. */
export const ratio: Shape<number> = check(
  (value): value is number => typeof value === 'number' && value >= 0 && value <= 1,
  'must be a number from 0 to 1',
);

/** Accepts a boolean. */
export const flag: Shape<boolean> = check(
  (value): value is boolean => typeof value === 'boolean',
  'must be true or false',
);

/** Accepts a string of at most `max` UTF-16 code units. */
export const text = (max: number): Shape<string> =>
  check(
    (value): value is string => typeof value === 'string' && value.length <= max,
    `must be text of at most ${String(max)} characters`,
  );

/**
 * Makes arbitrary text fit into a note: truncates it to `max` UTF-16 code units, and replaces unpaired surrogates,
 * which cannot be signed.
 */
export const clipped = (written: string, max: number): string => written.slice(0, max).toWellFormed();

/** Accepts a node id. */
export const id: Shape<string> = check(
  (value): value is string => typeof value === 'string' && isId(value),
  'must match [A-Za-z0-9_-]{1,63}',
);

/** Accepts a SHA-256 hash in hex. */
export const hex: Shape<string> = check(
  (value): value is string => typeof value === 'string' && /^[0-9a-f]{64}$/.test(value),
  'must be 64 lower-case hex characters',
);

/** Accepts canonical base64url text of at least one byte (Spec §0.1). */
export const base64Url: Shape<string> = check((value): value is string => {
  if (typeof value !== 'string' || value === '') return false;
  return unlessThrown(() => fromBase64Url(value).length > 0) ?? false;
}, 'must be base64url text of at least one byte');

/** Accepts one of the given strings. */
export const oneOf = <const T extends readonly string[]>(values: T): Shape<T[number]> =>
  check((value): value is T[number] => values.includes(value as string), `must be one of ${values.join(', ')}`);

/** Accepts a list of at most `max` items. */
export const listOf =
  <T>(item: Shape<T>, max: number): Shape<readonly T[]> =>
  (value, path) => {
    if (!Array.isArray(value) || value.length > max)
      return fail(path, `must be a list of at most ${String(max)} items`);
    return value.map((each, index) => item(each, `${path}[${String(index)}]`));
  };

/** Accepts any object. The code that uses the object must validate its fields. */
export const anyObject: Shape<Readonly<Record<string, unknown>>> = check(
  (value): value is Readonly<Record<string, unknown>> =>
    typeof value === 'object' && value !== null && !Array.isArray(value),
  'must be an object',
);

type Fields = Readonly<Record<string, Shape<unknown>>>;
type Required_<F extends Fields> = { readonly [K in keyof F]: Shaped<F[K]> };
type Optional_<F extends Fields> = { readonly [K in keyof F]?: Shaped<F[K]> };

/** Accepts an object with all `required` fields, any of the `optional` fields, and no others. */
export const recordWith =
  <const R extends Fields, const O extends Fields>(required: R, optional: O): Shape<Required_<R> & Optional_<O>> =>
  (value, path) => {
    const object = anyObject(value, path);
    const at = (key: string): string => (path === '' ? key : `${path}.${key}`);
    const shapes: Fields = { ...required, ...optional };
    for (const key of Object.keys(object))
      if (!Object.hasOwn(shapes, key)) fail(at(key.slice(0, 80)), 'is not a known field');
    for (const key of Object.keys(required)) if (!Object.hasOwn(object, key)) fail(at(key), 'is missing');
    const entries = Object.keys(object).map((key) => [key, shapes[key]?.(object[key], at(key))]);
    return Object.fromEntries(entries) as Required_<R> & Optional_<O>;
  };

/** Accepts an object with exactly these fields. */
export const record = <const R extends Fields>(fields: R): Shape<Required_<R>> => recordWith(fields, {});

/** Accepts a tagged union: the field `key` selects which of `shapes` the other fields must match. */
export const variants =
  <const K extends string, const V extends Readonly<Record<string, Fields>>>(
    key: K,
    shapes: V,
  ): Shape<{ readonly [W in keyof V]: { readonly [P in K]: W } & Required_<V[W]> }[keyof V]> =>
  (value, path) => {
    const chosen = oneOf(Object.keys(shapes))(anyObject(value, path)[key], path === '' ? key : `${path}.${key}`);
    return record({ [key]: oneOf([chosen]), ...shapes[chosen] })(value, path) as never;
  };
