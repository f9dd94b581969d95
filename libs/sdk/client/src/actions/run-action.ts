import type { Ticket } from '@concordat/shared-state';
import { withPolicyAdvice } from '../approvals/local-setup';
import { callOptionsOf } from '../state/channel';
import { hasCode, StateError } from '../state/state-error';
import type { CallOptions } from '../state/types';
import type { EarlierRun } from '../tickets/action-markers';
import { resultOfEarlier } from '../tickets/earlier-result';
import { StoreAccess } from '../tickets/store-access';
import { StoreUpkeep } from '../tickets/store-upkeep';
import type { SwarmTickets } from '../tickets/swarm-tickets';
import type { TicketStore } from '../tickets/ticket-store';
import type { TicketedResult } from '../tickets/types';
import type { ActionCall, ActionOptions, Executor } from './action-call';
import { ApprovalLoop, type LoopSteps } from './approval-loop';
import { EarlierRuns, INTERRUPTED, stillRunning } from './earlier-runs';
import { rememberedRun } from './remembered-run';
import { TicketChoice } from './ticket-choice';
import { hasRun, isUnstarted, isWithdrawn, withdraw } from './ticket-states';

/** The steps of the approval loop for a client that both requests and executes. */
class ActionSteps {
  private readonly earlier: EarlierRuns;
  private readonly choice: TicketChoice;
  /** The run that the last selection has found only in the store. */
  private remembered: EarlierRun | undefined;

  constructor(
    private readonly tickets: SwarmTickets,
    private readonly call: ActionCall,
    store: TicketStore | undefined,
    private readonly options: ActionOptions,
    private readonly markedStore = store,
  ) {
    this.earlier = new EarlierRuns(tickets, call, store, options);
    this.choice = new TicketChoice(tickets, call, this.earlier, options.command);
  }

  async follow<T>(use: LoopSteps<T>['use']): Promise<T> {
    const { tickets, call, options } = this;
    try {
      return await new ApprovalLoop(tickets, { select: (limits) => this.select(limits), use }, options).run();
    } catch (thrown) {
      if (call.keyedBy === 'call') await this.abandon(thrown);
      throw withPolicyAdvice(thrown, call.request.kind, tickets.id ?? '', options.command);
    }
  }

  async use<Result>(
    executor: Executor<Result>,
    ticket: Ticket,
    waitMs: number,
  ): Promise<TicketedResult<Result> | undefined> {
    const { earlier, options } = this;
    const { remembered } = this;
    if (remembered !== undefined)
      return resultOfEarlier(remembered, remembered.isOwn || this.call.keyedBy === 'user') as TicketedResult<Result>;
    if (hasRun(ticket)) {
      await this.updateStore(ticket);
      return earlier.resultOf(ticket);
    }
    if (ticket.state === 'granted') {
      await executor.beforeStart?.(ticket);
      // An equal action may have started during the wait for votes.
      await earlier.checkEqual(ticket.key, callOptionsOf(options), ticket);
    } else if ((await earlier.recordOf(ticket)) === 'running') throw stillRunning(ticket);
    else if (!earlier.isStartedHere(ticket))
      throw ticket.state === 'unsure' ? earlier.unsure(ticket) : stillRunning(ticket);
    try {
      return await executor.run(ticket, { timeoutMs: options.timeoutMs, signal: options.signal, waitMs });
    } catch (thrown) {
      const now = thrown instanceof StateError ? thrown.ticket : undefined;
      if (hasCode(thrown, 'UNSURE') && now?.partial === undefined)
        throw await this.reportUnsure(now ?? ticket, (thrown as Error).cause);
      options.signal?.throwIfAborted();
      if (hasCode(thrown, 'WRONG_STATE') && now !== undefined && now.state !== ticket.state) return undefined;
      throw thrown;
    }
  }

  private async select(limits: CallOptions): Promise<Ticket> {
    const { ensurePolicy, onTicket } = this.options;
    const { kind } = this.call.request;
    this.remembered = await rememberedRun(this.tickets, this.call, this.markedStore, limits);
    if (this.remembered !== undefined) return this.remembered.ticket;
    const ticket = await this.choice.select(limits).catch(async (thrown: unknown) => {
      if (!hasCode(thrown, 'NO_POLICY') || ensurePolicy === undefined) throw thrown;
      await ensurePolicy(kind);
      return this.choice.select(limits);
    });
    onTicket?.(ticket);
    return ticket;
  }

  private async updateStore(ticket: Ticket): Promise<void> {
    const { tickets, markedStore: store } = this;
    const access =
      store && new StoreAccess(store, tickets.originId ?? '', ticket.id, { timeoutMs: this.options.timeoutMs });
    if (access !== undefined) await new StoreUpkeep(tickets, access, true).afterRepeat(ticket);
  }

  /** Marks the ticket of a crashed run as `unsure` now, so that it can be settled before the policy's `settle_ms`. */
  private async reportUnsure(known: Ticket, cause: unknown): Promise<StateError> {
    const { timeoutMs } = this.options;
    // If this report fails, the members mark the ticket as `unsure` after `settle_ms`.
    const report = (): Promise<Ticket> => this.tickets.finish(known.id, INTERRUPTED, { timeoutMs }).catch(() => known);
    return this.earlier.unsure(known.state === 'started' ? await report() : known, cause);
  }

  /** Withdraws a ticket whose random key no later call can find. If that fails, the ticket lapses. */
  private async abandon(thrown: unknown): Promise<void> {
    const { current } = this.choice;
    const { timeoutMs, onTicket } = this.options;
    const reported = thrown instanceof StateError ? thrown.ticket : undefined;
    const known = reported?.id === current?.id ? reported : current;
    if (known === undefined || !isUnstarted(known)) return;
    const ticket = await withdraw(this.tickets, known, 'its call has ended', { timeoutMs }).catch(() => known);
    onTicket?.(ticket);
    if (!hasCode(thrown, 'STILL_WAITING') || !isWithdrawn(ticket)) return;
    const message = `ticket ${ticket.id} was not approved in time, and is withdrawn. The action did not run, and the next call requests a new ticket`;
    throw new StateError('STILL_WAITING', message, { ticket });
  }
}

/** Waits for the approval of a call, and runs it at most once. docs/actions.md lists its results and errors. */
export async function runAction<Result>(
  tickets: SwarmTickets,
  call: ActionCall,
  executor: Executor<Result>,
  options: ActionOptions,
): Promise<TicketedResult<Result>> {
  const steps = new ActionSteps(tickets, call, executor.store, options);
  return steps.follow((ticket, waitMs) => steps.use(executor, ticket, waitMs));
}

/** Waits for the approval of a call, and resolves with a ticket that is granted or has been started. `store` is the one that will run it. */
export async function approveAction(
  tickets: SwarmTickets,
  call: ActionCall,
  options: ActionOptions,
  store?: TicketStore,
): Promise<Ticket> {
  return new ActionSteps(tickets, call, undefined, options, store).follow((ticket) => Promise.resolve(ticket));
}
