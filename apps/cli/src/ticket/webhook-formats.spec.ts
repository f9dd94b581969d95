import { type Ticket } from '@concordat/client';
import { type VoteLink } from '@concordat/client/internal';
import { ticketOf } from '@concordat/tooling/testing';
import { type Notification } from './notification';
import { WEBHOOK_FORMATS } from './webhook-formats';

const { json, slack, ntfy } = WEBHOOK_FORMATS;

const linkAt = (host: string, approver = host): VoteLink => ({
  link: `https://${host}.test/approve#ticket=7`,
  approvers: [approver],
  passkeys: [`acme/${approver}`],
});

const about = (ticket: Partial<Ticket>, more: Partial<Notification> = {}): Notification => ({
  swarmId: 'swarm',
  ticket: ticketOf({ resource: '', ...ticket }),
  links: [linkAt('a')],
  requesterName: 'acme/agent',
  policy: { unit: { name: 'EUR', decimals: 2 } },
  ...more,
});

function slackTexts(notification: Notification): string[] {
  const { blocks } = JSON.parse(slack(notification, true).body) as { blocks: { text: { text: string } }[] };
  return blocks.map(({ text }) => text.text);
}

it('omits all free text of the requester by default', () => {
  const notification = about({ key: 'FREE', resource: 'FREE', purpose: 'FREE', arguments: '"FREE"' });
  for (const format of [slack, ntfy]) {
    expect(JSON.stringify(format(notification, false))).not.toContain('FREE');
    expect(format(notification, true).body.match(/FREE/g)).toHaveLength(3);
  }
});

it.each<[Partial<Ticket>, Partial<Notification>, string]>([
  [{ cost_from: '/cents' }, {}, 'Amount: 19.99 EUR'],
  [{}, {}, 'Amount declared by the requester: up to 19.99 EUR'],
  [{ cost_from: '/cents' }, { policy: undefined }, 'Amount: 1999 (unit unknown)'],
])('shows the requester and the amount (case %#)', (ticket, more, line) => {
  expect(ntfy(about({ cost_max: 1999, ...ticket }, more), false).body).toContain(`Requester: acme/agent\n${line}\n`);
});

it('sends Slack escaped plain text, and a link without a preview or button', () => {
  const summary = 'Ticket 7 (deploy) waits for a vote.\nRequester: acme/agent';
  expect(JSON.parse(slack(about({ arguments: '"<!channel> *a* &lt;"' }), true).body)).toEqual({
    text: summary,
    mrkdwn: false,
    unfurl_links: false,
    unfurl_media: false,
    blocks: [
      { type: 'plain_text', emoji: false, text: summary },
      { type: 'mrkdwn', verbatim: true, text: 'Vote: <https://a.test/approve#ticket=7>' },
      { type: 'plain_text', emoji: false, text: 'Arguments: "&lt;!channel&gt; *a* &amp;lt;"' },
    ].map((text) => ({ type: 'section', text })),
  });
});

it('sends no empty block or header without a link', () => {
  expect(slackTexts(about({}, { links: [] }))).toHaveLength(2);
  expect(Object.keys(ntfy(about({}, { links: [] }), false).headers)).toEqual(['content-type', 'x-title']);
});

it('breaks links and mentions, but not numbers', () => {
  const purpose = 'https://b.test b。test @here a@b.test tel:1 192.0.2.1 19.99 10:30 ./run. End';
  expect(ntfy(about({ purpose }), true).body).toContain(
    '"https[:]//b[.]test b[。]test [@]here a[@]b[.]test tel[:]1 192[.]0.2.1 19.99 10:30 ./run. End"',
  );
});

it('keeps free text in its order, in its line, and out of the headers', () => {
  const { headers, body } = ntfy(about({ purpose: '\r\nX-Click: a\u2028\u202e\u05d0 9 1 😀' }), true);
  expect(body).toContain('\nPurpose: "\\r\\nX-Click: a\\u2028\\u202e\\u05d0 9 1 😀"\n');
  expect(headers).toEqual(ntfy(about({}), false).headers);
});

it('fits the largest ticket into the limits of both services, and shows each cut', () => {
  const links = Array.from({ length: 512 }, (_, at) => linkAt(`host-${at}`));
  for (const character of ['x', '😀', '&', '\u202e', '"']) {
    const text = character.repeat(4000);
    const purpose = `${text}[equal action: ticket ${'9'.repeat(16)}, started]`;
    const ticket = {
      resource: text,
      purpose,
      arguments: JSON.stringify(text),
      budget: 'b'.repeat(64),
      cost_from: '/a',
    };
    const notification = about(ticket, { links, requesterName: 'n'.repeat(170) });
    const { body } = ntfy(notification, true);
    expect(Buffer.byteLength(body)).toBeLessThan(4096);
    const texts = slackTexts(notification);
    expect(Math.max(...texts.map(({ length }) => length))).toBeLessThanOrEqual(3000);
    for (const all of [body, texts.join('\n')]) {
      expect(all.match(/… \[cut\]/g)).toHaveLength(4);
      expect(all).toMatch(/Arguments: "(x+|😀+|&+|(&amp;)+|(\\u202e)+|(\\")+)… \[cut\]$/u);
    }
  }
});

it('cuts arguments only above their limit', () => {
  const bodyOf = (bytes: number): string => ntfy(about({ arguments: `"${'x'.repeat(bytes - 2)}"` }), true).body;
  expect(bodyOf(1200)).toMatch(/x"$/);
  expect(bodyOf(1201)).toMatch(/x… \[cut\]$/);
});

it('gives each approver her link if there are several origins', () => {
  const links = ['a', 'b', 'c', 'd'].map((host) => linkAt(host));
  const notification = about({}, { links });
  const { headers, body } = ntfy(notification, false);
  expect(JSON.parse(json(notification, false).body)).toMatchObject({ link: links[0]!.link, links });
  expect(slackTexts(notification)[1]).toContain('For acme/d: <https://d.test/approve#ticket=7>');
  expect(body).toContain('For acme/d: https://d.test/approve#ticket=7');
  expect(headers).not.toHaveProperty('x-click');
  expect(JSON.parse(headers['x-actions']!)).toEqual(
    links.slice(0, 3).map(({ link, passkeys }) => ({ action: 'view', label: passkeys[0], url: link })),
  );
});

it('opens a page with a tap if all approvers can vote there', () => {
  const links = [linkAt('a', 'alice'), { ...linkAt('b'), approvers: ['alice', 'bob'] }];
  expect(ntfy(about({}, { links }), false).headers['x-click']).toBe('https://b.test/approve#ticket=7');
});

it('does not report an undeclared cost as an amount of zero', () => {
  expect(json(about({ cost_max: 0 }), false).body).not.toContain('EUR');
  expect(json(about({ cost_max: 0, cost_from: '/cents' }), false).body).toContain('"amount":"0.00 EUR"');
});
