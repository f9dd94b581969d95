import type { Browser, Page, Response } from 'playwright-core';
import type { LocalUp } from '../src/testing/local-up';
import { ageTo, phoneWithTicket, reopenTicket } from './aged-swarm';
import { PageOpener, startBrowser } from './browser';
import { decideAt, startStableSwarm } from './live-page';

/** More than one response of `list_epochs` holds. */
const EPOCHS = 18;

interface TrustBody {
  readonly epochs: { readonly changes: readonly unknown[] };
}

/** Returns the number of epochs that a page downloads during `action`. */
async function downloads(page: Page, action: () => Promise<void>): Promise<number> {
  const bodies: Promise<TrustBody>[] = [];
  const onResponse = (response: Response): void => {
    if (response.url().includes('/trust')) bodies.push(response.json() as Promise<TrustBody>);
  };
  page.on('response', onResponse);
  await action();
  page.off('response', onResponse);
  return (await Promise.all(bodies)).flatMap(({ epochs }) => epochs.changes).length;
}

describe('the pages of a swarm with many epochs', () => {
  let up: LocalUp;
  let browser: Browser;

  beforeAll(async () => {
    [up, browser] = await Promise.all([startStableSwarm(), startBrowser()]);
    await ageTo(up, EPOCHS);
  });
  afterAll(() => Promise.all([up.stop(), browser.close()]));

  it("download two epochs at an approver's second visit, and all if her browser blocks storage", async () => {
    const phone = await phoneWithTicket(up, browser);
    await reopenTicket(phone);
    expect(await downloads(phone.page, () => reopenTicket(phone))).toBe(2);
    await phone.page.addInitScript(`Object.defineProperty(window, 'localStorage', {
      get() { throw new DOMException('', 'SecurityError'); },
    })`);
    expect(await downloads(phone.page, () => reopenTicket(phone))).toBe(EPOCHS);
    expect(phone.errors).toEqual([]);
  });

  it('download all epochs for the first certificate on the live page, and two at the next visit', async () => {
    const url = up.urlOf('node-0');
    const page = await new PageOpener(browser).open(url);
    const inspect = async (value: string): Promise<void> => {
      await decideAt(url, value);
      await page.getByRole('button', { name: value }).first().click();
      await page.getByText('The certificate is valid').waitFor();
    };
    expect(await downloads(page, () => inspect('first value'))).toBe(EPOCHS);
    // A reload would open the first decision again.
    await page.goto(url);
    expect(await downloads(page, () => inspect('second value'))).toBe(2);
  });
});
