import { copyFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { TLSSocket } from 'node:tls';
import { until } from '@concordat/until';
import { connectBus } from '../bus/connect-bus';
import { type NatsBus } from '../bus/nats-bus';
import { type NatsServer } from '../server/nats-server';
import { startBroker } from '../testing/broker';
import { issueCertificate, type TestCertificate } from '../testing/certificates';
import { FAILED_SERVERS_MAX, REASON_LENGTH_MAX, ReconnectFailures } from './reconnect-failures';

const tls = ({ certFile, keyFile }: TestCertificate, more = ''): string =>
  `tls { cert_file: "${certFile}", key_file: "${keyFile}" ${more} }`;

describe('a message bus client that connects to a NATS server over TLS', () => {
  const folder = mkdtempSync(join(tmpdir(), 'concordat-reconnect-'));
  const log: string[] = [];
  let valid: TestCertificate;
  let renewed: TestCertificate;
  let expired: TestCertificate;
  let unknown: TestCertificate;
  let server: NatsServer;
  let bus: NatsBus;

  beforeAll(async () => {
    const issue = (year: string) => issueCertificate(folder, ['127.0.0.1'], new Date(year));
    [valid, renewed, expired, unknown] = await Promise.all([
      issue('2100'),
      issue('2101'),
      issue('2001'),
      issue('2100'),
    ]);
    const caFile = join(folder, 'ca.pem');
    writeFileSync(caFile, [valid.cert, renewed.cert, expired.cert].join('\n'));
    server = await startBroker({ config: tls(valid) });
    const files = { caFile, certFile: expired.certFile, keyFile: expired.keyFile };
    bus = await connectBus({
      url: server.url,
      name: 'test',
      tls: files,
      reconnectDelayMaxMs: 200,
      waitOnFirstConnectMs: 10_000,
    });
  });
  afterAll(async () => {
    await bus.close();
    await server.stop('SIGKILL');
    rmSync(folder, { recursive: true });
  });

  async function restart(config: string | undefined): Promise<void> {
    await server.stop('SIGKILL');
    if (config !== undefined)
      server = await startBroker({ port: server.port, config, onLog: (line) => log.push(line) });
  }

  it.each([
    ['is down', () => undefined, 'CONNECTION_REFUSED. Check'],
    ['has an expired certificate', () => tls(expired), 'certificate has expired. Renew'],
    ['has a certificate from an unknown CA', () => tls(unknown), 'authority in NATS_TLS_CA_FILE'],
    ['has no TLS', () => '', 'TLS is required'],
    ['rejects the credentials', () => `${tls(valid)}\nauthorization { token: other }`, 'Authorization Violation'],
    [
      'rejects the client certificate',
      () => tls(valid, `, verify: true, ca_file: "${expired.certFile}"`),
      'NATS_TLS_CERT_FILE',
    ],
  ])('reports why its reconnect attempts fail when the server %s', async (_, config, reason) => {
    await restart(config());
    await expectReason(reason);
  });

  it('names the client certificate setting as a possible cause if the server resets the connection without a TLS alert', async () => {
    await restart(undefined);
    const resetting = createServer((socket) => {
      socket.on('error', () => undefined).write('INFO {"version":"2.10.0","tls_required":true}\r\n');
      new TLSSocket(socket, { isServer: true, cert: valid.cert, key: readFileSync(valid.keyFile) })
        .on('error', () => undefined)
        .once('data', () => socket.resetAndDestroy());
    }).listen(server.port, '127.0.0.1');
    await expectReason('NATS_TLS_CERT_FILE', () => resetting.close());
  });

  async function expectReason(reason: string, stop?: () => void): Promise<void> {
    await until(reason, () => bus.reconnectFailures().join().includes(reason)).catch(() => undefined);
    const failures = bus.reconnectFailures();
    stop?.();
    await restart(tls(valid));
    await until('the reconnect', () => bus.status() === 'connected');
    expect(failures).toEqual([expect.stringMatching(`server 127.0.0.1:${server.port}: .*${reason}`)]);
    expect(bus.reconnectFailures()).toEqual([]);
  }

  it("fetches the server's renewed certificate without interrupting its existing connection", async () => {
    const { reconnects } = bus.stats();
    expect(bus.brokerCertificates().map(({ validTo }) => validTo)).toEqual([expect.stringContaining('2100')]);
    copyFileSync(renewed.certFile, valid.certFile);
    copyFileSync(renewed.keyFile, valid.keyFile);
    process.kill(server.pid, 'SIGHUP');
    await until('the reload', () => log.some((line) => line.includes('Reloaded server configuration')));
    await bus.refreshBrokerCertificates();
    expect(bus.brokerCertificates()[0]?.validTo).toContain('2101');
    expect(bus.stats().reconnects).toBe(reconnects);
  });
});

it('the record of NATS reconnect failures keeps a limited number of servers, each with a truncated, sanitised reason', () => {
  const failures = new ReconnectFailures();
  for (let index = 0; index <= FAILED_SERVERS_MAX; index++) failures.add(`s${index}`, new Error('old'));
  failures.add('s0', new Error(`\u001b\n${'x'.repeat(REASON_LENGTH_MAX + 1)}`));
  expect(failures.messages()).toHaveLength(FAILED_SERVERS_MAX);
  expect(failures.messages()[0]).toBe(`cannot reconnect to the NATS server s0: ${'x'.repeat(REASON_LENGTH_MAX)}`);
});
