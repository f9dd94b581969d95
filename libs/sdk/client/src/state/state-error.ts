import {
  type Failure,
  simpleCopy,
  validateRequest,
  COST_RULE,
  failureMessage,
  type StateOperation,
} from '@concordat/shared-state';
import { LostValue, strictJson } from '../json/strict-json';
import { UnknownOutcomeError } from '../swarm/errors';
import { StateError, type StateErrorCode } from './state-error-class';

export { StateError, type StateErrorCode };

export const hasCode = (thrown: unknown, code: StateErrorCode): boolean =>
  thrown instanceof StateError && thrown.code === code;

/** Returns the UNKNOWN_OUTCOME error for a write that members may have executed. */
export function unknownOutcome(failure: unknown): StateError {
  const { message, cause } = new UnknownOutcomeError([failure]);
  return new StateError('UNKNOWN_OUTCOME', message, { cause });
}

/** Returns the INVALID_FIELD error for a field that members would reject. */
export const invalid = (field: string, reason: string): StateError =>
  new StateError('INVALID_FIELD', `${field}: ${reason}`);

function rejectFractionalCost(request: Readonly<Record<string, unknown>>): void {
  for (const field of request['op'] === 'set_budget' ? ['limit'] : ['cost_max', 'cost'])
    if (typeof request[field] === 'number' && !Number.isInteger(request[field])) throw invalid(field, COST_RULE);
}

function rejectSurrogate(value: unknown): unknown {
  if (typeof value === 'string' && !value.isWellFormed()) throw new LostValue('an unpaired surrogate');
  return value;
}

/** A field that JSON dropped or turned into null could remove a condition from the request, or reset a limit. */
const copyAsJson = (request: object): unknown =>
  JSON.parse(strictJson(request, (problem) => invalid('request', `is not JSON: ${problem}`), rejectSurrogate));

/** Validates a request and removes its undefined fields. Throws a StateError that names the invalid field. */
export function checkedRequest(request: object): StateOperation {
  const json = simpleCopy(request) ?? copyAsJson(request);
  const error = validateRequest(json);
  if (error === undefined) return json as StateOperation;
  rejectFractionalCost(json as Readonly<Record<string, unknown>>);
  throw stateErrorOf(error);
}

/** Throws a StateError unless the value is undefined or a valid revision. */
export function checkRevision(field: string, revision: number | undefined): void {
  if (revision !== undefined && !(Number.isSafeInteger(revision) && revision >= 0))
    throw invalid(field, 'must be a non-negative integer');
}

/** Converts a verified failure to the error that the caller receives. */
export const stateErrorOf = (failure: Failure): StateError =>
  new StateError(failure.error, failureMessage(failure), failure);

/** Throws a StateError if an encoded request is too large. */
export function checkSize({ length }: Uint8Array, bytesMax: number): void {
  if (length > bytesMax) throw invalid('request', `has ${length} bytes as JSON, but the limit is ${bytesMax}`);
}
