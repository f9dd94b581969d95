import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { connect, type OperatorChange, type SwarmClient } from '@concordat/client';
import { type Browser } from 'playwright-core';
import { concordat } from '../src/testing/command-line';
import { LocalUp } from '../src/testing/local-up';
import { PENDING, untilGuardIsHealthy } from '../src/testing/operator-commands';
import { PageOpener, startBrowser } from './browser';
import { openView, PICTURES } from './live-page';
import { auditScreens } from './screens';

const put = (key: string, value: string): OperatorChange => ({ kind: 'state', request: { op: 'put', key, value } });

describe('the Operators view of the web dashboard', () => {
  let up: LocalUp;
  let browser: Browser;
  let first: SwarmClient;
  let second: SwarmClient;

  beforeAll(async () => {
    [up, browser] = await Promise.all([LocalUp.start('--nodes', '1', '--operators', '3'), startBrowser()]);
    const genesis: unknown = JSON.parse(readFileSync(join(up.folder, 'genesis.json'), 'utf8'));
    const operator = (name: string) =>
      connect({ servers: up.urlOf('node-0'), genesis, keyFile: join(up.folder, name) });
    first = await operator('operator.json');
    second = await operator('operator-2.json');
  });
  afterAll(async () => {
    await Promise.all([first.close(), second.close(), browser.close()]);
    await up.stop();
  });

  it('shows an admin change that awaits approvals in full, as escaped text, until the change is applied', async () => {
    const opener = new PageOpener(browser);
    const page = await opener.open(up.urlOf('node-0'));
    await openView(page, 'Operators');
    await page.getByText('A change needs the approval of 2 of the 3 operators.').waitFor();
    const names = page.getByRole('region', { name: 'Operators' }).getByRole('heading', { level: 3 });
    expect(await names.allInnerTexts()).toEqual(['operator-1', 'operator-2', 'operator-3']);

    const long = 'W'.repeat(300);
    const change = put('motto', `<img src=x onerror=alert(1)>\u202e\n${long}`);
    const { id } = await first.changes.approve(change);
    const pending = page.getByRole('region', { name: 'Pending changes' });
    await pending.getByText(id).waitFor();
    if (PICTURES !== undefined) await page.screenshot({ path: join(PICTURES, 'page-operators.png') });
    const text = await pending.innerText();
    expect(text).toContain(`"<img src=x onerror=alert(1)>\\u{202e}\\n${long}"`);
    expect(text).toMatch(/Approvals\s+operator-1\s+[67] d.* left\s+Waiting for\s+1 of operator-2 and operator-3/);
    expect(await pending.locator('img').count()).toBe(0);

    await auditScreens(page, 'operators');

    await second.changes.approve(change);
    await pending.getByText('No change is waiting for approval.').waitFor();
    expect(opener.errors).toEqual([]);
    await page.close();
  });

  it('says which change would cost the quorum, and how to approve it anyway', async () => {
    const keyFile = join(up.folder, 'newcomer.json');
    await concordat('setup', 'key', keyFile);
    const joining = ['member', 'join', '--node-id', 'node-1', '--key', keyFile, '--swarm', up.folder];
    expect(await concordat(...joining, '--force')).toMatchObject({ exitCode: PENDING });
    const { id } = (await first.changes.list()).changes[0]!;
    const page = await new PageOpener(browser).open(`${up.urlOf('node-0')}/?view=operators`);
    const alert = page.getByRole('region', { name: 'Pending changes' }).getByRole('alert');
    expect(await alert.innerText()).toMatch(
      new RegExp(`would stop the swarm.*node-1 does not respond.*approve ${id} --force`, 's'),
    );
    if (PICTURES !== undefined) await page.screenshot({ path: join(PICTURES, 'page-lost-quorum.png') });
    await auditScreens(page, 'operators-warning');
    await first.changes.withdraw(id);
    await page.close();
  });

  it('paginates admin changes that await approvals, when the incident-response service serves the page', async () => {
    for (let index = 0; !(await first.call('list_changes', {})).more; index++)
      await first.changes.approve(put(`large/${index}`, 'word '.repeat(6_000)));
    const { changes } = await first.changes.list();
    await untilGuardIsHealthy(up.urlOf('orchestrator'));
    const page = await new PageOpener(browser).open(`${up.urlOf('orchestrator')}/?view=operators`);
    await page.getByText(changes[0]!.id).waitFor();
    await page.getByRole('button', { name: 'Next pending changes' }).click();
    await page.getByText(changes.at(-1)!.id).waitFor();
    expect(await page.getByText(changes[0]!.id).count()).toBe(0);
  });
});
