import { createServer, type Server } from 'node:http';
import { type AddressInfo } from 'node:net';
import { join } from 'node:path';
import { GUARD_ROLES } from '@concordat/guards';
import { type Browser, type Page } from 'playwright-core';
import { concordat } from '../src/testing/command-line';
import { LocalUp } from '../src/testing/local-up';
import { untilGuardIsHealthy } from '../src/testing/operator-commands';
import { PageOpener, startBrowser } from './browser';
import { PICTURES, press, waitForHeadline } from './live-page';
import { auditScreens } from './screens';

describe('the web dashboard with demo controls that kill members and simulate attacks', () => {
  let up: LocalUp;
  let browser: Browser;
  let pageOpener: PageOpener;
  let proposing: NodeJS.Timeout;

  beforeAll(async () => {
    [up, browser] = await Promise.all([LocalUp.start(), startBrowser()]);
    pageOpener = new PageOpener(browser);
    for (const role of GUARD_ROLES) await untilGuardIsHealthy(up.urlOf(role));
    let n = 0;
    // Generate constant background load through node-3, which the tests never kill.
    proposing = setInterval(() => {
      const body = JSON.stringify({ value: { action: 'scale', replicas: ++n } });
      const headers = { 'content-type': 'application/json' };
      fetch(`${up.urlOf('node-3')}/api/v1/propose`, { method: 'POST', headers, body }).catch(() => undefined);
    }, 400);
  });
  afterEach(() => pageOpener.expectNoErrorOrForeignHost());
  afterAll(async () => {
    clearInterval(proposing);
    await Promise.all([browser.close(), up.stop()]);
  });

  /** Takes a screenshot once the chart has the given number of bars. Each bar is one second. */
  const picture = async (page: Page, name: string, bars = 0): Promise<void> => {
    if (PICTURES === undefined) return;
    await page.locator('.chart rect').nth(bars).waitFor({ timeout: 180_000 });
    if (name !== '') await page.screenshot({ path: join(PICTURES, `${name}.png`) });
  };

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

  it('switches to another member when the member that serves the page is killed, and reports the outage', async () => {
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
    await auditScreens(page, 'overview-no-quorum');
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
    await page.locator('.ring .proven').getByText('Byzantine').waitFor();
    await auditScreens(page, 'overview-attack');
    const release = ['member', 'release', '--node-id', 'node-3', '--genesis', join(up.folder, 'genesis.json')];
    expect(await concordat(...release, '--server', up.urlOf('node-0'))).toMatchObject({ exitCode: 0 });
    await page.close();
  });
});
