import { isRecord, utf8Length, type Params, type ParamsArgument } from '@concordat/protocol';
import type { ParamNames, ReasonOf } from './failures/catalogue';
import { BOUNDS } from './limits';
import type { Failure } from './results';

type FieldReason = ReasonOf<'INVALID_FIELD'>;
type FieldParams<R extends FieldReason> = ParamsArgument<Exclude<ParamNames<'INVALID_FIELD', R>, 'field'>>;

/** Why a value is invalid. If a part of the value is invalid, `params.field` is its path, such as `.then[0]`. */
export interface Problem {
  readonly reason: string;
  readonly params: Params;
}

/** Validates a value. Returns undefined if the value is valid. */
export type Check = (value: unknown) => Problem | undefined;
export type Checks = Readonly<Record<string, Check>>;

/** Returns a problem with this reason, unless `isValid` is true. */
export const must = <R extends FieldReason>(
  isValid: boolean,
  reason: R,
  ...[params]: FieldParams<R>
): Problem | undefined => (isValid ? undefined : { reason, params: params ?? {} });

const pathOf = ({ params }: Problem): string => String(params['field'] ?? '');

/** Returns the problem of a part as a problem of the value that has this part at `path`. */
export const inside = (path: string, problem: Problem | undefined): Problem | undefined =>
  problem && { reason: problem.reason, params: { ...problem.params, field: path + pathOf(problem) } };

/** Converts the problem of a request to its failure. */
export function invalidField(problem: Problem | undefined): Failure | undefined {
  if (problem === undefined) return undefined;
  const path = pathOf(problem);
  const field = path.startsWith('.') ? path.slice(1) : `request${path}`;
  return { error: 'INVALID_FIELD', reason: problem.reason, params: { ...problem.params, field } };
}

export function isJson(json: string): boolean {
  try {
    JSON.parse(json);
    return true;
  } catch (error) {
    if (error instanceof SyntaxError) return false;
    throw error;
  }
}

export const integer =
  (min: number, max = Number.MAX_SAFE_INTEGER): Check =>
  (value) =>
    must(Number.isSafeInteger(value) && (value as number) >= min && (value as number) <= max, 'not_integer', {
      min,
      max,
    });
export const flag: Check = (value) => must(typeof value === 'boolean', 'not_boolean');
export const text =
  (bytesMax: number): Check =>
  (value) =>
    must(typeof value === 'string' && utf8Length(value) <= bytesMax, 'not_text', { max: bytesMax });
export const matching =
  <R extends FieldReason>(pattern: RegExp, reason: R, ...params: FieldParams<R>): Check =>
  (value) =>
    must(typeof value === 'string' && pattern.test(value), reason, ...params);
export const prefix: Check = (value) =>
  text(BOUNDS.keyBytes)(value) ?? must(!/\p{Cc}/u.test(value as string), 'control_characters');
export const key: Check = (value) => prefix(value) ?? must(value !== '', 'empty_text');
export const count = integer(0);
export const clientIdText = matching(/^[\w-]{43}$/, 'not_client_id');
export const base64Url = matching(/^[\w-]{1,1024}$/, 'not_base64url');
export const hexDigest = matching(/^[0-9a-f]{64}$/, 'not_digest');
export const oneOf =
  (choices: readonly string[]): Check =>
  (value) =>
    must(
      choices.some((choice) => choice === value),
      'not_word',
      { words: choices },
    );

export const list =
  (max: number, item: Check): Check =>
  (input) => {
    if (!Array.isArray(input) || input.length > max) return must(false, 'not_list', { max });
    for (const [index, each] of input.entries()) {
      const wrong = item(each);
      if (wrong !== undefined) return inside(`[${index}]`, wrong);
    }
    return undefined;
  };

export function object(required: Checks, optional: Checks = {}): Check {
  const [needed, checks] = [Object.keys(required), new Map(Object.entries({ ...required, ...optional }))];
  return (input) => {
    if (!isRecord(input)) return must(false, 'not_object');
    for (const [field, each] of Object.entries(input)) {
      const check = checks.get(field);
      const wrong = check === undefined ? must(false, 'unknown_field') : check(each);
      if (wrong !== undefined) return inside(`.${/^\w{1,40}$/.test(field) ? field : 'a field'}`, wrong);
    }
    const missing = needed.find((field) => !Object.hasOwn(input, field));
    return missing === undefined ? undefined : inside(`.${missing}`, must(false, 'required_field'));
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
    if (!isRecord(input)) return must(false, 'not_object');
    const check = checks.get(input['op']);
    return check === undefined
      ? inside('.op', must(false, 'not_choice', { choices: Object.keys(shapes) }))
      : check(input);
  };
}

/**
 * Validates one entry of an expiry vote. An entry is a pair of numbers: a lease id and the lease's renewal count, or a
 * ticket id and the ticket's fence.
 */
export const pair: Check = (input) => list(2, count)(input) ?? must((input as unknown[]).length === 2, 'not_pair');
