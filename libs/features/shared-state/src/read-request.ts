import {
  canonicalJson,
  DEPLOY_REQUEST_BYTES_MAX,
  FIRST_PROTOCOL,
  PROTOCOL_VERSION,
  STATE_REQUEST_BYTES_MAX,
  utf8Text,
} from '@concordat/protocol';
import type { Check } from '@concordat/protocol/checks';
import { invalidField } from './checks';
import { createRequestCheck } from './operations/request-check';
import type { StateRequest } from './requests';
import { fail, type Failure } from './results';

const checks: Check[] = [];

const checkOf = (protocol: number): Check =>
  (checks[protocol] ??= createRequestCheck(Math.max(FIRST_PROTOCOL.sharedState, protocol)));

/**
 * Validates a JSON value as a request. Returns a failure that names the first invalid field, or undefined if the
 * request is valid in the given protocol.
 */
export function validateRequest(json: unknown, protocol = PROTOCOL_VERSION): Failure | undefined {
  return invalidField(checkOf(protocol)(json));
}

/** Returns the maximum size of a request as JSON. Only a deployment and its approvals may use the larger limit. */
export function requestBytesMax(request: StateRequest): number {
  const { op } = request.op === 'approve_change' && request.change.kind === 'state' ? request.change.request : request;
  return op === 'deploy_app' ? DEPLOY_REQUEST_BYTES_MAX : STATE_REQUEST_BYTES_MAX;
}

/**
 * Parses and validates an encoded request. Only canonical JSON is accepted, so that two parsers cannot interpret the
 * same bytes differently.
 */
export function readStateRequest(bytes: Uint8Array, protocol = PROTOCOL_VERSION): StateRequest | Failure {
  try {
    const written = utf8Text(bytes);
    const json: unknown = JSON.parse(written);
    // Validate the shape first, so that `canonicalJson` never recurses into a deeply nested value.
    const failure = validateRequest(json, protocol);
    if (failure !== undefined) return failure;
    const max = requestBytesMax(json as StateRequest);
    if (bytes.length > max) return fail('INVALID_FIELD', 'request_too_large', { field: 'request', max });
    if (canonicalJson(json) === written) return json as StateRequest;
  } catch (error) {
    if (!(error instanceof SyntaxError || error instanceof RangeError)) throw error;
  }
  return fail('INVALID_FIELD', 'request_not_canonical', { field: 'request' });
}
