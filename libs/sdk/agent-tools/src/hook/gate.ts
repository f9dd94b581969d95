import { randomBytes } from 'node:crypto';
import { type CallOptions, StateError, type SwarmTickets, type Ticket, type TicketEnd } from '@concordat/client';
import { ageMs, now } from '@concordat/client/internal';
import { dropOldest } from '@concordat/protocol';
import { commandLine, inSignedOrder, withArguments } from '@concordat/tooling';
import { type SwarmSource } from '../lasting-connection';
import { outcomeOf, type ReportEvent, startsInBackground } from './call-outcome';
import { type Rule, ruleFor, type TicketTerms } from './rules';
import { attemptOf, openTicketOf, TicketSeries } from './ticket-series';
import { approvedBy, isBoundBy, type ToolCall } from './tool-call';

/**
 * The gate's decision on a tool call:
 *
 * - `allow`: the call's ticket was started.
 * - `pass`: the call needs no ticket.
 * - `deny`: the call must not run.
 * - `wait`: the call must not run yet. A retry of the same call uses the same ticket.
 *
 * After `allow` and `pass`, the agent's own permission rules still apply.
 */
export interface Verdict {
  readonly decision: 'allow' | 'deny' | 'wait' | 'pass';
  readonly reason: string;
  readonly ticket?: number;
}

/** The ticket after its outcome was recorded, with a warning for the user if the ticket is `unsure`. */
export interface Reported {
  readonly ticket: Ticket;
  readonly warning?: string;
}

export interface GateOptions {
  readonly rules: readonly Rule[];
  /** How long a call waits for the approvers' votes. */
  readonly waitMs: number;
  /** Total timeout for all swarm requests of one call, in addition to `waitMs`. */
  readonly timeoutMs: number;
  /** The options with which `concordat ticket settle` reaches the swarm and signs with the hook's key. */
  readonly settleOptions: () => readonly string[];
  /** Returns a ticket's address on the live page, if it is known. */
  readonly linkOf?: (id: number) => string | undefined;
}

const STARTS_REMEMBERED_MAX = 4096;

const FOREGROUND_ONLY =
  'this call needs a ticket, and the hook cannot detect when a background task ends. ' +
  'Run it in the foreground: without run_in_background, not with Monitor, and with a timeout that is long enough.';

const CHANGED_INPUT: TicketEnd = { outcome: 'unsure', reason: 'the tool ran with another input than was approved' };

const verdictFor = ({ id }: Ticket, decision: Verdict['decision'], text: string): Verdict => ({
  decision,
  reason: `ticket ${id} ${text}`,
  ticket: id,
});

/**
 * Requires a ticket for a coding agent's tool calls. The gate is both the requester and the executor of these tickets,
 * and persists nothing outside the swarm.
 */
export class Gate {
  /**
   * The ids of started tickets that have no outcome yet, keyed by the attempt id of their tool call. Another hook may
   * change a call's input so that it matches no ticket rule. This map still finds the ticket when the call's outcome is
   * reported.
   */
  private readonly started = new Map<string, number>();

  constructor(
    private readonly swarm: SwarmSource,
    private readonly options: GateOptions,
  ) {}

  /**
   * Decides whether a tool call may run. `disconnected` aborts when the agent stops waiting. If the promise rejects,
   * the caller must deny the tool call.
   */
  async before(call: ToolCall, disconnected: AbortSignal): Promise<Verdict> {
    const rule = ruleFor(this.options.rules, call.tool_name, call.tool_input);
    if (rule?.pass === true) return { decision: 'pass', reason: '' };
    if (rule?.ticket === undefined) return { decision: 'deny', reason: rule?.deny ?? 'no rule allows this tool call.' };
    if (startsInBackground(call)) return { decision: 'deny', reason: FOREGROUND_ONLY };
    const terms = rule.ticket;
    const { waitMs, timeoutMs } = this.options;
    const verdict = await within(waitMs + timeoutMs, disconnected, (signal) =>
      this.swarm.use(async ({ tickets }) => {
        const series = new TicketSeries(tickets, call, terms);
        const callOptions = { timeoutMs, signal };
        const ticket = await tickets.wait(await series.current(callOptions), { ...callOptions, waitMs });
        if (ticket.state === 'asked')
          return verdictFor(
            ticket,
            'wait',
            'is waiting for votes from its approvers. Nothing has run. Repeat exactly this call to keep waiting.',
          );
        return ticket.state === 'granted' ? this.start(ticket, series, callOptions) : this.refusal(ticket);
      }, signal),
    );
    return { ...verdict, reason: this.withLink(verdict.reason, verdict.ticket) };
  }

