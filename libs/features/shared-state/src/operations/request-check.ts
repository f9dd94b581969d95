import { type Check, object } from '@concordat/protocol/checks';
import { base64Url, operation, type Shape } from '../checks';
import type { OperationName } from '../requests';
import { operationEntry, operationNames } from './table';

const DELEGATION = { as: object({ key: base64Url, signature: base64Url }) };
/** In protocol 3, members sign an error that lists the operations of a change, and ends with these. */
const LISTED_LAST: readonly OperationName[] = ['revoke_ticket', 'finish'];

function shapeOf(op: OperationName, protocol: number): Shape {
  const { shape, added = {} } = operationEntry(op);
  const [required, optional = {}] = typeof shape === 'function' ? shape(checkInChange(protocol)) : shape;
  const later = Object.entries(added).filter(([since]) => Number(since) <= protocol);
  return [required, later.reduce((fields, [, more]) => ({ ...fields, ...more }), optional)];
}

const shapesOf = (names: readonly OperationName[], protocol: number): Record<string, Shape> =>
  Object.fromEntries(names.map((op) => [op, shapeOf(op, protocol)]));

function checkInChange(protocol: number): Check {
  const names = operationNames(({ inChangeSince = Infinity }) => inChangeSince <= protocol);
  names.sort((one, other) => LISTED_LAST.indexOf(one) - LISTED_LAST.indexOf(other));
  return operation(shapesOf(names, protocol));
}

/** Builds the check for the requests of a protocol. */
export function createRequestCheck(protocol: number): Check {
  const names = operationNames(({ since }) => since <= protocol);
  return operation(shapesOf(names, protocol), DELEGATION);
}
