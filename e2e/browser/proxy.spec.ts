import { createHash } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { request } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { connect } from '@concordat/client';
import { genesisToJson } from '@concordat/protocol';
import { type Browser, type Page } from 'playwright-core';
import { concordat } from '../src/testing/command-line';
import { freePort } from '../src/testing/free-port';
import { ROOT, Swarm } from '../src/testing/swarm';
import { PageOpener, startBrowser } from './browser';
import { openView, PICTURES, press, SLOW_HEARTBEATS, waitForRound } from './live-page';
import { startNginx } from './nginx';

/** Chromium maps this name to 127.0.0.1. A local name would pass the members' Host check without HTTP_NAMES. */
const HOST = 'swarm.test';
const TOKEN = 'the-token-of-ada';
const AUTHORIZATION = { authorization: `Bearer ${TOKEN}` };

describe('the web dashboard behind the nginx example of the docs', () => {
  const folder = mkdtempSync(join(tmpdir(), 'concordat-nginx-'));
  const requested: string[] = [];
  let port: number;
  let origin: string;
  let swarm: Swarm;
  let browser: Browser;
  let opener: PageOpener;
  let page: Page;
  let stopNginx: () => Promise<void>;

  /** Returns the example with this test's addresses, and with a copy of its location for a second member. */
  function site(): string {
    const example = /```nginx\n([^`]+)```/.exec(readFileSync(join(ROOT, 'docs/operating/access.md'), 'utf8'))![1]!;
    const forMember = (location: string, index: number): string =>
      location.replace('http://127.0.0.1:8002', swarm.member(index).url);
    return example
      .replace('listen 443', `listen 127.0.0.1:${port}`)
      .replace('swarm.example.org', HOST)
      .replaceAll('/etc/nginx/tls', join(folder, 'node-0'))
      .replace(/location [^}]+}/, (block) => forMember(block, 3) + forMember(block, 2).replace('/concordat/', '/a/b/'));
  }

  beforeAll(async () => {
    await concordat('setup', 'provision', '--out', folder, '--nodes', '1', '--host', HOST);
    port = await freePort();
    origin = `https://${HOST}:${port}`;
    const tokens = join(folder, 'tokens.json');
    const digest = createHash('sha256').update(TOKEN).digest('hex');
    writeFileSync(tokens, JSON.stringify([{ name: 'ada', role: 'proposer', token_sha256: digest }]));
    swarm = await Swarm.start({
      environment: {
        ...SLOW_HEARTBEATS,
        HTTP_NAMES: HOST,
        API_TOKENS_FILE: tokens,
        PAGE_URLS: `${origin}/concordat/,${origin}/a/b`,
      },
    });
    stopNginx = await startNginx(folder, site());
    browser = await startBrowser([
      `--host-resolver-rules=MAP ${HOST} 127.0.0.1`,
      '--no-proxy-server',
      '--ignore-certificate-errors',
    ]);
    opener = new PageOpener(browser);
    page = await opener.open('about:blank');
    page.on('request', (sent) => requested.push(new URL(sent.url()).pathname));
  });
  afterAll(async () => {
    await Promise.all([swarm.stop(), stopNginx(), browser.close()]);
    rmSync(folder, { recursive: true });
  });

  const picture = async (name: string): Promise<void> => {
    if (PICTURES !== undefined) await page.screenshot({ path: join(PICTURES, `${name}.png`) });
  };
  async function enterToken(token: string): Promise<void> {
    await page.getByLabel('Access token', { exact: true }).fill(token);
    await press(page, 'Connect');
  }
  async function expectPromptWithoutError(): Promise<void> {
    await page.getByRole('button', { name: 'Connect' }).waitFor();
    expect(await page.getByRole('alert').count()).toBe(0);
  }

  it('shows an error for a wrong access token, and accepts the correct token', async () => {
    await page.goto(`${origin}/concordat`);
    await expectPromptWithoutError();
    await enterToken('\u201cquoted\u201d');
    await page.getByRole('alert').getByText('This is not a valid token').waitFor();
    await enterToken('wrong');
    await page.getByRole('alert').getByText('The server rejected this token').waitFor();
    await picture('proxy-wrong-token');
    await enterToken(` ${TOKEN} `);
    await page.getByRole('heading', { level: 1, name: 'All four members agree' }).waitFor();
  });

  it('receives events over the WebSocket, and verifies a decision', async () => {
    await waitForRound(page, () =>
      swarm.member(0).post('/api/v1/propose?wait=true', { value: 'proxied' }, AUTHORIZATION),
    );
    const decision = page.getByRole('button', { name: 'proxied' }).first();
    await decision.waitFor();
    await picture('proxy-page');
    await decision.click();
    await page.getByText('The certificate is valid').waitFor();
    await press(page, 'Close');
  });

  it('lets a person approve a ticket', async () => {
    const options = { servers: swarm.member(0).url, genesis: genesisToJson(swarm.genesis), token: TOKEN };
    const client = await connect({ ...options, privateKey: swarm.operator.privateKey });
    try {
      await openView(page, 'Tickets');
      await press(page, 'Create a key');
      const id = await page.getByRole('region', { name: 'Your key' }).locator('pre').innerText();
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

  it('requests no URL outside its path prefix', () => {
    expect(requested.filter((path) => !path.startsWith('/concordat/'))).toEqual(['/concordat']);
    expect(opener.errors).toEqual([]);
  });

  it.each([
    ['FOREIGN_ORIGIN', { host: HOST, origin: 'https://other.test' }],
    ['FOREIGN_HOST', { host: 'other.test', origin: 'https://other.test' }],
  ])('rejects a write request from another website with the error %s', async (code, from) => {
    const headers = { ...from, ...AUTHORIZATION, 'content-type': 'application/json' };
    const options = { method: 'POST', headers, servername: HOST, ca: readFileSync(join(folder, 'client/ca.pem')) };
    const body = await new Promise<string>((resolve, reject) => {
      request(`https://127.0.0.1:${port}/concordat/api/v1/propose`, options, (response) => resolve(text(response)))
        .on('error', reject)
        .end('{"value":1}');
    });
    expect(JSON.parse(body)).toMatchObject({ error: { code } });
  });

  it("switches to another member's URL path when the serving member stops, and asks for the token again", async () => {
    await swarm.member(3).end('SIGKILL');
    await page.waitForURL(`${origin}/a/b/?view=tickets`);
    await expectPromptWithoutError();
  });
});
