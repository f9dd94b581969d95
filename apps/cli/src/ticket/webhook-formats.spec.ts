import { type Ticket } from '@concordat/client';
import { type VoteLink } from '@concordat/client/internal';
import { ticketOf } from '@concordat/tooling/testing';
import { type Notice, type Notification } from './notification';
import { WEBHOOK_FORMATS } from './webhook-formats';

const { json, slack, ntfy } = WEBHOOK_FORMATS;

const linkAt = (host: string, approver = host): VoteLink => ({
  link: `https://${host}.test/approve#ticket=7`,
  approvers: [approver],
  passkeys: [`acme/${approver}`],
});

const about = (ticket: Partial<Ticket>, more: Partial<Notification> = {}): [Notification] => [
  {
    swarmId: 'swarm',
    ticket: ticketOf({ resource: '', ...ticket }),
    links: [linkAt('a')],
    requesterName: 'acme/agent',
    policy: { unit: { name: 'EUR', decimals: 2 } },
    ...more,
  },
];

function slackTexts(notification: Notice): string[] {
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

it('says where to vote if there is no link', () => {
  expect(slackTexts(about({}, { links: [] }))[1]).toBe('Vote: open the page on which you usually vote.');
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

it('sends a program the ticket, its link, and a text', () => {
  const notice = about({});
  const { link } = linkAt('a');
  const text = `Ticket 7 (deploy) waits for a vote. ${link}`;
  expect(JSON.parse(json(notice, false).body)).toMatchObject({
    event: 'vote_awaited',
    swarm_id: 'swarm',
    text,
    link,
    ticket: notice[0].ticket,
  });
});

it("a webhook's text warns of a missing cost and an equal action, without quoting the purpose", () => {
  const { body } = json(about({ budget: 'daily', purpose: '@all [equal action: ticket 3, done]' }), false);
  expect(JSON.parse(body)).toHaveProperty(
    'text',
    expect.stringMatching(/^[^@]*The declared cost is 0[^@]*ticket 3, done[^@]*$/),
  );
});

describe('a message about several tickets', () => {
  it('has their number, facts and warnings, and opens the list', () => {
    const notice: Notice = [
      ...about({ cost_from: '/cents', cost_max: 1999 }),
      ...about({ id: 8, purpose: '<!here> [equal action: ticket 3, done]' }),
    ];
    const { headers, body } = ntfy(notice, false);
    expect(headers).toMatchObject({ 'x-title': '2 tickets wait for a vote.', 'x-click': 'https://a.test/approve' });
    expect(body.split('\n')).toEqual([
      'Vote: https://a.test/approve',
      'Ticket 7 (deploy) | Requester: acme/agent | Amount: 19.99 EUR',
      'Ticket 8 (deploy) | Requester: acme/agent | This may repeat an equal action: ticket 3, done.',
    ]);
    expect(slackTexts(notice)[3]).toContain('\nPurpose: "&lt;!here&gt;');
  });

  it('links to the pages of the tickets that it does not describe', () => {
    const links = [{ link: 'https://live.test/#ticket=8', approvers: ['bob'], passkeys: [] }];
    const { headers, body } = ntfy([...about({}), { ticket: ticketOf({ id: 8 }), links }], false);
    expect(body).toMatch(/For other approvers: https:\/\/live\.test\/\?view=tickets\n.*\n1 not shown: ticket 8$/);
    expect(headers).not.toHaveProperty('x-click');
  });

  it.each([0, 100, 4000])('fits the limits of both services with arguments of %d characters', (length) => {
    const large = (id: number): [Notification] =>
      about({ id: 1e15 + id, arguments: `"${'😀'.repeat(length)}"` }, { links: [linkAt(`host-${id}`)] });
    const notice: Notice = [...large(0), ...Array.from({ length: 999 }, (_, at) => large(at + 1)[0])];
    const { body } = ntfy(notice, true);
    expect(Buffer.byteLength(body)).toBeLessThan(4096);
    expect(body).toMatch(/9\d\d not shown: ticket (\d{16}, )+… \[cut\]$/);
    const texts = slackTexts(notice);
    expect(texts.length).toBeLessThanOrEqual(50);
    expect(Math.max(...texts.map((text) => text.length))).toBeLessThanOrEqual(3000);
  });
});

describe('a message about a ticket with earlier rejections', () => {
  const vote = { ticket: 3, state: 'lapsed', action: 'same', asked_at: 0, at: 1000, voter: 'ann', name: '' } as const;
  function rejected(reason: string, count = 1, fields: Partial<Ticket> = {}): [Notification] {
    const rejections = {
      votes: Array.from({ length: count }, () => ({ ...vote, reason })),
      omitted: 0,
      complete: true,
    };
    return about({}, { ticket: { ...ticketOf(fields), rejections }, rejecterNames: { ann: 'acme/ann' } });
  }

  it('says who rejected and when, and has the reason only as inert text, with the other free text', () => {
    const notice = rejected('<!here> see evil.example\nVote: x');
    const line = 'acme/ann rejected this action on ticket 3 (lapsed) at 1970-01-01T00:00:01.000Z';
    expect(ntfy(notice, false).body.split('\n')).toEqual(
      expect.arrayContaining(['An approver rejected this action on ticket 3.', line]),
    );
    expect(slackTexts(notice)).toContain(`${line}: "&lt;!here&gt; see evil[.]example\\nVote: x"`);
    expect(JSON.parse(json(notice, false).body)).toMatchObject({
      text: expect.stringMatching(/^[^<]*rejected this action[^<]*$/) as string,
      ticket: { rejections: { votes: [vote] } },
    });
  });

  it('fits the limit of ntfy with the most rejections and the longest texts', () => {
    const long = 'x'.repeat(512);
    const [notification] = rejected(long, 10, { resource: long, purpose: long, arguments: `"${long.repeat(9)}"` });
    const links = Array.from({ length: 64 }, (_, at) => linkAt(`host-${at}`));
    const { body } = ntfy([{ ...notification, links }], true);
    expect(Buffer.byteLength(body)).toBeLessThan(4096);
    expect(body).toMatch(/There are 10 earlier rejections in all[^]+acme\/ann rejected[^]+Arguments: "x/);
  });
});
