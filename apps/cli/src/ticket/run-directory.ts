import { type CallOptions, StateError, type SwarmTickets, type Ticket } from '@concordat/client';
import { type Caller, callerIdOf, withdraw } from '@concordat/client/internal';
import { sha256 } from '@concordat/tooling';

/** How long a process in the approved directory has to start a granted ticket, before another process withdraws it. */
const START_MS = 5_000;

/**
 * Binds an approval to the working directory, in which `./deploy.sh` or `rm -r data` has its meaning. The directory is
 * not part of the action, so a command that has run does not run again in another directory.
 */
export class RunDirectory {
  readonly caller: Caller;
  private hasWithdrawn = false;

  /** With a `salt`, the path stays as private as the arguments. */
  constructor(path: string, salt: string | undefined) {
    const id = sha256(JSON.stringify([path, salt])).slice(0, 16);
    this.caller = { label: salt === undefined ? `in ${path}` : 'in a private directory', id, others: 'shared' };
  }

  /**
   * Throws if approvers granted the ticket for another directory. The ticket has then started there or is withdrawn,
   * and `runAction` continues from that state.
   */
  async check(
    tickets: SwarmTickets,
    granted: Ticket,
    options: CallOptions & { readonly waitMs: number },
  ): Promise<void> {
    const { id } = this.caller;
    if (granted.state !== 'granted' || granted.votes.length === 0 || (callerIdOf(granted) ?? id) === id) return;
    const message = `ticket ${granted.id} was approved for another directory: run the command there`;
    const waitMs = Math.min(options.waitMs, START_MS);
    let ticket = await tickets.wait(granted, { ...options, waitMs, until: ['started', 'unsure'] });
    if (ticket.state === 'granted') {
      // Without the first condition, two processes could withdraw each other's tickets for ever.
      if (this.hasWithdrawn || ticket.requester !== tickets.id) throw new StateError('KEY_REUSED', message, { ticket });
      ticket = await withdraw(tickets, ticket, 'the command is now run in another directory', options);
      this.hasWithdrawn = true;
    }
    throw new StateError('WRONG_STATE', message, { ticket });
  }
}
