import { canonicalJson, PROTOCOL_VERSION, utf8Text } from '@concordat/protocol';
import { changeShapes } from './changes/shapes';
import type { ChangeOperation } from './changes/types';
import {
  base64Url,
  clientIdText,
  count,
  flag,
  integer,
  isObject,
  key,
  list,
  matching,
  must,
  object,
  oneOf,
  operation,
  pair,
  prefix,
  text,
  type Check,
  type Shape,
} from './checks';
import { BOUNDS, LIMIT_NAMES } from './limits';
import { RELATIONS, type OperationName, type StateRequest } from './requests';
import { fail, type Failure } from './results';
import type { ArgumentsOperation } from './tickets/requests';
import { LARGE_ARGUMENT_SHAPES, TICKET_SHAPES } from './tickets/shapes';

const [lease, value] = [integer(1), text(BOUNDS.valueBytes)];

const COMPARED = { value, revision: count, created: count, version: count, lease: count };
const ofKey = object(
  { key },
  {
    is: oneOf(RELATIONS),
    ...COMPARED,
  },
);
const ofLock = object({ lock: key, fence: integer(1) });
const comparison: Check = (input) => {
  if (isObject(input) && 'lock' in input) return ofLock(input);
  const fields = Object.keys(COMPARED);
  return (
    ofKey(input) ??
    must(fields.filter((field) => field in (input as object)).length === 1, `about one of ${fields.join(', ')}`)
  );
};

const steps = list(BOUNDS.txnSteps, operation({ get: [{ key }], put: [{ key, value }, { lease }], delete: [{ key }] }));
/**
 * Validates a transaction branch. A branch may write each key only once. The reason is that all writes are checked in
 * advance against the state before the transaction, so a check would not see an earlier write to the same key.
 */
const branch: Check = (input) => {
  const wrong = steps(input);
  if (wrong !== undefined) return wrong;
  const written = (input as { op: string; key: string }[]).filter(({ op }) => op !== 'get').map((step) => step.key);
  return must(new Set(written).size === written.length, 'a list that writes each key once');
};

const writers = list(BOUNDS.writers, clientIdText);
const limits = Object.fromEntries(LIMIT_NAMES.map((name) => [name, count]));

const ttl = integer(BOUNDS.ttlMsMin, BOUNDS.ttlMsMax);
const lockOptions = { permits: integer(1, BOUNDS.permits), value: text(BOUNDS.lockValueBytes), queue: flag };
const callId = matching(/^[\w-]{16,64}$/, '16 to 64 letters, digits, hyphens or underscores');
const LOCK_SHAPES = {
  lock: [{ name: key, ttl_ms: ttl, call_id: callId }, lockOptions],
  cancel_lock: [{ name: key, call_id: callId }],
} as const;

const SHAPES: Readonly<
  Record<
    Exclude<OperationName, (ChangeOperation | ArgumentsOperation)['op'] | keyof typeof LOCK_SHAPES | 'begin_votes'>,
    Shape
  >
> = {
  get: [{ key }],
  list: [{ prefix }, { after: key, limit: integer(1, BOUNDS.keysAtOnce), keys_only: flag }],
  put: [
    { key, value },
    { lease, if_revision: count },
  ],
  delete: [{ key }, { if_revision: count }],
  delete_prefix: [{ prefix }],
  txn: [{}, { if: list(BOUNDS.txnSteps, comparison), then: branch, else: branch }],
  grant: [{ ttl_ms: ttl }],
  renew: [{ leases: list(BOUNDS.leasesAtOnce, lease) }],
  revoke: [{ lease }],
  acquire: [{ name: key, lease }, lockOptions],
  release: [{ name: key, lease }],
  get_lock: [{ name: key }],
  set_limits: [{}, { ...limits, value_bytes: integer(0, BOUNDS.valueBytes) }],
  set_namespace: [
    {
      prefix: (input) => prefix(input) ?? must(!(input as string).startsWith('~'), 'outside of ~'),
      writers: (input) => (input === null ? undefined : writers(input)),
    },
  ],
  expire: [{ leases: list(BOUNDS.leasesAtOnce, pair) }],
  tick: [{}],
  ...TICKET_SHAPES,
};

const delegation = { as: object({ key: base64Url, signature: base64Url }) };
/**
 * Protocol 2 has no pending changes, no large arguments and no `lock`. Its error for an unknown operation lists the
 * known ones, and members sign it.
 */
const ofProtocol2 = operation(SHAPES, delegation);
const SHAPES_3 = { ...SHAPES, ...changeShapes(SHAPES), ...LARGE_ARGUMENT_SHAPES, ...LOCK_SHAPES };
const ofProtocol3 = operation(SHAPES_3, delegation);
const ofProtocol4 = operation(
  {
    ...SHAPES_3,
    grant: [SHAPES.grant[0], { unordered: flag }],
    lock: [LOCK_SHAPES.lock[0], { ...lockOptions, unordered: flag }],
    expire: [SHAPES.expire[0], { epoch: count, generation: count }],
    begin_votes: [{ run_id: callId }],
  },
  delegation,
);

function checkOf(protocol: number): Check {
  if (protocol >= 4) return ofProtocol4;
  return protocol === 3 ? ofProtocol3 : ofProtocol2;
}

/**
 * Validates a JSON value as a request. Returns a failure that names the first invalid field, or undefined if the
 * request is valid in the given protocol.
 */
export function validateRequest(json: unknown, protocol = PROTOCOL_VERSION): Failure | undefined {
  const wrong = checkOf(protocol)(json);
  if (wrong === undefined) return undefined;
  return fail('INVALID_FIELD', wrong.startsWith('.') ? wrong.slice(1) : `request${wrong}`);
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
    if (failure !== undefined || canonicalJson(json) === written) return failure ?? (json as StateRequest);
  } catch (error) {
    if (!(error instanceof SyntaxError || error instanceof RangeError)) throw error;
  }
  return fail('INVALID_FIELD', 'request: must be canonical JSON (RFC 8785) in UTF-8');
}
