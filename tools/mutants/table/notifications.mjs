import { patch, test } from './build.mjs';

/** Mutants of the messages and links that approvers receive. */
export const NOTIFICATIONS = [
  {
    name: 'webhook-ignores-gone',
    section: '15',
    rule: 'A webhook gets no request after status 404 or 410.',
    patches: [patch('cli/ticket/webhook-receivers', '[404, 410]', '[410]')],
    killers: [test('cli/ticket/webhook', 'sends no further request to a dead webhook, and fails without its URL')],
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
    patches: [patch('cli/ticket/webhook-formats', '(notice, hasArguments, ', '(notice, true, ')],
    killers: [test('cli/ticket/webhook-formats', 'omits all free text of the requester by default')],
  },
  {
    name: 'ntfy-leaks-arguments',
    section: '15',
    rule: 'ntfy gets free text only on request.',
    patches: [patch('cli/ticket/webhook-formats', '(notice, hasArguments)', '(notice, true)')],
    killers: [test('cli/ticket/webhook-formats', 'omits all free text of the requester by default')],
  },
  {
    name: 'slack-interprets-text',
    section: '15',
    rule: "A requester cannot write Slack's control characters.",
    patches: [patch('cli/ticket/webhook-formats', 'hasArguments, slackEscaped)', 'hasArguments)')],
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
    killers: [test('cli/ticket/notification', 'gives no link and warns if the lookups fail')],
  },
  {
    name: 'failed-lookup-links-live-page',
    section: '15',
    rule: 'A failed lookup sends no approver to the live page.',
    patches: [patch('client/approvals/vote-links', 'return [];', 'return liveOnly;')],
    killers: [test('cli/ticket/notification', 'gives no link and warns if the lookups fail')],
  },
  {
    name: 'revoked-passkey-links-live-page',
    section: '15',
    rule: 'An approver with only passkeys gets no link to the live page.',
    patches: [patch('client/approvals/vote-links', '!passkeyIds.includes(key)', 'true')],
    killers: [test('cli/ticket/notification', 'ignores revoked and expired passkeys')],
  },
  {
    name: 'mcp-restores-live-link',
    section: '15',
    rule: 'The MCP tools add no link after a failed lookup.',
    patches: [patch('agent-tools/mcp/ticket-links', '{ ...shown, link: undefined }', 'shown')],
    killers: [test('agent-tools/mcp/ticket-links', 'the MCP tools give no link if the lookup of passkeys fails')],
  },
  {
    name: 'webhook-backoff-constant',
    section: '15',
    rule: "A webhook's delay grows with each failed request, whatever its ticket.",
    patches: [patch('cli/ticket/webhook', '++this.failures', '1')],
    killers: [
      test('cli/ticket/webhook', 'delays all tickets after 429, twice as long each time, until a request succeeds'),
    ],
  },
  {
    name: 'webhook-ignores-interval',
    section: '15',
    rule: 'Slack and ntfy get no more requests than they allow.',
    patches: [patch('cli/ticket/webhook', 'return receiver.intervalMs', 'return 0')],
    killers: [test('cli/ticket/webhook', 'combines a burst, and keeps the interval of each service')],
  },
  {
    name: 'webhook-posts-ended-ticket',
    section: '15',
    rule: 'A ticket that a scan no longer finds is not posted.',
    patches: [patch('cli/ticket/webhook', '!open.has(id)', 'false')],
    killers: [test('cli/ticket/webhook', 'does not post a ticket that has ended between two scans')],
  },
  {
    name: 'webhook-posts-decided-ticket',
    section: '15',
    rule: 'A ticket that is decided during its lookups is not posted.',
    patches: [patch('cli/ticket/webhook', 'this.queue.has(id)', 'true')],
    killers: [test('cli/ticket/webhook', 'does not post a ticket that was decided during its lookups')],
  },
];
