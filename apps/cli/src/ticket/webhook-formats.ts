import { linkAudience, linksText, type VoteLink } from '@concordat/client/internal';
import { amountText } from '@concordat/shared-state/cost-terms';
import { ticketWarnings } from '@concordat/shared-state/warnings';
import { linkFields } from './links';
import { type Notice } from './notification';
import { headline, linkLines, noticeText } from './notification-text';
import { type WebhookMessage } from './webhook-request';

type Format = (notice: Notice, hasArguments: boolean) => WebhookMessage;

const NTFY_ACTIONS_MAX = 3;

const jsonMessage = (body: object): WebhookMessage => ({
  headers: { 'content-type': 'application/json' },
  body: JSON.stringify(body),
});

/** This format's receiver never gets several tickets in one notice. */
function json([{ swarmId, ticket, links, requesterName, policy }]: Notice): WebhookMessage {
  const hasAmount = ticket.cost_from !== undefined || ticket.cost_max > 0;
  return jsonMessage({
    event: 'vote_awaited',
    swarm_id: swarmId,
    // Chat services display `text` and interpret markup in it, so it contains no free text from the requester.
    text: [headline(ticket), ticketWarnings(ticket), linksText(links) ?? []].flat().join(' '),
    ...linkFields(links),
    requester_name: requesterName,
    amount: hasAmount && policy?.unit ? amountText(ticket.cost_max, policy.unit) : undefined,
    ticket,
  });
}

const slackEscaped = (text: string): string =>
  text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');

const slackLink = (link: string): string => `<${slackEscaped(link).replaceAll('|', '%7C')}>`;

function slack(notice: Notice, hasArguments: boolean): WebhookMessage {
  const { title, facts, links, details } = noticeText(notice, hasArguments, slackEscaped);
  const summary = slackEscaped([title, ...facts].join('\n'));
  const texts = [
    { type: 'plain_text', emoji: false, text: summary },
    // Slack shows a warning next to a button, unless an app's server acknowledges each click.
    { type: 'mrkdwn', verbatim: true, text: linkLines(links, slackLink).join('\n') },
    ...details.map((text) => ({ type: 'plain_text', emoji: false, text })),
  ];
  return jsonMessage({
    text: summary,
    mrkdwn: false,
    unfurl_links: false,
    unfurl_media: false,
    blocks: texts.map((text) => ({ type: 'section', text })),
  });
}

/** A tap on the notification opens a page only if all approvers can vote there. Otherwise they choose a link. */
function ntfyLinkHeaders(links: readonly VoteLink[]): Record<string, string> {
  const everyone = new Set(links.flatMap(({ approvers }) => approvers));
  const common = links.find(({ approvers }) => approvers.length === everyone.size);
  const actions = links.slice(0, NTFY_ACTIONS_MAX).map((each) => ({
    action: 'view',
    label: each.passkeys.length > 1 ? new URL(each.link).host : linkAudience(each),
    url: each.link,
  }));
  return {
    ...(common && { 'x-click': common.link }),
    ...(links.length > 1 && { 'x-actions': JSON.stringify(actions) }),
  };
}

/** The requester's text is only in the body, and never in a header. */
function ntfy(notice: Notice, hasArguments: boolean): WebhookMessage {
  const { title, facts, links, details } = noticeText(notice, hasArguments);
  return {
    headers: { 'content-type': 'text/plain; charset=utf-8', 'x-title': title, ...ntfyLinkHeaders(links) },
    body: [...facts, ...linkLines(links), ...details].join('\n'),
  };
}

/** The values of `--webhook-format`. */
export const WEBHOOK_FORMATS: Readonly<Record<'json' | 'slack' | 'ntfy', Format>> = { json, slack, ntfy };
