import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';

/**
 * The TLS certificates that a process depends on: its own for the HTTP API and for the broker, the authority with which
 * it verifies the broker, and the broker's.
 */
export const CERTIFICATE_USES = ['http', 'nats', 'nats_ca', 'broker'] as const;
export type CertificateUse = (typeof CERTIFICATE_USES)[number];

/** The settings that name TLS certificate files. An empty string means no certificate. */
export interface CertificateFiles {
  readonly HTTP_TLS_CERT_FILE?: string;
  readonly NATS_TLS_CERT_FILE?: string;
  readonly NATS_TLS_CA_FILE?: string;
}

const PEM = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g;

function certificatesIn(file = ''): readonly X509Certificate[] {
  if (file === '') return [];
  try {
    return (readFileSync(file, 'latin1').match(PEM) ?? []).map((pem) => new X509Certificate(pem));
  } catch {
    // The file may be in the middle of a renewal.
    return [];
  }
}

const sortedExpiries = (certificates: readonly X509Certificate[]): readonly number[] =>
  certificates.map(({ validTo }) => Date.parse(validTo)).sort((a, b) => a - b);

/** A chain expires with its first certificate to expire. The root is left out, because a verifier uses its own copy. */
const chainExpiry = (chain: readonly X509Certificate[]): number | undefined =>
  sortedExpiries(chain.filter(({ subject, issuer }, index) => index === 0 || subject !== issuer))[0];

/** A file may also contain unrelated authorities, and an old certificate of the broker's authority next to a new one. */
function authorityExpiry(trusted: readonly X509Certificate[], broker: readonly X509Certificate[]): number | undefined {
  const issuers = trusted.filter(({ subject }) => subject === broker.at(-1)?.issuer);
  return sortedExpiries(issuers.length > 0 ? issuers : trusted).at(-1);
}

/**
 * Returns when each certificate expires, in milliseconds since 1970, or undefined if there is none or it cannot be read.
 * `broker` is the broker's certificate, followed by its issuers.
 */
export const readCertificateExpiries = (
  files: CertificateFiles,
  broker: readonly X509Certificate[],
): Readonly<Record<CertificateUse, number | undefined>> => ({
  http: chainExpiry(certificatesIn(files.HTTP_TLS_CERT_FILE)),
  nats: chainExpiry(certificatesIn(files.NATS_TLS_CERT_FILE)),
  nats_ca: authorityExpiry(certificatesIn(files.NATS_TLS_CA_FILE), broker),
  broker: chainExpiry(broker),
});
