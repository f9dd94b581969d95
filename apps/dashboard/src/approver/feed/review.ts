import { portableHash } from '@concordat/protocol';
import {
  type Approver,
  argumentsDigest,
  keysOf,
  type Policy,
  type Ticket,
  type TicketBudget,
} from '@concordat/shared-state';
import { type ClientNames, shownKey } from '@concordat/shared-state/display-names';
import { ProblemError } from '../model/problems';
import { type Rejection, rejectionOf } from '../model/rejection';
import { isApprover, type Standing, standingOf } from '../model/standing';
import type { RequesterStatus } from '../model/wording';
import { type Equal, findEqual } from './equal';
import { readParticipants } from './participants';
import { readPolicies, recordedPolicy, unless } from './reads';
import type { Session } from './session';

/** Everything that the page shows of one ticket. A quorum has signed all of it, except for the budget. */
export interface Review extends Standing {
  /** The revision of the state at which the ticket was read. */
  readonly revision: number;
  readonly ticket: Ticket;
  readonly policy: Policy | undefined;
  /** The arguments. Undefined if they are secret, or were deleted after the ticket ended. */
  readonly json: string | undefined;
  readonly names: ClientNames;
  readonly budget: TicketBudget | undefined;
  readonly equal: Equal;
  readonly requester: RequesterStatus;
  /** What a rejection would do while the passkey's vote is awaited. */
  readonly rejection: Rejection | undefined;
}

export const digestOf = ({ kind, resource }: Ticket, json: string): string =>
  argumentsDigest(portableHash, { kind, resource, arguments: json, salt: '' });

async function readArguments(session: Session, ticket: Ticket): Promise<string | undefined> {
  if (ticket.arguments === null && ticket.arguments_bytes === undefined) return undefined;
  let json = ticket.arguments ?? '';
  let hasMore = ticket.arguments === null;
  for (let part = 0; hasMore; part++) {
    const { text, more } = await session.read({ op: 'get_arguments', ticket: ticket.id, part });
    json += text ?? '';
    hasMore = more;
  }
  if (digestOf(ticket, json) !== ticket.digest) throw new ProblemError('unverified');
  return json;
}

/** Names an approver after a current key, because the approver's id may be that of a lost key. */
function withApproverNames(known: ClientNames, ticket: Ticket, approvers: readonly Approver[]): ClientNames {
  const names = { ...known };
  for (const approver of approvers) {
    const name = names[shownKey(approver, names)];
    if (name !== undefined && approver.id !== ticket.requester) names[approver.id] = name;
  }
  return names;
}

async function readBudget(session: Session, { budget, state }: Ticket): Promise<TicketBudget | undefined> {
  if (budget === null || state !== 'asked') return undefined;
  return (await session.server('list_approver_budgets', {})).budgets.find(({ name }) => name === budget);
}

/** Reads a ticket for a decision. `last` is an earlier result for the same ticket, which saves downloads. */
export async function readReview(session: Session, id: number, last?: Review): Promise<Review> {
  const [found, policies] = await Promise.all([
    unless('UNKNOWN_TICKET', session.read({ op: 'get_ticket', ticket: id })),
    readPolicies(session),
  ]);
  if (found === undefined) throw new ProblemError(isApprover(policies, session.id) ? 'no_ticket' : 'not_approver');
  const { ticket, revision } = found;
  const approvers = policies.find(({ kinds }) => kinds.includes(ticket.kind))?.approvers ?? [];
  const ids = [ticket.requester, ...ticket.waiting_for, ...ticket.votes.map(({ voter }) => voter)];
  const [policy, json, participants, budget, equal] = await Promise.all([
    last?.policy ?? recordedPolicy(session, ticket, policies),
    last?.json ?? unless('ARGUMENTS_DROPPED', readArguments(session, ticket)),
    readParticipants(session, [...ids, ...approvers.flatMap(keysOf)]),
    readBudget(session, ticket),
    findEqual(session, ticket),
  ]);
  const standing = standingOf(ticket, policies, session.id);
  if (standing.isAwaited && policy === undefined) throw new ProblemError('unverified');
  const able = approvers.filter((each) => keysOf(each).some((key) => participants.statusOf(key) === 'active'));
  const canVote = (approver: string): boolean => able.some((each) => each.id === approver);
  const rejection = policy && rejectionOf(ticket, policy, standing.approver, canVote);
  const former = equal.rejections.votes
    .map(({ voter }) => voter)
    .filter((voter) => !approvers.some((each) => each.id === voter));
  const { names: formerNames } = await readParticipants(session, former);
  const names = withApproverNames({ ...formerNames, ...participants.names }, ticket, approvers);
  const requester = participants.requesterOf(ticket);
  return { ...standing, revision, ticket, policy, json, names, budget, equal, requester, rejection };
}
