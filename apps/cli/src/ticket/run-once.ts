import { type SwarmTickets, StateError, type Ticket, type TicketChange } from '@concordat/client';
import { isFinal } from '@concordat/shared-state';
import { CliError, EXIT, messageOf, withoutControls, type ExitCode } from '@concordat/tooling';
import { type Session } from '../session';
import { hadNoEffect, printAwaited } from './request-ticket';
import { type Effect, exitCodeIn } from './run-command';
import { stateText, visible, voteText } from './text';

/** The dependencies of one `ticket run`. */
export interface RunParts {
  readonly tickets: Pick<SwarmTickets, 'id' | 'policy' | 'wait' | 'list' | 'watch'>;
  /**
   * The function that `withTicket` returned. It starts the ticket and runs `effect`. If the local store of executed
   * tickets already has an outcome, it reports that outcome instead. It does not wait for other processes.
   */
  readonly call: (ticket: Ticket) => Promise<{ readonly ticket: Ticket }>;
  /** Waits until this process is next for the ticket's resource; see `queueForResource`. */
  readonly queue: (ticket: Ticket) => Promise<void>;
  readonly effect: Pick<Effect, 'end'>;
  readonly storeId: string;
  /**
   * Aborts all waiting. The signal never interrupts a request to start the ticket: the swarm could still start the
   * ticket, which would later become `unsure` although the command never ran.
   */
  readonly signal: AbortSignal;
  readonly timeoutMs: number;
  /** True if `--once` was given, so that the user can refer to the same ticket again. */
  readonly isNamed: boolean;
  /** The ticket's address on the live page. */
  readonly link?: string | undefined;
  readonly session: Pick<Session, 'output' | 'target'>;
}

/**
 * The interval for checking the local store of executed tickets while another process is still running the command of
 * an `unsure` ticket.
 */
const RECHECK_MS = 2_000;

/** Returns true if a change may free the busy resource that a ticket needs, or may end the ticket's grant. */
const concerns = (change: TicketChange, { id, resource }: Ticket): boolean =>
  !('ticket' in change) ||
  change.ticket.id === id ||
  (change.ticket.resource === resource && isFinal(change.ticket.state));

/** Drives a ticket from its current state to a final state. */
export class Run {
  /**
   * The revision from which to watch for the ticket's resource to become free. It was read before the latest start
   * attempt. Undefined until an attempt has found the resource busy.
   */
  private busyAfter: number | undefined;
  private printedBusy = '';
  private hasPrintedOther = false;
  /**
   * True if the last start attempt found that another process, which shares the local store, is running the command.
   */
  private isRunningElsewhere = false;

  constructor(
    private readonly parts: RunParts,
    /** The latest known state of the ticket. */
    public ticket: Ticket,
  ) {}

  /**
   * Resolves with the command's exit code, even if another process ran the command. Rejects with a CliError, an error
   * from the client, or the reason of `signal`.
   */
  async toEnd(): Promise<ExitCode> {
    const { tickets, storeId, effect, signal, timeoutMs, session } = this.parts;
    if (this.ticket.state === 'asked') {
      await printAwaited(tickets, this.ticket, session.output, timeoutMs, this.parts.link);
      this.ticket = await tickets.wait(this.ticket, { signal, timeoutMs });
    }
    while (!isFinal(this.ticket.state)) {
      const { state, executor, store } = this.ticket;
      // Also call `tryStart` if an earlier process started the ticket with the same local store. That store may contain
      // an outcome that the swarm has not received.
      if (state === 'granted' || (executor === tickets.id && store === storeId)) await this.tryStart();
      if (effect.end instanceof CliError) throw effect.end;
      if (effect.end !== undefined) return effect.end;
      if (this.ticket.state === 'unsure' && !this.isRunningElsewhere) throw this.unsure();
      if (this.ticket.state === 'started' || this.ticket.state === 'unsure') await this.waitForOther();
    }
    return this.earlierEnd();
  }

