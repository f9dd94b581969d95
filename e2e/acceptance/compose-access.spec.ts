import { ROOT } from '../installed/empty-folder';
import { Compose, guide } from './deployments/compose';

// This suite is short, and runs alone: node e2e/acceptance/run.mjs compose-access

interface Config {
  readonly services: Record<string, { readonly ports?: readonly { host_ip: string; published: string }[] }>;
}

const compose = new Compose();
const { terminal } = compose;
const HTTP_PORTS = ['8002', '8003', '8004', '8005', '8100', '8101', '8102', '8103'];
/** The address of the Docker bridge, which exists only in the test host's network. */
let address: string;

const statusAt = (port: string, path: string, options = ''): Promise<string> =>
  terminal.run(`curl -s -o /dev/null -w '%{http_code}' ${options} http://${address}:${port}${path}`);

beforeAll(async () => {
  await compose.prepare(ROOT);
  address = await terminal.run("ip -4 -brief address show docker0 | grep -oP '[\\d.]+(?=/)'");
});
afterAll(() => compose.remove().finally(() => terminal.close()));

it('decides with the documented first call beyond loopback', async () => {
  const output = await terminal.run(guide('Serve other machines').replaceAll('192.0.2.10', address));
  expect(output).toContain('"status":"decided"');
  expect(await terminal.run('docker compose run --rm concordat status')).toContain('node-3');
  expect(await terminal.run('docker compose logs')).not.toContain(await terminal.run('cat token.txt'));
});

it("publishes only the APIs and the broker's client port there", async () => {
  const { services } = JSON.parse(
    await terminal.run('docker compose --profile omitted config --format json'),
  ) as Config;
  const ports = Object.values(services).flatMap((service) => service.ports ?? []);
  const publishedAt = (host: string) => ports.filter((port) => port.host_ip === host).map(({ published }) => published);
  expect(publishedAt(address).sort()).toEqual(['4222', ...HTTP_PORTS]);
  expect(publishedAt('127.0.0.1').sort()).toEqual(['3000', '9090']);
  expect(ports).toHaveLength(HTTP_PORTS.length + 3);
});

it.each([
  ['8002', '/api/v1/cluster/status'],
  ['8003', '/api/v1/cluster/status'],
  ['8004', '/api/v1/cluster/status'],
  ['8005', '/api/v1/cluster/status'],
  ['8100', '/api/v1/protection'],
  ['8101', '/api/v1/threats'],
  ['8102', '/api/v1/cluster/epochs'],
  ['8103', '/api/v1/log/status'],
])('refuses an anonymous call at port %s, but serves its probe and metrics', async (port, path) => {
  expect(await statusAt(port, path)).toBe('401');
  expect(await statusAt(port, path, '--oauth2-bearer "$(cat token.txt)"')).toBe('200');
  expect([await statusAt(port, '/livez'), await statusAt(port, '/metrics')]).toEqual(['200', '200']);
});

it('refuses an anonymous write, over HTTP and at the broker', async () => {
  const body = `-H 'content-type: application/json' -d '{"value":1}'`;
  expect(await statusAt('8002', '/api/v1/propose', body)).toBe('401');
  await terminal.run('docker compose cp provision:/identities/client/ca.pem ca.pem');
  await expect(
    terminal.run(`concordat lab req '$SRV.PING' --nats tls://${address}:4222 --nats-ca ca.pem`),
  ).rejects.toThrow(/authorization violation/i);
});

it('keeps the token if REQUIRE_TOKENS is set too', async () => {
  await terminal.run('REQUIRE_TOKENS=true docker compose up --wait --no-deps validator');
  expect(await statusAt('8102', '/api/v1/cluster/epochs')).toBe('401');
  expect(await statusAt('8102', '/api/v1/cluster/epochs', '--oauth2-bearer "$(cat token.txt)"')).toBe('200');
});
