import type { Ticket } from '@concordat/shared-state';
import { callOptionsOf } from '../state/channel';
import { hasCode, StateError } from '../state/state-error';
import type { CallOptions } from '../state/types';
import { isTemporary } from '../swarm/errors';
import { isDeniedWrite } from '../swarm/links/access-refusals';
import { pause, PAUSE_MS, setLongTimer, underAny } from '../swarm/waiting';
import type { LoopClient, LoopParts } from './loop-client';
import type { AwaitApprovalOptions } from '../tickets/types';
import { outlookOf, outlookWith } from './replaced-approvers';
import {
  isOverBudget,
  isRejected,
  isUnused,
  rejection,
  stillWaiting,
  tooFewApprovers,
  withdraw,
} from './ticket-states';

/** The steps in which the users of the loop differ. */
export interface LoopSteps<Result> {
  /** Returns the call's ticket. Requests a new one if there is none, or if the last one is unused. */
  select(options: CallOptions): Promise<Ticket>;
  /** Handles a ticket that is granted or has been started. Resolves with undefined if the ticket has changed. */
  use(ticket: Ticket, waitMs: number): Promise<Result | undefined>;
}

export interface LoopOptions extends AwaitApprovalOptions {
  /**
   * Called and awaited before each wait for a resource, a budget or a running action. It may do the waiting itself, and
   * then returns true.
   */
  readonly onBlocked?: ((error: StateError, signal: AbortSignal) => unknown) | undefined;
}

type WaitOptions = CallOptions & { readonly signal: AbortSignal };

/** Returns true if the swarm did not respond, is overloaded or has no quorum, so that the same call may succeed later. */
export const isOutage = (thrown: unknown): boolean =>
  isTemporary(thrown) ||
  (hasCode(thrown, 'UNKNOWN_OUTCOME') && !isDeniedWrite(thrown)) ||
  hasCode(thrown, 'ENVELOPE_FULL');

/** Returns the value of `performance.now()` at which a wait ends. Throws a RangeError for an invalid duration. */
export function endOfWait(waitMs: unknown = Infinity): number {
  if (typeof waitMs === 'number' && waitMs >= 0) return performance.now() + waitMs;
  throw new RangeError(`waitMs must be a non-negative number of milliseconds, not ${String(waitMs)}`);
}

/** Returns true if another ticket is in the way, or if a granted ticket has expired and is about to lapse. */
const isBlocked = ({ code, ticket }: StateError): boolean =>
  code === 'RESOURCE_BUSY' || code === 'STILL_RUNNING' || (code === 'WRONG_STATE' && ticket?.state === 'granted');

/** Requests, waits for and uses the ticket of one call. Every entry point goes through this loop (docs/actions.md). */
export class ApprovalLoop<Result> {
  private readonly endMs: number;
  private readonly parts: LoopParts;
  /** The latest known version of the call's ticket. */
  private ticket: Ticket | undefined;
  /** What the call waits for. The call rejects with this error when its time is over. */
  private obstacle: Error | undefined;
  private announced: number | undefined;
  private pauseMs = PAUSE_MS.first;

  constructor(
    private readonly tickets: LoopClient,
    private readonly steps: LoopSteps<Result>,
    private readonly options: LoopOptions,
  ) {
    this.endMs = endOfWait(options.waitMs);
    this.parts = tickets.loopParts;
  }

  async run(): Promise<Result> {
    for (;;) {
      try {
        const ticket = await this.decided(await this.select());
        if (isRejected(ticket) || isOverBudget(ticket)) throw rejection(ticket);
        if (ticket.state === 'asked' || isUnused(ticket)) continue;
        this.obstacle = undefined;
        this.options.signal?.throwIfAborted();
        const result = await this.steps.use(ticket, Math.max(0, this.endMs - performance.now()));
        if (result !== undefined) return result;
      } catch (thrown) {
        await this.waitOrThrow(thrown);
      }
    }
  }

  private async select(): Promise<Ticket> {
    const select = (options: CallOptions): Promise<Ticket> => this.steps.select(options);
    this.ticket = await (this.obstacle === undefined
      ? select(callOptionsOf(this.options))
      : this.inTime(this.obstacle, select));
    return this.ticket;
  }

