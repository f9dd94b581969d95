import { type Policy, type Ticket } from '@concordat/client';
import { type LinkCache, type StateClient, type VoteLink, voteLinks } from '@concordat/client/internal';
import { type ClientNames } from '@concordat/shared-state/display-names';
import { type ComparedTicket, type FollowedVoter, withEqual } from '@concordat/tooling';
import { namesIn } from '../clients/shown-names';
import { type Output } from '../output/output';
import { type LinkOf } from './links';
import { type Draft, type WebhookParts } from './webhook';
import { type WebhookMessage } from './webhook-request';

export interface LinkedTicket {
  readonly ticket: ComparedTicket;
  readonly links: readonly VoteLink[];
}

/** The facts from which every format builds its message about a waiting ticket. */
export interface Notification extends LinkedTicket {
  readonly swarmId: string;
  readonly requesterName: string | undefined;
  /** The names of the approvers in the ticket's earlier rejections. */
  readonly rejecterNames?: ClientNames;
  /** The ticket's version of its policy, or undefined if the lookup failed. */
  readonly policy: Pick<Policy, 'unit'> | undefined;
}

/** The tickets of one message, in the order in which they expire. Only the first ones have all facts. */
export type Notice = readonly [Notification, ...(Notification | LinkedTicket)[]];

export const hasFacts = (linked: LinkedTicket): linked is Notification => 'swarmId' in linked;

/** The only approver whom a webhook notifies. */
export type Recipient = Pick<FollowedVoter, 'awaitsVote' | 'reload'>;

export interface NotificationParts extends Pick<WebhookParts, 'pause'> {
  readonly swarm: Pick<StateClient, 'tickets' | 'clients'>;
  readonly linkOf: LinkOf;
  readonly recipient: Recipient | undefined;
  readonly timeoutMs: number;
  readonly output: Pick<Output, 'warning'>;
  readonly format: (notice: Notice) => WebhookMessage;
}

const DESCRIBED_TICKETS_MAX = 10;
/** A ticket is posted only once, so its link is worth a short delay. */
const LINK_LOOKUP = { tries: 3, retryMs: 1_000 };

/** Returns the ticket without the other awaited approvers, so that the recipient gets only her own links. */
export const addressedTo = (recipient: Recipient | undefined, ticket: Ticket): Ticket => ({
  ...ticket,
  waiting_for: ticket.waiting_for.filter((id) => recipient?.awaitsVote({ ...ticket, waiting_for: [id] }) ?? true),
});

async function withLinks(
  parts: NotificationParts,
  tickets: readonly Ticket[],
  signal: AbortSignal,
): Promise<LinkedTicket[]> {
  const { swarm, linkOf, recipient, output } = parts;
  const found = new Map<Ticket, VoteLink[]>();
  let pending = tickets;
  for (let tries = 0; pending.length > 0 && tries < LINK_LOOKUP.tries; tries++) {
    if (tries > 0) await parts.pause(LINK_LOOKUP.retryMs, signal);
    const cache: LinkCache = new Map();
    const failed: Ticket[] = [];
    const lookUp = async (ticket: Ticket): Promise<void> => {
      const options = { signal, cache, onFailure: (): void => void failed.push(ticket) };
      found.set(ticket, await voteLinks(swarm, addressedTo(recipient, ticket), linkOf(ticket.id), options));
    };
    await Promise.all(pending.map(lookUp));
    pending = failed;
  }
  for (const { id } of pending) output.warning(`cannot look up passkeys, so ticket ${id} is posted without a link.`);
  return tickets.map((ticket) => ({ ticket, links: found.get(ticket) ?? [] }));
}

async function withFacts(
  { swarm, timeoutMs }: NotificationParts,
  { ticket, links }: LinkedTicket,
  signal: AbortSignal,
): Promise<Notification> {
  const [names, policy, compared] = await Promise.all([
    namesIn(swarm, ticket.requester, { json: false }),
    swarm.tickets.policy(ticket.policy, { version: ticket.policy_version, timeoutMs, signal }).catch(() => undefined),
    withEqual(swarm.tickets, ticket, { timeoutMs, signal }),
  ]);
  return {
    swarmId: swarm.tickets.swarmId ?? '',
    ticket: compared,
    links,
    requesterName: names[ticket.requester],
    rejecterNames: await namesIn(swarm, compared.rejections, { json: false }),
    policy,
  };
}

/** Looks up the facts for a message about waiting tickets. Never rejects: a failed lookup only leaves out its fact. */
export async function draftOf(
  parts: NotificationParts,
  tickets: readonly Ticket[],
  signal: AbortSignal,
): Promise<Draft> {
  const byExpiry = tickets.toSorted((a, b) => a.expires_at - b.expires_at || a.id - b.id);
  const linked = await withLinks(parts, byExpiry, signal);
  const described = await Promise.all(
    linked.slice(0, DESCRIBED_TICKETS_MAX).map((each) => withFacts(parts, each, signal)),
  );
  return (waiting) => {
    const [first, ...others] = [...described, ...linked.slice(described.length)].filter(({ ticket }) =>
      waiting.has(ticket.id),
    );
    return first !== undefined && hasFacts(first) ? parts.format([first, ...others]) : undefined;
  };
}
