import { originId, portableHash, swarmId, protocolOf, supports, utf8Length } from '@concordat/protocol';
import {
  type Ask,
  type EarlierRejections,
  type Halt,
  type HaltScope,
  missingCost,
  NOT_SEARCHED,
  omissionMessage,
  type Policy,
  type PolicyTerms,
  rejectionsQuestion,
  repeatsTicket,
  resultDigest,
  type Ticket,
  TICKET_BOUNDS,
  type TicketBudget,
  type TicketFilter,
  type TicketOutcomes,
  weakeningOmissions,
  withRememberMs,
} from '@concordat/shared-state';
import type { LoopParts } from '../actions/loop-client';
import { currentPolicy } from '../actions/replaced-approvers';
import { checkObject, checkOptions } from '../options/check-options';
import { callOptionsOf, type Channel, order } from '../state/channel';
import { RunningWork } from '../state/running-work';
import { checkedRequest, checkRevision, invalid, StateError, stateErrorOf } from '../state/state-error';
import type { CallOptions } from '../state/types';
import { actionDigest, argumentsText, checkAction } from './action-digest';
import { awaitApproval } from './await-approval';
import { fetchReceipt } from './fetch-receipt';
import { lookUpKeys } from './key-lookup';
import { type ArgumentsSender, askWithArguments, createSenders, readArguments } from './large-arguments';
import { sendVote } from './send-vote';
import { ticketChanges, waitForTicket } from './ticket-changes';
import { TicketFeeds } from './ticket-feeds';
import { type TicketId, ticketIdOf } from './ticket-id';
import type { TicketParts } from './ticket-parts';
import type { TicketReceipt } from './ticket-receipt';
import type {
  AwaitApprovalOptions,
  EqualTickets,
  EqualTicketsOptions,
  FindTicketOptions,
  HaltTarget,
  SetPolicyOptions,
  TicketRequest,
  TicketChange,
  TicketAction,
  TicketEnd,
  TicketStart,
  TicketWaitOptions,
  TicketWatchOptions,
} from './types';

/** Returns the fields of `equal_tickets` that describe a ticket or an action. */
function equalQuestion(subject: TicketAction | Ticket): Readonly<Record<string, unknown>> {
  const { kind, resource } = subject;
  if ('digest' in subject)
    return { kind, resource, digest: subject.digest, ticket: subject.partial === undefined ? subject.id : undefined };
  const text = argumentsText(subject.arguments);
  const isSent = subject.salt === undefined && utf8Length(text) <= TICKET_BOUNDS.argumentBytes;
  return { kind, resource, digest: actionDigest(subject), arguments: isSent ? text : undefined };
}

function haltName(target: HaltTarget): { readonly scope: HaltScope; readonly name?: string } {
  if (target === 'all') return { scope: 'all' };
  if (typeof target === 'object')
    checkOptions<'the target of a halt', { kind?: string; agent?: string }>('the target of a halt', target);
  const { kind, agent } = Object(target) as { readonly kind?: string; readonly agent?: string };
  if ((kind === undefined) === (agent === undefined)) throw invalid('target', "must be 'all', {kind} or {agent}");
  return kind === undefined ? { scope: 'agent', name: agent ?? '' } : { scope: 'kind', name: kind };
}

/**
 * Single-use approvals for actions, available as `swarm.tickets` (docs/tickets.md).
 *
 * Reads are linearizable. Every write can safely be retried, even after `UNKNOWN_OUTCOME`. Calls fail like those of
 * `swarm.state`, and a {@link StateError} contains the `ticket` in its current state. Without a genesis, a client can
 * only read, and request or revoke tickets whose policy allows `'anybody'`.
 */
export class SwarmTickets {
  /** The swarm id in hex, or undefined without a genesis. */
  readonly swarmId: string | undefined;
  /** The id under which ticket stores keep their records: `swarmId`, or in a successor the first swarm's id. */
  readonly originId: string | undefined;
  /** For the approval loop only. This is not public API. */
  readonly loopParts: LoopParts;
  private readonly channel: Channel;
  private readonly senderFor: (options: CallOptions) => ArgumentsSender;

