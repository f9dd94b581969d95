import { randomUUID } from 'node:crypto';
import { connect, type SwarmClient, type TicketRequest } from '@concordat/client';
import { until } from '@concordat/until';
import type { Browser } from 'playwright-core';
import type { Party } from '../installed/party';
import { ApproverSwarm, invite, trustingFlags } from './approver-swarm';
import { startBrowser } from './browser';
import { Phone } from './phone';
import { measureOpening } from './transfer';

const SUPPLIERS = ['Nordic Furniture AB', 'Café Müller', 'Initech Cloud Services Europe Ltd'];
const PURPOSES = [
  'Office chairs',
  '',
  'Hosting in December, including the additional storage that the data team ordered',
];
/** More than two result pages. */
const SMALL_PAYMENTS = 500;

/** Like Chrome's translation, replaces each text node with an element. */
const TRANSLATE = `for (const element of document.querySelectorAll('#page *:not(font)'))
  for (const node of [...element.childNodes])
    if (node instanceof Text && element.translate)
      node.replaceWith(Object.assign(document.createElement('font'), { textContent: node.data }));`;

const swarm = new ApproverSwarm();
const agents: SwarmClient[] = [];
let acme: Party;
let alice: Phone;
let browser: Browser;
let origin: string;

async function request(fields: Partial<TicketRequest> = {}, agent = agents[0]!): Promise<string> {
  const payment = { kind: 'pay', key: randomUUID(), arguments: { cents: 70_000, to: 'Acme' }, ...fields };
  return `${origin}/approve#ticket=${(await agent.tickets.request(payment)).id}`;
}

beforeAll(async () => {
  await swarm.start();
  acme = swarm.parties[0]!;
  origin = await swarm.serve(acme);
  browser = await startBrowser(trustingFlags(acme));
  for (const name of ['billing', 'travel']) {
    await acme.run(`concordat client grant ${name}`);
    agents.push(await connect({ context: acme.file(`${name}/context.json`) }));
  }
  alice = await Phone.enrol(browser, await invite(acme, 'alice', origin));
  const roles = `--requester acme/billing --requester acme/travel --executor acme/billing --approver acme/alice:${await alice.code()}`;
  await acme.run(
    'concordat client grant bob',
    `concordat ticket policy set pay ${roles} --approver acme/bob --cost-from /cents --unit EUR:2 --up-to 5000=0 --up-to 100000=1 --rule 2 --shrink-early`,
  );
});
afterAll(async () => {
  await Promise.allSettled(agents.map((agent) => agent.close()));
  await Promise.all([browser.close(), swarm.stop()]);
});

