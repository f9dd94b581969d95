import type { Ticket } from '@concordat/shared-state';
import { StateError } from '../state/state-error';
import { ALTERED, NOT_STORED } from './outcomes';
import type { RunRecord } from './store-access';
import type { StoredOutcome } from './ticket-store';
import type { TicketedResult } from './types';

/** The error code for each outcome other than `done`. */
export const CODES = { failed: 'FAILED', no_effect: 'NO_EFFECT' } as const;

/** The reason of a ticket, and part of a warning, if the store's record fails its check. */
export const DAMAGED = 'its record in the store is damaged, or belongs to another action';

const NO_RESULT = 'this store has no result: the ticket was settled, or ran with another store';
const NEEDS_KEY = 'a stored result cannot be checked without its key: pass the ticket instead of its id';

/** Returns whether the swarm has the outcome of the ticket's effect. */
export const hasOutcome = ({ state }: Ticket): boolean => state === 'done' || state in CODES;

/** What a repeated call learns about the result. */
export type Repeat = Pick<TicketedResult<unknown>, 'result' | 'warning' | 'resultUnavailable'>;

const unavailable = (warning: string, result: unknown = null): Repeat => ({ result, warning, resultUnavailable: true });

/** Returns the result of an outcome that is `done`. Every release has named a lost or altered result in the reason. */
export function resultOfStored({ result: text = 'null', reason }: StoredOutcome): Repeat {
  const result: unknown = JSON.parse(text);
  if (!reason) return { result };
  const isLost = reason.startsWith(NOT_STORED) || reason.startsWith(ALTERED);
  return isLost ? unavailable(reason, result) : { result, warning: reason };
}

/** Throws `RESULT_UNAVAILABLE` in place of a result that the action did not return. */
export function requireResult<Result>(outcome: TicketedResult<Result>): TicketedResult<Result> {
  const { result, ticket, warning = '', resultUnavailable } = outcome;
  if (resultUnavailable === undefined) return outcome;
  const advice = warning.startsWith(ALTERED) ? '. Return plain JSON, or select it with the option `storedResult`' : '';
  const message = `the action is done (ticket ${ticket.id}) and was not repeated, but its result is unavailable: ${warning}${advice}`;
  throw new StateError('RESULT_UNAVAILABLE', message, { ticket, result: result ?? undefined });
}

/**
 * Returns the result of a ticket whose outcome the swarm has, or throws its error. The ticket may have been settled, so
 * its state counts even if the store's record differs. `missing` is the warning if the store has no result.
 */
export function resultOfEnded(
  ticket: Ticket,
  record: RunRecord,
  missing = ticket.key === '' ? NEEDS_KEY : NO_RESULT,
): Repeat {
  const { id, state, reason } = ticket;
  const stored = typeof record === 'object' && ['done', state].includes(record.outcome) ? record : undefined;
  if (state === 'failed' || state === 'no_effect') {
    const isDone = stored?.outcome === 'done';
    const conflict = isDone ? ', but the store shows that its effect completed, so check before you repeat it' : '';
    throw new StateError(CODES[state], `ticket ${id} is ${state}${conflict}${reason && `: ${reason}`}`, {
      ticket,
      result: stored && resultOfStored(stored).result,
    });
  }
  if (stored !== undefined) return resultOfStored(stored);
  return unavailable(record === 'damaged' ? DAMAGED : reason.startsWith(NOT_STORED) ? reason : missing);
}
