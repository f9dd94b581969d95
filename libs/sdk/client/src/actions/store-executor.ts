import type { Ticket } from '@concordat/shared-state';
import { hasCode, StateError } from '../state/state-error';
import { pause, PAUSE_MS } from '../swarm/waiting';
import type { SwarmTickets } from '../tickets/swarm-tickets';
import { EffectError, type TicketStore } from '../tickets/ticket-store';
import type { TicketRequest } from '../tickets/types';
import { PRUNES, ticketedCall, type WithTicketOptions } from '../tickets/with-ticket';
import type { Executor } from './action-call';
import { endOfWait, isOutage } from './approval-loop';

/**
 * Returns the executor that runs an effect with `withTicket`, on a store that does not roll back, and prunes the store.
 * Within `waitMs`, it repeats a start or a report that an outage has interrupted.
 */
export function storeExecutor<Result>(
  tickets: SwarmTickets,
  request: TicketRequest,
  store: TicketStore,
  effect: (ticket: Ticket) => Result | Promise<Result>,
  { reuse, storedResult }: Pick<WithTicketOptions<unknown, undefined, Result>, 'reuse' | 'storedResult'> = {},
): Executor<Result> {
  const { kind, resource = '', salt, costMax } = request;
  const run: Executor<Result>['run'] = async (ticket, { waitMs, timeoutMs, signal }) => {
    const endMs = endOfWait(waitMs);
    const pauseMs = (): number => Math.max(0, Math.min(endMs - performance.now(), PAUSE_MS.most));
    const own: { hasRun?: true; returned?: { readonly result: Result } } = {};
    const cost = (): number => Math.min(costMax ?? Infinity, ticket.cost_max);
    const config = { kind, store, resource, cost, reuse, storedResult, [PRUNES]: true };
    const call = ticketedCall(tickets, config, async (_: unknown, context) => {
      if (signal?.aborted === true) throw new EffectError('no_effect', 'the call was cancelled');
      own.hasRun = true;
      own.returned = { result: await effect(context.ticket) };
      return own.returned.result;
    });
    for (let isResumed = ticket.state !== 'granted'; ; isResumed = true) {
      try {
        // The signal does not interrupt the start, because that could leave the ticket started.
        const outcome = await call(ticket, request.arguments, { salt, timeoutMs, waitMs: pauseMs() });
        if (own.returned === undefined) return outcome;
        const { resultUnavailable: _unavailable, ...reported } = outcome;
        return { ...reported, ...own.returned, repeated: false };
      } catch (thrown) {
        // An earlier attempt started the ticket, and the time to run it is over. The loop then requests a new one.
        if (hasCode(thrown, 'NO_EFFECT') && !own.hasRun && isResumed) {
          const { message, ticket: ended = ticket } = thrown as StateError;
          throw new StateError('WRONG_STATE', message, { ticket: ended });
        }
        const cause = hasCode(thrown, 'UNREPORTED') ? (thrown as StateError).cause : thrown;
        if (!isOutage(cause) || pauseMs() === 0) throw thrown;
        await pause(pauseMs(), signal);
      }
    }
  };
  const { running, closed } = tickets.loopParts;
  return { store, run: (ticket, limits) => running.run(closed, () => run(ticket, limits)) };
}
