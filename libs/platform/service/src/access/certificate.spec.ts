import 'reflect-metadata';
import { KeyObject, webcrypto } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:https';
import { type AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect } from 'node:tls';
import { X509CertificateGenerator } from '@peculiar/x509';
import { type SettingProblem } from '../settings';
import { followCertificate, readCertificate } from './certificate';

const P256 = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' };

describe('the TLS certificate of an HTTP server', () => {
  const folder = mkdtempSync(join(tmpdir(), 'concordat-certificate-'));
  const [certFile, keyFile] = [join(folder, 'tls.pem'), join(folder, 'tls-key.pem')];
  afterAll(() => rmSync(folder, { recursive: true }));

  /** Writes a TLS certificate with the given common name, and its key. */
  async function issue(name: string): Promise<void> {
    const keys = await webcrypto.subtle.generateKey(P256, true, ['sign', 'verify']);
    const certificate = await X509CertificateGenerator.createSelfSigned({
      name: `CN=${name}`,
      keys,
      signingAlgorithm: P256,
    });
    writeFileSync(keyFile, KeyObject.from(keys.privateKey).export({ type: 'pkcs8', format: 'pem' }));
    writeFileSync(certFile, certificate.toString('pem'));
  }

  it('is reloaded without a restart when its files are renewed', async () => {
    await issue('first');
    const problems: SettingProblem[] = [];
    const certificate = readCertificate({ HTTP_TLS_CERT_FILE: certFile, HTTP_TLS_KEY_FILE: keyFile }, problems);
    expect(problems).toEqual([]);
    const server = createServer({ cert: certificate!.cert, key: certificate!.key });
    followCertificate(server, certificate!, 20);
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const shown = async (): Promise<unknown> => {
      // Skip verification: the certificates are self-signed, and the test checks only which one is served.
      const socket = connect({ ...(server.address() as AddressInfo), host: '127.0.0.1', rejectUnauthorized: false });
      await once(socket, 'secureConnect');
      const { subject } = socket.getPeerCertificate();
      socket.destroy();
      return subject.CN;
    };
    expect(await shown()).toBe('first');
    await issue('second');
    // Poll without a pause, because each connection takes long enough. Jest's timeout ends the loop if the certificate
    // never changes.
    while ((await shown()) !== 'second');
    server.close();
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
