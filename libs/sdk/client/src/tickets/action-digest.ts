import { portableHash } from '@concordat/protocol';
import { argumentsDigest, canonicalArguments } from '@concordat/shared-state';
import { checkedRequest, invalid, StateError } from '../state/state-error';
import type { TicketAction } from './types';

const SALT_LENGTH_MIN = 16;

/**
 * Returns the canonical JSON of an action's arguments. Throws a StateError that names any value that JSON cannot
 * represent exactly.
 */
export function argumentsText(value: unknown): string {
  try {
    return canonicalArguments(value);
  } catch (error) {
    throw error instanceof RangeError ? new StateError('INVALID_FIELD', error.message) : error;
  }
}

/**
 * Returns the digest, in hex, that binds a ticket to this action. An approver can compare it with a ticket's `digest`.
 * Throws a {@link StateError} for an invalid action.
 */
export function actionDigest({ kind, resource = '', arguments: args, salt }: TicketAction): string {
  if (salt !== undefined && !(typeof salt === 'string' && salt.length >= SALT_LENGTH_MIN && !/\p{Cs}/u.test(salt)))
    throw invalid('salt', `must be text of ${SALT_LENGTH_MIN} characters or more`);
  checkedRequest({ op: 'ask', kind, key: '-', resource });
  return argumentsDigest(portableHash, { kind, resource, arguments: argumentsText(args), salt: salt ?? '' });
}