  constructor(
    private readonly parts: TicketParts,
    running = new RunningWork(),
  ) {
    const trust = parts.checks?.trust;
    this.swarmId = trust && swarmId(trust.primitives.hash, trust.genesis);
    this.originId = trust && originId(trust.primitives.hash, trust.genesis);
    this.channel = parts.channel;
    this.senderFor = createSenders(parts.channel, trust?.genesis.table.batchBytesMax);
    const feeds = new TicketFeeds({
      revision: async (signal) => (await order(this.channel, { op: 'tick' }, { signal })).revision,
      get: (id, signal) => this.get(id, { signal }),
      policyOf: (ticket, signal) => currentPolicy(this, ticket, { signal }),
      keysOf: (policy, signal) => lookUpKeys(parts, policy, { signal }),
      watch: (prefix, after, signal) => ticketChanges(this.parts, prefix, after, signal),
    });
    // A successor inherits tickets, and its genesis does not name their protocol.
    const isFirst = trust !== undefined && this.swarmId === this.originId;
    this.loopParts = {
      feeds,
      closed: parts.closed,
      running,
      store: parts.channel.members.link.runtime?.store,
      keysOf: (policy, options) => lookUpKeys(parts, policy, options),
      firstProtocol: isFirst ? protocolOf(trust.genesis.table) : 0,
    };
  }

  /** This client's id, as listed in policies, or undefined without a genesis. */
  get id(): string | undefined {
    return this.channel.id;
  }

  /**
   * Requests approval for one action, and resolves with the ticket without waiting for votes. If a ticket with the same
   * idempotency `key` exists, resolves with that ticket in its current state. The arguments may have 1 MiB as JSON.
   *
   * @throws A {@link StateError}, such as `KEY_REUSED` if the existing ticket has other arguments, `NO_POLICY`,
   * `NOT_PERMITTED` or `HALTED`.
   * @example
   * ```ts
   * const payment = { invoice: 17, cents: 1999 };
   * const ticket = await swarm.tickets.request({ kind: 'pay', key: 'invoice-17', arguments: payment, costMax: 1999 });
   * ```
   */
  async request(action: TicketRequest, options: CallOptions = {}, ...surplus: []): Promise<Ticket> {
    checkOptions('tickets.request', options, surplus);
    checkOptions('the request for a ticket', action);
    const { kind, key, resource, purpose, costMax, lifeMs, again, salt } = action;
    const request = {
      op: 'ask',
      kind,
      key,
      resource,
      purpose,
      cost_max: costMax,
      life_ms: lifeMs,
      again,
    } as const;
    const ask = checkedRequest({ ...request, digest: salt === undefined ? undefined : actionDigest(action) }) as Ask;
    const text = argumentsText(action.arguments);
    const table = this.parts.checks?.proofs.epochs.newest.table;
    if (costMax === undefined && (table === undefined || !supports(table, 'requiredCosts'))) {
      const failure = missingCost(ask, await this.policies(options));
      if (failure !== undefined && !repeatsTicket(ask, await this.find(kind, key, options)))
        throw stateErrorOf(failure);
    }
    if (salt !== undefined) return (await order(this.channel, { ...ask }, options)).ticket;
    return (await askWithArguments(this.senderFor(options), ask, text)).ticket;
  }

  /**
   * Resolves with a ticket's arguments as canonical JSON, verified against its digest, or with null if they are private.
   * Unlike `ticket.arguments`, this includes arguments above 16 KiB.
   *
   * @throws A {@link StateError} with the code `ARGUMENTS_DROPPED` if the ticket has ended and its large arguments are
   * no longer stored.
   */
  async argumentsOf(ticket: Ticket, options: CallOptions = {}, ...surplus: []): Promise<string | null> {
    checkOptions('tickets.argumentsOf', options, surplus);
    return readArguments(this.channel, ticket, options);
  }

