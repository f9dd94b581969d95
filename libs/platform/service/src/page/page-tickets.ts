import { type AnswerOf, ApiError, type InputOf } from '@concordat/api';
import {
  decodeEnvelope,
  type Genesis,
  LayoutError,
  portableHash,
  type Request,
  toBase64Url,
  wireLimits,
} from '@concordat/protocol';
import {
  CLIENT_BOUNDS,
  fullestBudgets,
  isFailure,
  type Policy,
  readStateRequest,
  ruleFor,
  TICKET_BOUNDS,
  TicketsOfKey,
} from '@concordat/shared-state';
import { type PageAnswers } from './page-answers';
import { type Comparison, createComparison } from './ticket-comparison';

type Members = Pick<PageAnswers, 'ofMembers'>;
type Answer = AnswerOf<'get_page_tickets'>;
type Ticket = AnswerOf<'get_ticket'>['ticket'];

/** The number of items per result page. */
const LISTED = { asked: 10, unsure: 5, budgets: 24 } as const;
/**
 * The timeout for forwarding a vote to a member. It is longer than the time after which the live page resubmits the
 * same vote.
 */
const VOTE_TIMEOUT_MS = 5_000;
/** A ticket is useful without its links, so the page does not wait long for them. */
const LOOKUP_TIMEOUT_MS = 1_000;

async function currentPolicies(members: Members): Promise<Policy[]> {
  const all: Policy[] = [];
  for (;;) {
    const { policies, more } = await members.ofMembers('list_policies', { after: all.at(-1)?.name });
    all.push(...policies);
    if (!more || policies.length === 0 || all.length >= TICKET_BOUNDS.policies) return all;
  }
}

/** Returns a page of the tickets that wait for votes: all of them, or those that concern a key. */
async function askedTickets(
  members: Members,
  key: string | undefined,
  before: number | undefined,
): Promise<{ readonly tickets: readonly Ticket[]; readonly next: number | null }> {
  const listOf = (party?: string): Promise<AnswerOf<'list_tickets'>> =>
    members.ofMembers('list_tickets', { state: 'asked', party, before, limit: LISTED.asked });
  if (key === undefined) return listOf();
  const own = new TicketsOfKey(key, await currentPolicies(members));
  return own.merge(LISTED.asked, await Promise.all(own.parties.map(listOf)));
}

/** Returns a policy lookup that fetches each version only once. */
function policiesOf(members: Members): (name: string, version?: number) => Promise<Policy> {
  const known = new Map<string, Promise<AnswerOf<'get_policy'>>>();
  return async (name, version) => {
    const cacheKey = `${name}/${version ?? ''}`;
    const answer = known.get(cacheKey) ?? members.ofMembers('get_policy', { name, version });
    known.set(cacheKey, answer);
    return (await answer).policy;
  };
}

/** Adds the unit of the policy under which a ticket was requested. */
async function withUnit(
  ticket: Ticket,
  policy: ReturnType<typeof policiesOf>,
): Promise<Answer['unsure']['tickets'][number]> {
  const { unit } = await policy(ticket.policy, ticket.policy_version);
  return unit === undefined ? ticket : { ...ticket, unit };
}

/**
 * Adds to a ticket the list of approvers whose votes are still awaited. An approver that an operator removed from the
 * policy after the ticket was requested is still listed, but cannot vote (Spec §15.4).
 */
async function withVoters(
  ticket: Ticket,
  policy: ReturnType<typeof policiesOf>,
  compare: Comparison,
): Promise<Answer['asked']['tickets'][number]> {
  const [recorded, newest] = await Promise.all([policy(ticket.policy, ticket.policy_version), policy(ticket.policy)]);
  const { approvers } = newest.kinds.includes(ticket.kind) ? newest : recorded;
  const awaited = recorded.approvers
    .filter(({ id }) => ticket.waiting_for.includes(id))
    .map(({ id, name = '' }) => {
      const current = approvers.find((each) => each.id === id);
      return { id, name, ...(current?.keys && { keys: [...current.keys] }), may_vote: current !== undefined };
    });
  const [shown, compared] = await Promise.all([withUnit(ticket, policy), compare(ticket)]);
  return { ...shown, ...compared, rule: ruleFor(recorded, ticket.cost_max), awaited };
}

