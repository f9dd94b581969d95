import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { connect, type SwarmClient } from '@concordat/client';
import { BOUNDS } from '@concordat/shared-state';
import { type Browser, type Page } from 'playwright-core';
import type { LocalUp } from '../src/testing/local-up';
import { untilGuardIsHealthy } from '../src/testing/operator-commands';
import { PageOpener, startBrowser } from './browser';
import { DRAWN_IN_ORDER } from './drawn-order';
import { follow, press, startStableSwarm } from './live-page';
import { auditScreens } from './screens';

const shownValue = (page: Page): Promise<string | null> =>
  page.getByRole('region', { name: 'Value' }).locator('pre').textContent();

async function downloaded(page: Page): Promise<string> {
  const [download] = await Promise.all([page.waitForEvent('download'), follow(page, 'Download')]);
  return (await buffer(await download.createReadStream())).toString();
}

describe('the keys on the live page', () => {
  let up: LocalUp;
  let browser: Browser;
  let opener: PageOpener;
  let client: SwarmClient;

  const openKey = (key: string, server = 'node-1'): Promise<Page> =>
    opener.open(`${up.urlOf(server)}/?${new URLSearchParams({ view: 'state', key }).toString()}`);

  beforeAll(async () => {
    [up, browser] = await Promise.all([startStableSwarm(), startBrowser()]);
    opener = new PageOpener(browser);
    client = await connect({ context: up.folder, keyFile: join(up.folder, 'operator.json') });
    await untilGuardIsHealthy(up.urlOf('orchestrator'));
  });
  afterEach(() => opener.expectNoErrorOrForeignHost());
  afterAll(async () => {
    await Promise.all([client.close(), browser.close()]);
    await up.stop();
  });

  it.each(['node-1', 'orchestrator'])(
    'open from the list and from a link at %s, whatever their names',
    async (server) => {
      const keys = [
        '..',
        '../../metrics',
        '/a//b/',
        '#638c@98K!',
        'foo%foo',
        'baz%2Fqux',
        'a+b c&view=x?',
        '007',
        'true',
      ];
      for (const key of keys) await client.state.put(key, `the value of ${key}`);
      const page = await opener.open(`${up.urlOf(server)}/?view=state`);
      for (const key of keys) {
        await follow(page, key);
        expect(await shownValue(page)).toBe(`the value of ${key}`);
        await page.reload();
        expect(await shownValue(page)).toBe(`the value of ${key}`);
        await page.goBack();
      }
      await page.close();
    },
  );

  it('show the largest value in full and as text, and download it unchanged', async () => {
    const key = `<b>${'W'.repeat(BOUNDS.keyBytes - 3)}`;
    const start = '\ufeff<img src=x onerror=alert(1)>\0\x1b\u202e\r\nאבג 9000 10 דהו\n';
    const filling = 'W'.repeat(BOUNDS.valueBytes - Buffer.byteLength(start) - 3);
    await client.state.put(key, `${start}${filling}end`);
    const page = await openKey(key, 'orchestrator');
    expect(await shownValue(page)).toBe(
      `‹U+FEFF›<img src=x onerror=alert(1)>‹U+0000›‹U+001B›‹U+202E›‹CR›\nאבג 9000 10 דהו\n${filling}end`,
    );
    expect(await page.locator('main').locator('img, b').count()).toBe(0);
    expect(await page.evaluate(DRAWN_IN_ORDER)).toEqual([true]);
    expect(await downloaded(page)).toBe(`${start}${filling}end`);
    await client.state.put(key, start);
    await page.getByText(/^2, written at revision/).waitFor();
    await auditScreens(page, 'key-hostile');
    await page.close();
  });

  it('indent JSON without rounding its numbers, and copy it as it is stored', async () => {
    const value = '{"id":3544790567247868102,"model":"large","regions":["eu-west","us-east"],"limits":{"eur":9000.50}}';
    await client.state.put('config/model', value);
    const page = await openKey('config/model');
    expect(await shownValue(page)).toContain('{\n  "id": 3544790567247868102,\n');
    await auditScreens(page, 'key');
    await page.context().grantPermissions(['clipboard-read', 'clipboard-write']);
    await press(page, 'Copy');
    await page.getByRole('button', { name: 'Copied' }).waitFor();
    expect(await page.evaluate('navigator.clipboard.readText()')).toBe(value);
    await follow(page, 'Show as stored');
    await page.reload();
    expect(await shownValue(page)).toBe(value);
    await page.close();
  });

  it('say when a value is empty, a key is deleted, or a link is invalid', async () => {
    await client.state.put('empty', '');
    const page = await openKey('empty');
    await page.getByText('The value is empty.').waitFor();
    await client.state.delete('empty');
    await page.getByText(/This key does not exist at revision \d+/).waitFor();
    expect(await page.getByRole('region', { name: 'Value' }).count()).toBe(0);
    await page.goto(`${page.url()}%00`);
    await page
      .getByRole('alert')
      .getByText(/The key cannot be read: .*control/)
      .waitFor();
    await page.close();
  });

  it('keep the filter and the page of the list in the address', async () => {
    await Promise.all(Array.from({ length: 45 }, (_, n) => client.state.put(`jobs/${10 + n}`, 'open')));
    await client.state.acquire('jobs/deploy', await client.state.grant(600_000), { value: 'release 7' });
    const page = await opener.open(`${up.urlOf('node-1')}/?view=state`);
    await page.getByLabel('Keys and locks that begin with').pressSequentially('jobs/');
    await page.getByRole('link', { name: 'jobs/29' }).waitFor();
    await auditScreens(page, 'state');
    await press(page, 'Next keys');
    await follow(page, 'jobs/49');
    await page.goBack();
    await page.getByText('Page 2').waitFor();
    expect(new URL(page.url()).search).toBe('?view=state&prefix=jobs/&keys_after=jobs/29');

    await page.reload();
    await page.getByRole('link', { name: 'jobs/30' }).waitFor();
    expect(await page.getByLabel('Keys and locks that begin with').inputValue()).toBe('jobs/');
    await press(page, 'First keys');
    await page.getByRole('link', { name: 'jobs/10' }).waitFor();
    await page.close();
  });
});
