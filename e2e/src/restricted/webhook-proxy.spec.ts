import { once } from 'node:events';
import { createServer, type IncomingMessage, type RequestListener, type Server } from 'node:http';
import { writeFileSync } from 'node:fs';
import { createServer as createTlsServer } from 'node:https';
import { type AddressInfo, connect } from 'node:net';
import { join } from 'node:path';
import { type Duplex, pipeline } from 'node:stream';
import { issueCertificate } from '@concordat/nats/testing';
import { until } from '@concordat/until';
import { Program } from '../actions/drivers/program';
import { ROOT } from '../testing/swarm';
import { PartySwarm } from './party-swarm';

/** Only the test's proxy knows this host. */
const HOST = 'hook.invalid';
const USER = 'me:p%40ss%23secret';
const CREDENTIALS = `Basic ${btoa('me:p@ss#secret')}`;

let parties: PartySwarm;
let env: NodeJS.ProcessEnv;
let servers: Record<'receiver' | 'http' | 'https', Server>;
let watcher: Program;
let posts: Pick<IncomingMessage, 'url' | 'headers'>[];

const portOf = (server: Server): number => (server.address() as AddressInfo).port;
const proxyAt = (scheme: 'http' | 'https', user = USER): string =>
  `${scheme}://${user}@127.0.0.1:${portOf(servers[scheme])}`;

const receive: RequestListener = ({ url, headers }, response) => {
  posts.push({ url, headers });
  response.end();
};

function tunnel({ url, headers }: IncomingMessage, socket: Duplex): void {
  socket.on('error', () => socket.destroy());
  if (headers['proxy-authorization'] !== CREDENTIALS) socket.end('HTTP/1.1 407 No\r\n\r\n');
  else if (url?.endsWith('.invalid:443') !== true) socket.end('HTTP/1.1 404 No\r\n\r\n');
  else {
    socket.write('HTTP/1.1 200 OK\r\n\r\n');
    pipeline(socket, connect(portOf(servers.receiver), '127.0.0.1'), socket, () => socket.destroy());
  }
}

async function watch(origin: string, variables: NodeJS.ProcessEnv, expected: string): Promise<void> {
  posts = [];
  const words = ['ticket', 'watch', '--webhook', `${origin}/secret`, '--webhook-format', 'ntfy'];
  watcher = new Program([process.execPath, join(ROOT, 'dist/apps/cli/main.cjs'), ...words], parties.folder, {
    ...env,
    ...variables,
  });
  await until('the outcome of a request', () => /posted|continues/.test(watcher.log));
  expect(watcher.log).toContain(expected);
  expect(watcher.log).not.toMatch(/secret|\.invalid/);
}

beforeAll(async () => {
  parties = await PartySwarm.start();
  const { folder } = parties;
  const ofReceiver = await issueCertificate(folder, [HOST]);
  const ofProxy = await issueCertificate(folder, ['127.0.0.1']);
  const trusted = join(folder, 'trusted.pem');
  writeFileSync(trusted, `${ofReceiver.cert}\n${ofProxy.cert}\n`);
  servers = {
    receiver: createTlsServer(ofReceiver, receive),
    http: createServer(receive).on('connect', tunnel),
    https: createTlsServer(ofProxy).on('connect', tunnel),
  };
  for (const server of Object.values(servers)) await once(server.listen(0, '127.0.0.1'), 'listening');
  const { tickets } = await parties.connect();
  const agent = await parties.admit('node-1', 'agent');
  const terms = { requesters: [agent.id], executors: [agent.id], rule: 1, approvers: [{ id: tickets.id! }] };
  await tickets.setPolicy({ ...terms, name: 'pay', kinds: ['pay'] });
  for (const key of ['a', 'b', 'c']) await agent.client.tickets.request({ kind: 'pay', key, arguments: { key } });
  env = { HOME: folder, CONCORDAT_CONTEXT: parties.writeContext(agent), NODE_EXTRA_CA_CERTS: trusted };
});
afterEach(() => watcher.kill());
afterAll(async () => {
  for (const server of Object.values(servers)) server.close();
  await parties.stop();
});

it.each(['http', 'https'] as const)('posts one notice for three tickets through an %s proxy', async (scheme) => {
  await watch(`https://${HOST}`, { HTTPS_PROXY: proxyAt(scheme) }, 'posted ticket');
  expect(posts).toMatchObject([{ url: '/secret', headers: { host: HOST, 'x-title': '3 tickets wait for a vote.' } }]);
  expect(JSON.stringify(posts)).not.toContain(CREDENTIALS);
});

it('passes a request without TLS to the proxy in http_proxy', async () => {
  await watch(`http://${HOST}`, { http_proxy: proxyAt('http') }, 'posted ticket');
  expect(posts).toMatchObject([{ url: `http://${HOST}/secret`, headers: { 'proxy-authorization': CREDENTIALS } }]);
});

it("verifies the receiver's certificate inside the tunnel", async () => {
  await watch('https://other.invalid', { HTTPS_PROXY: proxyAt('http') }, 'ERR_TLS_CERT_ALTNAME_INVALID');
  expect(posts).toEqual([]);
});

it("does not take the proxy's 404 for a dead webhook", async () => {
  await watch(`https://${HOST}:8443`, { HTTPS_PROXY: proxyAt('http') }, '404 from the proxy); posting continues');
});

it('exits if the proxy rejects the password', async () => {
  await watch(`https://${HOST}`, { HTTPS_PROXY: proxyAt('http', 'me:old-secret') }, 'the proxy responded with 407');
  expect(await watcher.exitCode).toBe(1);
});
