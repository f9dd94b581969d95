import type { Ticket } from '@concordat/shared-state';
import { ApprovalLoop } from '../actions/approval-loop';
import { hiddenOpenTicket, isRejected, isUnfinished, isUnused } from '../actions/ticket-states';
import { StateError } from '../state/state-error';
import type { CallOptions } from '../state/types';
import type { LoopClient } from '../actions/loop-client';
import type { AwaitApprovalOptions, TicketRequest } from './types';

/** Returns the ticket of the action's key. Replaces a ticket that had no effect, unless it rejected this same action. */
async function currentTicket(tickets: LoopClient, action: TicketRequest, options: CallOptions): Promise<Ticket> {
  for (let { again } = action; ;) {
    try {
      const ticket = await tickets.request({ ...action, again }, options);
      if (!isUnused(ticket)) return ticket;
      again = ticket.id;
    } catch (thrown) {
      const hidden = hiddenOpenTicket(thrown);
      if (hidden !== undefined && isUnfinished(hidden)) return hidden;
      const other = thrown instanceof StateError && thrown.code === 'KEY_REUSED' ? thrown.ticket : undefined;
      if (other === undefined || !(isUnused(other) || isRejected(other))) throw thrown;
      again = other.id;
    }
  }
}

/** Implements `tickets.awaitApproval`, for which the key alone identifies the action. */
export const awaitApproval = (
  tickets: LoopClient,
  action: TicketRequest,
  options: AwaitApprovalOptions,
): Promise<Ticket> =>
  new ApprovalLoop(
    tickets,
    { select: (limits) => currentTicket(tickets, action, limits), use: (ticket) => Promise.resolve(ticket) },
    options,
  ).run();
