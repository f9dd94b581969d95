import { patch, test } from './build.mjs';

/** Mutants of the messages and links that approvers receive. */
export const NOTIFICATIONS = [
  {
    name: 'webhook-ignores-gone',
    section: '15',
    rule: 'A webhook gets no request after 410 Gone.',
    patches: [patch('cli/ticket/webhook', 'const GONE = 410', 'const GONE = 0')],
    killers: [test('cli/ticket/webhook', 'sends no further request after 410 Gone, and fails')],
  },
  {
    name: 'webhook-posts-without-vote',
    section: '15',
    rule: 'A ticket that needs no vote notifies nobody.',
    patches: [patch('cli/ticket/webhook', '!this.parts.isDue(ticket)', 'false')],
    killers: [test('cli/ticket/webhook', 'does not post a ticket that needs no vote')],
  },
  {
    name: 'webhook-posts-to-other-approver',
    section: '15',
    rule: "An approver's webhook gets only her tickets.",
    patches: [patch('cli/ticket/followed-approver', '.filter(isOwn)', '')],
    killers: [
      test('cli/ticket/notification', 'notifies an approver only of the tickets that wait for her, with her own link'),
    ],
  },
  {
    name: 'slack-leaks-arguments',
    section: '15',
    rule: 'Slack gets free text only on request.',
    patches: [
      patch('cli/ticket/webhook-formats', 'hasArguments ? requesterLines(ticket, ', 'true ? requesterLines(ticket, '),
    ],
    killers: [test('cli/ticket/webhook-formats', 'omits all free text of the requester by default')],
  },
  {
    name: 'ntfy-leaks-arguments',
    section: '15',
    rule: 'ntfy gets free text only on request.',
    patches: [
      patch('cli/ticket/webhook-formats', 'hasArguments ? requesterLines(ticket)', 'true ? requesterLines(ticket)'),
    ],
    killers: [test('cli/ticket/webhook-formats', 'omits all free text of the requester by default')],
  },
  {
    name: 'slack-interprets-text',
    section: '15',
    rule: "A requester cannot write Slack's control characters.",
    patches: [patch('cli/ticket/webhook-formats', 'requesterLines(ticket, slackEscaped)', 'requesterLines(ticket)')],
    killers: [
      test('cli/ticket/webhook-formats', 'sends Slack escaped plain text, and a link without a preview or button'),
    ],
  },
  {
    name: 'notification-links-text',
    section: '15',
    rule: "A requester's text contains no link or mention.",
    patches: [patch('cli/ticket/notification-text', "'[$&]'", "'$&'")],
    killers: [test('cli/ticket/webhook-formats', 'breaks links and mentions, but not numbers')],
  },
  {
    name: 'notification-reorders-text',
    section: '15',
    rule: "A requester's text keeps its order and its line.",
    patches: [patch('cli/ticket/notification-text', 'visible(json)', 'json')],
    killers: [test('cli/ticket/webhook-formats', 'keeps free text in its order, in its line, and out of the headers')],
  },
  {
    name: 'notification-too-large',
    section: '15',
    rule: 'A requester cannot make a service reject a message.',
    patches: [patch('cli/ticket/notification-text', 'bytes += Buffer.byteLength(piece)', 'bytes += 1')],
    killers: [
      test(
        'cli/ticket/webhook-formats',
        'fits the largest ticket into the limits of both services, and shows each cut',
      ),
    ],
  },
  {
    name: 'link-to-inactive-passkey',
    section: '15',
    rule: 'Only an active passkey determines a link.',
    patches: [patch('client/approvals/vote-links', "=== 'active'", '!== undefined')],
    killers: [test('cli/ticket/notification', 'ignores revoked and expired passkeys')],
  },
  {
    name: 'link-lookup-loses-message',
    section: '15',
    rule: 'A failed lookup of links does not lose the message.',
    patches: [patch('client/approvals/vote-links', 'onFailure?.(thrown)', 'throw thrown')],
    killers: [test('cli/ticket/notification', 'falls back to the live page and warns if the lookups fail')],
  },
];
