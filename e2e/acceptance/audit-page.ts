import { brokerAccess, connectBus } from '@concordat/nats';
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
  /** A directory with the key of node-3. If the broker uses TLS, it also has that member's nkey and authority. */
  readonly identity: string;
  readonly broker: string;
}

/** Defines the step in which a person reads the audit log in a browser. It leaves node-3 isolated. */
export function browseAuditLog({ member, terminal }: Deployment, accessOf: () => Promise<PageAccess>): void {
  it('shows in a browser who approved the payment, and why a member was isolated', async () => {
    const { token, genesisFile, identity, broker } = await accessOf();
    const folder = terminal.file(identity);
    const files = broker.startsWith('tls:') ? { nkeyFile: `${folder}/nats.nk`, caFile: `${folder}/ca.pem` } : {};
    const bus = await connectBus({ ...brokerAccess(files), url: broker, name: LIAR });
    await provokeIsolation({ name: LIAR, genesisFile: terminal.file(genesisFile), folder, bus }, PAGE, token);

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
