import type { Browser } from 'playwright-core';
import { concordatIn } from '../src/testing/command-line';
import type { LocalUp } from '../src/testing/local-up';
import { startBrowser } from './browser';
import { startStableSwarm } from './live-page';
import { Phone } from './phone';

describe("the approvers' page of `concordat up`", () => {
  let up: LocalUp;
  let browser: Browser;
  let phone: Phone;

  async function run(line: string): Promise<Record<string, unknown>> {
    const result = await concordatIn({ CONCORDAT_URL: '' }, ...line.split(' '), '--swarm', up.folder);
    if (result.exitCode !== 0) throw new Error(`${line}: ${JSON.stringify(result.body)}`);
    return result.body;
  }

  beforeAll(async () => {
    [up, browser] = await Promise.all([startStableSwarm(), startBrowser()]);
    phone = await Phone.create(browser);
  });
  afterAll(() => Promise.all([up.stop(), browser.close()]));

  it('leads from 127.0.0.1 to localhost, and enrols although a response is lost', async () => {
    const { link, client } = await run('client invite alice');
    // Some password managers lack this method.
    await phone.page.addInitScript('delete window.AuthenticatorAttestationResponse?.prototype.getPublicKey');
    // A route that is added during a navigation to another site can miss the new page's requests.
    await phone.page.route('**/enrol', (route) => route.fetch().then(() => route.abort()), { times: 1 });
    await phone.open(String(link).replace('localhost', '127.0.0.1'));
    await phone.sees('Passkeys do not work at this address');
    await phone.audit('address');
    await phone.tap('Continue at localhost', 'link');
    await phone.tap('Create passkey');
    await phone.sees('There is no connection');
    await phone.tap('Try again');
    await run(`ticket policy set deploy --approver ${String(client)}:${await phone.code()}`);
  });

  it("follows the live page's link, and prompts once for a double tap after a cancelled prompt", async () => {
    const { id } = await run('ticket request --kind deploy --once 1 --arguments {}');
    await phone.open(`${up.urlOf('node-1')}/#ticket=${String(id)}`);
    await phone.tap('Vote with a passkey', 'link');
    await phone.tap('Sign in');
    await phone.sees('One approval is needed');
    await phone.cancelNextPrompt();
    await phone.tap('Approve');
    await phone.sees('The passkey prompt was closed');
    await phone.audit('cancelled');
    await phone.page.getByRole('button', { name: 'Approve' }).evaluate(async (button: { click(): void }) => {
      button.click();
      await Promise.resolve();
      button.click();
    });
    await phone.sees('You approved this request');
    expect(await phone.used()).toMatchObject({ taps: 4, prompts: 2 });
    await run(`ticket wait ${String(id)}`);
  });

  it('keeps the invitation in the address of a browser without passkeys', async () => {
    const { link } = await run('client invite bob');
    await phone.page.addInitScript('delete window.PublicKeyCredential');
    await phone.open(String(link));
    await phone.sees('Open this page in your browser');
    expect(phone.page.url()).toBe(link);
    await phone.audit('in-app');
  });

  it('asks for a newer browser, as the live page does, if functions of JavaScript are missing', async () => {
    const { link } = await run('client invite carol');
    await phone.page.addInitScript('delete Map.prototype.getOrInsertComputed; delete Uint8Array.prototype.toHex');
    for (const address of [String(link), new URL(String(link)).origin]) {
      await phone.open(address);
      await phone.sees('This browser is too old');
    }
  });
});
