import { join } from 'node:path';
import type { Browser, Page } from 'playwright-core';
import { expectAccessible } from './live-page';

const PICTURES = process.env['PHONE_PICTURES_DIR'];
const SCREEN = { width: 390, height: 844 };
const NARROW = { width: 320, height: 568 };
const TARGET_PIXELS_MIN = 44;

const SMALL_TARGETS = `[...document.querySelectorAll('a, button, input, summary')]
  .filter((target) => Math.min(target.offsetWidth, target.offsetHeight) < ${TARGET_PIXELS_MIN})
  .map((target) => target.outerHTML)`;

/** Counts input in the page itself. Like old versions of Safari, it refuses a prompt outside a tap's event handler. */
const OBSERVER = `
  window.cancels = 0;
  window.used = { taps: 0, typed: 0, prompts: 0 };
  addEventListener('click', () => used.taps++, true);
  addEventListener('input', () => used.typed++, true);
  for (const name of ['create', 'get']) {
    const prompt = navigator.credentials?.[name].bind(navigator.credentials);
    if (prompt) navigator.credentials[name] = (options) =>
      window.event?.type === 'click' && cancels-- <= 0
        ? (used.prompts++, prompt(options))
        : Promise.reject(new DOMException('', 'NotAllowedError'));
  }`;

/** A touch screen with Chromium's virtual authenticator. */
export class Phone {
  readonly errors: string[] = [];

  private constructor(readonly page: Page) {
    page.setDefaultTimeout(60_000);
    page.on('pageerror', (error) => this.errors.push(error.message));
    page.on('console', (message) => {
      if (/Content.Security.Policy/.test(message.text())) this.errors.push(message.text());
    });
  }

  static async create(browser: Browser): Promise<Phone> {
    const page = await browser.newPage({ viewport: SCREEN, isMobile: true, hasTouch: true });
    await page.addInitScript(OBSERVER);
    const devTools = await page.context().newCDPSession(page);
    await devTools.send('WebAuthn.enable');
    await devTools.send('WebAuthn.addVirtualAuthenticator', {
      options: {
        protocol: 'ctap2',
        transport: 'internal',
        hasResidentKey: true,
        hasUserVerification: true,
        isUserVerified: true,
      },
    });
    return new Phone(page);
  }

  /** Returns a new phone that has used an invitation. */
  static async enrol(browser: Browser, link: string): Promise<Phone> {
    const phone = await Phone.create(browser);
    await phone.open(link);
    await phone.tap('Create passkey');
    await phone.sees('Your passkey is ready');
    return phone;
  }

  /** Loads a link anew, as from a message. */
  async open(link: string): Promise<void> {
    await this.page.goto('about:blank');
    await this.page.goto(link);
  }

  async signInAt(link: string): Promise<void> {
    await this.open(link);
    await this.tap('Sign in');
  }

  code(): Promise<string> {
    return this.page.getByText(/^\w{4}-\w{4}-\w{4}$/).innerText();
  }

  tap(name: string, role: 'button' | 'link' = 'button'): Promise<void> {
    return this.page.getByRole(role, { name }).tap();
  }

  async sees(...texts: readonly string[]): Promise<void> {
    try {
      for (const text of texts) await this.page.getByText(text).first().waitFor();
    } catch (cause) {
      throw new Error(`the page shows: ${(await this.page.innerText('body')).slice(0, 2_000)}`, { cause });
    }
  }

  buttons(): Promise<string[]> {
    return this.page.getByRole('button').allInnerTexts();
  }

  /** Returns the input since the link was opened. */
  used(): Promise<{ taps: number; typed: number; prompts: number }> {
    return this.page.evaluate('used');
  }

  /** The virtual authenticator has no dialogue that a test could close. */
  async cancelNextPrompt(): Promise<void> {
    await this.page.evaluate('window.cancels = 1');
  }

  /** Checks the screen with axe-core in both themes, and its layout on the narrowest phone. */
  async audit(name: string): Promise<void> {
    const { page } = this;
    for (const colorScheme of ['dark', 'light'] as const) {
      await page.emulateMedia({ colorScheme });
      if (PICTURES !== undefined)
        await page.screenshot({ path: join(PICTURES, `approver-${name}-${colorScheme}.png`), fullPage: true });
      await expectAccessible(page);
    }
    await page.setViewportSize(NARROW);
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(NARROW.width);
    expect(await page.evaluate(SMALL_TARGETS)).toEqual([]);
    await page.setViewportSize(SCREEN);
    expect(this.errors).toEqual([]);
  }
}
