import { utf8Length } from '@concordat/protocol';
import { BOUNDS } from './limits';

/** Validates a value. Returns undefined if the value is valid, or else an error text to append to the value's path. */
export type Check = (value: unknown) => string | undefined;
export type Checks = Readonly<Record<string, Check>>;

export const must = (isValid: boolean, expected: string): string | undefined =>
  isValid ? undefined : `: must be ${expected}`;
export const isObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

export const integer =
  (min: number, max = Number.MAX_SAFE_INTEGER): Check =>
  (value) =>
    must(
      Number.isSafeInteger(value) && (value as number) >= min && (value as number) <= max,
      `an integer from ${min} to ${max}`,
    );
export const flag: Check = (value) => must(typeof value === 'boolean', 'true or false');
export const text =
  (bytesMax: number): Check =>
  (value) =>
    must(typeof value === 'string' && utf8Length(value) <= bytesMax, `text of at most ${bytesMax} bytes`);
export const matching =
  (pattern: RegExp, expected: string): Check =>
  (value) =>
    must(typeof value === 'string' && pattern.test(value), expected);
export const prefix: Check = (value) =>
  text(BOUNDS.keyBytes)(value) ?? must(!/\p{Cc}/u.test(value as string), 'text without control characters');
export const key: Check = (value) => prefix(value) ?? must(value !== '', 'text of one character at least');
export const count = integer(0);
export const clientIdText = matching(/^[\w-]{43}$/, 'a client id');
export const base64Url = matching(/^[\w-]{1,1024}$/, 'base64url text');
export const hexDigest = matching(/^[0-9a-f]{64}$/, '64 hexadecimal digits');
export const oneOf =
  (choices: readonly string[]): Check =>
  (value) =>
    must(
      choices.some((choice) => choice === value),
      `one of ${choices.join(' ')}`,
    );

export const list =
  (max: number, item: Check): Check =>
  (input) => {
    if (!Array.isArray(input) || input.length > max) return must(false, `a list of at most ${max} items`);
    for (const [index, each] of input.entries()) {
      const wrong = item(each);
      if (wrong !== undefined) return `[${index}]${wrong}`;
    }
    return undefined;
  };

export function object(required: Checks, optional: Checks = {}): Check {
  const [needed, checks] = [Object.keys(required), new Map(Object.entries({ ...required, ...optional }))];
  return (input) => {
    if (!isObject(input)) return must(false, 'an object');
    for (const [field, each] of Object.entries(input)) {
      const check = checks.get(field);
      const wrong = check === undefined ? ': is not known' : check(each);
      if (wrong !== undefined) return `.${/^\w{1,40}$/.test(field) ? field : 'a field'}${wrong}`;
    }
    const missing = needed.find((field) => !Object.hasOwn(input, field));
    return missing === undefined ? undefined : `.${missing}: is required`;
  };
}

/** The checks for an operation's required fields and for its optional fields. */
export type Shape = readonly [Checks, Checks?];

/** Builds a check for an object whose `op` field selects one of `shapes`. */
export function operation(shapes: Readonly<Record<string, Shape>>, common: Checks = {}): Check {
  const checks = new Map<unknown, Check>();
  for (const [op, [required, optional]] of Object.entries(shapes))
    checks.set(op, object({ op: () => undefined, ...required }, { ...optional, ...common }));
  return (input) => {
    if (!isObject(input)) return must(false, 'an object');
    const check = checks.get(input['op']);
    return check === undefined ? `.op: must be one of ${Object.keys(shapes).join(', ')}` : check(input);
  };
}

/**
 * Validates one entry of an expiry vote. An entry is a pair of numbers: a lease id and the lease's renewal count, or a
 * ticket id and the ticket's fence.
 */
export const pair: Check = (input) => list(2, count)(input) ?? must((input as unknown[]).length === 2, 'a pair');