  private async tryStart(): Promise<void> {
    const { call, effect } = this.parts;
    this.isRunningElsewhere = false;
    try {
      ({ ticket: this.ticket } = await call(this.ticket));
    } catch (thrown) {
      const isReported = thrown instanceof StateError && ['FAILED', 'NO_EFFECT'].includes(thrown.code);
      // The command ran, but its outcome could not be reported. Only warn, because the command's exit code matters
      // more.
      if (effect.end !== undefined && !isReported) {
        this.printUnreported(messageOf(thrown));
        return;
      }
      if (!(thrown instanceof StateError)) throw thrown;
      this.ticket = thrown.ticket ?? this.ticket;
      this.isRunningElsewhere = thrown.code === 'STILL_RUNNING';
      if (thrown.code === 'RESOURCE_BUSY') return this.waitForResource(thrown.message);
      // Rethrow the errors that waiting cannot resolve. In particular, if the ticket is still granted, the next start
      // attempt would fail in the same way.
      if (thrown.code === 'UNREPORTED' || thrown.ticket === undefined || this.ticket.state === 'granted') throw thrown;
    }
  }

  private async waitForResource(why: string): Promise<void> {
    const { tickets, signal, timeoutMs } = this.parts;
    const { id, resource } = this.ticket;
    if (why !== this.printedBusy)
      this.print('busy', `ticket ${id} is waiting for '${visible(resource)}': ${visible(why)}`);
    this.printedBusy = why;
    if (this.busyAfter === undefined) await this.parts.queue(this.ticket);
    // A RESOURCE_BUSY error contains no revision from which to watch. After the first such error, read the current
    // revision and try to start again. If that attempt also fails, a watch from this revision cannot miss the release
    // of the resource.
    this.busyAfter =
      (this.busyAfter === undefined ? undefined : await this.nextChance(this.busyAfter)) ??
      (await tickets.list({ state: 'open', limit: 1 }, { signal, timeoutMs })).revision;
    signal.throwIfAborted();
  }

  private async nextChance(after: number): Promise<number | undefined> {
    const { tickets, signal } = this.parts;
    try {
      for await (const change of tickets.watch({ after, signal }))
        if (concerns(change, this.ticket)) return change.revision;
    } catch (thrown) {
      if (!(thrown instanceof StateError && thrown.code === 'COMPACTED')) throw thrown;
    }
    return undefined;
  }

  private async waitForOther(): Promise<void> {
    const { tickets, signal, timeoutMs } = this.parts;
    if (!this.hasPrintedOther)
      this.print('started_elsewhere', `another process has started ticket ${this.ticket.id}: waiting for it to finish`);
    this.hasPrintedOther = true;
    // If the ticket is already `unsure`, wait only briefly, so that the caller checks the local store again. The swarm
    // reports no change when the other process dies; only the store shows that.
    const end = this.ticket.state === 'unsure' ? { until: [], waitMs: RECHECK_MS } : { until: ['unsure'] as const };
    this.ticket = await tickets.wait(this.ticket, { ...end, signal, timeoutMs });
  }

  private earlierEnd(): ExitCode {
    const { ticket } = this;
    const exitCode = exitCodeIn(ticket);
    const again = this.parts.isNamed && hadNoEffect(ticket) ? '; use --again to request a new ticket' : '';
    if (exitCode === undefined) {
      const against = ticket.votes.filter(({ approve }) => !approve).map((vote) => `; ${voteText(vote)}`);
      throw new CliError(EXIT.noLeave, ticket.state.toUpperCase(), `${stateText(ticket)}${against.join('')}${again}.`);
    }
    this.print('repeated', `${stateText(ticket)}; the command is not run again${again}`);
    return exitCode;
  }

  private unsure(): CliError {
    const signer = this.ticket.executor === null ? ['--as-operator'] : [];
    const settle = this.parts.session.target.commandLine(
      'ticket',
      'settle',
      String(this.ticket.id),
      'OUTCOME',
      ...signer,
    );
    const message = `${stateText(this.ticket)}. Its command may still be running: stop it, check the resource, then record done, failed or no_effect with \`${settle}\`.`;
    return new CliError(EXIT.unsure, 'UNSURE', message);
  }

  private printUnreported(why: string): void {
    this.print(
      'unreported',
      `${visible(why)}. To report the stored outcome, repeat this \`ticket run\` with --once ${withoutControls(this.ticket.key)}; it will not run the command again`,
    );
  }

  private print(event: string, human: string): void {
    const { id, state, key } = this.ticket;
    this.parts.session.output.event({ event, ticket: id, state, once: key }, `concordat: ${human}`);
  }
}
