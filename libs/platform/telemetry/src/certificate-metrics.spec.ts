import 'reflect-metadata';
import { webcrypto } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { X509CertificateGenerator } from '@peculiar/x509';
import { createCertificateMetrics } from './certificate-metrics';
import { createMeters } from './meters';

const P256 = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' };

describe('the metric for TLS certificate expiry', () => {
  const folder = mkdtempSync(join(tmpdir(), 'concordat-certificate-'));
  const file = join(folder, 'tls.pem');
  afterAll(() => rmSync(folder, { recursive: true }));

  async function issue(notAfter: string): Promise<void> {
    const keys = await webcrypto.subtle.generateKey(P256, true, ['sign', 'verify']);
    const certificate = await X509CertificateGenerator.createSelfSigned({
      ...{ keys, signingAlgorithm: P256, notBefore: new Date(0), notAfter: new Date(notAfter) },
    });
    writeFileSync(file, certificate.toString('pem'));
  }

  it('reports the expiry time, follows a renewal, and ignores a partially written file', async () => {
    const meters = createMeters(undefined, { processMetrics: false });
    createCertificateMetrics(meters).follow(
      { HTTP_TLS_CERT_FILE: file, NATS_TLS_CERT_FILE: '' },
      { brokerCertificates: () => [] },
    );
    const shown = async (): Promise<string[]> =>
      (await meters.scrape()).body.split('\n').filter((line) => line.startsWith('tls_'));
    const endingAt = (seconds: number): string[] => [
      `tls_certificate_end_timestamp_seconds{use="http"} ${seconds}`,
      'tls_certificate_end_timestamp_seconds{use="nats"} 0',
      'tls_certificate_end_timestamp_seconds{use="nats_ca"} 0',
      'tls_certificate_end_timestamp_seconds{use="broker"} 0',
    ];

    await issue('2030-01-01T00:00:00Z');
    expect(await shown()).toEqual(endingAt(1_893_456_000));
    await issue('2031-01-01T00:00:00Z');
    expect(await shown()).toEqual(endingAt(1_924_992_000));
    writeFileSync(file, '-----BEGIN');
    expect(await shown()).toEqual(endingAt(1_924_992_000));
  });
});