  /**
   * Requests a ticket and waits until it is approved. Resolves with a ticket that is granted or has already been
   * started. Requests a new ticket after a lapse, after `no_effect`, if the approvers were replaced, and if the action
   * differs from the rejected one with the same key. The wait continues through outages.
   *
   * @throws A {@link StateError}: `REJECTED` with the approvers' reasons, `STILL_WAITING`, `TOO_FEW_APPROVERS`,
   * or an error of `request`.
   * @example
   * ```ts
   * const ticket = await swarm.tickets.awaitApproval({ kind: 'pay', key: 'invoice-17', arguments: payment });
   * await pay(ticket, payment);
   * ```
   */
  async awaitApproval(action: TicketRequest, options: AwaitApprovalOptions = {}, ...surplus: []): Promise<Ticket> {
    checkOptions('tickets.awaitApproval', options, surplus);
    checkOptions('the request for a ticket', action);
    return awaitApproval(this, { ...action, arguments: JSON.parse(argumentsText(action.arguments)) }, options);
  }

  /** Reads a ticket's current state. Rejects with `UNKNOWN_TICKET` if it does not exist. */
  async get(id: TicketId, options: CallOptions = {}, ...surplus: []): Promise<Ticket> {
    checkOptions('tickets.get', options, surplus);
    return (await order(this.channel, { op: 'get_ticket', ticket: ticketIdOf(id) }, options)).ticket;
  }

  /**
   * Resolves with the ticket that has this kind and idempotency key, or with null if there is none. The ticket is
   * `partial` if it has shrunk, or is hidden from this client.
   */
  async find(kind: string, key: string, options: FindTicketOptions = {}, ...surplus: []): Promise<Ticket | null> {
    checkOptions('tickets.find', options, surplus);
    checkAction(options.action);
    const question = { op: 'find_ticket', kind, key } as const;
    const { ticket } = await order(this.channel, question, options);
    const { action } = options;
    // Only a partial ticket needs the action's digest, which is a hash of up to 1 MiB.
    if (ticket?.partial === undefined || action === undefined) return ticket;
    const digest = actionDigest({ ...action, kind });
    return (await order(this.channel, { ...question, resource: action.resource, digest }, options)).ticket;
  }

  /**
   * Finds the tickets of an action under any key: its three newest runs, its three newest waiting tickets, and all
   * `started` and `unsure` tickets whose arguments are the same or differ only by additional fields.
   *
   * If you pass a ticket, the result omits it. Arguments above 16 KiB must be the same, unless you pass their ticket.
   *
   * @example
   * ```ts
   * const { tickets } = await approver.tickets.equal(ticket);
   * const hasRunBefore = tickets.some(({ state }) => state === 'done');
   * ```
   */
  async equal(
    subject: TicketAction | Ticket,
    options: EqualTicketsOptions = {},
    ...surplus: []
  ): Promise<EqualTickets> {
    checkOptions('tickets.equal', options, surplus);
    const question = { ...equalQuestion(subject), ignore: options.ignore, by_position: options.byPosition };
    // A ticket that ends between two pages can be on both.
    const byId = new Map<number, Ticket>();
    for (let before: number | undefined; ;) {
      const { tickets, next, more, indexed } = await order(
        this.channel,
        { ...question, op: 'equal_tickets', before },
        options,
      );
      for (const ticket of tickets) byId.set(ticket.id, ticket);
      if (next === null) return { tickets: [...byId.values()].sort((a, b) => b.id - a.id), more, indexed };
      before = next;
    }
  }

