import { type Browser, chromium, type Page } from 'playwright-core';

/** Chromium flags. Some of them turn off the browser's background traffic, so that no request leaves the machine. */
const ARGUMENTS = [
  '--disable-gpu',
  '--disable-quic',
  '--no-first-run',
  '--disable-background-networking',
  '--disable-component-update',
  '--disable-sync',
];

/** Starts the Chromium that run.mjs found, with additional flags. */
export function startBrowser(flags: readonly string[] = []): Promise<Browser> {
  const executablePath = process.env['CHROMIUM_BIN'];
  if (executablePath === undefined) throw new Error('CHROMIUM_BIN is not set: npx nx run dashboard:e2e does so');
  const asRoot = process.getuid?.() === 0 ? ['--no-sandbox'] : [];
  return chromium.launch({ executablePath, headless: true, args: [...ARGUMENTS, ...asRoot, ...flags] });
}

/** The viewport size and colour scheme with which a page is opened. */
export interface PageOptions {
  readonly width?: number;
  readonly height?: number;
  readonly colorScheme?: 'light' | 'dark';
}

/** Opens pages, and records the hosts that they contact and the errors that occur in them. */
export class PageOpener {
  readonly hosts = new Set<string>();
  readonly errors: string[] = [];

  constructor(private readonly browser: Browser) {}

  async open(url: string, { width = 1_280, height = 860, colorScheme = 'light' }: PageOptions = {}): Promise<Page> {
    const page = await this.browser.newPage({ viewport: { width, height }, colorScheme });
    page.setDefaultTimeout(60_000);
    page.on('request', (request) => this.hosts.add(new URL(request.url()).hostname));
    page.on('websocket', (socket) => this.hosts.add(new URL(socket.url()).hostname));
    page.on('pageerror', (error) => this.errors.push(error.message));
    page.on('console', (message) => {
      if (/Content Security Policy|Content-Security-Policy/.test(message.text())) this.errors.push(message.text());
    });
    await page.goto(url);
    return page;
  }

  /** Checks that the pages have contacted only 127.0.0.1, and have logged no error since the last check. */
  expectNoErrorOrForeignHost(): void {
    expect([...this.hosts].filter((host) => host !== '127.0.0.1')).toEqual([]);
    expect(this.errors.splice(0)).toEqual([]);
  }
}
