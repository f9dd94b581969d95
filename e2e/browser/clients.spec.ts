import { join } from 'node:path';
import { APP_BOUNDS, type AdmitClient, CLIENT_BOUNDS } from '@concordat/shared-state';
import { connect, type SwarmClient } from '@concordat/client';
import { seededSigner, SoftwarePasskey } from '@concordat/shared-state/testing';
import { until } from '@concordat/until';
import { type Browser, type Page } from 'playwright-core';
import { concordatIn } from '../src/testing/command-line';
import type { LocalUp } from '../src/testing/local-up';
import { untilGuardIsHealthy } from '../src/testing/operator-commands';
import { PageOpener, startBrowser } from './browser';
import { follow, openView, press, startStableSwarm } from './live-page';
import { auditScreens } from './screens';

const LONG_NAME = 'w'.repeat(40);
const COUNTER = `export const calls = { add: ({ by }, { store }) => store.put('total', by) };
export const queries = { total: (_, { store }) => store.get('total') };`;

const passkeyOf = (party: string, name: string): Omit<AdmitClient, 'op'> =>
  new SoftwarePasskey(party, 'https://approve.example.com', seededSigner(`${party}/${name}`)).admission(name);

const textOf = (page: Page, name: string): Promise<string> =>
  page.getByRole('region', { name, exact: true }).innerText();

const rowsOf = (page: Page, name: string): Promise<string[]> =>
  page.getByRole('region', { name, exact: true }).getByRole('rowheader').allInnerTexts();

