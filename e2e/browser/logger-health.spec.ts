import { execFile } from 'node:child_process';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { AnswerOf } from '@concordat/api';
import { until } from '@concordat/until';
import { type Browser } from 'playwright-core';
import { CLI } from '../src/testing/command-line';
import { LocalUp } from '../src/testing/local-up';
import { PageOpener, startBrowser } from './browser';
import { decideAt, waitForHeadline } from './live-page';
import { auditScreens } from './screens';

describe('the live page and `concordat status` of a local swarm', () => {
  let up: LocalUp;
  let browser: Browser;
  let pageOpener: PageOpener;

  const data = (...names: string[]): string => join(up.folder, 'guards', 'memory-logger', 'data', ...names);
  const printedStatus = async (): Promise<string> =>
    (await promisify(execFile)(process.execPath, [CLI, 'status', '--swarm', up.folder])).stdout;

  beforeAll(async () => {
    [up, browser] = await Promise.all([LocalUp.start('--nodes', '1'), startBrowser()]);
    pageOpener = new PageOpener(browser);
    for (const value of [1, 2, 3]) await decideAt(up.urlOf('node-0'), value);
    await until('three witnessed entries', async () => {
      const response = await fetch(`${up.urlOf('memory-logger')}/api/v1/log/status`);
      return (((await response.json()) as AnswerOf<'get_log_status'>).witnessed?.size ?? 0) >= 3;
    });
  });
  afterEach(() => pageOpener.expectNoErrorOrForeignHost());
  afterAll(() => Promise.all([browser.close(), up.stop()]));

  it('name a damaged entry', async () => {
    const page = await pageOpener.open(up.urlOf('node-0'));
    await waitForHeadline(page, 'One member decides alone');
    const file = data('entries-1.log');
    writeFileSync(file, readFileSync(file, 'utf8').replace('"index":1,', '"index":3,'), { flag: 'r+' });
    await waitForHeadline(page, 'The audit log is damaged');
    await page.locator('.record').getByText('no: it cannot read entry 1 (logged after').waitFor();
    expect(await printedStatus()).toMatch(/problem +the audit log of memory-logger is damaged: .* entry 1 /);
    await auditScreens(page, 'log-damaged');
    await page.goto(`${up.urlOf('node-0')}/?view=log`);
    await page.getByText('this search omits entry 1 (logged after').waitFor();
    await page.close();
  });

  it("report that the logger's data was deleted while it ran", async () => {
    const page = await pageOpener.open(up.urlOf('node-0'));
    rmSync(data(), { recursive: true });
    await waitForHeadline(page, 'The audit log is not being written');
    await page.locator('.record').getByText('does not log: the members witnessed a different log').waitFor();
    expect(await printedStatus()).toMatch(/problem +the memory logger memory-logger does not log: /);
    await auditScreens(page, 'log-not-written');
    await page.close();
  });
});
