import { generateKeyPairSync } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, renameSync, rmSync, symlinkSync, utimesSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:https';
import { type AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect } from 'node:tls';
import { issueCertificate, type TestCertificate } from '@concordat/nats/testing';
import { type SettingProblem } from '../settings';
import { followCertificate, readCertificate } from './certificate';

describe('the TLS certificate of an HTTP server', () => {
  const folder = mkdtempSync(join(tmpdir(), 'concordat-certificate-'));
  const certFile = join(folder, 'cert');
  const keyFile = join(folder, 'key');
  let first: TestCertificate;
  let second: TestCertificate;
  let server: Server | undefined;
  let nowMs = 0;

  /** Replaces both files as Kubernetes updates a Secret's volume. Their modification time stays the same. */
  function mount(certificate: TestCertificate): void {
    const version = mkdtempSync(join(folder, '..version'));
    for (const name of ['cert', 'key'] as const) {
      writeFileSync(join(version, name), certificate[name]);
      utimesSync(join(version, name), 0, 0);
    }
    symlinkSync(version, join(folder, '..next'));
    renameSync(join(folder, '..next'), join(folder, '..data'));
  }

  beforeAll(async () => {
    first = await issueCertificate(folder, ['first']);
    second = await issueCertificate(folder, ['second']);
    for (const name of ['cert', 'key']) symlinkSync(join('..data', name), join(folder, name));
  });
  beforeEach(() => {
    mount(first);
    jest.spyOn(performance, 'now').mockImplementation(() => nowMs);
  });
  afterEach(() => {
    jest.restoreAllMocks();
    server?.close();
  });
  afterAll(() => rmSync(folder, { recursive: true }));

  async function start(whileStarting?: () => void): Promise<void> {
    const certificate = readCertificate({ HTTP_TLS_CERT_FILE: certFile, HTTP_TLS_KEY_FILE: keyFile }, [])!;
    server = createServer({ cert: certificate.cert, key: certificate.key });
    whileStarting?.();
    followCertificate(server, certificate);
    await once(server.listen(0, '127.0.0.1'), 'listening');
  }

  /** Returns the name in the certificate that a client receives ten seconds later. */
  async function served(): Promise<string | undefined> {
    nowMs += 10_000;
    // Skip verification: the certificates are self-signed, and the test checks only which one is served.
    const socket = connect({ ...(server?.address() as AddressInfo), host: '127.0.0.1', rejectUnauthorized: false });
    await once(socket, 'secureConnect');
    const { subjectaltname } = socket.getPeerCertificate();
    socket.destroy();
    return subjectaltname?.replace('DNS:', '');
  }

  it('is reloaded if it was renewed while the service started', async () => {
    await start(() => mount(second));
    expect(await served()).toBe('second');
  });

  it('is reloaded after each update of a Kubernetes volume', async () => {
    await start();
    expect([await served(), await served()]).toEqual(['first', 'first']);
    mount(second);
    expect([await served(), await served()]).toEqual(['second', 'second']);
    mount(first);
    expect(await served()).toBe('first');
  });

  const otherType = generateKeyPairSync('ed25519').privateKey.export({ type: 'pkcs8', format: 'pem' });
  it.each([
    ['only the key is new', () => writeFileSync(keyFile, second.key)],
    ['only the certificate is new', () => writeFileSync(certFile, second.cert)],
    ['the key has another algorithm', () => writeFileSync(keyFile, otherType)],
    ['a file is empty', () => writeFileSync(certFile, '')],
    ['a file is missing', () => rmSync(join(folder, '..data', 'key'))],
  ])('stays in use while %s, until the renewal is complete', async (_, begin) => {
    await start();
    begin();
    expect(await served()).toBe('first');
    writeFileSync(keyFile, second.key);
    writeFileSync(certFile, second.cert);
    expect(await served()).toBe('second');
  });

  it.each([
    ['a key is missing', { HTTP_TLS_CERT_FILE: certFile }, 'HTTP_TLS_KEY_FILE', 'is missing'],
    ['a certificate is missing', { HTTP_TLS_KEY_FILE: keyFile }, 'HTTP_TLS_CERT_FILE', 'is missing'],
    [
      'a file is missing',
      { HTTP_TLS_CERT_FILE: '/nowhere', HTTP_TLS_KEY_FILE: keyFile },
      'HTTP_TLS_CERT_FILE',
      'ENOENT',
    ],
    [
      'the certificate file contains a key',
      { HTTP_TLS_CERT_FILE: keyFile, HTTP_TLS_KEY_FILE: keyFile },
      'HTTP_TLS_CERT_FILE',
      'not a matching PEM certificate and key',
    ],
  ])('is rejected with the name of the setting when %s', (_, settings, key, message) => {
    const problems: SettingProblem[] = [];
    expect(readCertificate(settings, problems)).toBeUndefined();
    expect(problems).toEqual([{ key, message: expect.stringContaining(message) as string }]);
  });
});
