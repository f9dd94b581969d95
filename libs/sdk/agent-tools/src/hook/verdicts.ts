import { type CallOptions, StateError, type SwarmTickets, type Ticket } from '@concordat/client';
import { type CommandOf, hasRun, isOverBudget, isUnstarted, isUnused, settleAdvice } from '@concordat/client/internal';
import { inSignedOrder } from '@concordat/tooling';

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

const verdictFor = ({ id }: Ticket, decision: Verdict['decision'], text: string): Verdict => ({
  decision,
  reason: `ticket ${id} ${text}`,
  ticket: id,
});

/** Converts the results and errors of `runAction` to verdicts, with instructions for the agent and its user. */
export class Verdicts {
  constructor(
    private readonly tickets: SwarmTickets,
    private readonly command: CommandOf,
  ) {}

  allow(ticket: Ticket): Verdict {
    const command = this.forcedSettle(ticket, 'no_effect');
    const advice = command === undefined ? '' : ` If the call is now denied, end the ticket with \`${command}\`.`;
    return verdictFor(ticket, 'allow', `is started.${advice}`);
  }

  /** Returns the denial for a ticket whose state is neither `asked` nor `granted`. */
  refusal(ticket: Ticket): Verdict {
    const { state, reason, votes } = ticket;
    const deny = (text: string): Verdict => verdictFor(ticket, 'deny', text);
    if (hasRun(ticket)) return deny(`is ${state}: this call has already run.`);
    if (state === 'started' || state === 'unsure')
      return deny(
        `is ${state}: this call may have already run. Do not repeat it in another form. ${this.settleInstructions(ticket)}`,
      );
    if (isOverBudget(ticket))
      return deny(
        `is refused: ${reason}. Nothing has run. Tell your user, and repeat exactly this call when the budget has room.`,
      );
    if (isUnused(ticket))
      return deny(`has the state "${state}". Nothing has run. Repeat exactly this call to request a new ticket.`);
    const reasons = [reason, ...votes.filter(({ approve }) => !approve).map((vote) => vote.reason)].filter(Boolean);
    return deny(
      `is ${state} (${inSignedOrder(JSON.stringify(reasons))}). Do not try to do this in another way: report it to your user.`,
    );
  }

  /** Returns the verdict for an error that a ticket's state explains, and throws any other error. */
  async ofError(thrown: unknown, options: CallOptions): Promise<Verdict> {
    if (!(thrown instanceof StateError) || thrown.ticket === undefined) throw thrown;
    const { code, message, ticket } = thrown;
    if (code === 'STILL_WAITING')
      return verdictFor(
        ticket,
        'wait',
        'is waiting for votes from its approvers. Nothing has run. Repeat exactly this call to keep waiting.',
      );
    if (code === 'TOO_FEW_APPROVERS')
      return { decision: 'deny', reason: `${message}. Leave this to your user.`, ticket: ticket.id };
    if (code === 'RESOURCE_BUSY') return this.busy(ticket, thrown, options);
    if (code === 'KEY_REUSED' && isUnstarted(ticket))
      return { decision: 'deny', reason: `${message}. Nothing has run. Leave this to your user.`, ticket: ticket.id };
    if (isUnstarted(ticket)) throw thrown;
    return this.refusal(ticket);
  }

  /**
   * Returns instructions for settling a started or unsure ticket by hand. A ticket can stay `started` if the user or
   * another hook denies the tool call, because this hook then receives no event.
   */
  settleInstructions(ticket: Ticket): string {
    const [noEffect, done] = ['no_effect', 'done'].map((outcome) => this.forcedSettle(ticket, outcome));
    const advice =
      noEffect === undefined || done === undefined
        ? settleAdvice(ticket, this.command, this.tickets.id)
        : `If it was denied and never ran, run \`${noEffect}\`. If it took effect, run \`${done}\`.`;
    return `For the user, after the call of ticket ${ticket.id} has ended: ${advice} The agent must not run these commands.`;
  }

  /** Returns the command that ends a started ticket at once. Only the ticket's executor may do that. */
  private forcedSettle({ id, state, executor }: Ticket, outcome: string): string | undefined {
    if (state !== 'started' || executor !== this.tickets.id) return undefined;
    return this.command(['ticket', 'settle', String(id), outcome, '--force'], 'client');
  }

  private async busy(ticket: Ticket, { message, params }: StateError, options: CallOptions): Promise<Verdict> {
    const { tickets } = this;
    const holder = await tickets.get(Number(params?.['ticket']), options).catch(() => undefined);
    const mayBeStuck = holder?.state === 'unsure' || (holder?.state === 'started' && holder.executor === tickets.id);
    const text = `is granted, but ${message}. Nothing has run. Repeat exactly this call later.`;
    return verdictFor(ticket, 'wait', mayBeStuck ? `${text} ${this.settleInstructions(holder)}` : text);
  }
}
