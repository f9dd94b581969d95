import { type CallOptions, deedDigest, type SwarmTickets, type Ticket, type TicketDeed } from '@concordat/client';
import { pagesOf } from '../ticket/following';
import { type TicketTerms } from './rules';
import { deedOf, sha256, type ToolCall } from './tool-call';

/** Identifies one attempt at a call. The store of its start begins with this, so that the report after the tool finds its ticket. */
export const attemptOf = (call: ToolCall): string =>
  sha256(JSON.stringify([call.session_id, call.tool_use_id])).slice(0, 32);

/** The ticket that this attempt started, unless it has ended. The input is not used, because another hook may have changed it. */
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

/** The tickets of one call in one session. Their keys are `<prefix>/0`, `<prefix>/1`, and so on. */
export class TicketSeries {
  readonly deed: TicketDeed;
  readonly attempt: string;
  private readonly prefix: string;

  /** Throws as `deedOf` does. */
  constructor(
    readonly tickets: SwarmTickets,
    call: ToolCall,
    readonly terms: TicketTerms,
  ) {
    this.deed = deedOf(call, terms);
    this.attempt = attemptOf(call);
    // Without `tool_use_id`: a call that is repeated after `wait` has a new one.
    this.prefix = `hook/${sha256(JSON.stringify([tickets.id, call.session_id, deedDigest(this.deed), terms.cost]))}`;
  }

  /** The ticket that decides this attempt. Asks for a new one where the rule permits that. */
  async current(options: CallOptions): Promise<Ticket> {
    const { tickets, terms, deed, prefix, attempt } = this;
    const { ticket, turn } = await this.newest(options);
    const ask = (at: number, again?: number): Promise<Ticket> =>
      tickets.ask(
        { ...deed, key: `${prefix}/${at}`, costMax: terms.cost, again, purpose: "a coding agent's call of a tool" },
        options,
      );
    if (ticket === null) return ask(turn);
    if (ticket.state === 'lapsed' || ticket.state === 'no_effect') return ask(turn, ticket.id);
    const hasRun = ticket.state === 'done' || ticket.state === 'failed';
    return hasRun && terms.repeat && ticket.store?.startsWith(attempt) === false ? ask(turn + 1) : ticket;
  }

  /** Searches in steps that double, since a session may repeat a call a thousand times. */
  async newest(options: CallOptions): Promise<{ ticket: Ticket | null; turn: number }> {
    const find = (turn: number): Promise<Ticket | null> =>
      this.tickets.find(this.deed.kind, `${this.prefix}/${turn}`, options);
    let found = { ticket: await find(0), turn: 0 };
    for (let step = 1; found.ticket !== null && step > 0;) {
      const ticket = await find(found.turn + step);
      if (ticket !== null) found = { ticket, turn: found.turn + step };
      step = ticket === null ? step >> 1 : 2 * step;
    }
    return found;
  }
}
