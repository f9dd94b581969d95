import type { Ticket } from '@concordat/shared-state';
import { StateError } from '../state/state-error';
import { NOT_STORED } from './outcomes';
import type { StoredOutcome } from './ticket-store';

/** The error code for each outcome other than `done`. */
export const CODES = { failed: 'FAILED', no_effect: 'NO_EFFECT' } as const;

/** Returns whether the swarm has the outcome of the ticket's effect. */
export const hasOutcome = ({ state }: Ticket): boolean => state === 'done' || state in CODES;

/**
 * Returns the result of a ticket whose outcome the swarm has, or throws its error. The ticket may have been settled, so
 * its state counts even if the store's record differs.
 */
export function resultOfEnded(
  ticket: Ticket,
  record?: StoredOutcome | 'begun' | 'running',
): { readonly result: unknown; readonly warning?: string } {
  const { id, state, reason } = ticket;
  const stored = typeof record === 'object' && record.outcome === 'done' ? record : undefined;
  const result: unknown = stored && JSON.parse(stored.result ?? 'null');
  if (state === 'failed' || state === 'no_effect') {
    const conflict = stored ? ', but the store shows that its effect completed, so check before you repeat it' : '';
    throw new StateError(CODES[state], `ticket ${id} is ${state}${conflict}: ${reason}`, { ticket, result });
  }
  if (stored !== undefined) return { result, ...(stored.reason ? { warning: stored.reason } : {}) };
  const missing = `ticket ${id} is done, but this store has no result: it was settled, or ran with another store`;
  return { result: null, warning: reason.startsWith(NOT_STORED) ? reason : missing };
}
