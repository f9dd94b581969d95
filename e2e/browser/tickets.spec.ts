import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { connect, ticketLink } from '@concordat/client';
import { readKeyFile } from '@concordat/crypto';
import { GUARD_ROLES } from '@concordat/guards';
import { until } from '@concordat/until';
import { type Browser } from 'playwright-core';
import type { LocalUp } from '../src/testing/local-up';
import { untilGuardIsHealthy } from '../src/testing/operator-commands';
import { PageOpener, startBrowser } from './browser';
import { DRAWN_IN_ORDER, drawnOrder } from './drawn-order';
import { decideAt, openView, PICTURES, press, startStableSwarm } from './live-page';
import { auditScreens } from './screens';

describe('the ticket view of the web dashboard', () => {
  let up: LocalUp;
  let browser: Browser;
  let pageOpener: PageOpener;

  beforeAll(async () => {
    [up, browser] = await Promise.all([startStableSwarm(), startBrowser()]);
    pageOpener = new PageOpener(browser);
    for (const role of GUARD_ROLES) await untilGuardIsHealthy(up.urlOf(role));
  });
  afterEach(() => pageOpener.expectNoErrorOrForeignHost());
  afterAll(() => Promise.all([browser.close(), up.stop()]));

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
    await agent.request({ ...deploy, key: 'v8', costMax: 0, purpose: hostile + 'W'.repeat(200) });
    await operator.halt({ kind: 'deploy' }, { reason: hostile });
    const salt = 'known to the agent and Ada';
    const secret = await agent.request({ kind: 'pay', key: 'salary', arguments: { amount: 50 }, costMax: 50, salt });
    const payment = { invoice: 17, amount: 90, to: hostile };
    const open = await agent.request({
      kind: 'pay',
      key: 'invoice-17',
      arguments: payment,
      costMax: 90,
      purpose: `Rent [equal action: ticket ${lost.id}, unsure]`,
    });
    await operator.vote(open, true, { reason: 'It matches the order' });

    await page.reload();
    expect(await ownId()).toBe(person.id);
    await page.getByText('It matches the order').waitFor();
    await page.getByText('The declared cost is 0, so the budget "payments" does not limit').waitFor();
    await page.getByText('"to": "<img src=x onerror=alert(1)>\\u{202e}"').waitFor();
    await page.getByRole('region', { name: 'Unsure' }).getByText('the connection broke').waitFor();
    await page.getByRole('region', { name: 'Halts' }).getByText('The kind deploy is halted').waitFor();
    await until(
      'two tickets offer a vote',
      async () => (await page.getByRole('button', { name: /^Vote/ }).count()) === 2,
    );
    await auditScreens(page, 'tickets');
    if (PICTURES !== undefined) await page.screenshot({ path: join(PICTURES, 'page-tickets.png'), fullPage: true });
    await page.setViewportSize({ width: 360, height: 740 });
    await page.getByLabel('Only tickets waiting for me').check();
    expect(new URL(page.url()).searchParams.get('party')).toMatch(/^[\w-]{43}$/);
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
    await dialog.getByText(`This may repeat an equal action: ticket ${lost.id}`).waitFor();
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
    await auditScreens(page, 'vote');
    if (PICTURES !== undefined) await page.screenshot({ path: join(PICTURES, 'page-vote.png') });
    await page.getByLabel('Arguments as JSON').fill('{"amount": 50}');
    await vote('Reject', 'Not this month', `Ticket ${secret.id} is refused`);

    // The live page that a member serves creates its own signing key, and submits votes directly to that member.
    const seed = await page.evaluate<string>("localStorage.getItem('concordat.key')");
    await page.goto(`${up.urlOf('node-1')}/?view=tickets`);
    await press(page, 'Create a key');
    await operator.setPolicy({ ...terms, name: 'pay', kinds: ['pay'], rule: 1, approvers: [{ id: await ownId() }] });
    const last = await agent.request({ kind: 'pay', key: 'invoice-18', arguments: {}, costMax: 0 });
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

  it('shows the earlier rejections of an action and of its key, also where a person votes', async () => {
    const genesis: unknown = JSON.parse(readFileSync(join(up.folder, 'genesis.json'), 'utf8'));
    const { privateKey } = readKeyFile(join(up.folder, 'operator.json'));
    const servers = up.urlOf('node-3');
    const clients = await Promise.all([connect({ servers, genesis, privateKey }), connect({ servers, genesis })]);
    const [{ tickets: operator }, { tickets: agent }] = clients;
    const page = await pageOpener.open(`${up.urlOf('orchestrator')}/?view=tickets`);
    await press(page, 'Create a key');
    const id = await page.getByRole('region', { name: 'Your key' }).locator('pre').innerText();
    const approvers = [{ id }, { id: operator.id ?? '', name: 'Ann' }];
    await operator.setPolicy({
      name: 'wire',
      kinds: ['wire'],
      requesters: 'anybody',
      executors: [],
      rule: 1,
      approvers,
    });
    const wire = { kind: 'wire', key: 'invoice-17' };
    const reasons = ['Too much', 'Fraud <img src=x onerror=alert(1)>'];
    let ticket = await agent.request({ ...wire, arguments: { cents: 950_000 } });
    for (const reason of reasons) {
      await operator.vote(ticket, false, { reason });
      await agent.revoke(ticket.id);
      ticket = await agent.request({ ...wire, arguments: { cents: 900_000 }, again: ticket.id });
    }

    await page.getByRole('link', { name: `Ticket ${ticket.id}`, exact: true }).click();
    await page
      .getByRole('region', { name: `Ticket ${ticket.id}` })
      .getByText('Fraud <img')
      .waitFor();
    await auditScreens(page, 'rejected-before');
    await press(page, `Vote on ticket ${ticket.id}`);
    expect(await page.getByRole('dialog').innerText()).toMatch(
      /Ann.*rejected another action with this ticket key[^]+Too much[^]+Ann.*rejected this action[^]+Fraud <img/,
    );
    await auditScreens(page, 'rejected-before-vote');
    await agent.revoke(ticket.id);
    await Promise.all([page, ...clients].map((each) => each.close()));
  });

  it('allows approval of a ticket with 1 MiB of arguments only after it has displayed those arguments', async () => {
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
    await auditScreens(page, 'ticket');
    await Promise.all([page, operator, agent].map((each) => each.close()));
  });

  it('does not let surrounding right-to-left text visually swap two numbers in a ticket', async () => {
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
    await page.getByText(payee).first().waitFor();
    await expectSignedOrder(5);
    const readable = [1, 0, 2, 3, 4, 5, 8, 7, 6];
    expect(await page.evaluate(drawnOrder(payee))).toEqual([readable, readable]);
    await openView(page, 'Shared state');
    await page.getByRole('rowheader', { name: '9000' }).waitFor();
    await expectSignedOrder(2);
    await page.goto(servers);
    await decideAt(servers, `${hebrew} \u202e9000 10 \u2067\u05d0 9000 10`);
    await page.getByRole('button', { name: '9000' }).first().click();
    await page.getByText('The certificate is valid').waitFor();
    await expectSignedOrder(3);
    await Promise.all([page, client, agent].map((each) => each.close()));
  });
});
