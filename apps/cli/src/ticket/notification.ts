import { type CallOptions, type Policy, type Ticket } from '@concordat/client';
import { currentPolicy, type StateClient, type VoteLink, voteLinks } from '@concordat/client/internal';
import { type Approver, fullName, keysOf } from '@concordat/shared-state';
import { namesIn } from '../clients/shown-names';
import { type Output } from '../output/output';
import { type LinkOf } from './links';
import { shownPolicy } from './text';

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
export interface Recipient {
  /** Her id in a policy, or the id of one of her keys. */
  readonly id: string;
  /** A full name. It still identifies her after her key was replaced. */
  readonly name?: string | undefined;
}

export interface NotificationParts {
  readonly swarm: Pick<StateClient, 'tickets' | 'clients'>;
  readonly linkOf: LinkOf;
  readonly recipient: Recipient | undefined;
  readonly timeoutMs: number;
  readonly output: Pick<Output, 'warning'>;
}

/** Returns the ids of those `approvers` that the recipient stands for. */
export async function recipientAmong(
  { clients }: Pick<StateClient, 'clients'>,
  approvers: readonly Approver[],
  { id, name }: Recipient,
  options: CallOptions,
): Promise<string[]> {
  const records = name === undefined ? [] : await clients.getMany([...new Set(approvers.flatMap(keysOf))], options);
  const ownKeys = [id, ...records.flatMap((client) => (client && fullName(client) === name ? [client.id] : []))];
  const isOwn = (approver: Approver): boolean =>
    approver.id === id || keysOf(approver).some((key) => ownKeys.includes(key));
  return approvers.filter(isOwn).map((approver) => approver.id);
}

/** Returns the ids of the awaited approvers whom the webhook notifies. */
async function notifiedApprovers(
  { swarm, recipient, timeoutMs }: NotificationParts,
  ticket: Ticket,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const { waiting_for: awaited } = ticket;
  if (recipient === undefined) return awaited;
  if (awaited.includes(recipient.id)) return [recipient.id];
  const policy = await currentPolicy(swarm.tickets, ticket, { timeoutMs, signal });
  const approvers = policy?.approvers.filter(({ id }) => awaited.includes(id)) ?? [];
  return recipientAmong(swarm, approvers, recipient, { timeoutMs, signal });
}

/**
 * Looks up the facts about a waiting ticket. Resolves with undefined if the ticket does not wait for the recipient, and
 * rejects if that cannot be determined. Any other failed lookup only leaves out its fact.
 */
export async function notificationOf(
  parts: NotificationParts,
  ticket: Ticket,
  signal: AbortSignal,
): Promise<Notification | undefined> {
  const { swarm, linkOf, timeoutMs, output } = parts;
  const notified = await notifiedApprovers(parts, ticket, signal);
  if (notified.length === 0) return undefined;
  const onFailure = (): void =>
    output.warning(`cannot look up passkeys, so ticket ${ticket.id} is posted without a link to the approvers' page.`);
  const [links, names, policy] = await Promise.all([
    voteLinks(swarm, { ...ticket, waiting_for: notified }, linkOf(ticket.id), { signal, onFailure }),
    namesIn(swarm, ticket.requester, { json: false }),
    shownPolicy(swarm.tickets, ticket, timeoutMs),
  ]);
  return { swarmId: swarm.tickets.swarmId ?? '', ticket, links, requesterName: names[ticket.requester], policy };
}