describe('the clients and applications on the live page', () => {
  let up: LocalUp;
  let browser: Browser;
  let opener: PageOpener;
  const connected: SwarmClient[] = [];
  let operator: SwarmClient;
  let payer: SwarmClient;
  let payerId: string;

  async function connectWith(keyFile: string): Promise<SwarmClient> {
    connected.push(await connect({ context: up.folder, keyFile: join(up.folder, keyFile) }));
    return connected.at(-1)!;
  }

  async function admit(name: string, ...flags: string[]): Promise<void> {
    const line = ['client', 'grant', name, '--out', join(up.folder, name), '--swarm', up.folder, ...flags];
    expect(await concordatIn({ CONCORDAT_URL: '' }, ...line)).toMatchObject({ exitCode: 0 });
  }

  beforeAll(async () => {
    [up, browser] = await Promise.all([startStableSwarm(), startBrowser()]);
    opener = new PageOpener(browser);
    operator = await connectWith('operator.json');
    await untilGuardIsHealthy(up.urlOf('orchestrator'));
  });
  afterEach(() => opener.expectNoErrorOrForeignHost());
  afterAll(async () => {
    await Promise.all([...connected.map((client) => client.close()), browser.close()]);
    await up.stop();
  });

  it('name the first step while there are none', async () => {
    const page = await opener.open(up.urlOf('node-1'));
    await openView(page, 'Clients');
    await page.getByText('No party has admitted a client yet').waitFor();
    await openView(page, 'Applications');
    await page.getByText('There are no applications yet').waitFor();
    await page.close();
  });

  it("show a client's role, quota and scope, and then its revocation", async () => {
    await admit('payer', '--role', 'restricted', '--quota', 'keys=10', '--expires', '3d');
    await admit(LONG_NAME, '--role', 'reader');
    payer = await connectWith('payer/key.json');
    payerId = payer.tickets.id!;
    await operator.state.setNamespace('invoices/', [payerId]);
    for (let n = 0; n < 9; n++) await payer.state.put(`invoices/${n}`, 'due');
    await (await connectWith('node-1/key.json')).clients.admit(passkeyOf('node-1', 'alice'));

    const page = await opener.open(`${up.urlOf('orchestrator')}/?view=clients`);
    await page.getByRole('link', { name: 'node-1/alice' }).waitFor();
    expect(await textOf(page, 'Clients')).toMatch(
      /node-0\/payer\s+active, expires soon\s+restricted\s+20\S+ \S+ UTC\s+Keys: 9 of 10, nearly full/,
    );
    expect(await rowsOf(page, 'Shares')).toEqual(
      [0, 1, 2, 3].map((n) => `node-${n}`).concat('Keys that no party admitted'),
    );
    await auditScreens(page, 'clients');

    await follow(page, 'node-0/payer');
    expect(await textOf(page, 'Client')).toContain(payerId);
    expect(await textOf(page, 'Quota')).toMatch(/Keys\s+90 %, nearly full\s+9 of 10/);
    await auditScreens(page, 'client');
    await follow(page, 'invoices/');
    await page.getByRole('link', { name: 'invoices/8' }).waitFor();

    await page.goto(`${up.urlOf('node-2')}/?view=clients&client=node-0/${LONG_NAME}`);
    expect(await textOf(page, 'Client')).toMatch(/Status\s+active\s+Role\s+reader/);
    await operator.clients.revoke((await operator.clients.get(`node-0/${LONG_NAME}`))!.id);
    await page.getByText('revoked', { exact: true }).waitFor();
    await auditScreens(page, 'client-revoked');

    await page.goto(`${up.urlOf('node-2')}/?view=clients&client=node-0/nobody`);
    await page.getByRole('alert').getByText('no party has admitted the client node-0/nobody').waitFor();
    await page.close();
  });

  it.each(['node-1', 'orchestrator'])('find a client among more than a member lists at once, at %s', async (server) => {
    const names = Array.from({ length: CLIENT_BOUNDS.listed + 10 }, (_, n) => `device-${100 + n}`);
    const { clients } = await connectWith('node-2/key.json');
    await Promise.all(names.map((name) => clients.admit(passkeyOf('node-2', name))));
    const page = await opener.open(`${up.urlOf(server)}/?view=clients`);
    const search = page.getByRole('searchbox');
    const lists = (...expected: string[]) =>
      until(`the list has ${expected.join()}`, async () => (await rowsOf(page, 'Clients')).join() === expected.join());
    await search.pressSequentially('device-3');
    await lists(...names.slice(200, 220).map((name) => `node-2/${name}`));
    await press(page, 'Next clients');
    await lists(...names.slice(220, 240).map((name) => `node-2/${name}`));
    await page.reload();
    await lists(...names.slice(220, 240).map((name) => `node-2/${name}`));
    await search.fill(payerId);
    await lists('node-0/payer');
    await search.fill('<img src=x>');
    await page.getByText('No client matches this search.').waitFor();
    await page.close();
  });

  it("show an application's versions, functions, code and data, until it is removed", async () => {
    const { apps } = operator;
    const first = await apps.deploy('counter', COUNTER, { callers: 'anybody' });
    const code = `// </pre><img src=x>\u2028${COUNTER}\n`;
    const second = await apps.deploy('counter', code, { callers: [payerId] });
    await payer.app('counter').call('add', { by: 7 });
    await apps.pause('counter');
    const page = await opener.open(`${up.urlOf('orchestrator')}/?view=apps`);
    await follow(page, 'counter');
    expect(await textOf(page, 'Application')).toMatch(
      /Status\s+paused\s+Paused.*Calls\s+add\s+Queries\s+total\s+Callers\s+node-0\/payer/s,
    );
    expect(await textOf(page, 'Versions')).toMatch(
      new RegExp(`Version 2.*${second.sha256}.*Version 1.*${first.sha256}`, 's'),
    );
    await follow(page, 'Show the code');
    expect(await textOf(page, 'Code of counter, version 2')).toContain(`// </pre><img src=x>‹U+2028›\n${COUNTER}`);
    await auditScreens(page, 'app');
    await follow(page, 'Browse its keys');
    await follow(page, '~app/counter/total');
    expect(await textOf(page, 'Value')).toMatch(/\b7$/);

    await page.goto(`${up.urlOf('node-3')}/?view=apps&app=counter`);
    await page.getByRole('region', { name: 'Versions' }).waitFor();
    await apps.remove('counter');
    await page.getByRole('alert').getByText('The application cannot be read').waitFor();
    expect(await page.getByRole('region', { name: 'Versions' }).count()).toBe(0);
    await page.close();
  });

  it('show the most applications, the most callers and the largest code', async () => {
    const { apps } = operator;
    const callers = Array.from({ length: APP_BOUNDS.clients }, (_, n) => String(n).padStart(43, 'W'));
    const code = `${COUNTER}\n//`.padEnd(APP_BOUNDS.largeCodeBytes - 3, ' word') + 'end';
    await apps.deploy('largest', code, { callers: [] });
    await apps.deploy('shared', COUNTER, { callers });
    for (let n = 2; n < APP_BOUNDS.applications; n++) await apps.deploy(`app-${n}`, COUNTER, { callers: [] });
    const page = await opener.open(`${up.urlOf('orchestrator')}/?view=apps`);
    await until(
      'all applications',
      async () => (await rowsOf(page, 'Applications')).length === APP_BOUNDS.applications,
    );
    await auditScreens(page, 'apps');
    await follow(page, 'shared');
    await page.getByText(/^1\s000 clients$/).click();
    await page.getByText(callers.at(-1)!).waitFor();
    await page.goBack();
    await follow(page, 'largest');
    await follow(page, 'Show the code');
    expect(await page.locator('pre').textContent()).toBe(code);
    await page.close();
  });
});
