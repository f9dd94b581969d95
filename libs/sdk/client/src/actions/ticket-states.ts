import type { Ticket } from '@concordat/shared-state';
import { hasCode, StateError } from '../state/state-error';
import type { CallOptions } from '../state/types';
import type { LoopClient } from './loop-client';

// What the state of a ticket means to a caller (docs/actions.md). The Python client has the same rules.

const WITHDRAWN = 'withdrawn: ';

/** Returns true if the approvers agreed, but the budget had too little left at the time. */
export const isOverBudget = ({ state, votes }: Ticket): boolean =>
  state === 'refused' && votes.at(-1)?.approve === true;

export const isWithdrawn = ({ state, reason, requester, ended_by: endedBy }: Ticket): boolean =>
  state === 'revoked' && endedBy === requester && reason.startsWith(WITHDRAWN);

/** Returns true if the ticket ended without an effect and without a rejection, so that a call requests a new one. */
export const isUnused = (ticket: Ticket): boolean =>
  ticket.state === 'lapsed' || ticket.state === 'no_effect' || isOverBudget(ticket) || isWithdrawn(ticket);

export const isRejected = (ticket: Ticket): boolean =>
  (ticket.state === 'refused' || ticket.state === 'revoked') && !isUnused(ticket);

export const isVotedDown = (ticket: Ticket): boolean => ticket.state === 'refused' && !isOverBudget(ticket);

export const isUnstarted = ({ state }: Ticket): boolean => state === 'asked' || state === 'granted';
export const isUnfinished = ({ state }: Ticket): boolean => state === 'started' || state === 'unsure';
export const hasRun = ({ state }: Ticket): boolean => state === 'done' || state === 'failed';

/** Returns the ticket because of which a restricted client's request has failed: it is open, and hidden from that client. */
export const hiddenOpenTicket = (thrown: unknown): Ticket | undefined =>
  thrown instanceof StateError && thrown.reason === 'hidden_ticket_open' ? thrown.ticket : undefined;

/** Sorts tickets, and keeps one version of each: the last one, unless only an earlier one has the key. */
export function newestFirst(tickets: readonly Ticket[]): Ticket[] {
  const byId = new Map<number, Ticket>();
  for (const ticket of tickets) if (ticket.key !== '' || !byId.has(ticket.id)) byId.set(ticket.id, ticket);
  return [...byId.values()].sort((a, b) => b.id - a.id);
}

/**
 * Revokes a ticket of this client in such a way that the next call requests a new one. Resolves with the ticket, which
 * is unchanged if it has started or ended in the meantime.
 */
export async function withdraw(
  tickets: Pick<LoopClient, 'revoke'>,
  ticket: Ticket,
  why: string,
  options: CallOptions,
): Promise<Ticket> {
  try {
    return await tickets.revoke(ticket.id, { ...options, reason: WITHDRAWN + why });
  } catch (thrown) {
    if (!hasCode(thrown, 'WRONG_STATE')) throw thrown;
    return (thrown as StateError).ticket ?? ticket;
  }
}

const withReason = (text: string, reason: string): string =>
  reason === '' ? text : `${text}: ${JSON.stringify(reason)}`;

export function rejection(ticket: Ticket): StateError {
  const { id, state, votes, reason } = ticket;
  const against = votes
    .filter(({ approve }) => !approve)
    .map((vote) => withReason(vote.name || vote.voter, vote.reason));
  const what = isVotedDown(ticket)
    ? `rejected by ${against.join(' and ') || 'its approvers'}`
    : withReason(state, reason);
  return new StateError('REJECTED', `ticket ${id} was ${what}. The action did not run.`, { ticket });
}

export function stillWaiting(ticket: Ticket): StateError {
  const message = `ticket ${ticket.id} is waiting for approval, and the action has not run: repeat the same call to keep waiting`;
  return new StateError('STILL_WAITING', message, { ticket });
}

export function tooFewApprovers(ticket: Ticket): StateError {
  const message = `ticket ${ticket.id} cannot be approved, because too few of its approvers can still vote. The action has not run: ask an operator to check \`concordat ticket policy show ${ticket.policy}\`, and then repeat the same call`;
  return new StateError('TOO_FEW_APPROVERS', message, { ticket });
}

/** Returns the cost that counts for a call with this ticket's action. A cost from the arguments replaces the declared one. */
export const effectiveCost = (ticket: Ticket, declared = 0): number =>
  ticket.cost_from === undefined ? declared : ticket.cost_max;
