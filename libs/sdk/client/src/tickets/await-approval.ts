import type { Ticket, TicketState } from '@concordat/shared-state';
import { hasCode, StateError } from '../state/state-error';
import type { CallOptions } from '../state/types';
import { isTemporary } from '../swarm/errors';
import { pause, PAUSE_MS, setLongTimer, underAny } from '../swarm/waiting';
import type { TicketFeeds } from './ticket-feeds';
import type { AwaitApprovalOptions, TicketRequest } from './types';

/** The parts of the client that a wait for approval uses. */
export interface ApprovalParts {
  readonly request: (action: TicketRequest, options: CallOptions) => Promise<Ticket>;
  readonly feeds: TicketFeeds;
  readonly closed: AbortSignal;
}

const REJECTIONS: readonly TicketState[] = ['refused', 'revoked'];
const UNUSED: readonly TicketState[] = ['lapsed', 'no_effect'];

/** Returns true if the swarm did not respond, is overloaded or has no quorum, so that the same call may succeed later. */
export const isOutage = (thrown: unknown): boolean =>
  isTemporary(thrown) || hasCode(thrown, 'UNKNOWN_OUTCOME') || hasCode(thrown, 'ENVELOPE_FULL');

/** Returns the value of `performance.now()` at which a wait ends. Throws a RangeError for an invalid duration. */
export function endOfWait(waitMs: unknown = Infinity): number {
  if (typeof waitMs === 'number' && waitMs >= 0) return performance.now() + waitMs;
  throw new RangeError(`waitMs must be a non-negative number of milliseconds, not ${String(waitMs)}`);
}

/** Returns true if the approvers agreed, but the budget had too little left at the time. */
const isOverBudget = ({ state, votes }: Ticket): boolean => state === 'refused' && votes.at(-1)?.approve === true;

const withReason = (text: string, reason: string): string =>
  reason === '' ? text : `${text}: ${JSON.stringify(reason)}`;

function rejection(ticket: Ticket): StateError {
  const { id, state, votes, reason } = ticket;
  const against = votes
    .filter(({ approve }) => !approve)
    .map((vote) => withReason(vote.name || vote.voter, vote.reason));
  const isByVotes = state === 'refused' && !isOverBudget(ticket);
  const what = isByVotes ? `rejected by ${against.join(' and ')}` : withReason(state, reason);
  return new StateError('REJECTED', `ticket ${id} was ${what}. The action did not run.`, { ticket });
}

function stillWaiting(ticket: Ticket): StateError {
  const message = `ticket ${ticket.id} is waiting for approval, and the action has not run: repeat the same call to keep waiting`;
  return new StateError('STILL_WAITING', message, { ticket });
}

/** Returns the ticket of the action's key. Replaces a ticket that had no effect, unless it rejected this same action. */
async function currentTicket({ request }: ApprovalParts, action: TicketRequest, options: CallOptions): Promise<Ticket> {
  for (let { again } = action; ;) {
    try {
      const ticket = await request({ ...action, again }, options);
      if (!UNUSED.includes(ticket.state) && !isOverBudget(ticket)) return ticket;
      again = ticket.id;
    } catch (thrown) {
      const other = thrown instanceof StateError && thrown.code === 'KEY_REUSED' ? thrown.ticket : undefined;
      if (other === undefined || ![...UNUSED, ...REJECTIONS].includes(other.state)) throw thrown;
      again = other.id;
    }
  }
}

/** One call of `tickets.awaitApproval`, after its first request has succeeded. */
class ApprovalWait {
  private announced: number | undefined;

  constructor(
    private readonly parts: ApprovalParts,
    private readonly action: TicketRequest,
    private readonly options: AwaitApprovalOptions,
    private ticket: Ticket,
  ) {}

  async until(endMs: number): Promise<Ticket> {
    while (this.ticket.state === 'asked' || UNUSED.includes(this.ticket.state)) {
      if (this.announced !== this.ticket.id) await this.options.onWaiting?.(this.ticket);
      this.announced = this.ticket.id;
      const leftMs = endMs - performance.now();
      if (leftMs <= 0) throw stillWaiting(this.ticket);
      await this.stepWithin(leftMs);
    }
    if (REJECTIONS.includes(this.ticket.state)) throw rejection(this.ticket);
    return this.ticket;
  }

  private async stepWithin(ms: number): Promise<void> {
    const over = new AbortController();
    const cancel = setLongTimer(() => over.abort(), ms);
    try {
      await underAny([this.options.signal, this.parts.closed, over.signal], (signal) => this.step(signal));
    } catch (thrown) {
      if (!over.signal.aborted) throw thrown;
    } finally {
      cancel();
    }
  }

  private async step(signal: AbortSignal): Promise<void> {
    const { parts, action, ticket } = this;
    const onChange = (changed: Ticket): void => {
      if (changed.revision > this.ticket.revision) this.ticket = changed;
    };
    try {
      this.ticket =
        ticket.state === 'asked'
          ? await parts.feeds.decision(ticket, signal, onChange)
          : await currentTicket(parts, { ...action, again: ticket.id }, { ...this.options, signal });
    } catch (thrown) {
      if (!isOutage(thrown) && !hasCode(thrown, 'COMPACTED')) throw thrown;
      await pause(PAUSE_MS.most, signal);
    }
  }
}

/** Implements `tickets.awaitApproval`. The first request is not retried, so that a wrong address causes an error. */
export async function awaitApproval(
  parts: ApprovalParts,
  action: TicketRequest,
  options: AwaitApprovalOptions,
): Promise<Ticket> {
  const endMs = endOfWait(options.waitMs);
  return new ApprovalWait(parts, action, options, await currentTicket(parts, action, options)).until(endMs);
}