describe("the approvers' page on a busy day", () => {
  it('tells a person in a web view to open the link in a browser', async () => {
    await alice.open(`${origin}/approve`);
    await alice.cancelNextPrompt();
    await alice.tap('Sign in');
    await alice.sees('open the link in a browser');
    await alice.audit('web-view');
  });

  it('says that a rejection is final, and shows the new status after a translation', async () => {
    await alice.signInAt(await request({ purpose: 'The first vote', arguments: { cents: 250_000, to: 'Acme' } }));
    await alice.sees('Others cannot approve it');
    await alice.audit('reject-final');
    await alice.page.evaluate(TRANSLATE);
    await alice.tap('Reject');
    await alice.sees('You rejected this request');
    const translated = await alice.page.innerText('main');
    await alice.signInAt(alice.page.url());
    await alice.sees('You rejected this request');
    expect(translated).toBe(await alice.page.innerText('main'));
  });

  it('warns above the buttons when the requester is revoked, and keeps the reason that she is typing', async () => {
    await alice.signInAt(await request({ purpose: 'Flight to Oslo', lifeMs: 1_800_000 }, agents[1]));
    await alice.sees('others can still approve');
    await alice.audit('reject-open');
    await alice.page.getByLabel('Your reason').fill('Not agreed');
    await acme.run('concordat party revoke travel');
    await alice.sees('access was revoked');
    expect(await alice.page.innerText('main')).toMatch(/access was revoked[^]+Reject\s+Approve/);
    expect(await alice.page.evaluate('document.activeElement.value')).toBe('Not agreed');
    await alice.audit('revoked-agent');
  });

  it('lists 50 waiting tickets by expiry, and her vote behind small payments', async () => {
    const { tickets } = agents[0]!;
    const payers = Array.from({ length: 50 }, async (_, first) => {
      for (let invoice = first; invoice < SMALL_PAYMENTS; invoice += 50) {
        const action = { kind: 'pay', arguments: { cents: 100, invoice } };
        const { id } = await tickets.request({ ...action, key: `small-${invoice}` });
        await tickets.start(id, { ...action, store: 'test' });
        await tickets.finish(id, { outcome: 'done' });
      }
    });
    await Promise.all(payers);
    for (let at = 0; at < 48; at++)
      await request({
        purpose: PURPOSES[at % 3]!,
        arguments: { cents: 12_950 * (at + 1), invoice: 2_000 + at, to: SUPPLIERS[at % 3] },
      });
    await request({ purpose: 'Customs fee, due today', lifeMs: 900_000 });
    await alice.tap('All requests', 'link');
    await alice.sees('50 requests are waiting for you');
    const items = await alice.page.getByRole('listitem').allInnerTexts();
    expect(items).toHaveLength(51);
    expect(items.slice(0, 4).join()).toMatch(/Customs[^]+Oslo[^]+was revoked[^]+chairs[^]+Café Müller/);
    expect(items.at(-1)).toMatch(/The first vote[^]+You rejected/);
    await alice.audit('50-waiting');
    await alice.tap('Go to my votes');
    expect(await alice.page.evaluate('scrollY')).toBeGreaterThan(0);
  });

  it('opens a ticket with at most 50 kB, and with 150 kB if the cache is empty', async () => {
    const link = await request();
    const usual = await measureOpening(alice, link);
    const first = await measureOpening(alice, link, 'empty');
    expect(usual.totalBytes).toBeLessThanOrEqual(50_000);
    expect(first.assetBytes).toBeGreaterThan(usual.assetBytes);
    expect(first.totalBytes).toBeLessThanOrEqual(150_000);
  });
});

describe('the nginx example', () => {
  const logs = (): string => acme.read('proxy/access.log') + acme.read('proxy/error.log');
  let link: string;

  async function openChangedLinks(expected: string): Promise<void> {
    for (const changed of ['%23invite=', '%2523invite%253D', '/%23invite%3d', '?from=mail%23invite=']) {
      await alice.open(link.replace('#invite=', changed));
      await alice.sees(expected);
      expect(alice.page.url()).toBe(link);
    }
    expect(logs()).toContain('GET /approve ');
    expect(logs()).not.toContain(link.split('=')[1]);
  }

  it('repairs the links that a mail scanner has changed, and logs no invitation', async () => {
    link = await invite(acme, 'carol', origin);
    await openChangedLinks('acme/carol');
    await alice.signInAt((await request()).replace('#', '%23'));
    await alice.sees('700.00 EUR', 'A vote cannot be changed');
  });

  it('explains a member that is down, and still logs no invitation', async () => {
    await acme.stop();
    await alice.sees('organisation’s approval server is down');
    await openChangedLinks('The approval server is down');
  });

  it('explains 429, also on a page that is already open', async () => {
    const burst = `Promise.all(Array.from({ length: 300 }, (_, at) => fetch('/approve?' + at).then((each) => each.text())))`;
    await until('the limit is reached', async () => String(await alice.page.evaluate(burst)).includes('Wait a minute'));
    acme.start('concordat run');
    await until('the member is back', async () => (await alice.page.goto(`${origin}/approve`))?.ok());
    await alice.page.route('**/challenge', (route) => route.fulfill({ status: 429, body: '<h1>Too many</h1>' }));
    await alice.open(`${origin}/approve`);
    await alice.sees('It has received too many requests');
  });
});
