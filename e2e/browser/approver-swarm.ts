import { createHash, X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { until } from '@concordat/until';
import { EmptyFolder } from '../installed/empty-folder';
import { Party } from '../installed/party';
import { useBuiltCommand } from '../src/testing/built-command';
import { freePort } from '../src/testing/free-port';
import { ROOT } from '../src/testing/swarm';
import { startNginx } from './nginx';

/** Chromium maps the parties' host names to 127.0.0.1, and accepts the test's certificate. */
export const BROWSER_FLAGS = [
  '--host-resolver-rules=MAP *.test 127.0.0.1',
  '--no-proxy-server',
  '--ignore-certificate-errors',
];

/** Also trusts the certificate of a party's running proxy. Chromium caches nothing from a server that it only tolerates. */
export function trustingFlags(party: Party): string[] {
  const key = new X509Certificate(party.read('proxy/node-0/tls.pem')).publicKey.export({ type: 'spki', format: 'der' });
  return [
    ...BROWSER_FLAGS,
    `--ignore-certificate-errors-spki-list=${createHash('sha256').update(key).digest('base64')}`,
  ];
}

const GUIDE = readFileSync(join(ROOT, 'docs/operating/approver-page.md'), 'utf8');
const EXAMPLE = /```nginx\n([^`]+)```/.exec(GUIDE)?.[1] ?? '';

const LOGS = 'access_log access.log; error_log error.log warn;';

/** Returns the link of a new invitation. */
export const invite = async (party: Party, name: string, url: string, more = ''): Promise<string> =>
  /https:\S+/.exec(await party.run(`concordat client invite ${name} --url ${url} ${more}`))?.[0] ?? '';

/** Serves a party's page behind the nginx example of the docs. The logs are in the party's directory `proxy`. */
export async function servePage(party: Party): Promise<{ origin: string; stop: () => Promise<void> }> {
  const host = `approve.${party.name}.test`;
  const port = await freePort();
  const memberPort = /^HTTP_PORT=(\d+)/m.exec(party.read('member/settings.env'))?.[1] ?? '';
  await party.run(`concordat setup provision --out proxy --nodes 1 --host ${host}`);
  const site = EXAMPLE.replace('listen 443', `${LOGS} listen 127.0.0.1:${port}`)
    .replace(':8002', `:${memberPort}`)
    .replace(/\S+fullchain.pem/, 'node-0/tls.pem')
    .replace(/\S+privkey.pem/, 'node-0/tls-key.pem')
    .replace('/etc/nginx/concordat-ca.pem', '../ca.pem')
    .replace('approve.example.com', host);
  return { origin: `https://${host}:${port}`, stop: await startNginx(party.file('proxy'), site) };
}

/** Four parties. Each can serve its page. */
export class ApproverSwarm {
  readonly parties: Party[] = [];
  private readonly proxies: (() => Promise<void>)[] = [];

  async start(): Promise<void> {
    const shell = new EmptyFolder();
    useBuiltCommand(shell);
    for (const name of ['acme', 'globex', 'initech', 'umbrella']) {
      const party = await Party.create(shell, name);
      await party.init('concordat party init name --host host', '--no-guards');
      this.parties.push(party);
    }
    for (const party of this.parties) {
      await party.run('concordat party found --swarm prod --operator-threshold 1 ../*/*.party.json');
      party.start('concordat run');
    }
    for (const party of this.parties) await until('the swarm decides', () => party.run('concordat state put k v'));
  }

  /** Starts a party's proxy, and returns its origin. */
  async serve(party: Party): Promise<string> {
    const { origin, stop } = await servePage(party);
    this.proxies.push(stop);
    return origin;
  }

  async stop(): Promise<void> {
    await Promise.all([...this.proxies.map((stop) => stop()), ...this.parties.map((party) => party.stop())]);
    EmptyFolder.removeAll();
  }
}
