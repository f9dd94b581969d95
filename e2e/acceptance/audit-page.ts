import { join } from 'node:path';
import { provokeIsolation, whoApproved, whyIsolated } from '../browser/audit-questions';
import { PageOpener, startBrowser } from '../browser/browser';
import { openView, press } from '../browser/live-page';
import type { Deployment } from './deployments/deployment';

const PAGE = 'http://127.0.0.1:8002';
const LIAR = 'node-3';

/** The paths below the terminal's directory, and the credentials, with which a test reads the page and lies. */
export interface PageAccess {
  readonly token?: string;
  readonly genesisFile: string;
  readonly keyFile: string;
  /** The broker's URL, followed by the files of node-3's nkey and authority if the broker requires them. */
  readonly broker: string;
}

/** Defines the step in which a person reads the audit log in a browser. It leaves node-3 isolated. */
export function browseAuditLog({ member, terminal }: Deployment, accessOf: () => Promise<PageAccess>): void {
  it('shows in a browser who approved the payment, and why a member was isolated', async () => {
    const { token, genesisFile, keyFile, broker } = await accessOf();
    const curl = `curl -sf --noproxy '*' ${token === undefined ? '' : `-H 'authorization: Bearer ${token}'`}`;
    await provokeIsolation({
      name: LIAR,
      genesisFile: terminal.file(genesisFile),
      keyFile: terminal.file(keyFile),
      get: async (path) => JSON.parse(await terminal.run(`${curl} '${PAGE}/api/v1/${path}'`)) as unknown,
      publish: (messages) => {
        terminal.write(
          'lies.json',
          messages.map(([subject, data]) => [subject, Buffer.from(data).toString('base64')]),
        );
        return terminal.run(`node '${join(__dirname, 'programs/publish.mjs')}' lies.json ${broker}`);
      },
    });

    await using browser = await startBrowser(['--no-proxy-server']);
    const opener = new PageOpener(browser);
    const page = await opener.open(PAGE);
    if (token !== undefined) {
      await page.getByLabel('Access token').fill(token);
      await press(page, 'Connect');
    }
    expect(await whyIsolated(page, LIAR)).toContain(`${LIAR} signed two messages that contradict each other`);
    await openView(page, 'Overview');
    expect(await whoApproved(page, 'invoice-17')).toContain(`approved by ${member}/alice`);
    opener.expectNoErrorOrForeignHost();
  });
}
