import { StateError, type SwarmClient, type Ticket, type TicketRequest, type TicketStore } from '@concordat/client';
import {
  type ActionCall,
  type CommandOf,
  type Executor,
  isOverBudget,
  isUnstarted,
  isWithdrawn,
  revokeCommand,
  runAction,
  settleAdvice,
  storeExecutor,
  voteLinks,
} from '@concordat/client/internal';
import { isFinal } from '@concordat/shared-state';
import { CliError, EXIT, messageOf, shellWord, withoutControls, type ExitCode } from '@concordat/tooling';
import { durationText } from '../arguments/duration';
import { type Output } from '../output/output';
import { type LinkOf } from './links';
import { hadNoEffect, printAwaited } from './request-ticket';
import { ResourceWait } from './resource-queue';
import { type Effect, exitCodeIn } from './run-command';
import { stateText, visible, voteText } from './text';
import { namesIn } from '../clients/shown-names';

/** The input and the dependencies of one `ticket run`. */
export interface RunParts {
  readonly swarm: Pick<SwarmClient, 'state' | 'tickets' | 'clients'>;
  readonly request: TicketRequest;
  readonly args: readonly string[];
  /** True if `--once` was given, so that the user can refer to the same ticket again. */
  readonly isNamed: boolean;
  readonly reuse?: boolean | undefined;
  readonly store: TicketStore;
  readonly effect: Pick<Effect, 'end' | 'run'>;
  readonly signal: AbortSignal;
  readonly waitMs: number | undefined;
  readonly timeoutMs: number;
  readonly command: CommandOf;
  readonly linkOf: LinkOf;
  readonly output: Pick<Output, 'event' | 'warning' | 'json'>;
}

/** How often the store is checked while another process runs the command. Only the store shows that it has died. */
const RECHECK_MS = 2_000;

const WAITING_CODES = ['STILL_WAITING', 'STILL_RUNNING', 'RESOURCE_BUSY'];

const onceOption = ({ key }: Ticket): string => `--once ${withoutControls(shellWord(key))}`;

/** Runs a command with `runAction`, and converts its progress to events and its result to an exit code. */
export class Run {
  /** The latest known version of this run's own ticket. */
  private ticket: Ticket | undefined;
  private printed = '';
  private readonly resource: ResourceWait;

  constructor(private readonly parts: RunParts) {
    this.resource = new ResourceWait(parts.swarm, parts.timeoutMs);
  }

  /**
   * Resolves with the command's exit code, even if another process ran the command. Rejects with a CliError, an error
   * from the client, or the reason of `signal`.
   */
  async toEnd(): Promise<ExitCode> {
    const { swarm, request, isNamed, signal, waitMs, timeoutMs, command, linkOf, output } = this.parts;
    const call: ActionCall = {
      request,
      keyedBy: isNamed ? 'user' : 'call',
      asksAgain: false,
      reuse: this.parts.reuse,
    };
    try {
      const { ticket } = await runAction(swarm.tickets, call, this.executor(), {
        ...{ signal, waitMs, timeoutMs, command },
        onTicket: (selected) => void (this.ticket = selected),
        onWaiting: async (asked) =>
          printAwaited(swarm, asked, output, timeoutMs, await voteLinks(swarm, asked, linkOf(asked.id), { signal })),
        onBlocked: (error, over) => this.waitFor(error, over),
      });
      return this.ownEnd() ?? (await this.earlierEnd(ticket));
    } catch (thrown) {
      return this.ownEnd() ?? this.endAfter(thrown);
    }
  }

  private executor(): Executor<void> {
    const { swarm, request, store, effect, args, output } = this.parts;
    const stored = storeExecutor(
      swarm.tickets,
      request,
      store,
      (ticket) => {
        const { id, fence, key } = ticket;
        output.event({ event: 'started', ticket: id, fence, once: key }, `concordat: ticket ${id} has started`);
        return effect.run(args, ticket);
      },
      { reuse: this.parts.reuse },
    );
    const run: Executor<void>['run'] = (ticket, options) => {
      // The exit code matters more than the report, so an outage must not delay it.
      return stored.run(ticket, { ...options, waitMs: 0 }).catch((thrown: unknown) => {
        const error = thrown instanceof StateError ? thrown : undefined;
        this.ticket = error?.ticket ?? ticket;
        const advice = `To report the stored outcome, repeat this \`ticket run\` with ${onceOption(ticket)}; it will not run the command again`;
        if (effect.end !== undefined && error?.code === 'UNSURE') this.printUnsure(this.ticket, error.cause);
        else if (effect.end !== undefined && error?.code !== 'FAILED' && error?.code !== 'NO_EFFECT')
          this.print('unreported', this.ticket, `${visible(messageOf(thrown))}. ${advice}`);
        throw thrown;
      });
    };
    return { store, run };
  }

