import {
  type CallOptions,
  actionDigest,
  StateError,
  type SwarmTickets,
  type Ticket,
  type TicketAction,
  type TicketRequest,
} from '@concordat/client';
import {
  type ActionCall,
  effectiveCost,
  equalTickets,
  hasRun,
  isUnstarted,
  isUnused,
  latestTickets,
  newestFirst,
  withdraw,
} from '@concordat/client/internal';
import { supports } from '@concordat/protocol';
import { TICKET_BOUNDS } from '@concordat/shared-state';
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
  /** The prefix of new tickets. */
  readonly prefix: string;
  /** The ticket that determines what happens to the next call. */
  readonly ticket: Ticket | undefined;
  /** The last ticket with the current prefix, and the number in its key. */
  readonly last: Turn;
}

/**
 * The tickets for repetitions of one tool call in one session. Their ticket keys are `<prefix>/0`, `<prefix>/1`, and so
 * on. Before protocol 5, the prefix changes with the hook's key and the rule's cost, as in version 0.3.0. From then on,
 * every client has the same prefix, and finds the series by its keys, also if its tickets have shrunk or are hidden.
 */
export class TicketSeries {
  private readonly actions: CallActions;
  private readonly digest: string;

  /** Throws a RangeError if the call's input cannot be put into a ticket (see `actionsOf`). */
  constructor(
    private readonly tickets: SwarmTickets,
    private readonly call: ToolCall,
    private readonly terms: TicketTerms,
  ) {
    this.actions = actionsOf(call, terms);
    // The digest of the preview also binds the whole input. With it, a call keeps its tickets across a protocol upgrade.
    this.digest = actionDigest(this.actions.preview ?? this.actions.whole);
  }

  /** Describes the call to `run`. A new ticket has the preview only if the swarm cannot store large arguments at all. */
  async withCall<T>(options: CallOptions, run: (call: ActionCall) => Promise<T>): Promise<T> {
    const request = { ...(await this.request(options)), purpose: PURPOSE };
    const tolerance = this.call.tool_name.startsWith('mcp__') ? ANY_DIRECTORY : undefined;
    const runWith = (action: TicketAction): Promise<T> =>
      run({ request: { ...request, ...action }, keyedBy: 'default', tolerance });
    try {
      return await runWith(request);
    } catch (thrown) {
      const { preview } = this.actions;
      const isOlderSwarm =
        thrown instanceof StateError &&
        thrown.limit === 'arguments_bytes' &&
        thrown.max === TICKET_BOUNDS.argumentBytes;
      if (!isOlderSwarm || preview === undefined) throw thrown;
      return runWith(preview);
    }
  }

  async newest(options: CallOptions): Promise<Ticket | undefined> {
    return (await this.find(options)).ticket;
  }

  /** The prefix omits `tool_use_id`, because a call that is retried after `wait` has a new id. */
  private prefixFor(client: string | undefined, cost: number): string {
    return `hook/${sha256(JSON.stringify([client, this.call.session_id, this.digest, cost]))}/`;
  }

  /** With `cost_from`, no ticket records the rule's cost, so a prefix with it would be lost when the rule changes. */
  private async clientsPrefix(options: CallOptions): Promise<string> {
    const { kind, cost = 0 } = this.terms;
    const policies = cost === 0 ? [] : await this.tickets.policies(options);
    const isDerived = policies.some((policy) => policy.kinds.includes(kind) && policy.cost_from !== undefined);
    return this.prefixFor(this.tickets.id, isDerived ? 0 : cost);
  }

  /** Returns the request of the series' current ticket if that ticket applies to this call, or else of the next one. */
  private async request(options: CallOptions): Promise<TicketRequest> {
    const { tickets, terms, actions } = this;
    const { prefix, ticket, last } = await this.find(options);
    if (ticket !== undefined && this.applies(ticket)) {
      // If the ticket is replaced, the cost must still match its key.
      const costMax = ticket.cost_max > 0 || terms.cost !== undefined ? ticket.cost_max : undefined;
      return { ...(approvedBy(ticket, actions) ?? actions.whole), key: ticket.key, costMax };
    }
    if (ticket !== undefined && ticket.requester === tickets.id && isUnstarted(ticket))
      await withdraw(tickets, ticket, 'its rule now has a higher cost', options);
    const turn = last.ticket !== null && hasRun(last.ticket) ? last.turn + 1 : last.turn;
    return { ...actions.whole, key: `${prefix}${turn}`, costMax: terms.cost };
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
    const shared = `hook/${sha256(JSON.stringify([this.call.session_id, this.digest]))}/`;
    const recent = await this.recentTickets(options);
    const listed = recent.filter(({ key, requester, cost_max: cost }) =>
      [shared, ...[cost, terms.cost ?? 0, 0].map((each) => this.prefixFor(requester, each))].some((prefix) =>
        key.startsWith(prefix),
      ),
    );
    const lastWith = (prefix: string): Promise<Turn> => {
      const turns = listed
        .filter(({ key }) => key.startsWith(prefix))
        .map(({ key }) => Number(key.slice(prefix.length)));
      return lastTurn((turn) => tickets.find(terms.kind, `${prefix}${turn}`, options), Math.max(0, ...turns));
    };
    const own = supports(tickets.loopParts.firstProtocol, 'callerlessKeys')
      ? shared
      : await this.clientsPrefix(options);
    const ownLast = await lastWith(own);
    const prefix = supports(tickets.loopParts.protocol(), 'callerlessKeys') ? shared : own;
    const last = prefix === own ? ownLast : await lastWith(prefix);
    const known = newestFirst([...listed, ...[ownLast, last].flatMap(({ ticket }) => ticket ?? [])]);
    return { prefix, ticket: (terms.repeat === true ? undefined : known.find(hasRun)) ?? known[0], last };
  }

  /** Returns tickets that show the series also under an older prefix, and after its oldest keys were forgotten. */
  private async recentTickets(options: CallOptions): Promise<readonly Ticket[]> {
    const { tickets, terms, actions } = this;
    // A large input may have a ticket of protocol 2, with a preview in place of the arguments.
    const mayHavePreview =
      actions.preview !== undefined && !supports(tickets.loopParts.firstProtocol, 'largeArguments');
    const latest =
      supports(tickets.loopParts.protocol(), 'equalSearch') && !mayHavePreview
        ? []
        : await latestTickets(tickets, terms.kind, options);
    if (!supports(tickets.loopParts.protocol(), 'equalSearch')) return latest;
    const call: ActionCall = { request: { ...actions.whole, key: '' }, keyedBy: 'default' };
    return [...latest, ...(await equalTickets(tickets, call, options))];
  }
}
