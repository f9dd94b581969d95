import { StateError } from '../state/state-error';
import type { EarlierRun } from './action-markers';
import { resultOfEnded } from './ended-ticket';
import type { TicketedResult } from './types';

const TO_RUN_AGAIN = 'choose a new ticket key, or set the option `reuse`';

/** Throws `KEY_REUSED` if the store has run something else under the call's key. */
export function checkSameRun({ ticket, isSame }: EarlierRun): void {
  if (!isSame)
    throw new StateError(
      'KEY_REUSED',
      `the store has run this key under ticket ${ticket.id}, with other arguments or another function, so this call did not run: for a new action, ${TO_RUN_AGAIN}`,
      { ticket },
    );
}

/** Returns the result of the run that a marker names, or throws its error. */
export function resultOfEarlier(earlier: EarlierRun, mayRead: boolean): TicketedResult<unknown> {
  const { ticket, record } = earlier;
  const { id, state } = ticket;
  checkSameRun(earlier);
  if (state === 'started')
    throw new StateError('STILL_RUNNING', `ticket ${id} is still running this action: repeat this call later`, {
      ticket,
    });
  if (state === 'unsure')
    throw new StateError(
      'UNSURE',
      `the store began this action under ticket ${id}, and its outcome is not known, so it is not retried. Check what happened. If it had no effect, ${TO_RUN_AGAIN}`,
      { ticket },
    );
  const missing = `the store no longer has it. To run the action again, ${TO_RUN_AGAIN}`;
  return { ...resultOfEnded(ticket, mayRead ? record : undefined, missing), ticket, repeated: true };
}
