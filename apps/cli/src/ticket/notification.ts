import { type Policy, type Ticket } from '@concordat/client';
import { type StateClient, type VoteLink, voteLinks } from '@concordat/client/internal';
import { type FollowedVoter, withEqual } from '@concordat/tooling';
import { namesIn } from '../clients/shown-names';
import { type Output } from '../output/output';
import { type LinkOf } from './links';

/** The facts from which every format builds its message about a waiting ticket. */
export interface Notification {
  readonly swarmId: string;
  readonly ticket: Ticket;
  readonly links: readonly VoteLink[];
  readonly requesterName: string | undefined;
  /** The ticket's version of its policy, or undefined if the lookup failed. */
  readonly policy: Pick<Policy, 'unit'> | undefined;
}

/** The only approver whom a webhook notifies. */
export type Recipient = Pick<FollowedVoter, 'awaitsVote' | 'reload'>;

export interface NotificationParts {
  readonly swarm: Pick<StateClient, 'tickets' | 'clients'>;
  readonly linkOf: LinkOf;
  readonly recipient: Recipient | undefined;
  readonly timeoutMs: number;
  readonly output: Pick<Output, 'warning'>;
}

/** Returns the ticket without the other awaited approvers, so that the recipient gets only her own links. */
export const addressedTo = (recipient: Recipient | undefined, ticket: Ticket): Ticket => ({
  ...ticket,
  waiting_for: ticket.waiting_for.filter((id) => recipient?.awaitsVote({ ...ticket, waiting_for: [id] }) ?? true),
});

/** Looks up the facts about a waiting ticket. Never rejects: a failed lookup only leaves out its fact. */
export async function notificationOf(
  parts: NotificationParts,
  ticket: Ticket,
  signal: AbortSignal,
): Promise<Notification> {
  const { swarm, linkOf, recipient, timeoutMs, output } = parts;
  const onFailure = (): void =>
    output.warning(`cannot look up passkeys, so ticket ${ticket.id} is posted without a link to the approvers' page.`);
  const [links, names, policy, compared] = await Promise.all([
    voteLinks(swarm, addressedTo(recipient, ticket), linkOf(ticket.id), { signal, onFailure }),
    namesIn(swarm, ticket.requester, { json: false }),
    swarm.tickets.policy(ticket.policy, { version: ticket.policy_version, timeoutMs, signal }).catch(() => undefined),
    withEqual(swarm.tickets, ticket, { timeoutMs, signal }),
  ]);
  return {
    swarmId: swarm.tickets.swarmId ?? '',
    ticket: compared,
    links,
    requesterName: names[ticket.requester],
    policy,
  };
}
