import { type X509Certificate } from 'node:crypto';
import { type NatsBus } from '@concordat/nats';
import { DAY_MS } from '@concordat/protocol';
import {
  CERTIFICATE_USES,
  type CertificateFiles,
  type CertificateUse,
  readCertificateExpiries,
} from '@concordat/telemetry';
import { type Problem } from './problems';

/** The same period as in the alert CertificateEnding. */
const WARNING_MS = 14 * DAY_MS;
const READ_INTERVAL_MS = 10_000;
/** The interval between checks whether the broker has renewed a certificate that expires soon. */
const PROBE_INTERVAL_MS = 60_000;

const NAMES: Readonly<Record<CertificateUse, string>> = {
  http: 'the TLS certificate in HTTP_TLS_CERT_FILE',
  nats: 'the TLS certificate in NATS_TLS_CERT_FILE',
  nats_ca: "the authority's certificate in NATS_TLS_CA_FILE",
  broker: "the NATS server's TLS certificate",
};

function problemsOf(use: CertificateUse, expiryMs: number | undefined): readonly Problem[] {
  if (expiryMs === undefined || expiryMs - Date.now() >= WARNING_MS) return [];
  const time = new Date(expiryMs).toISOString().replace('.000', '');
  return expiryMs < Date.now()
    ? [{ code: 'certificate_expired', message: `${NAMES[use]} expired at ${time}, so new connections fail: renew it` }]
    : [{ code: 'certificate_expiring', message: `${NAMES[use]} expires at ${time}: renew it` }];
}

/** Returns a problem for each certificate that has expired or expires within two weeks. */
export function certificateProblems(files: CertificateFiles, broker: readonly X509Certificate[]): readonly Problem[] {
  const expiries = readCertificateExpiries(files, broker);
  return CERTIFICATE_USES.flatMap((use) => problemsOf(use, expiries[use]));
}

/** Keeps the certificate problems of a running process up to date, including after a renewal. */
export class CertificateWatch {
  problems: readonly Problem[] = [];
  private broker: readonly X509Certificate[] = [];
  private readAtMs = -Infinity;
  private probedAtMs = performance.now();

  constructor(
    private readonly files: CertificateFiles,
    private readonly bus: Pick<NatsBus, 'brokerCertificates' | 'refreshBrokerCertificates'>,
  ) {}

  /** Reads the certificates if they are due. Call this periodically. */
  check(): void {
    const nowMs = performance.now();
    const broker = this.bus.brokerCertificates();
    if (broker === this.broker && nowMs - this.readAtMs < READ_INTERVAL_MS) return;
    this.broker = broker;
    this.readAtMs = nowMs;
    this.problems = certificateProblems(this.files, broker);
    if (nowMs - this.probedAtMs < PROBE_INTERVAL_MS || certificateProblems({}, broker).length === 0) return;
    this.probedAtMs = nowMs;
    // If the probe fails, the last known certificate is still reported.
    this.bus.refreshBrokerCertificates().catch(() => undefined);
  }
}