  /**
   * Records the outcome of a tool call on its ticket. Resolves with undefined if the call had no ticket and needed
   * none.
   */
  async after(call: ToolCall, event: ReportEvent): Promise<Reported | undefined> {
    const terms = ruleFor(this.options.rules, call.tool_name, call.tool_input)?.ticket;
    if (terms === undefined && !this.started.has(attemptOf(call))) return undefined;
    return this.swarm.use(async ({ tickets }) => {
      const hasRun = event !== 'PermissionDenied';
      const found = await this.startedFor(tickets, call, terms);
      const started = found && (await withArguments(tickets, found, { timeoutMs: this.options.timeoutMs }));
      if (started === undefined && hasRun) throw new Error('no ticket was started for this call');
      if (started === undefined) return undefined;
      const isChanged = hasRun && (terms === undefined || !isBoundBy(started, call, terms));
      const end = isChanged ? CHANGED_INPUT : outcomeOf(event, call);
      const ticket = await tickets.finish(started.id, end, { timeoutMs: this.options.timeoutMs });
      this.started.delete(attemptOf(call));
      if (ticket.state !== 'unsure') return { ticket };
      return {
        ticket,
        warning: this.withLink(
          `ticket ${ticket.id} is unsure: ${end.reason ?? ''}. ${this.settleInstructions(ticket)}`,
          ticket.id,
        ),
      };
    });
  }

  private async startedFor(tickets: SwarmTickets, call: ToolCall, terms?: TicketTerms): Promise<Ticket | undefined> {
    const callOptions = { timeoutMs: this.options.timeoutMs };
    const attempt = attemptOf(call);
    const id = this.started.get(attempt);
    const remembered = id === undefined ? undefined : await tickets.get(id, callOptions);
    if (remembered?.store?.startsWith(attempt) === true) return remembered;
    const open = await openTicketOf(tickets, call, callOptions);
    if (open !== undefined || terms === undefined) return open;
    // The agent may have reported this call's outcome before. The ticket has then already ended and is not among the
    // open tickets, so look it up by its ticket key.
    const { ticket } = await new TicketSeries(tickets, call, terms).newest(callOptions);
    return ticket?.store?.startsWith(attempt) === true ? ticket : undefined;
  }

  private withLink(message: string, id: number | undefined): string {
    const link = id === undefined ? undefined : this.options.linkOf?.(id);
    return link === undefined ? message : `${message} Link for the user: ${link}`;
  }

  private settleCommand({ id }: Ticket, outcome: string): string {
    return `\`${commandLine('ticket', 'settle', String(id), outcome, '--force', ...this.options.settleOptions())}\``;
  }

  /**
   * Returns instructions for settling a started or unsure ticket by hand. A ticket can stay `started` if the user or
   * another hook denies the tool call, because this hook then receives no event.
   */
  private settleInstructions(ticket: Ticket): string {
    if (ticket.executor === null) return `An operator must check the result and settle ticket ${ticket.id}.`;
    const command = this.settleCommand(ticket, ticket.state === 'started' ? 'no_effect' : 'OUTCOME');
    const when =
      ticket.state === 'started'
        ? `If its call was denied and never ran, the user must end ticket ${ticket.id} with ${command}.`
        : `After its call has ended, the user must check the result and run ${command}, where OUTCOME is done, failed or no_effect.`;
    return `${when} The agent must not run that command.`;
  }

  /** Returns the denial for a ticket whose state is neither `asked` nor `granted`. */
  private refusal(ticket: Ticket): Verdict {
    const { state, reason, votes } = ticket;
    const deny = (text: string): Verdict => verdictFor(ticket, 'deny', text);
    if (state === 'done' || state === 'failed') return deny(`is ${state}: this call has already run.`);
    if (state === 'started' || state === 'unsure')
      return deny(
        `is ${state}: this call may have already run. Do not repeat it in another form. ${this.settleInstructions(ticket)}`,
      );
    if (state === 'lapsed' || state === 'no_effect')
      return deny(`has the state "${state}". Nothing has run. Repeat exactly this call to request a new ticket.`);
    const reasons = [reason, ...votes.filter(({ approve }) => !approve).map((vote) => vote.reason)].filter(Boolean);
    return deny(
      `is ${state} (${inSignedOrder(JSON.stringify(reasons))}). Do not try to do this in another way: report it to your user.`,
    );
  }

