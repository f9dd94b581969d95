import { utf8Length, type ParamsArgument } from '@concordat/protocol';
import {
  anyString,
  type Check,
  type Checks,
  integer,
  list,
  must as mustWithAnyReason,
  object,
  pathOf,
  type Problem,
  tagged,
} from '@concordat/protocol/checks';
import type { ParamNames, ReasonOf } from './failures/catalogue';
import { BOUNDS } from './limits';
import type { Failure } from './results';

type FieldReason = ReasonOf<'INVALID_FIELD'>;
type FieldParams<R extends FieldReason> = ParamsArgument<Exclude<ParamNames<'INVALID_FIELD', R>, 'field'>>;

/** Returns a problem with a reason from the catalogue of failures, unless `isValid` is true. */
export const must: <R extends FieldReason>(
  isValid: boolean,
  reason: R,
  ...params: FieldParams<R>
) => Problem | undefined = mustWithAnyReason;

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
export const oneOfWords =
  (choices: readonly string[]): Check =>
  (value) =>
    must(
      choices.some((choice) => choice === value),
      'not_word',
      { words: choices },
    );

/** The checks for an operation's required fields and for its optional fields. */
export type Shape = readonly [Checks, Checks?];

/** Builds a check for an object whose `op` field selects one of `shapes`. */
export function operation(shapes: Readonly<Record<string, Shape>>, common: Checks = {}): Check {
  const checks = new Map<string, Check>();
  for (const [op, [required, optional]] of Object.entries(shapes))
    checks.set(op, object({ op: anyString, ...required }, { ...optional, ...common }));
  return tagged('op', checks);
}

/**
 * Validates one entry of an expiry vote. An entry is a pair of numbers: a lease id and the lease's renewal count, or a
 * ticket id and the ticket's fence.
 */
export const pair: Check = (input) => list(2, count)(input) ?? must((input as unknown[]).length === 2, 'not_pair');
