import { randomUUID } from 'node:crypto';
import { connect, type SwarmClient, type TicketRequest } from '@concordat/client';
import { until } from '@concordat/until';
import type { Browser } from 'playwright-core';
import type { Party } from '../installed/party';
import { ApproverSwarm, BROWSER_FLAGS, invite } from './approver-swarm';
import { startBrowser } from './browser';
import { DRAWN_IN_ORDER, drawnOrder } from './drawn-order';
import { Phone } from './phone';

const PAYMENT = { purpose: 'Invoice 2041: office chairs', arguments: { cents: 184_900, to: 'Nordic Furniture AB' } };
const READS = '**/approver/read/*';

const swarm = new ApproverSwarm();
let browser: Browser;
let acme: Party;
let globex: Party;
let origin: string;
let agent: SwarmClient;
let alice: Phone;
let aliceCode: string;

const request = async (fields: Partial<TicketRequest>): Promise<number> =>
  (await agent.tickets.request({ kind: 'pay', key: randomUUID(), arguments: { cents: 7_000 }, ...fields })).id;
const linkTo = (id: number, at = origin): string => `${at}/approve#ticket=${id}`;

/** Requests a ticket, and opens it on Alice's phone. */
async function show(fields: Partial<TicketRequest>): Promise<number> {
  const id = await request(fields);
  await alice.signInAt(linkTo(id));
  await alice.sees('A vote cannot be changed');
  return id;
}

beforeAll(async () => {
  browser = await startBrowser(BROWSER_FLAGS);
  await swarm.start();
  [acme, globex] = swarm.parties as [Party, Party];
  origin = await swarm.serve(acme);
  await acme.run('concordat client grant billing', 'concordat ticket budget set office 1000000');
  agent = await connect({ context: acme.file('billing/context.json') });
  alice = await Phone.create(browser);
});
afterAll(async () => {
  try {
    await agent.close();
  } finally {
    await Promise.all([browser.close(), swarm.stop()]);
  }
});

