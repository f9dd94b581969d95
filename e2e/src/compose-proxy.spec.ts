import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import { type AddressInfo } from 'node:net';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { startNatsServer } from '@concordat/nats';
import { parse } from 'yaml';
import { ensuredBusybox } from './testing/ensured';
import { freePort } from './testing/free-port';
import { natsServerBinary, ROOT } from './testing/swarm';

// These tests run the commands of the compose file without Docker. The acceptance test runs the whole file with a proxy.

interface Service {
  readonly entrypoint?: readonly string[];
  readonly environment?: Readonly<Record<string, string>>;
  readonly healthcheck?: { readonly test: readonly string[] };
  readonly networks?: readonly string[];
  readonly ports?: readonly string[];
}

const read = (path: string): string => readFileSync(join(ROOT, path), 'utf8');
const { services } = parse(read('docker-compose.yml'), { merge: true }) as { services: Record<string, Service> };
const HTTP_SERVICES = Object.entries(services)
  .filter(([, { networks, ports }]) => ports !== undefined && networks?.includes('api'))
  .map(([name]) => name);

/** Fetches each URL, whose host is resolved to 127.0.0.1, and prints the hosts that it has reached. */
const FETCH_ALL = `
  const dns = require('node:dns');
  const { lookup } = dns;
  dns.lookup = (host, ...others) => lookup('127.0.0.1', ...others);
  const reach = (url) => fetch(url).then(({ ok }) => (ok ? [new URL(url).hostname] : []), () => []);
  Promise.all(process.argv.slice(2).map(reach)).then((hosts) => console.log(JSON.stringify(hosts.flat())));`;

const run = promisify(execFile);
const portOf = (server: Server): number => (server.address() as AddressInfo).port;
let proxied: string[];
const service = createServer((_, response) => response.end());
/** A company's proxy cannot reach a container. */
const proxy = createServer(({ url = '' }, response) => {
  proxied.push(new URL(url).hostname);
  response.writeHead(503).end();
}).on('connect', ({ url = '' }, socket) => {
  proxied.push(new URL(`http://${url}`).hostname);
  socket.on('error', () => socket.destroy()).end('HTTP/1.1 503 Unavailable\r\n\r\n');
});

/** Returns the variables that Docker passes to a container, and the one that makes Node.js use them. */
function proxyVariables(noProxy?: string): NodeJS.ProcessEnv {
  const url = `http://127.0.0.1:${portOf(proxy)}`;
  return {
    ...{ http_proxy: url, HTTP_PROXY: url, https_proxy: url, HTTPS_PROXY: url },
    ...(noProxy === undefined ? {} : { no_proxy: noProxy, NO_PROXY: noProxy }),
    NODE_USE_ENV_PROXY: '1',
  };
}

beforeAll(async () => {
  for (const server of [service, proxy]) await once(server.listen(0, '127.0.0.1'), 'listening');
});
beforeEach(() => {
  proxied = [];
});
afterAll(() => Promise.all([service, proxy].map((server) => once(server.close(), 'close'))));

describe.each([undefined, 'localhost', 'localhost,127.0.0.1'])('behind a proxy whose noProxy is %s', (noProxy) => {
  it("the compose file's health checks pass exactly while the NATS server runs", async () => {
    const busybox = ensuredBusybox();
    const port = String(await freePort());
    const checked = Object.values(services).filter(({ healthcheck }) => healthcheck !== undefined);
    const checks = checked.map(({ healthcheck, environment }) => {
      const [, ...words] = healthcheck!.test.map((word) => word.replace('8222', port));
      return () => run(busybox, words, { env: { ...proxyVariables(noProxy), ...environment } });
    });
    expect(checks).toHaveLength(3);
    const server = await startNatsServer({ binary: natsServerBinary(), config: `http: "127.0.0.1:${port}"` });
    try {
      for (const check of checks) await check();
    } finally {
      await server.stop();
    }
    for (const check of checks) await expect(check()).rejects.toThrow('Connection refused');
    expect(proxied).toEqual([]);
  });

  it("the images' health check reaches its service", async () => {
    const env = { ...proxyVariables(noProxy), HTTP_PORT: String(portOf(service)) };
    await run(process.execPath, [join(ROOT, 'scripts/healthcheck.mjs')], { env });
    expect(proxied).toEqual([]);
  });
});

describe.each(['concordat', 'operator'])('a command in the service %s', (name) => {
  const OTHERS = ['inside.invalid', 'outside.invalid'];

  it.each([
    [undefined, OTHERS],
    ['inside.invalid', ['outside.invalid']],
    ['*', []],
  ])('reaches all services directly, and with noProxy %s uses the proxy for %j', async (noProxy, expected) => {
    const { entrypoint: [shell = '', options = '', script = ''] = [], environment } = services[name]!;
    writeFileSync('fetch-all.cjs', FETCH_ALL);
    // As a user other than root, the script starts the program without changing any file.
    const asUser = `id() { echo 1000; }\n${script.replaceAll('$$', '$').replaceAll('/concordat/app/main.cjs', 'fetch-all.cjs')}`;
    const urls = [...HTTP_SERVICES, ...OTHERS].map((host) => `http://${host}:${portOf(service)}`);
    const env = { ...proxyVariables(noProxy), ...environment, PATH: `${dirname(process.execPath)}:/usr/bin:/bin` };
    const { stdout } = await run(shell, [options, asUser, name, ...urls], { env });
    expect(JSON.parse(stdout)).toEqual(expect.arrayContaining(['node-0', ...HTTP_SERVICES]));
    expect(proxied.sort()).toEqual(expected);
  });
});

it("Grafana's exceptions list its data source, and the user's own exceptions", () => {
  const file = 'observability/grafana/provisioning/datasources/prometheus.yml';
  const { datasources } = parse(read(file)) as { datasources: { url: string }[] };
  const exceptions = [...datasources.map(({ url }) => new URL(url).hostname), '${NO_PROXY:-}'].join();
  expect(services['grafana']?.environment).toMatchObject({ NO_PROXY: exceptions, no_proxy: exceptions });
});
