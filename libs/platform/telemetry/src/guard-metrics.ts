import { createBusMetrics, type MeteredBus } from './bus-metrics';
import { type CertificateFiles } from './certificate-expiry';
import { type BrokerCertificates, createCertificateMetrics } from './certificate-metrics';
import { type Meters } from './meters';

/**
 * Creates the metrics that all appointed guards share: the connection to the broker, and the expiry times of the TLS
 * certificates and the appointment.
 */
export function createGuardMetrics(meters: Meters) {
  const bus = createBusMetrics(meters);
  const certificates = createCertificateMetrics(meters);
  const end = meters.gauge(
    'guard_appointment_end_timestamp_seconds',
    "Expiry time of this guard's appointment, in seconds since 1970.",
  );
  return {
    follow(connection: MeteredBus & BrokerCertificates, files: CertificateFiles): void {
      bus.follow(connection);
      certificates.follow(files, connection);
    },
    setAppointmentEnd(untilMs: number): void {
      end.set(untilMs / 1_000);
    },
  };
}
