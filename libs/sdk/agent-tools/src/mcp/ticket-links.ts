import { type SwarmClient, type Ticket } from '@concordat/client';
import { type LinkCache, voteLinks } from '@concordat/client/internal';
import { withEqual } from '@concordat/tooling';
import { type Answer } from './answer';
import { CONTENT_BYTES_MAX, sizeOf } from './answer-size';
import { rejectionsOf } from './shown-rejections';
import { type LinkOf, shownTicket, warningsOf } from './shown-ticket';

/** The host's timeout leaves little time after the longest `ticket_wait`. */
const LOOKUP_MS = 750;
/** The share of the bytes that a result reserves beside its main content. */
const LINKS_BYTES_MAX = 500;

/**
 * Returns `shownTicket` with the equal actions, the earlier rejections, and the links on which the awaited approvers can
 * vote. Never rejects.
 */
export async function shownWithLinks(
  swarm: SwarmClient,
  ticket: Ticket,
  linkOf: LinkOf | undefined,
  options: { readonly signal: AbortSignal; readonly cache?: LinkCache },
): Promise<Answer> {
  const liveLink = linkOf?.(ticket.id);
  const [found, compared] = await Promise.all([
    voteLinks(swarm, ticket, liveLink, { ...options, timeoutMs: LOOKUP_MS }),
    withEqual(swarm.tickets, ticket, { signal: options.signal, timeoutMs: LOOKUP_MS }),
  ]);
  const links = found.map(({ link, passkeys }) => ({ link, passkeys }));
  const own = shownTicket(ticket);
  const shown = { ...own, ...warningsOf(compared), ...rejectionsOf(compared, CONTENT_BYTES_MAX - sizeOf(own)) };
  const [first] = links;
  if (first === undefined) return { ...shown, link: undefined };
  if (links.length === 1) return { ...shown, link: first.link };
  // The live page lists all origins.
  if (sizeOf(links) > LINKS_BYTES_MAX) return { ...shown, link: liveLink ?? first.link };
  return { ...shown, link: first.link, links };
}
