import {
  type CallOptions,
  actionDigest,
  StateError,
  type SwarmTickets,
  type Ticket,
  type TicketRequest,
} from '@concordat/client';
import { TICKET_BOUNDS } from '@concordat/shared-state';
import { pagesOf, sha256 } from '@concordat/tooling';
import { type TicketTerms } from './rules';
import { actionsOf, type CallActions, type ToolCall } from './tool-call';

/**
 * Returns the id of one attempt at a tool call. The hook puts this id at the beginning of the `store` field of its
 * start request. The ticket keeps that field, so the hook can find the ticket again when the agent reports the call's
 * outcome.
 */
export const attemptOf = (call: ToolCall): string =>
  sha256(JSON.stringify([call.session_id, call.tool_use_id])).slice(0, 32);

/**
 * Returns the ticket that this attempt started, if the ticket is still open. The lookup ignores the tool's input,
 * because another hook may have changed it.
 */
export async function openTicketOf(
  tickets: SwarmTickets,
  call: ToolCall,
  options: CallOptions,
): Promise<Ticket | undefined> {
  const { id: party = '' } = tickets;
  const attempt = attemptOf(call);
  for await (const page of pagesOf(tickets, { state: 'open', party }, options)) {
    const own = page.tickets.find(({ executor, store }) => executor === party && store?.startsWith(attempt) === true);
    if (own !== undefined) return own;
  }
  return undefined;
}

/**
 * The tickets for repetitions of one tool call in one session. Their ticket keys are `<prefix>/0`, `<prefix>/1`, and so
 * on.
 */
export class TicketSeries {
  readonly actions: CallActions;
  readonly attempt: string;
  private readonly prefix: string;

  /** Throws a RangeError if the call's input cannot be put into a ticket (see `actionsOf`). */
  constructor(
    readonly tickets: SwarmTickets,
    call: ToolCall,
    readonly terms: TicketTerms,
  ) {
    this.actions = actionsOf(call, terms);
    this.attempt = attemptOf(call);
    // The digest of the preview also binds the whole input. With it, a call keeps its tickets across a protocol upgrade.
    const digest = actionDigest(this.actions.preview ?? this.actions.whole);
    // The prefix omits `tool_use_id`, because a call that is retried after `wait` has a new id.
    this.prefix = `hook/${sha256(JSON.stringify([tickets.id, call.session_id, digest, terms.cost ?? 0]))}`;
  }

  /**
   * Returns the ticket for this attempt. Requests a new ticket if none exists, if the last one lapsed or had no effect,
   * or if the rule allows the call to repeat.
   */
  async current(options: CallOptions): Promise<Ticket> {
    const { terms, prefix, attempt } = this;
    const { ticket, turn } = await this.newest(options);
    const ask = (at: number, again?: number): Promise<Ticket> =>
      this.request(
        { key: `${prefix}/${at}`, costMax: terms.cost, again, purpose: "a coding agent's call of a tool" },
        options,
      );
    if (ticket === null) return ask(turn);
    if (ticket.state === 'lapsed' || ticket.state === 'no_effect') return ask(turn, ticket.id);
    const hasRun = ticket.state === 'done' || ticket.state === 'failed';
    return hasRun && terms.repeat && ticket.store?.startsWith(attempt) === false ? ask(turn + 1) : ticket;
  }

  /**
   * Finds the newest ticket for this tool call. The ticket keys end in consecutive numbers. A session may repeat a call
   * a thousand times, so this method uses an exponential search instead of trying every number.
   */
  async newest(options: CallOptions): Promise<{ ticket: Ticket | null; turn: number }> {
    const find = (turn: number): Promise<Ticket | null> =>
      this.tickets.find(this.terms.kind, `${this.prefix}/${turn}`, options);
    let found = { ticket: await find(0), turn: 0 };
    for (let step = 1; found.ticket !== null && step > 0;) {
      const ticket = await find(found.turn + step);
      if (ticket !== null) found = { ticket, turn: found.turn + step };
      step = ticket === null ? step >> 1 : 2 * step;
    }
    return found;
  }

  /** Requests a ticket for the whole input. Uses the preview only if the swarm cannot store large arguments at all. */
  private async request(fields: Omit<TicketRequest, 'kind' | 'arguments'>, options: CallOptions): Promise<Ticket> {
    const { whole, preview } = this.actions;
    try {
      return await this.tickets.request({ ...whole, ...fields }, options);
    } catch (thrown) {
      const isOlderSwarm =
        thrown instanceof StateError &&
        thrown.limit === 'arguments_bytes' &&
        thrown.max === TICKET_BOUNDS.argumentBytes;
      if (!isOlderSwarm || preview === undefined) throw thrown;
      return this.tickets.request({ ...preview, ...fields }, options);
    }
  }
}
