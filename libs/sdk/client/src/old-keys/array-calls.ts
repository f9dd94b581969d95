import type { Ticket } from '@concordat/shared-state';
import type { ActionCall } from '../actions/action-call';
import { type AnyFunction, hasUndeclaredArray, hasUnreadIndex } from '../approvals/accidental-arguments';
import { StateError } from '../state/state-error';

/** Throws `KEY_REUSED` if version 0.3.0 ran an equal action from an array method. The corrected call is its retry. */
function checkNotRunByAccident(fn: AnyFunction, [ticket]: readonly Ticket[]): void {
  const args: unknown = JSON.parse(ticket?.arguments ?? 'null');
  if (ticket !== undefined && Array.isArray(args) && (hasUndeclaredArray(fn, args) || hasUnreadIndex(fn, args)))
    throw new StateError(
      'KEY_REUSED',
      `an array method has made this call before, and its ticket ${ticket.id} is ${ticket.state}. This call did not run: to run it again, set the option \`key\``,
      { ticket },
    );
}

/** Returns the fields with which a call of `fn` recognises a run whose key includes the index from an array method. */
export const arrayCallCheck = (fn: AnyFunction): Pick<ActionCall, 'checkEarlier' | 'checksRunsBefore'> => ({
  checkEarlier: (runs) => checkNotRunByAccident(fn, runs),
  checksRunsBefore: 'arrayCallChecks',
});
