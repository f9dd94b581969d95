import { type Ticket } from '@concordat/client';
import { linkAudience, type VoteLink } from '@concordat/client/internal';
import { amountText } from '@concordat/shared-state/cost-terms';
import { ticketWarnings } from '@concordat/shared-state/warnings';
import { shortened } from '@concordat/tooling';
import { clientText } from '../clients/shown-names';
import { type Notification } from './notification';
import { argumentsSummary, visible } from './text';

/** Applies a service's own escapes. */
type Encode = (text: string) => string;

/**
 * The sizes of a message's parts. Each is below Slack's 3,000 characters for a block. With the facts, their sum is
 * below the 4,096 bytes at which ntfy turns a message into an attachment.
 */
const BYTES_MAX = { links: 1_500, resource: 200, purpose: 400, arguments: 1_200 };
const AUDIENCE_LENGTH_MAX = 120;
const CUT = '… [cut]';

/**
 * The punctuation of a URL scheme, a mention or mail address, a host name and an IP address. The services' apps turn
 * these into links even in plain text, and have no option against it.
 */
const LINK_PUNCTUATION =
  /:(?=\/\/)|(?<=[a-z]):(?=[^\s"])|@(?=[\p{L}\p{N}])|(?<=[^\s"/])\.(?=\p{L})|[。．｡](?=[a-z])|(?<=\d)\.(?=\d+\.\d+\.\d)/giu;

/** A character, an escape sequence or bracketed punctuation. A cut inside one would change its meaning. */
const INDIVISIBLE = /\\u[\da-f]{4}|\\.|&\w{2,3};|\[.\]|./gsu;

function fitted(text: string, bytesMax: number): string {
  if (Buffer.byteLength(text) <= bytesMax) return text;
  let kept = '';
  let bytes = Buffer.byteLength(CUT);
  for (const [piece] of text.matchAll(INDIVISIBLE)) {
    bytes += Buffer.byteLength(piece);
    if (bytes > bytesMax) break;
    kept += piece;
  }
  return kept + CUT;
}

/** The headline is ASCII without markup, because a policy defines the kind. */
export const headline = ({ id, kind }: Ticket): string => `Ticket ${id} (${kind}) waits for a vote.`;

function amountLines({ ticket, policy }: Notification): string[] {
  const amount = `${visible(amountText(ticket.cost_max, policy?.unit))}${policy === undefined ? ' (unit unknown)' : ''}`;
  if (ticket.cost_from !== undefined) return [`Amount: ${amount}`];
  return ticket.cost_max === 0 ? [] : [`Amount declared by the requester: up to ${amount}`];
}

/** Returns the lines that contain no free text from the requester. */
export function factLines(notification: Notification): string[] {
  const { ticket, requesterName = clientText(ticket.requester, {}) } = notification;
  return [`Requester: ${requesterName}`, ...amountLines(notification), ...ticketWarnings(ticket)];
}

/** Returns one line for each link that fits. A link is never cut. */
export function linkLines(links: readonly VoteLink[], encode: Encode = String): string[] {
  const lines: string[] = [];
  for (const each of links) {
    const label = links.length === 1 ? 'Vote' : `For ${shortened(linkAudience(each), AUDIENCE_LENGTH_MAX)}`;
    const line = `${label}: ${encode(each.link)}`;
    if (Buffer.byteLength([...lines, line].join('\n')) > BYTES_MAX.links)
      return [...lines, `${CUT} ${links.length - lines.length} more: open the page on which you usually vote.`];
    lines.push(line);
  }
  return lines;
}

/** Returns the requester's free text as JSON, one field in each line, so that it cannot look like another field. */
export function requesterLines(ticket: Ticket, encode: Encode = String): string[] {
  const { resource, purpose } = ticket;
  const inert = (json: string, bytesMax: number): string =>
    fitted(encode(visible(json).replace(LINK_PUNCTUATION, '[$&]')), bytesMax);
  return [
    ...(resource === '' ? [] : [`Resource: ${inert(JSON.stringify(resource), BYTES_MAX.resource)}`]),
    ...(purpose === '' ? [] : [`Purpose: ${inert(JSON.stringify(purpose), BYTES_MAX.purpose)}`]),
    `Arguments: ${inert(argumentsSummary(ticket, 'private'), BYTES_MAX.arguments)}`,
  ];
}
