import type { Ticket } from '@concordat/shared-state';
import { StateError } from '../state/state-error';
import { NOT_STORED } from './outcomes';
import type { RunRecord } from './store-access';

/** The error code for each outcome other than `done`. */
export const CODES = { failed: 'FAILED', no_effect: 'NO_EFFECT' } as const;

/** The reason of a ticket, and part of a warning, if the store's record fails its check. */
export const DAMAGED = 'its record in the store is damaged, or belongs to another action';

const NO_RESULT = 'this store has no result: it was settled, or ran with another store';
const NEEDS_KEY = 'a stored result cannot be checked without its key: pass the ticket instead of its id';

/** Returns whether the swarm has the outcome of the ticket's effect. */
export const hasOutcome = ({ state }: Ticket): boolean => state === 'done' || state in CODES;

/**
 * Returns the result of a ticket whose outcome the swarm has, or throws its error. The ticket may have been settled, so
 * its state counts even if the store's record differs. `missing` is the warning if the store has no result.
 */
export function resultOfEnded(
  ticket: Ticket,
  record: RunRecord,
  missing = `ticket ${ticket.id} is done, but ${ticket.key === '' ? NEEDS_KEY : NO_RESULT}`,
): { readonly result: unknown; readonly warning?: string } {
  const { id, state, reason } = ticket;
  const stored = typeof record === 'object' && ['done', state].includes(record.outcome) ? record : undefined;
  const result: unknown = stored && JSON.parse(stored.result ?? 'null');
  if (state === 'failed' || state === 'no_effect') {
    const isDone = stored?.outcome === 'done';
    const conflict = isDone ? ', but the store shows that its effect completed, so check before you repeat it' : '';
    throw new StateError(CODES[state], `ticket ${id} is ${state}${conflict}${reason && `: ${reason}`}`, {
      ticket,
      result,
    });
  }
  if (stored !== undefined) return { result, ...(stored.reason ? { warning: stored.reason } : {}) };
  if (record === 'damaged')
    return { result: null, warning: `ticket ${id} is done, but its result is not available: ${DAMAGED}` };
  return { result: null, warning: reason.startsWith(NOT_STORED) ? reason : missing };
}