  /** Says why the command cannot start. Resolves with true after waiting for a change, or with false to poll. */
  private async waitFor(error: StateError, signal: AbortSignal): Promise<boolean> {
    const { swarm, store, waitMs, timeoutMs } = this.parts;
    const { code, message, ticket = this.ticket } = error;
    if (ticket === undefined || code === 'WRONG_STATE') return false;
    if (code === 'RESOURCE_BUSY') {
      this.print(
        'busy',
        ticket,
        `ticket ${ticket.id} is waiting for '${visible(ticket.resource)}': ${visible(message)}`,
      );
      await this.resource.nextChance(ticket, signal);
      return true;
    }
    if (code === 'STILL_RUNNING') {
      this.print(
        'started_elsewhere',
        ticket,
        `another process has started ticket ${ticket.id}: waiting for it to finish`,
      );
      // This client receives no changes of a hidden ticket.
      if (ticket.partial !== undefined) return false;
      const end = ticket.store === store.id ? { until: [], waitMs: RECHECK_MS } : { until: ['unsure'] as const };
      await swarm.tickets.wait(ticket, { ...end, signal, timeoutMs });
      return true;
    }
    // A budget may have no room for days, so only a run with a time limit waits for it.
    if (waitMs === undefined) throw error;
    this.print('over_budget', ticket, `waiting until the budget "${ticket.budget ?? ''}" has room`);
    return false;
  }

  private ownEnd(): ExitCode | undefined {
    const { end } = this.parts.effect;
    if (end instanceof CliError) throw end;
    return end;
  }

  private endAfter(thrown: unknown): Promise<ExitCode> {
    const { swarm, command, waitMs = 0 } = this.parts;
    const ticket = thrown instanceof StateError ? thrown.ticket : undefined;
    if (ticket !== undefined && ticket.id === this.ticket?.id && ticket.revision > this.ticket.revision)
      this.ticket = ticket;
    if (this.ticket !== undefined) this.printAbandoned(this.ticket);
    if (!(thrown instanceof StateError) || ticket === undefined) throw thrown;
    const { code } = thrown;
    if (WAITING_CODES.includes(code))
      throw new CliError(
        EXIT.stillWaiting,
        'STILL_WAITING',
        `ticket ${ticket.id} is still waiting after ${durationText(waitMs)}.`,
      );
    // The swarm has forgotten this ticket, so it cannot be settled.
    if (code === 'UNSURE' && ticket.partial === 'shrunk') throw new CliError(EXIT.unsure, code, `${thrown.message}.`);
    if (code === 'UNSURE') {
      const advice = settleAdvice(ticket, command, swarm.tickets.id);
      throw new CliError(
        EXIT.unsure,
        code,
        `${stateText(ticket)}. If its command is still running, stop it. ${advice}`,
      );
    }
    // With KEY_REUSED, the ticket is that of another command.
    if (code === 'KEY_REUSED' || code === 'UNREPORTED' || !isFinal(ticket.state)) throw thrown;
    return this.earlierEnd(ticket);
  }

  private async earlierEnd(ticket: Ticket): Promise<ExitCode> {
    const exitCode = exitCodeIn(ticket);
    const again = this.parts.isNamed && hadNoEffect(ticket) ? '; use --again to request a new ticket' : '';
    if (exitCode === undefined) {
      const names = await namesIn(this.parts.swarm, ticket.votes, this.parts.output);
      const against = ticket.votes.filter(({ approve }) => !approve).map((vote) => `; ${voteText(vote, names)}`);
      const advice = isOverBudget(ticket) ? '; repeat the command when the budget has room' : again;
      const code = ticket.state.toUpperCase() as Uppercase<Exclude<Ticket['state'], 'asked' | 'granted' | 'started'>>;
      throw new CliError(EXIT.noLeave, code, `${stateText(ticket)}${against.join('')}${advice}.`);
    }
    this.print('repeated', ticket, `${stateText(ticket)}; the command is not run again${again}`);
    return exitCode;
  }

  private printUnsure(ticket: Ticket, cause: unknown): void {
    const advice = settleAdvice(ticket, this.parts.command, this.parts.swarm.tickets.id);
    this.print('unsure', ticket, `ticket ${ticket.id} is unsure: ${visible(messageOf(cause))}. ${advice}`);
  }

  /** Says what became of a ticket that has not started. With `--once` it stays open, so that the next run can use it. */
  private printAbandoned(ticket: Ticket): void {
    const { swarm, command, output } = this.parts;
    const { id, key } = ticket;
    if (isWithdrawn(ticket)) output.event({ event: 'revoked', ticket: id }, `concordat: ticket ${id} is revoked`);
    if (!isUnstarted(ticket)) return;
    const human = `concordat: ticket ${id} stays open. To continue, repeat the command with ${onceOption(ticket)}. To cancel, run ${revokeCommand(ticket, command, swarm.tickets.id)}`;
    output.event({ event: 'left_open', ticket: id, once: key }, human);
  }

  private print(event: string, { id, state, key }: Ticket, human: string): void {
    if (human !== this.printed) this.parts.output.event({ event, ticket: id, state, once: key }, `concordat: ${human}`);
    this.printed = human;
  }
}
