import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { connect, type SwarmClient, type TicketRequest } from '@concordat/client';
import { readKeyFile } from '@concordat/crypto';
import { GUARD_ROLES } from '@concordat/guards';
import { connectBus } from '@concordat/nats';
import { until } from '@concordat/until';
import { type Browser, type Page } from 'playwright-core';
import { concordat } from '../src/testing/command-line';
import type { LocalUp } from '../src/testing/local-up';
import { untilGuardIsHealthy } from '../src/testing/operator-commands';
import { provokeIsolation, whoApproved, whyIsolated } from './audit-questions';
import { PageOpener, startBrowser } from './browser';
import { openView, press, startStableSwarm } from './live-page';
import { auditScreens } from './screens';

const HOSTILE = '<img src=x onerror=alert(1)>\u202e &key=1#%/../ü';
const SHOWN_HOSTILE = HOSTILE.replace('\u202e', '\\u{202e}');
const TIPS = 52;

describe('the audit log on the live page', () => {
  let up: LocalUp;
  let browser: Browser;
  let pageOpener: PageOpener;
  let operator: SwarmClient;
  let agent: SwarmClient;

  const open = (query = '', server = 'node-1'): Promise<Page> => pageOpener.open(`${up.urlOf(server)}/${query}`);
  const rows = (page: Page) => page.getByRole('rowheader');

  async function pay(request: TicketRequest, reason?: string): Promise<void> {
    const ticket = await agent.tickets.request(request);
    if (reason !== undefined) await operator.tickets.vote(ticket, true, { reason });
    const { kind, resource, arguments: args, salt } = request;
    await operator.tickets.start(ticket.id, { kind, resource, arguments: args, salt, store: 'bank' });
    await operator.tickets.finish(ticket.id, { outcome: 'done' });
  }

  beforeAll(async () => {
    [up, browser] = await Promise.all([startStableSwarm(), startBrowser()]);
    pageOpener = new PageOpener(browser);
    for (const role of GUARD_ROLES) await untilGuardIsHealthy(up.urlOf(role));
    const genesis: unknown = JSON.parse(readFileSync(join(up.folder, 'genesis.json'), 'utf8'));
    const { privateKey } = readKeyFile(join(up.folder, 'operator.json'));
    const servers = up.urlOf('node-2');
    [operator, agent] = await Promise.all([connect({ servers, genesis, privateKey }), connect({ servers, genesis })]);
    const id = operator.tickets.id ?? '';
    const terms = { requesters: 'anybody', executors: [id] } as const;
    await operator.tickets.setPolicy({
      ...terms,
      name: 'pay',
      kinds: ['pay'],
      rule: 1,
      approvers: [{ id, name: 'Ada' }],
    });
    await operator.tickets.setPolicy({ ...terms, name: 'tip', kinds: ['tip'], rule: 0 });
    const invoice = { kind: 'pay', arguments: { cents: 129_900, to: 'Acme' }, costMax: 129_900, purpose: 'Rent' };
    await pay({ ...invoice, key: 'invoice-17' }, 'It matches the order');
    for (let count = 0; count < TIPS; count++) await pay({ kind: 'tip', key: `tip-${count}`, arguments: { count } });
    await pay({ kind: 'pay', key: 'large', arguments: { text: `${'ü'.repeat(100_000)} the end` } }, '');
    const fraud = await agent.tickets.request({
      kind: 'pay',
      key: HOSTILE,
      arguments: { to: HOSTILE },
      purpose: HOSTILE,
    });
    await operator.tickets.vote(fraud, false, { reason: HOSTILE });
  });
  afterEach(() => pageOpener.expectNoErrorOrForeignHost());
  afterAll(() => Promise.all([operator.close(), agent.close(), browser.close()]).finally(() => up.stop()));

  it('shows who approved a payment, under a link that opens the same entry at another server', async () => {
    const page = await open();
    expect(await whoApproved(page, 'invoice-17')).toMatch(
      /approved by Ada .*\s+.* UTC\s+It matches the order[^]*129900/,
    );
    await page.getByRole('region', { name: 'Related entries' }).getByText('is granted').waitFor();
    await auditScreens(page, 'log-ticket');
    const shared = await open(new URL(page.url()).search, 'orchestrator');
    await shared.getByText('It matches the order').waitFor();
    await page.goBack();
    await rows(page).first().waitFor();
    expect(await page.getByLabel('Ticket key').inputValue()).toBe('invoice-17');
    await Promise.all([page.close(), shared.close()]);
  });

  it("shows a user's text as text, and large arguments in full", async () => {
    const page = await open('?view=finished');
    await page.getByLabel('Ticket key').fill(HOSTILE);
    await until('the rejected ticket', async () => {
      await press(page, 'Search');
      await page.getByRole('link', { name: SHOWN_HOSTILE }).click({ timeout: 3_000 });
      return true;
    });
    const entry = page.getByRole('region', { name: /^Entry/ });
    await entry.getByText('The proof is valid').waitFor();
    expect((await entry.innerText()).split(SHOWN_HOSTILE).length).toBeGreaterThan(4);
    expect(await page.locator('main img').count()).toBe(0);
    await auditScreens(page, 'log-rejected');
    await whoApproved(page, 'large');
    await page.getByText("checked against the ticket's digest").waitFor();
    expect(await entry.innerText()).toContain(`${'ü'.repeat(100_000)} the end`);
    await page.close();
  });

  it('pages through the finished tickets, and filters them by person and day', async () => {
    const page = await open('?view=finished');
    await rows(page).nth(49).waitFor();
    const first = await rows(page).allInnerTexts();
    await page.getByRole('link', { name: 'Older' }).click();
    await page.getByRole('link', { name: 'invoice-17' }).waitFor();
    const tips = Array.from({ length: TIPS }, (_, count) => `tip-${count}`).toReversed();
    expect([...first, ...(await rows(page).allInnerTexts())]).toEqual([SHOWN_HOSTILE, 'large', ...tips, 'invoice-17']);
    await page.getByLabel('Approver or agent').fill('Ada');
    await press(page, 'Search');
    await page.getByRole('link', { name: 'large' }).waitFor();
    expect(await rows(page).count()).toBe(3);
    await auditScreens(page, 'finished');
    await page.getByLabel('To day').fill('2020-01-01');
    await press(page, 'Search');
    await page.getByText('No finished ticket matches').waitFor();
    expect(new URL(page.url()).search).toBe('?view=finished&person=Ada&until=2020-01-01');
    await page.close();
  });

  it('finds the same entries as the command', async () => {
    const page = await open();
    await openView(page, 'Audit log');
    await page.getByLabel('Kind').selectOption('change');
    await press(page, 'Search');
    await page.getByText('policy/tip').waitFor();
    const links = await page.locator('.entries a').all();
    const shown = await Promise.all(
      links.map(async (link) => /entry=(\d+)/.exec((await link.getAttribute('href'))!)![1]),
    );
    const { body } = await concordat('audit', 'log', 'search', '--kind', 'change', '--swarm', up.folder);
    expect((body['entries'] as { index: number }[]).map(({ index }) => String(index))).toEqual(shown);
    await page.close();
  });

  it.each([
    ['a field of the entry', /Acme/g, 'Evil', 'the Merkle proof in path does not show the entry'],
    ["the members' root", /("witnessed":\{[^}]*"root":")\w{8}/, '$100000000', 'differs from the known head'],
  ])('calls the proof invalid if the server changes %s', async (_, pattern, replacement, reason) => {
    const page = await open('?view=finished&key=invoice-17');
    await page.route('**/api/v1/page/log/proof?*', async (route) => {
      const body = await until('a witnessed entry', async () => {
        const text = await (await route.fetch()).text();
        const { proof, witnessed } = JSON.parse(text) as { proof: { head: { value: object } }; witnessed: object };
        expect(witnessed).toMatchObject(proof.head.value);
        return text;
      });
      await route.fulfill({ body: body.replace(pattern, replacement) });
    });
    await page.getByRole('link', { name: 'invoice-17' }).click();
    await page.getByRole('alert').filter({ hasText: 'The proof is invalid' }).filter({ hasText: reason }).waitFor();
    await page.close();
  });

  it('calls the valid proof of another entry invalid', async () => {
    const page = await open('?view=finished&key=invoice-17');
    await page.route('**/api/v1/page/log/proof?*', (route) =>
      route.continue({
        url: route
          .request()
          .url()
          .replace(/index=\d+/, 'index=0'),
      }),
    );
    await page.getByRole('link', { name: 'invoice-17' }).click();
    await page.getByText('The proof is invalid: it proves entry 0').waitFor();
    await page.close();
  });

  it.each([
    ['?view=log&entry=99999999', 'the log has only'],
    ['?view=log&member=node3', 'the closest name is "node-3". Try again'],
    ['?view=log&entry=x', 'its index must be a whole number'],
    ['?view=log&since=2027-02-30', 'since must be a day'],
    ['?view=finished&logger=nobody', 'the memory logger nobody does not respond'],
  ])('says why %s cannot be shown', async (query, reason) => {
    const page = await open(query);
    expect(await page.getByRole('alert').innerText()).toContain(reason);
    await page.close();
  });

  it('shows why a member was isolated, with evidence that the browser verifies', async () => {
    const name = 'node-3';
    const bus = await connectBus({ url: String(up.ready['nats_url']), name });
    await provokeIsolation({
      name,
      genesisFile: join(up.folder, 'genesis.json'),
      keyFile: join(up.folder, name, 'key.json'),
      get: async (path) => (await fetch(`${up.urlOf('node-1')}/api/v1/${path}`)).json(),
      publish: (messages) => Promise.resolve(messages.map(([subject, data]) => bus.publish(subject, data))),
    }).finally(() => bus.close());
    const page = await open();
    await page.getByRole('link', { name: `Why? ${name}` }).waitFor();
    await auditScreens(page, 'overview-isolated');
    expect(await whyIsolated(page, name)).toContain('node-3 signed two messages that contradict each other');
    await auditScreens(page, 'log-response');
    await openView(page, 'Overview');
    await page.getByRole('link', { name: 'All threats in the audit log' }).click();
    await page.getByRole('link', { name: 'proven equivocation by node-3' }).first().click();
    await page.getByRole('region', { name: 'Related entries' }).getByText('isolate node-3').waitFor();
    await page.getByText('Your browser verified that node-3').first().waitFor();
    await auditScreens(page, 'log-threat');
    await page.route('**/api/v1/page/evidence/*', async (route) => {
      const stored = (await (await route.fetch()).json()) as { proof: string };
      await route.fulfill({ json: { ...stored, proof: `AAAA${stored.proof}` } });
    });
    await page.reload();
    await page.getByText('The evidence is invalid: the server sent other evidence').first().waitFor();
    await openView(page, 'Audit log');
    await page.getByRole('link', { name: 'Older' }).waitFor();
    await auditScreens(page, 'log');
    await page.close();
  });
});
