import { GUARD_ROLES } from '@concordat/guards';
import { until } from '@concordat/until';
import { type Browser } from 'playwright-core';
import type { LocalUp } from '../src/testing/local-up';
import { untilGuardIsHealthy } from '../src/testing/operator-commands';
import { PageOpener, startBrowser } from './browser';
import { decideAt, openView, press, startStableSwarm, waitForHeadline, waitForRound } from './live-page';
import { auditScreens } from './screens';

describe('the web dashboard', () => {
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

  it('shows the swarm status from a member or the orchestrator, on wide and narrow screens', async () => {
    for (const [server, width] of [
      ['orchestrator', 1_920],
      ['node-1', 360],
    ] as const) {
      const page = await pageOpener.open(up.urlOf(server), { width });
      await waitForHeadline(page, 'All four members agree');
      await waitForRound(page, () => decideAt(up.urlOf('node-3'), server));
      expect(await page.evaluate<boolean>('document.documentElement.scrollWidth <= innerWidth')).toBe(true);
      await page.close();
    }
  });

  it('fits each screen, and has no accessibility violations', async () => {
    const page = await pageOpener.open(up.urlOf('node-1'));
    await waitForHeadline(page, 'All four members agree');
    await waitForRound(page, () => decideAt(up.urlOf('node-3'), { action: 'scale', replicas: 3 }));
    await auditScreens(page, 'overview');
    await page.close();
  });

  it('gives each view an address, a title and a place in the history, without loading the page again', async () => {
    const url = up.urlOf('node-1');
    const page = await pageOpener.open(`${url}/#ticket=77`);
    await page.getByText('The ticket cannot be read').waitFor();
    expect(page.url()).toBe(`${url}/?view=tickets&ticket=77`);
    await page.evaluate('window.isSameDocument = true');
    await openView(page, 'Shared state');
    await page.getByRole('region', { name: 'Usage' }).waitFor();
    await until('the title', async () => (await page.title()).startsWith('Shared state · '));
    await auditScreens(page, 'state-empty');
    await openView(page, 'Overview');
    await page.waitForURL(`${url}/`);
    await page.goBack();
    await page.getByRole('region', { name: 'Usage' }).waitFor();
    await page.goBack();
    await page.getByText('The ticket cannot be read').waitFor();
    expect(await page.evaluate('window.isSameDocument')).toBe(true);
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
    await page.reload();
    await page.getByText('The certificate is valid. Your browser verified every signature').waitFor();
    await auditScreens(page, 'decision');
    await page.keyboard.press('Escape');
    await page.getByRole('dialog').waitFor({ state: 'detached' });
    await page.close();
  });

  it('shows the id in a link to an unknown decision as text', async () => {
    const page = await pageOpener.open(`${up.urlOf('node-2')}/?decision=%3Cb%3E%E2%80%AE${'W'.repeat(80)}`);
    await page.getByText('The certificate cannot be verified now').waitFor();
    expect(await page.getByRole('dialog').getByRole('heading').innerText()).toMatch(/^Decision <b>\\u\{202e\}W+$/);
    await auditScreens(page, 'decision-unknown');
    await press(page, 'Close');
    await page.waitForURL(`${up.urlOf('node-2')}/`);
    await page.close();
  });

  it('reports an invalid certificate if the server alters a signature', async () => {
    await decideAt(up.urlOf('node-2'), 'altered');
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

  it('shows keys, locks and leases on a narrow screen, and escapes HTML in them', async () => {
    const write = async (verb: string, fields: object): Promise<{ readonly lease: number }> => {
      const request = { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(fields) };
      return (await fetch(`${up.urlOf('node-3')}/api/v1/state/${verb}`, request)).json() as Promise<{ lease: number }>;
    };
    const page = await pageOpener.open(up.urlOf('orchestrator'), { width: 360 });
    await openView(page, 'Shared state');
    await page.getByText('concordat state put').waitFor();
    const hostile = `<img src=x onerror=alert(1)>\u202e${'W'.repeat(400)}`;
    await write('put', { key: hostile, value: hostile.repeat(100) });
    await Promise.all(Array.from({ length: 21 }, (_, n) => write('put', { key: `jobs/${10 + n}`, value: 'open' })));
    for (const value of ['first', hostile])
      await write('acquire', { name: 'jobs/deploy', value, lease: (await write('grant', { ttl_ms: 600_000 })).lease });
    await page.getByText(/^fence 24, lease 23 .* \d min left$/).waitFor();
    await page.getByRole('region', { name: 'Locks' }).getByText('waits').waitFor();
    await page.getByRole('rowheader', { name: '<img src=x onerror=alert(1)>\\u{202e}WWW' }).waitFor();
    await auditScreens(page, 'state-hostile');
    await page.getByLabel('Keys and locks that begin with').fill('jobs/');
    await page.getByRole('rowheader', { name: 'jobs/29' }).waitFor();
    await press(page, 'Next keys');
    await page.getByRole('rowheader', { name: 'jobs/30' }).waitFor();
    expect(await page.getByRole('region', { name: 'Keys' }).getByRole('rowheader').count()).toBe(1);
    await page.close();
  });
});
