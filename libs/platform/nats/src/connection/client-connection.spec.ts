import dns from 'node:dns';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { TLSSocket } from 'node:tls';
import { until } from '@concordat/until';
import { type NatsBusOptions } from '../bus/bus-options';
import { connectBus } from '../bus/connect-bus';
import { type NatsBus } from '../bus/nats-bus';
import { startBroker } from '../testing/broker';
import { issueCertificate, type TestCertificate } from '../testing/certificates';

it('connects and reconnects to a broker at localhost without querying a DNS server', async () => {
  const questions = [jest.spyOn(dns, 'resolve4'), jest.spyOn(dns, 'resolve6')];
  const first = await startBroker();
  const bus = await connectBus({ url: `nats://localhost:${first.port}`, name: 'test' });
  await first.stop('SIGKILL');
  await until('the loss to be seen', () => bus.status() === 'disconnected');
  const second = await startBroker({ port: first.port });
  await until('the reconnect', () => bus.status() === 'connected');
  for (const question of questions) expect(question).not.toHaveBeenCalled();
  await bus.close();
  await second.stop();
});

it('fails over to a configured server that was down at the first connection', async () => {
  const down = await startBroker();
  const other = await startBroker();
  await down.stop();
  const url = [down, other].map(({ port }) => `nats://127.0.0.1:${port}`).join();
  const bus = await connectBus({ url, name: 'test', inOrder: true });
  const restarted = await startBroker({ port: down.port });
  try {
    await other.stop('SIGKILL');
    await until('the reconnect', () => bus.stats().reconnects === 1);
    expect(bus.server).toBe(`127.0.0.1:${down.port}`);
  } finally {
    await bus.close();
    await restarted.stop();
  }
});

