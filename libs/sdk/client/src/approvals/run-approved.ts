import type { Ticket, TicketState } from '@concordat/shared-state';
import { hasCode, StateError } from '../state/state-error';
import { pause, PAUSE_MS } from '../swarm/waiting';
import { endOfWait, isOutage } from '../tickets/await-approval';
import type { SwarmTickets } from '../tickets/swarm-tickets';
import { EffectError, type TicketStore } from '../tickets/ticket-store';
import type { AwaitApprovalOptions, TicketRequest } from '../tickets/types';
import { type TicketedResult, withTicket } from '../tickets/with-ticket';

/** One action that the same client requests and executes. */
export interface ApprovedAction<Result> {
  readonly request: TicketRequest;
  /** A store that does not roll back. */
  readonly store: TicketStore;
  readonly effect: () => Result | Promise<Result>;
}

const NOT_STARTED: readonly (TicketState | undefined)[] = ['granted', 'lapsed', 'revoked'];

/** Returns true if the ticket did not start, because it has just expired or was revoked, or its resource is busy. */
const hasNotStarted = (thrown: unknown): boolean =>
  (hasCode(thrown, 'WRONG_STATE') || hasCode(thrown, 'RESOURCE_BUSY')) &&
  NOT_STARTED.includes((thrown as StateError).ticket?.state);

class ApprovedRun<Result> {
  private readonly endMs: number;
  private hasRun = false;
  /** True if an earlier attempt may have started the ticket, in which case the time to run it may be over. */
  private isResumed = false;
  private returned: { readonly result: Result } | undefined;

  constructor(
    private readonly tickets: SwarmTickets,
    private readonly action: ApprovedAction<Result>,
    private readonly options: AwaitApprovalOptions,
  ) {
    this.endMs = endOfWait(options.waitMs);
  }

  async run(): Promise<TicketedResult<Result>> {
    for (let ticket = await this.approval(); ; ticket = await this.despiteOutages(() => this.approval())) {
      try {
        return await this.execute(ticket);
      } catch (thrown) {
        if (hasCode(thrown, 'UNSURE')) throw await this.reportUnsure(ticket.id, thrown as StateError);
        this.options.signal?.throwIfAborted();
        if (hasNotStarted(thrown)) await this.pauseOrThrow(thrown);
        else if (!hasCode(thrown, 'NO_EFFECT') || this.hasRun || !this.isResumed) throw thrown;
      }
    }
  }

  private remaining(): AwaitApprovalOptions & { readonly waitMs: number } {
    return { ...this.options, waitMs: Math.max(0, this.endMs - performance.now()) };
  }

  private approval(): Promise<Ticket> {
    return this.tickets.awaitApproval(this.action.request, this.remaining());
  }

  private async execute(ticket: Ticket): Promise<TicketedResult<Result>> {
    const { request, store } = this.action;
    const { kind, resource = '', salt } = request;
    const call = withTicket({ tickets: this.tickets }, { kind, store, resource }, () => this.runEffect());
    this.isResumed = ticket.state !== 'granted';
    const outcome = await this.despiteOutages(() => call(ticket, request.arguments, { ...this.remaining(), salt }));
    return this.returned === undefined ? outcome : { ...outcome, ...this.returned, repeated: false };
  }

  private async runEffect(): Promise<Result> {
    if (this.options.signal?.aborted === true) throw new EffectError('no_effect', 'the call was cancelled');
    this.hasRun = true;
    this.returned = { result: await this.action.effect() };
    return this.returned.result;
  }

  private async despiteOutages<T>(work: () => Promise<T>): Promise<T> {
    for (;;) {
      try {
        return await work();
      } catch (thrown) {
        if (!isOutage(hasCode(thrown, 'UNREPORTED') ? (thrown as StateError).cause : thrown)) throw thrown;
        this.isResumed = true;
        await this.pauseOrThrow(thrown);
      }
    }
  }

  private async pauseOrThrow(thrown: unknown): Promise<void> {
    const { waitMs, signal } = this.remaining();
    if (waitMs === 0) throw thrown;
    await pause(Math.min(waitMs, PAUSE_MS.most), signal);
  }

  /** Marks the ticket of a crashed run as `unsure` now, so that it can be settled before the policy's `settle_ms`. */
  private async reportUnsure(id: number, { ticket: known, cause }: StateError): Promise<StateError> {
    const why = this.hasRun ? 'threw an error' : 'was interrupted';
    const end = { outcome: 'unsure', reason: `the effect ${why}` } as const;
    // If this report fails, the members mark the ticket as `unsure` after `settle_ms`.
    const ticket =
      known?.state === 'started' ? await this.tickets.finish(id, end, this.options).catch(() => known) : known;
    const message =
      `the action of ticket ${id} ${why} and may have had an effect, so it is not retried: check what happened, ` +
      `then run \`concordat ticket settle ${id} done|failed|no_effect --as-operator\``;
    return new StateError('UNSURE', message, { cause, ...(ticket && { ticket }) });
  }
}

/**
 * Waits for an action's approval and runs it at most once. Within `waitMs`, it also waits for a busy resource and for
 * the end of an outage, and replaces a ticket that expired before the effect began. Rejects like
 * `tickets.awaitApproval` and like a `withTicket` function.
 */
export const runApproved = <Result>(
  tickets: SwarmTickets,
  action: ApprovedAction<Result>,
  options: AwaitApprovalOptions = {},
): Promise<TicketedResult<Result>> => new ApprovedRun(tickets, action, options).run();