  /**
   * Finds the votes against other tickets that have this ticket's action or key, among the tickets that this client may
   * read. Check them before you approve: a call requests a new ticket if a rejected one lapses.
   *
   * `complete` is false if the search was cut short, or while members still index the tickets of a migrated swarm.
   *
   * @example
   * ```ts
   * const { votes, complete } = await approver.tickets.rejections(ticket);
   * if (complete && votes.length === 0) await approver.tickets.vote(ticket, true);
   * ```
   */
  async rejections(
    ticketOrId: Ticket | TicketId,
    options: CallOptions = {},
    ...surplus: []
  ): Promise<EarlierRejections> {
    checkOptions('tickets.rejections', options, surplus);
    const isWhole = typeof ticketOrId === 'object' && ticketOrId.partial === undefined;
    const id = typeof ticketOrId === 'object' ? ticketOrId.id : ticketOrId;
    const question = rejectionsQuestion(isWhole ? ticketOrId : await this.get(id, options));
    return (await order(this.channel, { op: 'equal_tickets', ...question }, options)).rejections ?? NOT_SEARCHED;
  }

  /**
   * Reads one page of tickets, newest first. To receive all later changes, start a watch with the returned `revision`
   * as `after`.
   */
  async list(
    filter: TicketFilter = {},
    options: CallOptions = {},
    ...surplus: []
  ): Promise<TicketOutcomes['list_tickets'] & { readonly revision: number }> {
    checkOptions('tickets.list', options, surplus);
    checkObject('filter', filter);
    return order(this.channel, { ...filter, op: 'list_tickets' }, options);
  }

  /**
   * Waits until the ticket is no longer waiting for votes (state `asked`), or until it reaches one of the states in
   * `until`. Resolves with the ticket.
   *
   * If you pass a ticket object instead of an id, the call examines every change since that object was read, so it
   * misses no intermediate state. After `waitMs`, the call resolves with the ticket in its current state, so always
   * check `state`.
   *
   * @example
   * ```ts
   * const { state } = await swarm.tickets.wait(ticket, { waitMs: 300_000 });
   * if (state === 'granted') await pay(ticket, payment);
   * ```
   */
  async wait(ticketOrId: Ticket | TicketId, options: TicketWaitOptions = {}, ...surplus: []): Promise<Ticket> {
    checkOptions('tickets.wait', options, surplus);
    return waitForTicket(this.parts, ticketOrId, options);
  }

  /**
   * Yields every change of tickets, policies, budgets and halts, exactly once and in order. Ends when `signal` aborts
   * or the client closes. Rejects with `COMPACTED` if the changes are no longer stored.
   */
  async *watch(options: TicketWatchOptions = {}, ...surplus: []): AsyncGenerator<TicketChange, void, void> {
    checkOptions('tickets.watch', options, surplus);
    const { kind, signal } = options;
    checkRevision('after', options.after);
    checkedRequest({ op: 'list_tickets', kind });
    const after = options.after ?? (await order(this.channel, { op: 'tick' }, options)).revision;
    yield* ticketChanges(this.parts, kind === undefined ? '' : `${kind}/`, after, signal);
  }

  /**
   * Approves or rejects a ticket, and resolves with the updated ticket. Pass the ticket that the approver reviewed:
   * members reject the vote if its `digest` or `cost_max` differs.
   *
   * @throws A {@link StateError}, such as `NOT_PERMITTED` if this client is not an approver, `HAS_VOTED` or
   * `WRONG_STATE`.
   * @example
   * ```ts
   * const ticket = await approver.tickets.get(id);
   * await approver.tickets.vote(ticket, true, { reason: 'matches the invoice' });
   * ```
   */
  async vote(
    ticket: Pick<Ticket, 'id' | 'digest' | 'cost_max'>,
    approve: boolean,
    options: CallOptions & { readonly reason?: string | undefined } = {},
    ...surplus: []
  ): Promise<Ticket> {
    checkOptions('tickets.vote', options, surplus);
    return sendVote(this.channel, ticket, approve, options);
  }

