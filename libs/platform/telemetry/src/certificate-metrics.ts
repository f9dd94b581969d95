import { type X509Certificate } from 'node:crypto';
import { CERTIFICATE_USES, type CertificateFiles, readCertificateExpiries } from './certificate-expiry';
import { type Meters } from './meters';

/** A connection that knows the broker's TLS certificate and its issuers. */
export interface BrokerCertificates {
  brokerCertificates(): readonly X509Certificate[];
}

/**
 * Creates the metric for the expiry time of a process's TLS certificates. After a call of `follow`, the
 * certificate files are read before each scrape, because they can be renewed while the process runs.
 */
export function createCertificateMetrics({
  closedGauge,
  sampleBeforeScrape,
}: Pick<Meters, 'closedGauge' | 'sampleBeforeScrape'>) {
  const end = closedGauge(
    'tls_certificate_end_timestamp_seconds',
    "Expiry time of a TLS certificate in seconds since 1970, or 0 if there is none: the process's own (http, nats), the broker's (broker), or its authority's (nats_ca).",
    'use',
    CERTIFICATE_USES,
  );
  return {
    follow(files: CertificateFiles, bus: BrokerCertificates): void {
      sampleBeforeScrape(() => {
        const expiries = readCertificateExpiries(files, bus.brokerCertificates());
        for (const use of CERTIFICATE_USES) {
          const expiryMs = expiries[use];
          if (expiryMs !== undefined) end.set(use, expiryMs / 1_000);
        }
      });
    },
  };
}
