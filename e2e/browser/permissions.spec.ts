import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Browser, type Page } from 'playwright-core';
import { PartySwarm } from '../src/restricted/party-swarm';
import { Incidents } from '../src/testing/runbook/incidents';
import { PageOpener, startBrowser } from './browser';
import { follow, openView, press } from './live-page';
import { auditScreens } from './screens';

async function enterToken(page: Page, token: string): Promise<void> {
  await page.getByLabel('Access token', { exact: true }).fill(token);
  await press(page, 'Connect');
}

describe('a link to a key, a client or an application', () => {
  let browser: Browser;
  let opener: PageOpener;

  beforeAll(async () => {
    browser = await startBrowser(['--ignore-certificate-errors']);
    opener = new PageOpener(browser);
  });
  afterEach(() => opener.expectNoErrorOrForeignHost());
  afterAll(() => browser.close());

  it('opens after the token is entered, and shows nothing to a restricted client', async () => {
    const parties = await PartySwarm.start({ nodes: 1 });
    try {
      const agent = await parties.admit('node-0', 'agent');
      const link = `${parties.swarm.member(0).url}/?view=clients&client=node-0/agent`;
      const page = await opener.open(link);
      await page.getByLabel('Access token', { exact: true }).waitFor();
      await auditScreens(page, 'token');
      await enterToken(page, parties.token);
      await page.getByText(agent.id, { exact: true }).waitFor();

      const restricted = await opener.open(link);
      await enterToken(restricted, agent.proofFor('node-0'));
      await restricted.getByRole('alert').getByText('restricted').waitFor();
      expect(await restricted.innerText('body')).not.toContain(agent.id);
      await Promise.all([page.close(), restricted.close()]);
    } finally {
      await parties.stop();
    }
  });

  it('opens in a provisioned swarm, whose broker limits the subjects of each service', async () => {
    const incidents = await Incidents.start();
    try {
      const { swarm, client } = incidents;
      await incidents.admittedClient();
      await client.state.put('config/model', 'large');
      await client.apps.deploy('echo', 'export const queries = { echo: (input) => input };', { callers: 'anybody' });
      for (const server of ['orchestrator', 'node-1']) {
        const page = await opener.open(`${swarm.urlOf(server)}/?view=state&key=config/model`);
        await enterToken(page, readFileSync(join(swarm.provisioned.folder, 'token.txt'), 'utf8'));
        await page.getByText('large', { exact: true }).waitFor();
        await openView(page, 'Clients');
        await follow(page, 'node-0/planner');
        await page.getByRole('region', { name: 'Quota' }).waitFor();
        await openView(page, 'Applications');
        await follow(page, 'echo');
        await page.getByRole('heading', { name: 'Version 1' }).waitFor();
        await page.close();
      }
    } finally {
      await incidents.stop();
    }
  });
});