  /**
   * Returns the `wait` verdict for a ticket whose resource is in use. `message` is the text of the RESOURCE_BUSY error,
   * which contains the id of the ticket that uses the resource.
   */
  private async busy(
    ticket: Ticket,
    message: string,
    tickets: SwarmTickets,
    callOptions: CallOptions,
  ): Promise<Verdict> {
    const holder = await tickets.get(Number(/\d+/.exec(message)?.[0]), callOptions).catch(() => undefined);
    const isOwn = holder !== undefined && holder.executor === tickets.id && holder.ended_by === null;
    const text = `is granted, but ${message}. Nothing has run. Repeat exactly this call later.`;
    return verdictFor(ticket, 'wait', isOwn ? `${text} ${this.settleInstructions(holder)}` : text);
  }

  /**
   * Ends a ticket as `no_effect` after the response to its start request was lost. The swarm may have started the
   * ticket, but the hook denies the tool call, so the action does not run.
   */
  private cancelStart(id: number, store: string): Promise<void> {
    const callOptions = { timeoutMs: this.options.timeoutMs };
    return this.swarm.use(async ({ tickets }) => {
      if ((await tickets.get(id, callOptions)).store === store)
        await tickets.finish(id, { outcome: 'no_effect', reason: 'the answer to its start was lost' }, callOptions);
    });
  }

  private async start(ticket: Ticket, series: TicketSeries, callOptions: CallOptions): Promise<Verdict> {
    const { tickets, terms, actions, attempt } = series;
    const action = approvedBy(ticket, actions) ?? actions.whole;
    // The `store` field of a start request identifies where the executor records the action. Members treat a second
    // start request with the same `store` value as a retry, and report success again. The hook gives each request a
    // random value, so that only one request can start the ticket.
    const store = `${attempt}-${randomBytes(12).toString('hex')}`;
    const askedAt = now();
    let started: Ticket;
    try {
      started = await tickets.start(ticket.id, { ...action, store, cost: terms.cost }, callOptions);
    } catch (thrown) {
      if (!(thrown instanceof StateError) || thrown.ticket === undefined) {
        // The denial does not wait for this cleanup. If the cleanup also fails, the ticket later becomes `unsure`, and
        // operators are notified.
        this.cancelStart(ticket.id, store).catch(() => undefined);
        throw thrown;
      }
      if (thrown.code === 'RESOURCE_BUSY') return this.busy(ticket, thrown.message, tickets, callOptions);
      if (thrown.ticket.state === 'granted') throw thrown;
      return this.refusal(thrown.ticket);
    }
    // Allow the call only if the ticket's `use_by` time has not passed. Otherwise, if this process was suspended after
    // the start, the call could run long after an operator has halted tickets.
    if (ageMs(askedAt) < (started.use_by ?? 0) - (started.started_at ?? 0)) {
      this.started.set(attempt, started.id);
      dropOldest(this.started, STARTS_REMEMBERED_MAX);
      const command = this.settleCommand(started, 'no_effect');
      return verdictFor(started, 'allow', `is started. If the call is now denied, end the ticket with ${command}.`);
    }
    return this.refusal(
      await tickets.finish(ticket.id, { outcome: 'no_effect', reason: 'its start came too late' }, callOptions),
    );
  }
}

/**
 * Runs `work` with a signal that aborts after `ms`. The hook must respond in time, because an agent may run its tool
 * anyway when the hook times out.
 */
async function within<T>(ms: number, disconnected: AbortSignal, work: (signal: AbortSignal) => Promise<T>): Promise<T> {
  const over = new AbortController();
  const timer = setTimeout(() => over.abort(new Error(`the swarm did not respond within ${ms} ms`)), ms);
  try {
    return await work(AbortSignal.any([disconnected, over.signal]));
  } finally {
    clearTimeout(timer);
  }
}
