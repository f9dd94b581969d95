import { type Ticket } from '@concordat/client';
import { linkAudience, type VoteLink } from '@concordat/client/internal';
import { amountText } from '@concordat/shared-state/cost-terms';
import { ticketWarnings } from '@concordat/shared-state/warnings';
import { shortened } from '@concordat/tooling';
import { clientText } from '../clients/shown-names';
import { hasFacts, type Notice, type Notification } from './notification';
import { rejectedText } from './rejection-text';
import { argumentsSummary, visible } from './text';

/** The parts of a message for people. */
export interface NoticeText {
  readonly title: string;
  /** Lines without free text from a requester. */
  readonly facts: readonly string[];
  readonly links: readonly VoteLink[];
  /** The paragraphs after the links, which are already encoded. */
  readonly details: readonly string[];
}

/** Applies a service's own escapes. */
type Encode = (text: string) => string;

/**
 * The sizes of a message's parts. Each is below Slack's 3,000 characters for a block. With the facts, their sum is
 * below the 4,096 bytes at which ntfy turns a message into an attachment. Rejections take their bytes from the arguments.
 */
const BYTES_MAX = { links: 1_500, resource: 200, purpose: 400, arguments: 1_200, rejections: 800, reason: 240 };
/** In a message about several tickets, these replace all parts except the links. */
const LIST_BYTES_MAX = { described: 2_000, ids: 400 };
const AUDIENCE_LENGTH_MAX = 120;
const USUAL_PAGE = 'open the page on which you usually vote.';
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
function factLines(notification: Notification): string[] {
  const { ticket, requesterName = clientText(ticket.requester, {}) } = notification;
  return [`Requester: ${requesterName}`, ...amountLines(notification), ...ticketWarnings(ticket)];
}

/** Returns one line for each link that fits. A link is never cut. */
export function linkLines(links: readonly VoteLink[], encode: Encode = String): string[] {
  if (links.length === 0) return [`Vote: ${USUAL_PAGE}`];
  const lines: string[] = [];
  for (const each of links) {
    const label = links.length === 1 ? 'Vote' : `For ${shortened(linkAudience(each), AUDIENCE_LENGTH_MAX)}`;
    const line = `${label}: ${encode(each.link)}`;
    if (Buffer.byteLength([...lines, line].join('\n')) > BYTES_MAX.links)
      return [...lines, `${CUT} ${links.length - lines.length} more: ${USUAL_PAGE}`];
    lines.push(line);
  }
  return lines;
}

const inert = (json: string, bytesMax: number, encode: Encode): string =>
  fitted(encode(visible(json).replace(LINK_PUNCTUATION, '[$&]')), bytesMax);

/** Returns one line for each earlier rejection that fits. The warning among the facts counts all of them. */
function rejectionLines({ ticket, rejecterNames = {} }: Notification, hasReasons: boolean, encode: Encode): string[] {
  const votes = (ticket.rejections?.votes ?? []).toSorted(
    (a, b) => Number(b.action === 'same') - Number(a.action === 'same'),
  );
  const lines = votes.map((each) => {
    const { voter, key = voter, reason } = each;
    const why = hasReasons && reason !== '' ? `: ${inert(JSON.stringify(reason), BYTES_MAX.reason, encode)}` : '';
    return `${encode(`${clientText(key, rejecterNames)} ${rejectedText(each)}`)}${why}`;
  });
  while (Buffer.byteLength(lines.join('\n')) > BYTES_MAX.rejections) lines.pop();
  return lines;
}

/** Returns the earlier rejections, and users' free text as JSON, one field in each line, so that it cannot look like another field. */
function detailLines(notification: Notification, hasFreeText: boolean, encode: Encode): string[] {
  const { ticket } = notification;
  const { resource, purpose } = ticket;
  const rejections = rejectionLines(notification, hasFreeText, encode);
  if (!hasFreeText) return rejections;
  const argumentsBytes = BYTES_MAX.arguments - Buffer.byteLength(rejections.join('\n'));
  return [
    ...rejections,
    ...(resource === '' ? [] : [`Resource: ${inert(JSON.stringify(resource), BYTES_MAX.resource, encode)}`]),
    ...(purpose === '' ? [] : [`Purpose: ${inert(JSON.stringify(purpose), BYTES_MAX.purpose, encode)}`]),
    `Arguments: ${inert(argumentsSummary(ticket, 'private'), argumentsBytes, encode)}`,
  ];
}

/** Returns one link for each page, to its list of waiting tickets. */
function listLinks(notice: Notice): VoteLink[] {
  const pages = new Map<string, VoteLink>();
  for (const each of notice.flatMap(({ links }) => links)) {
    const link = each.link.replace(/#.*/, each.passkeys.length === 0 ? '?view=tickets' : '');
    const merged = (field: 'approvers' | 'passkeys'): string[] => [
      ...new Set([...(pages.get(link)?.[field] ?? []), ...each[field]]),
    ];
    pages.set(link, { link, approvers: merged('approvers'), passkeys: merged('passkeys') });
  }
  return [...pages.values()];
}

/** Describes the tickets that fit, each with all its warnings, and lists the ids of the others. */
function ticketList(notice: Notice, describe: (notification: Notification) => string): string[] {
  const described = notice.filter(hasFacts).map(describe);
  while (Buffer.byteLength(described.join('\n')) > LIST_BYTES_MAX.described) described.pop();
  const ids = notice.slice(described.length).map(({ ticket }) => ticket.id);
  if (ids.length === 0) return described;
  const line = `${ids.length} not shown: ticket ${ids.join(', ')}`;
  if (line.length <= LIST_BYTES_MAX.ids) return [...described, line];
  return [...described, `${line.slice(0, line.lastIndexOf(' ', LIST_BYTES_MAX.ids))} ${CUT}`];
}

export function noticeText(notice: Notice, hasArguments: boolean, encode: Encode = String): NoticeText {
  const details = (each: Notification): string[] => detailLines(each, hasArguments, encode);
  const [first] = notice;
  if (notice.length === 1)
    return { title: headline(first.ticket), facts: factLines(first), links: first.links, details: details(first) };
  const describe = (each: Notification): string => {
    const facts = [`Ticket ${each.ticket.id} (${each.ticket.kind})`, ...factLines(each)];
    return [encode(facts.join(' | ')), ...details(each)].join('\n');
  };
  const title = `${notice.length} tickets wait for a vote.`;
  return { title, facts: [], links: listLinks(notice), details: ticketList(notice, describe) };
}
