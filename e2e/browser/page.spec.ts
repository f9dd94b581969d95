import { readFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import { type AddressInfo } from 'node:net';
import { join } from 'node:path';
import { connect, ticketLink } from '@concordat/client';
import { readKeyFile } from '@concordat/crypto';
import { type Browser, type Page } from 'playwright-core';
import { concordat } from '../src/testing/command-line';
import { LocalUp } from '../src/testing/local-up';
import { until } from '../src/testing/until';
import { PageOpener, startBrowser } from './browser';

/** The directory for screenshots. If it is not set, none are taken. */
const PICTURES = process.env['PICTURES_DIR'];
const AXE = readFileSync(require.resolve('axe-core/axe.min.js'), 'utf8');

const DRAWN_IN_ORDER = `(() => {
  const drawn = [];
  const texts = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
  while (texts.nextNode()) {
    const node = texts.currentNode;
    const boxAt = (offset) => {
      const range = new Range();
      range.setStart(node, offset);
      range.setEnd(node, offset + 1);
      return range.getBoundingClientRect();
    };
    for (const { index } of node.data.matchAll(/9000 10/g)) {
      const first = boxAt(index);
      const second = boxAt(index + 5);
      if (first.width > 0) drawn.push(first.left < second.left || first.bottom <= second.top);
    }
  }
  return drawn;
})()`;

/**
 * Returns a script that finds each occurrence of `text`, and lists its character indexes in visual order, left to
 * right.
 */
const drawnOrder = (text: string): string => `(() => {
  const characters = [];
  const nodes = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
  while (nodes.nextNode())
    for (let offset = 0; offset < nodes.currentNode.length; offset++) characters.push([nodes.currentNode, offset]);
  const leftOf = ([node, offset]) => {
    const range = new Range();
    range.setStart(node, offset);
    range.setEnd(node, offset + 1);
    return range.getBoundingClientRect().left;
  };
  const all = characters.map(([node, offset]) => node.data[offset]).join('');
  return [...all.matchAll(${JSON.stringify(text)})].map(({ index, 0: found }) => {
    const lefts = characters.slice(index, index + found.length).map(leftOf);
    return [...lefts.keys()].sort((a, b) => lefts[a] - lefts[b]);
  });
})()`;

interface Violations {
  readonly violations: readonly { readonly id: string; readonly nodes: readonly { readonly html: string }[] }[];
}

describe('the live page of a local swarm', () => {
  let up: LocalUp;
  let browser: Browser;
  let pageOpener: PageOpener;
  let proposing: NodeJS.Timeout;
  /** If set, the background load proposes this text instead of its default value. */
  let proposedText: string | undefined;

  beforeAll(async () => {
    [up, browser] = await Promise.all([LocalUp.start(), startBrowser()]);
    pageOpener = new PageOpener(browser);
    let n = 0;
    // Generate constant background load through node-3, which the tests never kill.
    proposing = setInterval(() => {
      const body = JSON.stringify({ value: proposedText ?? { action: 'scale', replicas: ++n } });
      const headers = { 'content-type': 'application/json' };
      fetch(`${up.urlOf('node-3')}/api/v1/propose`, { method: 'POST', headers, body }).catch(() => undefined);
    }, 400);
  });
  afterAll(async () => {
    clearInterval(proposing);
    await browser.close();
    await up.stop();
  });

  const waitForHeadline = (page: Page, headline: string): Promise<void> =>
    page.getByRole('heading', { level: 1, name: headline }).waitFor();
  const press = (page: Page, name: string): Promise<void> => page.getByRole('button', { name, exact: true }).click();
  /** Takes a screenshot once the chart has the given number of bars. Each bar is one second. */
  const picture = async (page: Page, name: string, bars = 0): Promise<void> => {
    if (PICTURES === undefined) return;
    await page.locator('.chart rect').nth(bars).waitFor({ timeout: 180_000 });
    if (name !== '') await page.screenshot({ path: join(PICTURES, `${name}.png`) });
  };

  it('shows the swarm status from a member or the orchestrator, on wide and narrow screens', async () => {
    for (const [server, width] of [
      ['orchestrator', 1_920],
      ['node-1', 360],
    ] as const) {
      const url = up.urlOf(server);
      await until(`${server} serves it`, 30_000, async () => ((await fetch(url)).ok ? true : undefined));
      const page = await pageOpener.open(url, { width });
      await waitForHeadline(page, 'All four members agree');
      // Live events arrive over a WebSocket.
      await page
        .getByText(/^#\d+$/)
        .first()
        .waitFor();
      expect(await page.evaluate<boolean>('document.documentElement.scrollWidth <= innerWidth')).toBe(true);
      await page.close();
    }
  });

  it.each(['light', 'dark'] as const)('has no accessibility violations in %s mode', async (colorScheme) => {
    const page = await pageOpener.open(up.urlOf('node-1'), { colorScheme });
    await waitForHeadline(page, 'All four members agree');
    await page.evaluate(AXE);
    const { violations } = await page.evaluate<Violations>('axe.run()');
    expect(violations.map(({ id, nodes }) => [id, nodes.map(({ html }) => html)])).toEqual([]);
    await page.close();
  });

  it('lets a user propose a value and verify a certificate with the keyboard only', async () => {
    const page = await pageOpener.open(up.urlOf('node-2'));
    await waitForHeadline(page, 'All four members agree');
    const reach = async (text: string): Promise<void> => {
      for (let step = 0; step < 60; step++) {
        await page.keyboard.press('Tab');
        if (await page.evaluate<boolean>(`document.activeElement.textContent.includes(${JSON.stringify(text)})`))
          return;
      }
      throw new Error(`no way leads to ${text}`);
    };
    await reach('Propose something');
    await page.keyboard.press('Enter');
    await page.getByText('say_hello').waitFor();
    await reach('signatures in');
    await page.keyboard.press('Enter');
    await page.getByText('The certificate is valid. Your browser verified every signature').waitFor();
    await page.keyboard.press('Escape');
    await page.getByRole('dialog').waitFor({ state: 'detached' });
    await page.close();
  });

  it('shows keys, locks and leases on a narrow screen, and escapes HTML in them', async () => {
    const write = async (verb: string, fields: object): Promise<{ readonly lease: number }> => {
      const request = { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(fields) };
      return (await fetch(`${up.urlOf('node-3')}/api/v1/state/${verb}`, request)).json() as Promise<{ lease: number }>;
    };
    const page = await pageOpener.open(up.urlOf('orchestrator'), { width: 360 });
    await press(page, 'Shared state');
    await page.getByText('concordat state put').waitFor();
    const hostile = `<img src=x onerror=alert(1)>\u202e${'W'.repeat(400)}`;
    await write('put', { key: hostile, value: hostile.repeat(100) });
    await Promise.all(Array.from({ length: 21 }, (_, n) => write('put', { key: `jobs/${10 + n}`, value: 'open' })));
    for (const value of ['first', hostile])
      await write('acquire', { name: 'jobs/deploy', value, lease: (await write('grant', { ttl_ms: 600_000 })).lease });
    await page.getByText(/^fence 24, lease 23 .* 9 min left$/).waitFor();
    await page.getByRole('region', { name: 'Locks' }).getByText('waits').waitFor();
    await page.getByRole('rowheader', { name: '<img src=x onerror=alert(1)>\\u{202e}WWW' }).waitFor();
    expect(await page.evaluate<boolean>('document.documentElement.scrollWidth <= innerWidth')).toBe(true);
    await page.evaluate(AXE);
    expect((await page.evaluate<Violations>('axe.run()')).violations).toEqual([]);
    await page.getByLabel('Keys and locks that begin with').fill('jobs/');
    await page.getByRole('rowheader', { name: 'jobs/29' }).waitFor();
    await press(page, 'Next keys');
    await page.getByRole('rowheader', { name: 'jobs/30' }).waitFor();
    expect(await page.getByRole('region', { name: 'Keys' }).getByRole('rowheader').count()).toBe(1);

    const error = { code: 'NOT_SUPPORTED', message: 'as a member of protocol 1 says it' };
    await page.route('**/api/v1/page/state?*', (route) => route.fulfill({ status: 400, json: { error } }));
    await page.reload();
    await page.getByText('this swarm uses protocol 1').waitFor();
    await page.close();
  });

  it('lets a person vote on tickets, with a key that stays in the browser', async () => {
    const genesis: unknown = JSON.parse(readFileSync(join(up.folder, 'genesis.json'), 'utf8'));
    const { privateKey } = readKeyFile(join(up.folder, 'operator.json'));
    const servers = up.urlOf('node-3');
    const clients = await Promise.all([connect({ servers, genesis, privateKey }), connect({ servers, genesis })]);
    const [{ tickets: operator }, { tickets: agent }] = clients;
    const page = await pageOpener.open(`${up.urlOf('orchestrator')}/?view=tickets`);
    const sent: string[] = [];
    page.on('request', (request) => sent.push(`${request.url()} ${request.postData() ?? ''}`));
    const dialog = page.getByRole('dialog');
    const vote = async (button: string, reason: string, outcome: string): Promise<void> => {
      await page.getByLabel('Your reason').fill(reason);
      await press(page, button);
      await dialog.getByText(outcome).waitFor();
      await press(page, 'Close');
    };
    const ownId = (): Promise<string> => page.getByRole('region', { name: 'Your key' }).locator('pre').innerText();
    await press(page, 'Create a key');
    const [person, reviewer] = [
      { id: await ownId(), name: 'Ada' },
      { id: operator.id ?? '', name: 'Reviewer' },
    ];

    const terms = { requesters: 'anybody', executors: [reviewer.id], budget: 'payments' } as const;
    await operator.setBudget('payments', 1_000, { windowMs: 86_400_000 });
    await operator.setPolicy({ ...terms, name: 'pay', kinds: ['pay'], rule: 2, approvers: [person, reviewer] });
    await operator.setPolicy({ ...terms, name: 'deploy', kinds: ['deploy'], rule: 1, approvers: [reviewer] });
    const hostile = '<img src=x onerror=alert(1)>\u202e';
    const deploy = { kind: 'deploy', resource: 'web', arguments: { version: 7 } };
    const lost = await agent.request({ ...deploy, key: 'v7', costMax: 750 });
    await operator.vote(lost, true);
    await operator.start(lost.id, { ...deploy, store: 'deployer' });
    await operator.finish(lost.id, { outcome: 'unsure', reason: 'the connection broke' });
    await agent.request({ ...deploy, key: 'v8', purpose: hostile + 'W'.repeat(200) });
    await operator.halt({ kind: 'deploy' }, { reason: hostile });
    const salt = 'known to the agent and Ada';
    const secret = await agent.request({ kind: 'pay', key: 'salary', arguments: { amount: 50 }, costMax: 50, salt });
    const payment = { invoice: 17, amount: 90, to: hostile };
    const open = await agent.request({
      kind: 'pay',
      key: 'invoice-17',
      arguments: payment,
      costMax: 90,
      purpose: 'Rent',
    });
    await operator.vote(open, true, { reason: 'It matches the order' });

    await page.reload();
    expect(await ownId()).toBe(person.id);
    await page.getByText('It matches the order').waitFor();
    await page.getByText('"to": "<img src=x onerror=alert(1)>\\u{202e}"').waitFor();
    await page.getByRole('region', { name: 'Unsure' }).getByText('the connection broke').waitFor();
    await page.getByRole('region', { name: 'Halts' }).getByText('The kind deploy is halted').waitFor();
    expect(await page.getByRole('button', { name: /^Vote/ }).count()).toBe(2);
    await page.evaluate(AXE);
    expect((await page.evaluate<Violations>('axe.run()')).violations).toEqual([]);
    if (PICTURES !== undefined) await page.screenshot({ path: join(PICTURES, 'page-tickets.png'), fullPage: true });
    await page.setViewportSize({ width: 360, height: 740 });
    expect(await page.evaluate<boolean>('document.documentElement.scrollWidth <= innerWidth')).toBe(true);
    await page.getByLabel('Only tickets waiting for me').check();
    await page.getByText('WWW').waitFor({ state: 'detached' });

    // Simulate a server that displays a lower cost than the ticket really has. A vote based on that false cost must be
    // rejected.
    await page.route('**/api/v1/page/tickets?*', async (route) => {
      const response = await route.fetch();
      await route.fulfill({ response, body: (await response.text()).replace('"cost_max":90', '"cost_max":1') });
    });
    await page.getByText('at most 1', { exact: true }).waitFor();
    await press(page, `Vote on ticket ${open.id}`);
    await page.unrouteAll({ behavior: 'wait' });
    await page.getByText('at most 90').waitFor();
    await vote('Approve', 'It is cheap', 'cost_max does not match ticket');

    await press(page, `Vote on ticket ${open.id}`);
    await vote('Approve', 'It is due', `Ticket ${open.id} is granted`);
    expect(await agent.get(open.id)).toMatchObject({
      state: 'granted',
      votes: [{ name: 'Reviewer' }, { voter: person.id, approve: true, reason: 'It is due' }],
    });
    await page.getByText('84 %, nearly spent').waitFor();

    await press(page, `Vote on ticket ${secret.id}`);
    await page.getByLabel('Salt').fill(salt);
    await page.getByLabel('Arguments as JSON').fill('{"amount": 5}');
    await dialog.getByText('This is not the requested action').waitFor();
    expect(await dialog.getByRole('button', { name: 'Approve' }).isDisabled()).toBe(true);
    expect((await page.evaluate<Violations>('axe.run()')).violations).toEqual([]);
    if (PICTURES !== undefined) await page.screenshot({ path: join(PICTURES, 'page-vote.png') });
    await page.getByLabel('Arguments as JSON').fill('{"amount": 50}');
    await vote('Reject', 'Not this month', `Ticket ${secret.id} is refused`);

    // The live page that a member serves creates its own signing key, and submits votes directly to that member.
    const seed = await page.evaluate<string>("localStorage.getItem('concordat.key')");
    await page.goto(`${up.urlOf('node-1')}/?view=tickets`);
    await press(page, 'Create a key');
    await operator.setPolicy({ ...terms, name: 'pay', kinds: ['pay'], rule: 1, approvers: [{ id: await ownId() }] });
    const last = await agent.request({ kind: 'pay', key: 'invoice-18', arguments: {} });
    await press(page, `Vote on ticket ${last.id}`);
    await vote('Approve', 'It is free', `Ticket ${last.id} is granted`);

    const envelopes = sent.flatMap((text) => /"envelope":"(.*)"/.exec(text)?.[1] ?? []);
    const all = Buffer.concat([Buffer.from(sent.join()), ...envelopes.map((text) => Buffer.from(text, 'base64url'))]);
    const key = Buffer.from(seed, 'hex');
    expect(['It is due', salt, seed, key, key.toString('base64url')].filter((each) => all.includes(each))).toEqual([
      'It is due',
    ]);
    await Promise.all([page, ...clients].map((each) => each.close()));
  });

  it('opens a ticket by its link, and shows 1 MiB of text before it allows approval', async () => {
    const genesis: unknown = JSON.parse(readFileSync(join(up.folder, 'genesis.json'), 'utf8'));
    const swarm = { servers: up.urlOf('node-3'), genesis };
    const [operator, agent] = await Promise.all([
      connect({ ...swarm, keyFile: join(up.folder, 'operator.json') }),
      connect(swarm),
    ]);
    const page = await pageOpener.open(`${up.urlOf('orchestrator')}/?view=tickets`, { width: 360 });
    await press(page, 'Create a key');
    const approvers = [{ id: await page.getByRole('region', { name: 'Your key' }).locator('pre').innerText() }];
    await operator.tickets.setPolicy({
      name: 'write',
      kinds: ['write'],
      requesters: 'anybody',
      rule: 1,
      approvers,
      executors: [],
    });
    const write = (key: string, content: string) =>
      agent.tickets.request({ kind: 'write', key, arguments: { content } });
    const lines = `<b>${'word '.repeat(18)}.</b>\n`.repeat(10_000);
    const content = lines + '.'.repeat(2 ** 20 - JSON.stringify({ content: lines }).length);
    const { id } = await write('large', content);
    await page.getByRole('link', { name: 'Show all 1 MiB' }).waitFor();
    await Promise.all(Array.from({ length: 10 }, (_, n) => write(`newer-${n}`, '')));
    await page.getByRole('link', { name: 'Show all 1 MiB' }).waitFor({ state: 'detached' });

    await page.route('**/api/v1/page/arguments?*part=9*', async (route) => {
      const response = await route.fetch();
      await route.fulfill({ response, body: (await response.text()).replace('word', 'ward') });
    });
    await page.goto(ticketLink(up.urlOf('orchestrator'), id));
    await press(page, `Vote on ticket ${id}`);
    const dialog = page.getByRole('dialog');
    await dialog.getByText("does not match the ticket's digest").waitFor();
    expect(await dialog.getByRole('button', { name: 'Approve' }).isDisabled()).toBe(true);
    await page.unrouteAll({ behavior: 'wait' });
    await dialog.getByRole('button', { name: 'Try again' }).click();
    expect((await dialog.locator('figure pre').textContent()) === content.replaceAll('\n', '↵\n')).toBe(true);
    await press(page, 'Approve');
    await dialog.getByText(`Ticket ${id} is granted`).waitFor();

    const ended = await agent.tickets.revoke((await write('small', 'a\n\u202eb')).id);
    await page.goto(ticketLink(swarm.servers, 999_999));
    await page.getByText('ticket 999999 does not exist').waitFor();
    await page.goto(ticketLink(swarm.servers, ended.id));
    await page.getByRole('heading', { name: 'Revoked' }).waitFor();
    expect(await page.locator('figure pre').textContent()).toBe('a↵\n‹U+202E›b');
    expect(await page.evaluate<boolean>('document.documentElement.scrollWidth <= innerWidth')).toBe(true);
    await page.evaluate(AXE);
    expect((await page.evaluate<Violations>('axe.run()')).violations).toEqual([]);
    await Promise.all([page, operator, agent].map((each) => each.close()));
  });

  it('keeps numbers in their signed order when it displays right-to-left text', async () => {
    const genesis: unknown = JSON.parse(readFileSync(join(up.folder, 'genesis.json'), 'utf8'));
    const servers = up.urlOf('node-3');
    const client = await connect({ servers, genesis, keyFile: join(up.folder, 'operator.json') });
    const hebrew = '\u05d0 9000 10 \u05d1';
    const arabic = '\u0627 9000 10 \u0628';
    const approvers = [{ id: client.tickets.id ?? '', name: arabic }];
    await client.tickets.setPolicy({
      name: 'wire',
      kinds: ['wire'],
      requesters: 'anybody',
      rule: 1,
      approvers,
      executors: [],
    });
    const agent = await connect({ servers, genesis });
    await agent.tickets.request({
      kind: 'wire',
      key: hebrew,
      purpose: arabic,
      arguments: { first: hebrew, next: arabic },
    });
    // Two Hebrew letters, two Arabic digits, and three Arabic letters.
    const payee = '\u05d3\u05df \u0661\u0662 \u0639\u0645\u0631';
    await agent.tickets.request({ kind: 'wire', key: 'payee', purpose: payee, arguments: { payee } });
    await client.state.put(`!${hebrew}`, arabic);
    const page = await pageOpener.open(`${servers}/?view=tickets`);
    /** Checks that 9000 is drawn first in every "9000 10" on the page, even between right-to-left letters. */
    const expectSignedOrder = async (atLeast: number): Promise<void> => {
      await page.getByText('9000 10').first().waitFor();
      const drawn = await page.evaluate<boolean[]>(DRAWN_IN_ORDER);
      expect(drawn.length).toBeGreaterThanOrEqual(atLeast);
      expect(drawn).not.toContain(false);
    };
    await expectSignedOrder(5);
    await page.getByText(payee).first().waitFor();
    const readable = [1, 0, 2, 3, 4, 5, 8, 7, 6];
    expect(await page.evaluate(drawnOrder(payee))).toEqual([readable, readable]);
    await press(page, 'Shared state');
    await page.getByRole('rowheader', { name: '9000' }).waitFor();
    await expectSignedOrder(2);
    await page.goto(servers);
    proposedText = `${hebrew} \u202e9000 10 \u2067\u05d0 9000 10`;
    await page.getByRole('button', { name: '9000' }).first().click();
    await page.getByText('The certificate is valid').waitFor();
    await expectSignedOrder(3);
    proposedText = undefined;
    await Promise.all([page, client, agent].map((each) => each.close()));
  });

  it('reports an invalid certificate if the server alters a signature', async () => {
    const page = await pageOpener.open(up.urlOf('node-2'));
    await page.route('**/api/v1/page/decisions/*', async (route) => {
      const response = await route.fetch();
      const text = await response.text();
      const first = /"signature":"(.)/.exec(text)?.[1];
      await route.fulfill({ response, body: text.replace(/("signature":")./, `$1${first === 'A' ? 'B' : 'A'}`) });
    });
    await page
      .getByRole('button', { name: /signatures in/ })
      .first()
      .click();
    await page.getByText('The certificate is invalid').waitFor();
    await page.close();
  });

  it('ignores a request from another website to kill a member', async () => {
    const target = up.urlOf('node-1');
    const foreign: Server = createServer((_, response) =>
      response.setHeader('content-type', 'text/html').end('<p>hello'),
    );
    await new Promise<void>((listening) => foreign.listen(0, '127.0.0.1', listening));
    const page = await browser.newPage();
    await page.goto(`http://localhost:${(foreign.address() as AddressInfo).port}`);
    for (const type of ['text/plain', 'application/json']) {
      const request = { method: 'POST', mode: 'no-cors', headers: { 'content-type': type }, body: '{"kill":"node-1"}' };
      await page.evaluate(`fetch('${target}/api/v1/local', ${JSON.stringify(request)}).catch(() => 0)`);
    }
    await page.close();
    foreign.close();
    expect(up.events.filter(({ event }) => event === 'page_order')).toEqual([]);
  });

  it('switches to another member when its member is killed, and reports the outage', async () => {
    const page = await pageOpener.open(up.urlOf('node-0'));
    await waitForHeadline(page, 'All four members agree');
    await picture(page, 'page-normal', 210);
    await press(page, 'Kill node-0');
    await waitForHeadline(page, 'node-0 is down, decisions continue');
    expect(new URL(page.url()).origin).not.toBe(up.urlOf('node-0'));
    await page.getByText(/node-[123] leads, in view [1-9]/).waitFor();
    await picture(page, 'page-leader-killed', 225);
    await press(page, 'Kill node-1');
    await waitForHeadline(page, 'No decisions now');
    await press(page, 'Start node-1');
    await press(page, 'Start node-0');
    await waitForHeadline(page, 'All four members agree');
    await page.close();
  });

  it('shows the threat report and the evidence of an equivocation attack', async () => {
    const page = await pageOpener.open(up.urlOf('node-1'), { colorScheme: 'dark' });
    await waitForHeadline(page, 'All four members agree');
    await picture(page, '', 210);
    await page.getByLabel('Kind of attack').selectOption('equivocate');
    await press(page, 'Attack');
    await page.getByLabel('Active threats').getByText('proven').first().waitFor();
    await waitForHeadline(page, 'node-3 was caught lying, decisions continue');
    await page.getByText(/evidence against node-3, of the kind "equivocation"/).waitFor();
    await picture(page, 'page-attack');
    await press(page, 'Stop the attack');
    await page.getByRole('button', { name: 'Attack', exact: true }).waitFor();
    const release = ['release', '--node-id', 'node-3', '--genesis', join(up.folder, 'genesis.json')];
    expect(await concordat(...release, '--server', up.urlOf('node-0'))).toMatchObject({ exitCode: 0 });
    await page.close();
  });

  it('has contacted only 127.0.0.1 and logged no browser error during this suite', () => {
    expect([...pageOpener.hosts]).toEqual(['127.0.0.1']);
    expect(pageOpener.errors).toEqual([]);
  });
});
