import { portableHash } from '@concordat/protocol';
import { argumentsDigest, canonicalArguments } from '@concordat/shared-state';
import { checkOptions } from '../options/check-options';
import { checkedRequest, invalid, StateError } from '../state/state-error';
import type { TicketAction, TicketRequest, TicketStart } from './types';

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

/** Throws for an unknown field of an action. */
export const checkAction = (
  action: Partial<TicketRequest & TicketStart> | undefined,
  surplus: readonly unknown[] = [],
): void => checkOptions('an action', action, surplus);

/**
 * Returns the digest, in hex, that binds a ticket to this action. An approver can compare it with a ticket's `digest`.
 * Throws a {@link StateError} for an invalid action.
 */
export function actionDigest(action: TicketAction, ...surplus: []): string {
  checkAction(action, surplus);
  const { kind, resource = '', arguments: args, salt } = action;
  if (salt !== undefined && !(typeof salt === 'string' && salt.length >= SALT_LENGTH_MIN && salt.isWellFormed()))
    throw invalid('salt', `must be text of ${SALT_LENGTH_MIN} characters or more`);
  checkedRequest({ op: 'ask', kind, key: '-', resource });
  return argumentsDigest(portableHash, { kind, resource, arguments: argumentsText(args), salt: salt ?? '' });
}