/**
 * Returns the tickets, budgets and halts for the live page, without adding a request to the log. Rejects with an
 * ApiError.
 */
export async function pageTickets(
  members: Members,
  { party, asked_before: askedBefore, unsure_before: unsureBefore }: InputOf<'get_page_tickets'>,
): Promise<Answer> {
  const [asked, unsure, { budgets }, { halts }] = await Promise.all([
    askedTickets(members, party, askedBefore),
    members.ofMembers('list_tickets', { state: 'unsure', before: unsureBefore, limit: LISTED.unsure }),
    members.ofMembers('list_budgets', {}),
    members.ofMembers('list_halts', {}),
  ]);
  const policy = policiesOf(members);
  const compare = createComparison(members);
  const tickets = await Promise.all(asked.tickets.map((ticket) => withVoters(ticket, policy, compare)));
  return {
    asked: { tickets, next: asked.next },
    unsure: { tickets: await Promise.all(unsure.tickets.map((ticket) => withUnit(ticket, policy))), next: unsure.next },
    budgets: fullestBudgets(budgets, LISTED.budgets),
    budgets_in_all: budgets.length,
    halts,
  };
}

async function passkeyOrigins(members: Members, { awaited }: Answer['asked']['tickets'][number]): Promise<string[]> {
  const ids = awaited.filter((each) => each.may_vote).flatMap(({ id, keys = [id] }) => keys);
  const { clients } = await members.ofMembers(
    'get_clients',
    { clients: ids.slice(0, CLIENT_BOUNDS.listed) },
    { timeoutMs: LOOKUP_TIMEOUT_MS },
  );
  return [
    ...new Set(clients.flatMap((client) => (client?.state === 'admitted' ? (client.passkey?.origin ?? []) : []))),
  ];
}

/** Returns the ticket that a link names. Rejects with an ApiError. */
export async function pageTicket(members: Members, id: number): Promise<AnswerOf<'get_page_ticket'>> {
  const { ticket } = await members.ofMembers('get_ticket', { ticket: id, wait_ms: 0 });
  if (ticket.state !== 'asked') return { ticket: await withUnit(ticket, policiesOf(members)) };
  const asked = await withVoters(ticket, policiesOf(members), createComparison(members));
  const origins = await passkeyOrigins(members, asked).catch(() => []);
  return { ticket: asked, ...(origins.length > 0 && { passkey_origins: origins }) };
}

function isVote({ category, value }: Request): boolean {
  const request = category === 'state' ? readStateRequest(value) : undefined;
  return request !== undefined && !isFailure(request) && request.op === 'vote';
}

function envelopeError(genesis: Genesis, envelope: Uint8Array): string | undefined {
  try {
    const { requests } = decodeEnvelope(portableHash, envelope, wireLimits(genesis.table));
    return requests.every(isVote) ? undefined : 'the live page may submit only votes on tickets';
  } catch (error) {
    if (error instanceof LayoutError) return error.message;
    throw error;
  }
}

/**
 * Forwards ticket votes that a browser has signed to a member. Rejects with an ApiError if the envelope contains any
 * other request. Otherwise a caller could use a guard with a permissive access policy to bypass the members' stricter
 * policy.
 */
export async function passVoteOn(
  members: Members,
  genesis: Genesis,
  envelope: Uint8Array,
): Promise<AnswerOf<'submit_page_vote'>> {
  const problem = envelopeError(genesis, envelope);
  if (problem !== undefined) throw new ApiError(400, 'MALFORMED_ENVELOPE', problem);
  return members.ofMembers('submit_state', { envelope: toBase64Url(envelope) }, { timeoutMs: VOTE_TIMEOUT_MS });
}
