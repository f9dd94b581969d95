import { AsyncLocalStorage } from 'node:async_hooks';
import type { Ticket } from '@concordat/shared-state';
import { hasCode, StateError } from '../state/state-error';
import type { CallOptions } from '../state/types';
import { DAMAGED, resultOfEnded } from '../tickets/ended-ticket';
import { noEffect } from '../tickets/outcomes';
import { type RunRecord, StoreAccess, storeFailed } from '../tickets/store-access';
import type { SwarmTickets } from '../tickets/swarm-tickets';
import { endOf } from '../tickets/ticket-end';
import type { TicketStore } from '../tickets/ticket-store';
import type { TicketedResult, TicketEnd } from '../tickets/types';
import type { ActionCall, ActionOptions } from './action-call';
import { settleAdvice } from './advice';
import { defaultKey, equalTickets } from './equal-tickets';
import { hasRun, isUnfinished, isUnused, newestFirst } from './ticket-states';

export const INTERRUPTED: TicketEnd = { outcome: 'unsure', reason: 'the effect was interrupted' };

const enclosing = new AsyncLocalStorage<readonly Ticket[]>();

/** Runs an effect whose own calls do not wait for its ticket as an equal action. Neither could otherwise end. */
export const insideTicket = <T>(ticket: Ticket, effect: () => T): T =>
  enclosing.run([...(enclosing.getStore() ?? []), ticket], effect);

const isEnclosing = ({ id, key, state }: Ticket): boolean =>
  state === 'started' && (enclosing.getStore() ?? []).some((each) => each.id === id && each.key === key);

export function stillRunning(ticket: Ticket): StateError {
  const message = `another call is still running this action under ticket ${ticket.id}: repeat this call later, and do not settle the ticket`;
  return new StateError('STILL_RUNNING', message, { ticket });
}

/** What the swarm and the store know about the runs of one call's action, and of equal actions. */
export class EarlierRuns {
  constructor(
    private readonly tickets: SwarmTickets,
    private readonly call: ActionCall,
    private readonly store: TicketStore | undefined,
    private readonly options: ActionOptions,
  ) {}

  isStartedHere({ executor, store }: Ticket): boolean {
    return executor === this.tickets.id && store === this.store?.id;
  }

  async recordOf(ticket: Ticket): Promise<RunRecord> {
    const { store, tickets } = this;
    if (store?.id !== ticket.store) return undefined;
    const access = new StoreAccess(store, tickets.originId ?? '', ticket.id, { timeoutMs: this.options.timeoutMs });
    try {
      const record = await access.inspect(ticket);
      if (record !== undefined || !hasRun(ticket)) return record;
      // A user's own store may lack `inspect`. This record also keeps a stalled call from running a settled ticket.
      return await access.once(ticket, () => Promise.resolve(noEffect('the ticket was settled')));
    } catch (thrown) {
      throw thrown instanceof StateError ? thrown : storeFailed(ticket.id, thrown, ticket);
    }
  }

  /**
   * Returns a ticket that was settled as `no_effect` with the outcome of its run, if the store contradicts the
   * settlement. Throws `STILL_RUNNING` while that run lasts.
   */
  async ranDespiteSettlement(ticket: Ticket): Promise<Ticket | undefined> {
    const record = await this.recordOf(ticket);
    if (record === 'running') throw stillRunning(ticket);
    return typeof record === 'object' && record.outcome !== 'no_effect'
      ? { ...ticket, state: record.outcome }
      : undefined;
  }

  /**
   * Returns the equal tickets under other keys, before a new ticket or before the start of the `granted` one. Throws
   * `UNSURE` or `STILL_RUNNING` if one of them blocks the call.
   */
  async checkEqual(key: string, options: CallOptions, granted?: Ticket): Promise<Ticket[]> {
    const { tickets, call } = this;
    const byKeys = granted === undefined ? ((await call.findEqual?.(options)) ?? []) : [];
    const checked: Ticket[] = [];
    for (const ticket of newestFirst([...byKeys, ...(await equalTickets(tickets, call, options, granted))])) {
      // With keys of their own, users declare that equal calls are different actions.
      const blocks = isUnfinished(ticket) && (call.keyedBy !== 'user' || ticket.key === defaultKey(call.request));
      if (ticket.key !== key)
        checked.push(blocks && !isEnclosing(ticket) ? await this.requireEnded(ticket, options) : ticket);
    }
    return checked.filter((ticket) => !isUnused(ticket));
  }

  /**
   * Reports what the store knows about a ticket that another call has started, and returns the ticket. Throws `UNSURE`
   * or `STILL_RUNNING` unless it has then ended. Deliberate repeats may run side by side.
   */
  async requireEnded(known: Ticket, options: CallOptions): Promise<Ticket> {
    const record = await this.recordOf(known);
    if (record === 'running') {
      if (this.call.keyedBy === 'call') return known;
      throw stillRunning(known);
    }
    const end = record === 'begun' ? INTERRUPTED : record === 'damaged' ? { ...INTERRUPTED, reason: DAMAGED } : record;
    const ticket = end !== undefined && this.isStartedHere(known) ? await this.report(known, end, options) : known;
    if (ticket.state === 'started') throw stillRunning(ticket);
    if (ticket.state === 'unsure') throw this.unsure(ticket);
    return ticket;
  }

  unsure(ticket: Ticket, cause?: unknown): StateError {
    const { id, reason } = ticket;
    const advice = settleAdvice(ticket, this.options.command, this.tickets.id);
    const message = `ticket ${id} is unsure (${reason || 'its run was interrupted'}): this action may have had an effect, so it is not retried. ${advice}`;
    return new StateError('UNSURE', message, { ticket, cause });
  }

  /** Returns the result of the call's ticket, which is `done`. Throws `FAILED` if the ticket is `failed`. */
  async resultOf<Result>(ticket: Ticket): Promise<TicketedResult<Result>> {
    // Another client may be another tenant, unless the user's key says that this is the same action.
    const mayRead = ticket.executor === this.tickets.id || this.call.keyedBy === 'user';
    const record = mayRead ? await this.recordOf(ticket) : undefined;
    const why = this.isStartedHere(ticket) ? 'this store has no result' : 'the action ran with another store or key';
    const stored = resultOfEnded(ticket, record, why);
    return { ...stored, ticket, repeated: true } as TicketedResult<Result>;
  }

  private async report(ticket: Ticket, end: TicketEnd, options: CallOptions): Promise<Ticket> {
    try {
      return await this.tickets.finish(ticket.id, endOf(end), options);
    } catch (thrown) {
      if (!hasCode(thrown, 'WRONG_STATE')) throw thrown;
      return (thrown as StateError).ticket ?? ticket;
    }
  }
}
