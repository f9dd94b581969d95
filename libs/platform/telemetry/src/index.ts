export { createBusMetrics } from './bus-metrics';
export {
  CERTIFICATE_USES,
  type CertificateFiles,
  type CertificateUse,
  readCertificateExpiries,
} from './certificate-expiry';
export { createCertificateMetrics } from './certificate-metrics';
export { createDiskMetrics, type DiskSpace, readDiskSpace } from './disk-metrics';
export { createEmitCounter } from './emit-metrics';
export { createGuardMetrics } from './guard-metrics';
export { createLogger, LOG_LEVELS } from './logger';
export { createMeters, type MeterOptions } from './meters';
export {
  createMetrics,
  DETECTION_KINDS,
  LOAD_RESOURCES,
  type LoadResource,
  MEMBER_STATES,
  type PhaseName,
  QUEUE_LANES,
  type NodeMetrics,
} from './metrics';
export { type FinishedSpan, openTraces, type SpanIds, type TraceSink } from './traces';