  /** Waits for the votes on a ticket. Withdraws the ticket if its approvers were replaced, and throws if too few can vote. */
  private async decided(ticket: Ticket): Promise<Ticket> {
    if (ticket.state !== 'asked') return ticket;
    const { tickets } = this;
    const options = callOptionsOf(this.options);
    const outlook = await outlookOf(tickets, ticket, options);
    if (outlook === 'stranded') throw tooFewApprovers(ticket);
    if (outlook === 'replaced') return withdraw(tickets, ticket, 'its approvers were replaced', options);
    if (this.announced !== ticket.id) await this.options.onWaiting?.(ticket);
    this.announced = ticket.id;
    this.ticket = await this.inTime(stillWaiting(ticket), ({ signal }) =>
      this.parts.feeds.decision(ticket, signal, async (changed, voters) => {
        this.obstacle = stillWaiting(changed);
        // The feed's voters can be seconds old.
        const seemsStuck = (await outlookWith(tickets, changed, voters, options)) !== 'open';
        return seemsStuck && (await outlookOf(tickets, changed, options)) !== 'open';
      }),
    );
    return this.ticket;
  }

  /** Waits if the cause of an error can pass, and throws the error otherwise. */
  private async waitOrThrow(thrown: unknown): Promise<void> {
    const { ticket, obstacle } = this;
    if (thrown === obstacle) throw thrown;
    if (isOutage(thrown) || hasCode(thrown, 'COMPACTED')) {
      // The first request is not retried, so that a wrong address causes an error.
      if (ticket === undefined && obstacle === undefined) throw thrown;
      return this.inTime(obstacle ?? (thrown as Error), ({ signal }) => pause(PAUSE_MS.most, signal));
    }
    if (!(thrown instanceof StateError)) throw thrown;
    if (isBlocked(thrown)) return this.inTime(thrown, ({ signal }) => this.pauseFor(thrown, signal));
    if (ticket === undefined) throw thrown;
    if (thrown.code !== 'OVER_BUDGET' && !(thrown.code === 'REJECTED' && isOverBudget(ticket))) throw thrown;
    return this.inTime(thrown, (options) => this.waitForBudget(ticket, thrown, options));
  }

  /** Waits until a ticket's budget has room. A call without a time limit does not wait for an operator to raise it. */
  private async waitForBudget(ticket: Ticket, error: StateError, options: WaitOptions): Promise<void> {
    for (let hasRoom = false; !hasRoom;) {
      const budgets = await this.tickets.budgets(options).catch((thrown: unknown) => {
        if (!isOutage(thrown)) throw thrown;
      });
      const budget = budgets?.find(({ name }) => name === ticket.budget);
      if (budget === undefined && budgets !== undefined) throw error;
      if (budget !== undefined) {
        const { limit, spent, reserved, window_ms: windowMs } = budget;
        if (this.endMs === Infinity && ticket.cost_max > limit - (windowMs === 0 ? spent : 0)) throw error;
        hasRoom = ticket.cost_max <= limit - spent - reserved;
      }
      await this.pauseFor(error, options.signal);
    }
  }

  private async pauseFor(error: StateError, signal: AbortSignal): Promise<void> {
    if ((await this.options.onBlocked?.(error, signal)) === true) return;
    await pause(this.pauseMs, signal);
    this.pauseMs = Math.min(2 * this.pauseMs, PAUSE_MS.most);
  }

  /** Runs `work` for at most the rest of the wait, and then rejects with the obstacle. */
  private async inTime<T>(obstacle: Error, work: (options: WaitOptions) => Promise<T>): Promise<T> {
    this.obstacle = obstacle;
    const leftMs = this.endMs - performance.now();
    if (leftMs <= 0) throw obstacle;
    const over = new AbortController();
    const cancel = setLongTimer(() => over.abort(), leftMs);
    const { signal: caller, timeoutMs } = this.options;
    try {
      return await underAny([caller, this.parts.closed, over.signal], (signal) => work({ timeoutMs, signal }));
    } catch (thrown) {
      throw over.signal.aborted ? this.obstacle : thrown;
    } finally {
      cancel();
    }
  }
}
