import { type CallOptions, actionDigest, type SwarmTickets, type Ticket, type TicketRequest } from '@concordat/client';
import {
  type ActionCall,
  effectiveCost,
  equalTickets,
  hasRun,
  isUnstarted,
  isUnused,
  newestFirst,
  OldHookSeries,
  withdraw,
} from '@concordat/client/internal';
import { pagesOf, sha256 } from '@concordat/tooling';
import { lastTurn, type Turn } from '../key-series';
import { type TicketTerms } from './rules';
import { actionsOf, approvedBy, type CallActions, type ToolCall } from './tool-call';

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

const PURPOSE = "a coding agent's call of a tool";

/** The tool of an MCP server does not run in the agent's working directory. */
const ANY_DIRECTORY = { ignored: [['cwd']] };

/** What the swarm stores of a series. */
interface Found {
  /** The ticket that determines what happens to the next call. */
  readonly ticket: Ticket | undefined;
  /** The last ticket with the current prefix, and the number in its key. */
  readonly last: Turn;
}

/**
 * The tickets for repetitions of one tool call in one session. Their ticket keys are `<prefix>/0`, `<prefix>/1`, and so
 * on. Every client has the same prefix, and finds the series by its keys, also if its tickets have shrunk or are hidden.
 */
export class TicketSeries {
  private readonly actions: CallActions;
  /** It omits `tool_use_id`, because a call that is retried after `wait` has a new id. */
  private readonly prefix: string;
  private readonly old: OldHookSeries;

  /** Throws a RangeError if the call's input cannot be put into a ticket (see `actionsOf`). */
  constructor(
    private readonly tickets: SwarmTickets,
    private readonly call: ToolCall,
    private readonly terms: TicketTerms,
  ) {
    this.actions = actionsOf(call, terms);
    const { whole, preview } = this.actions;
    const { session_id: sessionId } = call;
    // The digest of the preview also binds the whole input. Stored keys contain it, so it must not change.
    const digest = actionDigest(preview ?? whole);
    this.prefix = `hook/${sha256(JSON.stringify([sessionId, digest]))}/`;
    const { kind, cost = 0 } = terms;
    this.old = new OldHookSeries(tickets, { kind, sessionId, digest, hasPreview: preview !== undefined, cost });
  }

  /** Describes the call to the approval loop. */
  async actionCall(options: CallOptions): Promise<ActionCall> {
    const request = { ...(await this.request(options)), purpose: PURPOSE };
    const tolerance = this.call.tool_name.startsWith('mcp__') ? ANY_DIRECTORY : undefined;
    return { request, keyedBy: 'default', tolerance };
  }

  async newest(options: CallOptions): Promise<Ticket | undefined> {
    return (await this.find(options)).ticket;
  }

  /** Returns the request of the series' current ticket if that ticket applies to this call, or else of the next one. */
  private async request(options: CallOptions): Promise<TicketRequest> {
    const { tickets, terms, actions } = this;
    const { ticket, last } = await this.find(options);
    if (ticket !== undefined && this.applies(ticket)) {
      // If the ticket is replaced, the cost must still match its key.
      const costMax = ticket.cost_max > 0 || terms.cost !== undefined ? ticket.cost_max : undefined;
      return { ...(approvedBy(ticket, actions) ?? actions.whole), key: ticket.key, costMax };
    }
    if (ticket !== undefined && ticket.requester === tickets.id && isUnstarted(ticket))
      await withdraw(tickets, ticket, 'its rule now has a higher cost', options);
    const turn = last.ticket !== null && hasRun(last.ticket) ? last.turn + 1 : last.turn;
    return { ...actions.whole, key: `${this.prefix}${turn}`, costMax: terms.cost };
  }

  private applies(ticket: Ticket): boolean {
    const { repeat = false } = this.terms;
    const cost = effectiveCost(ticket, this.terms.cost);
    if (hasRun(ticket)) return !repeat || ticket.store?.startsWith(attemptOf(this.call)) === true;
    if (isUnused(ticket) || ticket.requester !== this.tickets.id) return false;
    if (isUnstarted(ticket)) return cost <= ticket.cost_max;
    // The approvers may have rejected the call for its cost.
    return cost >= ticket.cost_max;
  }

  private async find(options: CallOptions): Promise<Found> {
    const { tickets, terms } = this;
    const recent = await this.recentTickets(options);
    const listed = recent.filter((ticket) => ticket.key.startsWith(this.prefix) || this.old.includes(ticket));
    const lastWith = (prefix: string): Promise<Turn> => {
      const turns = listed
        .filter(({ key }) => key.startsWith(prefix))
        .map(({ key }) => Number(key.slice(prefix.length)));
      return lastTurn((turn) => tickets.find(terms.kind, `${prefix}${turn}`, options), Math.max(0, ...turns));
    };
    const oldPrefix = await this.old.clientsPrefix(options);
    const oldLast = oldPrefix === undefined ? null : (await lastWith(oldPrefix)).ticket;
    const last = await lastWith(this.prefix);
    const known = newestFirst([...listed, oldLast, last.ticket].filter((ticket) => ticket !== null));
    return { ticket: (terms.repeat === true ? undefined : known.find(hasRun)) ?? known[0], last };
  }

  /** Returns tickets that show the series also under an older prefix, and after its oldest keys were forgotten. */
  private async recentTickets(options: CallOptions): Promise<readonly Ticket[]> {
    const call: ActionCall = { request: { ...this.actions.whole, key: '' }, keyedBy: 'default' };
    return [...(await this.old.previewCandidates(options)), ...(await equalTickets(this.tickets, call, options))];
  }
}
