import { tableChangeRefusal, utf8Length } from '@concordat/protocol';
import { base64Url, count, hexDigest, isObject, must, object, operation, type Check, type Shape } from '../checks';
import { CHANGE_BOUNDS, OPERATOR_OPERATIONS, type ChangeOperation, type StateChange } from './types';

const OVERRIDE_DEPTH_MAX = 4;

const isShallow = (value: unknown, depth: number): boolean =>
  typeof value !== 'object' ||
  value === null ||
  (depth > 0 && Object.values(value).every((each) => isShallow(each, depth - 1)));

const command: Check = (value) =>
  must(
    isObject(value) &&
      isShallow(value, OVERRIDE_DEPTH_MAX) &&
      utf8Length(JSON.stringify(value)) <= CHANGE_BOUNDS.overrideBytes,
    `an object of at most ${OVERRIDE_DEPTH_MAX} levels and ${CHANGE_BOUNDS.overrideBytes} bytes`,
  );

/** Returns the fields of each operation on pending changes. `requests` has the fields of the requests inside changes. */
export function changeShapes(
  requests: Readonly<Record<StateChange['request']['op'], Shape>>,
): Record<ChangeOperation['op'], Shape> {
  const ofState = object({
    request: operation(Object.fromEntries(OPERATOR_OPERATIONS.map((op) => [op, requests[op]]))),
  });
  const ofOverride = object({ command });
  const change: Check = (value) => {
    if (!isObject(value)) return must(false, 'an object');
    const { kind, ...fields } = value;
    if (kind === 'state') return ofState(fields);
    return kind === 'override' ? ofOverride(fields) : tableChangeRefusal(value)?.refused;
  };
  const signed = { revision: count, key: base64Url, signature: base64Url };
  return {
    approve_change: [{ change, expires_at: count, ...signed }],
    withdraw_change: [{ id: hexDigest, ...signed }],
    get_change: [{ id: hexDigest }],
    list_changes: [{}, { after: hexDigest }],
  };
}
