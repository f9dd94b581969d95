import { isFailure, TICKET_STATES, type Ticket } from '@concordat/shared-state';
import type { Step } from './ticket-log';

/** The races and edge cases that schedules with tickets should reach, in addition to every ticket state. */
const RACES = [
  'ask_repeated',
  'ask_for_other_arguments',
  'ask_again',
  'large_arguments',
  'parts_missing',
  'cost_derived',
  'amount_refused',
  'over_budget',
  'own_vote',
  'grant_under_old_policy',
  'start_repeated',
  'start_by_second_store',
  'start_after_revoke',
  'start_after_lapse',
  'start_while_halted',
  'start_while_busy',
  'revoke_after_start',
  'halt_by_failures',
  'finish_after_unsure',
  'settled_by_operator',
  'settle_too_early',
  'executor_paused',
  'executor_crashed',
  'effect_applied',
  'effect_repeated',
  'receipt_expired',
  'fence_stale',
  'receipt_false',
  'word_of_liar',
  'open_at_crash',
  'open_at_snapshot',
  'open_at_epoch',
] as const;

export const TICKET_EVENTS = [...TICKET_STATES, ...RACES] as const;
export type TicketEvent = (typeof TICKET_EVENTS)[number];

function ofRefusedStart(error: string, { state }: Ticket): TicketEvent | undefined {
  if (error === 'HALTED') return 'start_while_halted';
  if (error === 'RESOURCE_BUSY') return 'start_while_busy';
  if (error !== 'WRONG_STATE') return undefined;
  if (state === 'revoked') return 'start_after_revoke';
  // If a start fails with WRONG_STATE although the ticket's state is still `granted`, the ticket has expired.
  return state === 'lapsed' || state === 'granted' ? 'start_after_lapse' : undefined;
}

/** Returns the race or edge case that a request exercised, if any. `before` is the ticket before the request. */
export function raceOf({ operation, caller, result, tickets }: Step, before?: Ticket): TicketEvent | undefined {
  const error = isFailure(result) ? result.error : undefined;
  const hasChanged = tickets.length > 0;
  if (operation.op === 'ask') {
    if (isFailure(result) && result.reason?.startsWith('amount_') === true) return 'amount_refused';
    if (error === 'OVER_BUDGET') return 'over_budget';
    if (error !== undefined) return error === 'KEY_REUSED' ? 'ask_for_other_arguments' : undefined;
    if (!hasChanged) return 'ask_repeated';
    return operation.again === undefined ? undefined : 'ask_again';
  }
  if (before === undefined) return undefined;
  const { state, requester, executor, store } = before;
  switch (operation.op) {
    case 'vote':
      return caller === requester ? 'own_vote' : undefined;
    case 'revoke_ticket':
      return state === 'started' ? 'revoke_after_start' : undefined;
    case 'start':
      if (state === 'started' && store !== operation.store) return 'start_by_second_store';
      if (error !== undefined) return ofRefusedStart(error, before);
      return hasChanged ? undefined : 'start_repeated';
    case 'finish':
      if (state !== 'unsure') return undefined;
      if (caller === executor) return hasChanged ? 'finish_after_unsure' : undefined;
      return hasChanged ? 'settled_by_operator' : 'settle_too_early';
    default:
      return undefined;
  }
}