  /** Cancels a ticket that has not started, and resolves with it. Only its requester or an operator may do so. */
  async revoke(
    id: TicketId,
    options: CallOptions & { readonly reason?: string | undefined } = {},
    ...surplus: []
  ): Promise<Ticket> {
    checkOptions('tickets.revoke', options, surplus);
    return (await order(this.channel, { op: 'revoke_ticket', ticket: ticketIdOf(id), reason: options.reason }, options))
      .ticket;
  }

  /**
   * Starts a granted ticket as its executor. Most executors should use `withTicket` instead. A repeated start also
   * succeeds, so your store must ensure that the action runs only once.
   */
  async start(id: TicketId, start: TicketStart, options: CallOptions = {}, ...surplus: []): Promise<Ticket> {
    checkOptions('tickets.start', options, surplus);
    checkOptions('the start of a ticket', start);
    const { kind, resource = '', store, cost } = start;
    const request = {
      op: 'start',
      ticket: ticketIdOf(id),
      kind,
      resource,
      digest: actionDigest(start),
      store,
      cost,
    } as const;
    return (await order(this.channel, request, options)).ticket;
  }

  /**
   * Records a ticket's outcome, and resolves with the ticket. The executor calls this, or an operator to settle an
   * `unsure` ticket.
   */
  async finish(id: TicketId, end: TicketEnd, options: CallOptions = {}, ...surplus: []): Promise<Ticket> {
    checkOptions('tickets.finish', options, surplus);
    checkOptions('the end of a ticket', end);
    const { outcome, cost, result, reason } = end;
    const early = end.early === true ? true : undefined;
    const digest = result === undefined ? undefined : resultDigest(portableHash, result);
    return (
      await order(
        this.channel,
        { op: 'finish', ticket: ticketIdOf(id), outcome, cost, result: digest, reason, early },
        options,
      )
    ).ticket;
  }

  /**
   * Fetches a ticket with the signatures of f + 1 members, which anyone can verify offline with `verifyReceipt`. The
   * client verifies them if it has a genesis. The receipt is at least as recent as the ticket that you pass.
   *
   * @example
   * ```ts
   * const receipt = await swarm.tickets.receipt(ticket);
   * writeFileSync('receipt.json', JSON.stringify(receipt));
   * ```
   */
  async receipt(
    ticketOrId: Pick<Ticket, 'id' | 'revision'> | TicketId,
    options: CallOptions = {},
    ...surplus: []
  ): Promise<TicketReceipt> {
    checkOptions('tickets.receipt', options, surplus);
    const { id, revision } =
      typeof ticketOrId !== 'object' ? await this.get(ticketOrId, callOptionsOf(options)) : ticketOrId;
    return fetchReceipt(this.parts, { id, revision }, options);
  }

  /**
   * Creates or updates a policy, and resolves with it. Changed terms create a new version. Requires an operator key.
   * Rejects with `CHANGE_REFUSED` if an omitted term, such as `budget`, would weaken the policy, unless `replace` is set.
   *
   * @example
   * ```ts
   * await operator.tickets.setPolicy({
   *   name: 'payments',
   *   kinds: ['pay'],
   *   requesters: [agentId],
   *   approvers: [{ id: approverId, name: 'finance' }],
   *   rule: 'majority',
   *   executors: [executorId],
   * });
   * ```
   */
  async setPolicy(given: PolicyTerms, options: SetPolicyOptions = {}, ...surplus: []): Promise<Policy> {
    checkOptions('tickets.setPolicy', options, surplus);
    // Members of protocol 6 have another default.
    const terms = withRememberMs(given);
    const condition = options.ifVersion === undefined ? undefined : { if_version: options.ifVersion };
    if (options.replace !== true) await this.refuseWeakening(terms, callOptionsOf(options));
    return (await order(this.channel, { ...terms, ...condition, version: undefined, op: 'set_policy' }, options))
      .policy;
  }

