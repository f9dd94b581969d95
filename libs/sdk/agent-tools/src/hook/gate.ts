import { StateError, type SwarmClient, type SwarmTickets, type Ticket, type TicketEnd } from '@concordat/client';
import { type ActionOptions, linksText, runAction, voteLinks } from '@concordat/client/internal';
import { dropOldest } from '@concordat/protocol';
import { withArguments } from '@concordat/tooling';
import { type SwarmSource } from '../lasting-connection';
import { outcomeOf, type ReportEvent, startsInBackground } from './call-outcome';
import { type Rule, ruleFor, type TicketTerms } from './rules';
import { startExecutor } from './start-executor';
import { attemptOf, openTicketOf, TicketSeries } from './ticket-series';
import { isBoundBy, type ToolCall } from './tool-call';
import { type Verdict, Verdicts } from './verdicts';

/** The ticket after its outcome was recorded, with a warning for the user if the ticket is `unsure`. */
export interface Reported {
  readonly ticket: Ticket;
  readonly warning?: string;
}

export interface GateOptions extends Pick<ActionOptions, 'command'> {
  readonly rules: readonly Rule[];
  /** How long a call waits for the approvers' votes. */
  readonly waitMs: number;
  /** Total timeout for all swarm requests of one call, in addition to `waitMs`. */
  readonly timeoutMs: number;
  /** Returns a ticket's address on the live page, if it is known. */
  readonly linkOf?: (id: number) => string | undefined;
}

const STARTS_REMEMBERED_MAX = 4096;

const FOREGROUND_ONLY =
  'this call needs a ticket, and the hook cannot detect when a background task ends. ' +
  'Run it in the foreground: without run_in_background, not with Monitor, and with a timeout that is long enough.';

const CHANGED_INPUT: TicketEnd = { outcome: 'unsure', reason: 'the tool ran with another input than was approved' };

const withLink = (message: string, link: string | undefined): string =>
  link === undefined ? message : `${message} Link for the user: ${link}`;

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
    return within(waitMs + timeoutMs, disconnected, (signal) =>
      this.swarm.use((client) => this.decide(client, call, terms, signal), signal),
    );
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
      const advice = new Verdicts(tickets, this.options.command).settleInstructions(ticket);
      return {
        ticket,
        warning: withLink(
          `ticket ${ticket.id} is unsure: ${end.reason ?? ''}. ${advice}`,
          this.options.linkOf?.(ticket.id),
        ),
      };
    });
  }

  private async decide(client: SwarmClient, call: ToolCall, terms: TicketTerms, signal: AbortSignal): Promise<Verdict> {
    const { waitMs, timeoutMs, command, linkOf } = this.options;
    const { tickets } = client;
    const linked = async (verdict: Verdict, ticket: Ticket | undefined): Promise<Verdict> => {
      const links = ticket === undefined ? [] : await voteLinks(client, ticket, linkOf?.(ticket.id), { signal });
      return { ...verdict, reason: withLink(verdict.reason, linksText(links)) };
    };
    const attempt = attemptOf(call);
    const verdicts = new Verdicts(tickets, command);
    const limits = { timeoutMs, signal };
    const options: ActionOptions = {
      ...{ ...limits, waitMs, command },
      // The other ticket may have to be settled by the user, who should learn that at once.
      onBlocked: (error) => {
        if (error.code === 'STILL_RUNNING' || error.code === 'RESOURCE_BUSY') throw error;
      },
    };
    try {
      const described = await new TicketSeries(tickets, call, terms).actionCall(limits);
      const executor = startExecutor(this.swarm, tickets, described.request, attempt);
      const { ticket, repeated } = await runAction(tickets, described, executor, options);
      if (repeated) return await linked(verdicts.refusal(ticket), ticket);
      this.started.set(attempt, ticket.id);
      dropOldest(this.started, STARTS_REMEMBERED_MAX);
      return await linked(verdicts.allow(ticket), ticket);
    } catch (thrown) {
      return linked(await verdicts.ofError(thrown, limits), thrown instanceof StateError ? thrown.ticket : undefined);
    }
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
    const ticket = await new TicketSeries(tickets, call, terms).newest(callOptions);
    return ticket?.store?.startsWith(attempt) === true ? ticket : undefined;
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
