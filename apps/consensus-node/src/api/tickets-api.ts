import { type AnswerOf, type InputOf } from '@concordat/api';
import { ticketReceipt } from '@concordat/client/internal';
import { supports } from '@concordat/protocol';
import { invalidFields } from '@concordat/service';
import { canonicalArguments, missingCost, repeatsTicket, type Ticket } from '@concordat/shared-state';
import { resultCost, SIGNATURES_COST } from '../load/costs';
import { type OrderingPort } from '../member/member-port';
import { deletedTicket } from './deleted-ticket';
import { orderAsk } from './order-ask';
import { reachRevision } from './reached';
import { type StateApi } from './state-api';
import { type ReaderId, readLocally } from './scoped-reads';
import { behind, failed, notAttested } from './state-refusals';

/** How long a member waits to reach a revision that the caller has already seen. */
const CATCH_UP_MS = 2_000;
/**
 * The maximum number of attempts to collect the signatures for a receipt. An attempt fails if the ticket changes
 * meanwhile, because other members sign only the ticket's current version. The next attempt uses the new version.
 */
const RECEIPT_TRIES = 4;

function argumentsText(input: unknown): string | undefined {
  try {
    return input === undefined ? undefined : canonicalArguments(input);
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    const at = error.message.indexOf(': ');
    throw invalidFields([{ field: error.message.slice(0, at), message: error.message.slice(at + 2) }]);
  }
}

/**
 * The ticket operations for callers that have no signing key, and the receipt operation for all callers (Spec §15). All
 * methods throw ApiErrors.
 */
export class TicketsApi {
  constructor(
    private readonly member: OrderingPort,
    private readonly state: Pick<StateApi, 'order'>,
  ) {}

  async ask(request: InputOf<'ask_ticket'>): Promise<AnswerOf<'ask_ticket'>> {
    const text = argumentsText(request.arguments);
    this.checkCost(request);
    if (text !== undefined && request.digest === undefined && request.parts === undefined)
      return orderAsk(this.member, request, text);
    return this.state.order('ask', { ...request, arguments: text });
  }

  async arguments(
    { ticket: id, part, at_least: atLeast }: InputOf<'get_arguments'>,
    reader: ReaderId,
  ): Promise<AnswerOf<'get_arguments'>> {
    await this.reach(atLeast, id);
    return readLocally(this.member, reader, 'get_arguments', { ticket: id, part });
  }

  async get(
    { ticket: id, after, wait_ms: waitMs, at_least: atLeast }: InputOf<'get_ticket'>,
    reader: ReaderId,
  ): Promise<AnswerOf<'get_ticket'>> {
    const { member } = this;
    await this.reach(atLeast, id);
    this.ticket(id, reader);
    if (after > member.shared.view.revision) await reachRevision(member, after, CATCH_UP_MS);
    // Wait until the ticket changes. A ticket that has ended cannot change again, so the wait ends immediately for such
    // a ticket.
    await member.shared.until(
      () => member.isLeaving || (member.shared.view.tickets.registry.open.get(id)?.revision ?? Infinity) > after,
      waitMs,
    );
    return readLocally(member, reader, 'get_ticket', { ticket: id });
  }

  async receipt(
    { ticket: id, at_least: atLeast }: InputOf<'get_receipt'>,
    reader: ReaderId,
  ): Promise<AnswerOf<'get_receipt'>> {
    const { member } = this;
    const { job } = member.load;
    await this.reach(atLeast, id);
    const current = (): Ticket =>
      deletedTicket(member.shared.view, { ticket: id, revision: atLeast }, reader) ?? this.ticket(id, reader);
    for (let tries = 0; tries < RECEIPT_TRIES; tries++) {
      const { committee } = member;
      const ticket = current();
      const attested = await member.load.rounds.run(job, SIGNATURES_COST + resultCost(ticket), () =>
        member.shared.attesters.gather({ ticket: id, revision: ticket.revision }, ticket),
      );
      if (attested !== undefined) return ticketReceipt(member.swarmId, committee, ticket, attested.attestations);
      if (current().revision === ticket.revision) break;
    }
    throw notAttested();
  }

  /** Unlike the state operation, this route accepts any text as `after`. */
  policies({ after }: InputOf<'list_policies'>, reader: ReaderId): AnswerOf<'list_policies'> {
    const { view } = this.member.shared;
    return { revision: view.revision, ...view.tickets.policies.list(after, view.scopeOf(reader)) };
  }

  /** Members of protocol 6 count a missing cost as 0, and a caller without a key may have no client that checks it. */
  private checkCost(request: InputOf<'ask_ticket'>): void {
    const { member } = this;
    const { view } = member.shared;
    const { kind, key } = request;
    if (supports(member.committee.table, 'requiredCosts')) return;
    const failure = missingCost(request, view.tickets.policies.all);
    if (failure === undefined) return;
    const { ticket } = readLocally(member, undefined, 'find_ticket', { kind, key });
    if (!repeatsTicket(request, ticket)) throw failed({ revision: view.revision, ...failure });
  }

  /**
   * Waits briefly until this member has reached both revision `atLeast` and revision `id`. A ticket's id is the
   * revision that created the ticket, and the caller may have got the id from a member that is slightly ahead of this
   * one.
   */
  private async reach(atLeast: number, id: number): Promise<void> {
    const { shared } = this.member;
    if (shared.view.revision < atLeast && !(await reachRevision(this.member, atLeast, CATCH_UP_MS)))
      throw behind(`this member is at revision ${shared.view.revision} and has not reached ${atLeast}`);
    await shared.until(() => shared.view.revision >= id, atLeast > 0 ? CATCH_UP_MS : CATCH_UP_MS / 10);
  }

  private ticket(id: number, reader: ReaderId): Ticket {
    return readLocally(this.member, reader, 'get_ticket', { ticket: id }).ticket;
  }
}