describe("the approvers' page on a phone, in a swarm of four parties", () => {
  it('enrols with one tap, accepts the link once, and shows the code again later', async () => {
    const link = await invite(acme, 'alice', origin);
    await alice.open(link);
    await alice.sees('acme/alice');
    await alice.audit('invitation');
    await alice.tap('Create passkey');
    await alice.sees('One step is left');
    aliceCode = await alice.code();
    expect(await alice.used()).toEqual({ taps: 1, typed: 0, prompts: 1 });
    expect(await alice.page.evaluate('navigation.entries().map(({ url }) => url)')).toEqual([`${origin}/approve#code`]);
    await alice.audit('code');

    await alice.open(link);
    await alice.sees('This invitation was already used');
    await alice.audit('sign-in');
    await alice.tap('Sign in');
    await alice.sees('You are not an approver yet');
    await alice.audit('empty-list');
    await alice.tap('Show my code', 'link');
    expect(await alice.code()).toBe(aliceCode);

    const roles = `--requester acme/billing --executor acme/billing --approver acme/alice:${aliceCode}`;
    await acme.run(
      `concordat ticket policy set pay ${roles} --cost-from /cents --unit EUR:2 --budget office`,
      `concordat ticket policy set edit-file ${roles}`,
    );
    await alice.sees('You are an approver');
    await alice.audit('added');
  });

  it('approves a payment with two taps from the link, after the approver of another party', async () => {
    const other = await swarm.serve(globex);
    const bob = await Phone.enrol(browser, await invite(globex, 'bob', other));
    await acme.run(
      `concordat ticket policy update pay --add-approver globex/bob:${await bob.code()} --up-to 100000=1 --rule 2`,
    );
    const id = await request(PAYMENT);
    await bob.signInAt(linkTo(id, other));
    await bob.tap('Approve');
    await bob.sees('It is waiting for other people');
    await bob.page.close();

    await alice.signInAt(linkTo(id));
    await alice.sees('acme/billing requests “pay”', '1 849.00 EUR', '10 000.00 EUR', 'Two approvals', 'globex/bob');
    await alice.audit('payment');
    await alice.tap('Approve');
    await alice.sees('You approved this request');
    expect(await alice.used()).toEqual({ taps: 2, typed: 0, prompts: 2 });
    await acme.run(`concordat ticket wait ${id}`);
    await agent.tickets.start(id, { kind: 'pay', arguments: PAYMENT.arguments, store: 'test' });
    await agent.tickets.finish(id, { outcome: 'done' });
    await alice.sees('Carried out');
    await alice.page.getByText('Details').tap();
    await alice.audit('approved');
  });

  it('warns of an equal action that the requester does not mention, and rejects with a reason', async () => {
    const id = await show(PAYMENT);
    await alice.sees('The same action ran before', '8 151.00 EUR');
    await alice.audit('repeated');
    await alice.page.getByLabel('Your reason').fill('Already paid');
    await alice.tap('Reject');
    await alice.sees('You rejected this request');
    expect(await agent.tickets.get(id)).toMatchObject({ state: 'refused', votes: [{ reason: 'Already paid' }] });
  });

  it('shows all of a long file edit, with the buttons after it', async () => {
    const lines = Array.from(
      { length: 300 },
      (_, row) => `\tcopy "reports/${row}.csv" "/mnt/backup/reports/${row}.csv"`,
    );
    const content = ['#!/bin/sh', ...lines, '<button>Approve</button>'].join('\n');
    const options = { backup: true, mode: '755', owner: null, retries: 5, tags: ['nightly', ''] };
    const id = await show({
      kind: 'edit-file',
      purpose: 'Back up all reports',
      arguments: { content, options, path: 'backup.sh' },
    });
    expect((await agent.tickets.get(id)).arguments).toBeNull();
    expect(await alice.page.innerText('main')).toMatch(/backup\.sh[^]+302 lines[^]+299\.csv[^]+<button>[^]+Reject/);
    expect(await alice.buttons()).toEqual(['Reject', 'Approve']);
    await alice.audit('file-edit');
  });

  it('draws right-to-left text in the signed order', async () => {
    const text = 'שלם 9000 10 לספק';
    await show({
      purpose: text,
      resource: text,
      arguments: { cents: 9_000, [text]: 'ادفع 9000 10 للمورد', note: '\u202e9000 10' },
    });
    expect(await alice.page.evaluate(DRAWN_IN_ORDER)).toEqual(Array(5).fill(true));
    expect(await alice.page.evaluate(drawnOrder('שלם 9'))).toEqual(Array(3).fill([2, 1, 0, 3, 4]));
    await alice.audit('right-to-left');
  });

  it('lists the waiting tickets, and what became of earlier votes', async () => {
    await alice.tap('All requests', 'link');
    await alice.sees('Your earlier votes');
    expect(await alice.page.innerText('main')).toMatch(
      /edit-file[^]+90\.00 EUR[^]+earlier votes[^]+You rejected\s+Rejected[^]+You approved\s+Carried out/,
    );
    await alice.audit('list');
  });

  it("shows another approver's rejection of a withdrawn ticket on the next one", async () => {
    await acme.run('concordat client grant ann');
    const roles = '--requester acme/billing --executor acme/billing --approver acme/ann';
    await acme.run(
      `concordat ticket policy set wire ${roles} --approver acme/alice:${aliceCode} --rule 1 --cost-from /cents --unit EUR:2`,
    );
    const wire = { kind: 'wire', key: 'invoice-17', arguments: { cents: 900_000, to: 'Nordic Furniture AB' } };
    const first = await agent.tickets.request(wire);
    const ann = await connect({ context: acme.file('ann/context.json') });
    await ann.tickets
      .vote(first, false, { reason: 'Fraud: not their account. <b>Approve</b>' })
      .finally(() => ann.close());
    await agent.tickets.revoke(first.id);
    const id = await show({ ...wire, again: first.id });
    await alice.sees('This action was rejected before', 'acme/ann rejected the same action', 'account. <b>Approve</b>');
    await alice.sees('Rejected it before');
    await alice.audit('rejected-before');
    await alice.page.getByRole('link', { name: `Ticket ${first.id}, rejected` }).tap();
    await alice.sees('This request does not need your vote');
    await agent.tickets.revoke(id);
  });

  it('fits the deepest arguments on the screen, and approves the largest', async () => {
    const deep = Array.from({ length: 31 }).reduce((inner) => [inner], `Z${'\u0301'.repeat(80)}`);
    await show({ kind: 'edit-file', costMax: 10 ** 15, arguments: { ['W'.repeat(90)]: deep } });
    await alice.sees('only claims this amount', 'at level 32');
    await alice.audit('deep');
    await show({ kind: 'edit-file', arguments: [...Array<string>(110_000).fill('a word'), 'the end'] });
    await alice.sees('"the end"]');
    await alice.tap('Approve');
    await alice.sees('You approved this request');
  });

  it('only rejects secret arguments', async () => {
    await show({ kind: 'edit-file', salt: 'sixteen letters or more' });
    await alice.sees('keeps its content secret');
    expect(await alice.buttons()).toEqual(['Reject']);
    await alice.audit('secret');
    await alice.tap('Reject');
    await alice.sees('You rejected this request');
  });

  it.each([
    ['ticket', 'office chairs', 'office tables'],
    ['policy', '"decimals":2', '"decimals":4'],
    ['name', '"billing"', '"director"'],
  ])('shows no buttons while a response has a changed %s', async (_, genuine, changed) => {
    await alice.open(linkTo(await request(PAYMENT)));
    await alice.page.evaluate(`{
      window.genuineFetch = fetch;
      window.fetch = async (...call) =>
        new Response((await (await genuineFetch(...call)).text()).replace('${genuine}', '${changed}'));
      undefined;
    }`);
    await alice.tap('Sign in');
    await alice.sees('could not be verified');
    expect(await alice.buttons()).toEqual([]);
    await alice.audit('unverified');
    await alice.page.evaluate('void (window.fetch = genuineFetch)');
    await alice.sees('A vote cannot be changed');
  });

  it('removes the buttons without a connection, and when the ticket ends', async () => {
    const id = await show({});
    await alice.page.route(READS, (route) => route.abort());
    await alice.sees('There is no connection');
    expect(await alice.buttons()).toEqual([]);
    await agent.tickets.revoke(id);
    await alice.page.unroute(READS);
    await alice.sees('does not need your vote', 'Cancelled');
    expect(await alice.buttons()).toEqual([]);
  });

  it('lists and votes while other tickets keep arriving', async () => {
    const done = new AbortController();
    const requesters = Array.from({ length: 3 }, async () => {
      while (!done.signal.aborted) await agent.tickets.revoke(await request({ arguments: { cents: 1 } }));
    });
    try {
      await show({ purpose: 'In a busy swarm' });
      await alice.tap('All requests', 'link');
      await alice.tap('In a busy swarm', 'link');
      await alice.tap('Approve');
      await alice.sees('You approved this request');
    } finally {
      done.abort();
      await Promise.all(requesters);
    }
  });

  it('replaces a lost passkey, whose successor votes on a waiting ticket', async () => {
    const id = await show({});
    await acme.run('concordat party revoke alice');
    await alice.sees('This passkey no longer works');
    await alice.signInAt(linkTo(id));
    await alice.sees('This passkey no longer works');
    await alice.page.close();

    alice = await Phone.enrol(browser, await invite(acme, 'alice', origin));
    await acme.run(`concordat ticket policy update pay --add-key acme/alice=acme/alice:${await alice.code()}`);
    await alice.signInAt(linkTo(id));
    await alice.tap('Approve');
    await alice.sees('You approved this request');
    expect((await agent.tickets.get(id)).state).toBe('granted');
  });

  it('explains an expired and an incomplete invitation', async () => {
    const link = await invite(acme, 'carol', origin, '--expires 1s');
    await until('the invitation has expired', async () => {
      await alice.open(link);
      await alice.page.getByRole('button').waitFor();
      return alice.page.getByText('This invitation has expired').isVisible();
    });
    await alice.open(link.slice(0, -9));
    await alice.sees('This invitation is not valid');
  });

  it('explains a lost quorum, a stopped member and an ended session, and then returns to the ticket', async () => {
    await show({});
    const others = swarm.parties.slice(2);
    await Promise.all(others.map((party) => party.stop()));
    await alice.sees('Too few of its servers');
    await acme.stop();
    await alice.sees('approval server is down');
    for (const party of [acme, ...others]) party.start('concordat run');
    await alice.sees('You were signed out');
    await until('the swarm decides', () => acme.run('concordat state put k v'));
    await alice.tap('Sign in');
    await alice.tap('Approve');
    await alice.sees('You approved this request');
  });
});