describe('a TLS connection to a broker', () => {
  const folder = mkdtempSync(join(tmpdir(), 'concordat-tls-'));
  const cleanups: (() => unknown)[] = [];
  afterEach(async () => {
    for (const cleanup of cleanups.splice(0).reverse()) await cleanup();
  });
  afterAll(() => rmSync(folder, { recursive: true }));

  interface Behaviour {
    /**
     * When the fake server sends its INFO line. With `first`, it sends INFO after the TLS handshake. With `late`, the
     * first connection gets INFO only after the client has started a TLS handshake.
     */
    readonly greeting?: 'first' | 'late';
    readonly info?: object;
    readonly afterInfo?: string;
  }

  /** Starts a minimal fake NATS server. It is needed because Debian's nats-server 2.9 lacks `handshake_first`. */
  async function serve({ key, cert }: TestCertificate, { greeting, info, afterInfo = '' }: Behaviour = {}) {
    const fields = { server_id: 'x', version: '2.10.0', proto: 1, max_payload: 1024, tls_required: true, ...info };
    const line = `INFO ${JSON.stringify(fields)}\r\n${afterInfo}`;
    const names: string[] = [];
    const sockets: Socket[] = [];
    const SNICallback = (host: string, done: (error: null) => void): void => {
      names.push(host);
      done(null);
    };
    const server = createServer((socket) => {
      sockets.push(socket.on('error', () => undefined));
      if (greeting === 'late' && sockets.length === 1) {
        socket.once('data', () => socket.write(line));
        return;
      }
      if (greeting !== 'first') socket.write(line);
      const secure = new TLSSocket(socket, { isServer: true, key, cert, SNICallback }).on('error', () => undefined);
      if (greeting === 'first') secure.once('secure', () => secure.write(line));
      secure.on('data', (bytes: Buffer) =>
        secure.write('PONG\r\n'.repeat(bytes.toString().split('PING\r\n').length - 1)),
      );
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const drop = (): void => sockets.forEach((socket) => socket.destroy());
    const stop = (): void => {
      server.close();
      drop();
    };
    cleanups.push(stop);
    return { port: (server.address() as AddressInfo).port, names, sockets, drop, stop };
  }

  async function connected(url: string, options: Partial<NatsBusOptions>): Promise<NatsBus> {
    // The fake server shares the client's thread, so on a busy machine the default of 2 s is too short.
    const timing = { connectTimeoutMs: 15_000, reconnectDelayMinMs: 5, reconnectDelayMaxMs: 20 };
    const bus = await connectBus({ url, name: 'test', ...timing, ...options });
    cleanups.push(() => bus.close());
    return bus;
  }

  const outcomeOf = (url: string, options: Partial<NatsBusOptions>): Promise<string> =>
    connected(url, options).then(
      () => 'connected',
      (error: unknown) => (error as Error).message,
    );

  describe.each([undefined, 'first'] as const)(
    'whether TLS starts before or after the NATS greeting (handshake mode: %s)',
    (greeting) => {
      it.each([
        ['a name, with a certificate for it', 'localhost', ['localhost'], /^connected$/],
        [
          'a name, with a certificate for its address',
          'localhost',
          ['elsewhere', '127.0.0.1'],
          /not valid for localhost: it lists DNS:elsewhere/,
        ],
        ['an address, with a certificate for it', '127.0.0.1', ['127.0.0.1'], /^connected$/],
        [
          'an address, with a certificate for localhost',
          '127.0.0.1',
          ['localhost', '10.0.0.1'],
          /not valid for 127\.0\.0\.1: it lists DNS:localhost/,
        ],
      ])('verifies the certificate against the configured host: %s', async (_, host, listed, expected) => {
        const certificate = await issueCertificate(folder, listed);
        const { port, names } = await serve(certificate, greeting && { greeting });
        expect(await outcomeOf(`tls://${host}:${port}`, { tls: { caFile: certificate.certFile } })).toMatch(expected);
        expect([...new Set(names)]).toEqual(host === 'localhost' ? [host] : []);
      });
    },
  );

  it.each([
    ['an address', '127.0.0.1', ['127.0.0.1']],
    ['a name', 'localhost', ['localhost']],
  ])('fails over to an advertised cluster address after connecting to %s', async (_, host, listed) => {
    const certificate = await issueCertificate(folder, listed);
    const advertised = await serve(certificate);
    const named = await serve(certificate, { info: { connect_urls: [`127.0.0.1:${advertised.port}`] } });
    const bus = await connected(`tls://${host}:${named.port}`, { tls: { caFile: certificate.certFile } });
    named.stop();
    await until('the reconnect', () => bus.stats().reconnects === 1);
    expect(bus.server).toBe(`127.0.0.1:${advertised.port}`);
  });

  it('is re-established if the broker expects TLS first but its greeting says TLS is not required, as behind a TLS proxy', async () => {
    const certificate = await issueCertificate(folder, ['127.0.0.1']);
    const server = await serve(certificate, { greeting: 'first', info: { tls_required: false } });
    const bus = await connected(`tls://127.0.0.1:${server.port}`, { tls: { caFile: certificate.certFile } });
    server.drop();
    await until('the reconnect', () => bus.stats().reconnects === 1);
    await expect(bus.flush()).resolves.toBeUndefined();
  });

  it('connects to a server that sends its INFO line late', async () => {
    const certificate = await issueCertificate(folder, ['127.0.0.1']);
    const { port, sockets } = await serve(certificate, { greeting: 'late' });
    expect(await outcomeOf(`tls://127.0.0.1:${port}`, { tls: { caFile: certificate.certFile } })).toBe('connected');
    expect(sockets).toHaveLength(2);
  });

  it('fails with advice to use a tls:// address if a nats:// address points to a server that expects TLS first', async () => {
    const { port } = await serve(await issueCertificate(folder, ['127.0.0.1']), { greeting: 'first' });
    expect(await outcomeOf(`nats://127.0.0.1:${port}`, { connectTimeoutMs: 1_000 })).toContain(
      'needs a tls:// address',
    );
  });

  it("ignores plaintext injected between the server's greeting (INFO) and the TLS handshake", async () => {
    const certificate = await issueCertificate(folder, ['127.0.0.1']);
    const { port } = await serve(certificate, { afterInfo: "-ERR 'Authorization Violation'\r\n" });
    expect(await outcomeOf(`tls://127.0.0.1:${port}`, { tls: { caFile: certificate.certFile } })).toBe('connected');
  });

  it('refuses a server without TLS', async () => {
    const { port } = await serve(await issueCertificate(folder, ['127.0.0.1']), { info: { tls_required: false } });
    expect(await outcomeOf(`tls://127.0.0.1:${port}`, {})).toContain('does not offer it');
  });
});