  private async refuseWeakening(terms: PolicyTerms, options: CallOptions): Promise<void> {
    const before = await this.policy(terms.name, options).catch((thrown: unknown) => {
      if (thrown instanceof StateError && thrown.code === 'NO_POLICY') return undefined;
      throw thrown;
    });
    const omitted = before === undefined ? [] : weakeningOmissions(before, terms);
    if (before === undefined || omitted.length === 0) return;
    const remedy = 'change the result of tickets.policy(name), or pass { replace: true }';
    throw new StateError('CHANGE_REFUSED', omissionMessage(before, omitted, remedy));
  }

  /**
   * Creates or updates a budget of `limit` cost units per `windowMs` milliseconds. Without `windowMs`, a new budget
   * never resets, and an existing budget keeps its window. Requires an operator key.
   *
   * @example
   * ```ts
   * await operator.tickets.setBudget('daily', 100_000, { windowMs: 24 * 60 * 60 * 1000 });
   * ```
   */
  async setBudget(
    name: string,
    limit: number,
    options: CallOptions & { readonly windowMs?: number | undefined } = {},
    ...surplus: []
  ): Promise<TicketBudget> {
    checkOptions('tickets.setBudget', options, surplus);
    return (await order(this.channel, { op: 'set_budget', name, limit, window_ms: options.windowMs }, options)).budget;
  }

  /**
   * Starts a new window of a budget now: `spent` becomes 0, and reservations are kept. Use it when a wrong date keeps
   * the window from ending. Requires an operator key.
   */
  async restartBudget(name: string, options: CallOptions = {}, ...surplus: []): Promise<TicketBudget> {
    checkOptions('tickets.restartBudget', options, surplus);
    return (await order(this.channel, { op: 'restart_budget', name }, options)).budget;
  }

  /**
   * Blocks requesting and starting the tickets that match `target`, until `resume` is called. Requires an operator key.
   */
  async halt(
    target: HaltTarget,
    options: CallOptions & { readonly reason?: string | undefined } = {},
    ...surplus: []
  ): Promise<Halt> {
    checkOptions('tickets.halt', options, surplus);
    return (await order(this.channel, { op: 'halt', ...haltName(target), reason: options.reason }, options)).halt;
  }

  /** Ends a halt. Resolves with false if there was no such halt. Requires an operator key. */
  async resume(target: HaltTarget, options: CallOptions = {}, ...surplus: []): Promise<boolean> {
    checkOptions('tickets.resume', options, surplus);
    return (await order(this.channel, { op: 'resume', ...haltName(target) }, options)).resumed;
  }

  /** Reads a policy, by default its newest version. */
  async policy(
    name: string,
    options: CallOptions & { readonly version?: number | undefined } = {},
    ...surplus: []
  ): Promise<Policy> {
    checkOptions('tickets.policy', options, surplus);
    return (await order(this.channel, { op: 'get_policy', name, version: options.version }, options)).policy;
  }

  /** Reads the newest version of every policy. */
  async policies(options: CallOptions = {}, ...surplus: []): Promise<readonly Policy[]> {
    checkOptions('tickets.policies', options, surplus);
    for (const all: Policy[] = []; ;) {
      const { policies, more } = await order(this.channel, { op: 'list_policies', after: all.at(-1)?.name }, options);
      all.push(...policies);
      if (!more) return all;
    }
  }

  /** Reads all budgets, with their spent and reserved amounts. */
  async budgets(options: CallOptions = {}, ...surplus: []): Promise<readonly TicketBudget[]> {
    checkOptions('tickets.budgets', options, surplus);
    return (await order(this.channel, { op: 'list_budgets' }, options)).budgets;
  }

  /** Reads all active halts. */
  async halts(options: CallOptions = {}, ...surplus: []): Promise<readonly Halt[]> {
    checkOptions('tickets.halts', options, surplus);
    return (await order(this.channel, { op: 'list_halts' }, options)).halts;
  }
}
