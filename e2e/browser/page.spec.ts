import { connect } from '@concordat/client';
import { genesisToJson } from '@concordat/protocol';
import { type Browser } from 'playwright-core';
import { Swarm } from '../src/testing/swarm';
import { PageOpener, startBrowser } from './browser';
import { press, SLOW_HEARTBEATS, waitForHeadline, waitForRound } from './live-page';

describe('the web dashboard of a member', () => {
  let swarm: Swarm;
  let browser: Browser;
  let pageOpener: PageOpener;

  beforeAll(async () => {
    browser = await startBrowser();
    pageOpener = new PageOpener(browser);
    swarm = await Swarm.start({ environment: SLOW_HEARTBEATS });
  });
  afterEach(() => pageOpener.expectNoErrorOrForeignHost());
  afterAll(async () => {
    await browser.close();
    await swarm.stop();
  });

  it("shows the swarm's status and the voting on a new proposal, and verifies a decision's certificate", async () => {
    const member = swarm.member(1);
    const page = await pageOpener.open(member.url);
    await waitForHeadline(page, 'All four members agree');
    await waitForRound(page, () => member.decide('a round'));
    await member.decide('the newest value');
    await page.getByRole('button', { name: 'the newest value' }).click();
    await page.getByText('The certificate is valid. Your browser verified every signature').waitFor();
    await page.close();
  });

  it('lets a person approve a ticket with a key created in the browser', async () => {
    const { url } = swarm.member(1);
    const page = await pageOpener.open(`${url}/?view=tickets`);
    await press(page, 'Create a key');
    const id = await page.getByRole('region', { name: 'Your key' }).locator('pre').innerText();
    const { privateKey } = swarm.operator;
    const client = await connect({ servers: url, genesis: genesisToJson(swarm.genesis), privateKey });
    try {
      await client.tickets.setPolicy({
        name: 'pay',
        kinds: ['pay'],
        requesters: 'anybody',
        rule: 1,
        approvers: [{ id }],
        executors: [],
      });
      const ticket = await client.tickets.request({ kind: 'pay', key: 'invoice-17', arguments: {} });
      await press(page, `Vote on ticket ${ticket.id}`);
      await page.getByLabel('Your reason').fill('It is due');
      await press(page, 'Approve');
      await page.getByText(`Ticket ${ticket.id} is granted`).waitFor();
      expect(await client.tickets.get(ticket.id)).toMatchObject({ state: 'granted', votes: [{ voter: id }] });
    } finally {
      await client.close();
    }
  });
});
