import {
  type AdmittedClient,
  type Approver,
  clientStatus,
  fullName,
  keysOf,
  type Ticket,
} from '@concordat/shared-state';
import { currentPolicy } from '../actions/replaced-approvers';
import type { SwarmClients } from '../clients/swarm-clients';
import type { CallOptions } from '../state/types';
import type { SwarmTickets } from '../tickets/swarm-tickets';

/** A page on which some of a ticket's approvers can vote. */
export interface VoteLink {
  readonly link: string;
  /** The ids of these approvers, as in the ticket's `waiting_for`. */
  readonly approvers: readonly string[];
  /** The full names of their passkeys for this page. Empty for the live page. */
  readonly passkeys: readonly string[];
}

/** Without `clients`, passkeys cannot be looked up. */
export interface LinkSource {
  readonly tickets: SwarmTickets;
  readonly clients?: Pick<SwarmClients, 'getMany' | 'parties'> | undefined;
}

interface AwaitedKeys {
  readonly awaited: readonly Approver[];
  /** The records of their active keys. */
  readonly records: readonly AdmittedClient[];
  /** The ids of their passkeys, including the revoked and expired ones. */
  readonly passkeyIds: readonly string[];
}

/** Lets tickets that wait for the same approvers share one lookup, even a failed one. Keep it only for seconds. */
export type LinkCache = Map<string, Promise<AwaitedKeys>>;

interface LinkOptions extends Pick<CallOptions, 'signal' | 'timeoutMs'> {
  readonly cache?: LinkCache | undefined;
  readonly onFailure?: (thrown: unknown) => void;
}

/** A message is useful without its best link, so it does not wait long for a read. */
const LOOKUP_MS = 3_000;

async function awaitedKeys(
  tickets: SwarmTickets,
  clients: NonNullable<LinkSource['clients']>,
  ticket: Ticket,
  options: CallOptions,
): Promise<AwaitedKeys> {
  const policy = await currentPolicy(tickets, ticket, options);
  const awaited = policy?.approvers.filter(({ id }) => ticket.waiting_for.includes(id)) ?? [];
  const isActive = (client: AdmittedClient | null): client is AdmittedClient =>
    client !== null && clientStatus(client, Date.now(), clients.parties?.includes(client.party) ?? true) === 'active';
  const found = await clients.getMany(awaited.flatMap(keysOf), options);
  const passkeyIds = found.flatMap((client) => (client?.passkey === undefined ? [] : [client.id]));
  return { awaited, records: found.filter(isActive), passkeyIds };
}

function linksFor(
  { awaited, records, passkeyIds }: AwaitedKeys,
  ticket: Ticket,
  liveLink: string | undefined,
): VoteLink[] {
  const links = [...new Set(records.flatMap(({ passkey }) => passkey?.origin ?? []))].map((origin): VoteLink => {
    const passkeys = records.filter(({ passkey }) => passkey?.origin === origin);
    const owners = awaited.filter((approver) => passkeys.some(({ id }) => keysOf(approver).includes(id)));
    return {
      link: `${origin}/approve#ticket=${ticket.id}`,
      approvers: owners.map(({ id }) => id),
      passkeys: passkeys.map(fullName),
    };
  });
  const others = awaited
    .filter((approver) => keysOf(approver).some((key) => !passkeyIds.includes(key)))
    .map(({ id }) => id)
    .filter((id) => !links.some(({ approvers }) => approvers.includes(id)));
  if (liveLink === undefined || others.length === 0) return links;
  return [...links, { link: liveLink, approvers: others, passkeys: [] }];
}

/**
 * Returns a link for each origin at which an awaited approver has an active passkey, because a passkey works only
 * there. `liveLink` follows for the approvers with other keys, because browser keys are on the live page. Never
 * rejects: if a lookup fails, no link is returned, because the live page is for operators and accepts no passkey.
 */
export async function voteLinks(
  { tickets, clients }: LinkSource,
  ticket: Ticket,
  liveLink: string | undefined,
  { signal, timeoutMs = LOOKUP_MS, cache, onFailure }: LinkOptions = {},
): Promise<VoteLink[]> {
  const liveOnly = liveLink === undefined ? [] : [{ link: liveLink, approvers: ticket.waiting_for, passkeys: [] }];
  if (clients === undefined || ticket.waiting_for.length === 0) return liveOnly;
  try {
    const cacheKey = JSON.stringify([ticket.kind, ticket.policy, ticket.policy_version, ticket.waiting_for]);
    const lookup = cache?.get(cacheKey) ?? awaitedKeys(tickets, clients, ticket, { signal, timeoutMs });
    cache?.set(cacheKey, lookup);
    return linksFor(await lookup, ticket, liveLink);
  } catch (thrown) {
    if (signal?.aborted !== true) onFailure?.(thrown);
    return [];
  }
}

/** Names the approvers who should use a link. */
export const linkAudience = ({ passkeys }: VoteLink): string => passkeys.join(', ') || 'other approvers';

/** Formats links for the end of a sentence. Returns undefined if there are none. */
export const linksText = (links: readonly VoteLink[]): string | undefined =>
  links.length > 1 ? links.map((each) => `${each.link} (for ${linkAudience(each)})`).join(' or ') : links[0]?.link;
