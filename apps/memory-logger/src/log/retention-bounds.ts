import { DAY_MS } from '@concordat/protocol';
import { type LoggerSettings } from '../config';

/** The settings that determine how much the log retains. */
export type RetentionSettings = Pick<
  LoggerSettings,
  'RETENTION_DAYS' | 'CRITICAL_RETENTION_DAYS' | 'AUDIT_RETENTION_DAYS' | 'LOG_MEBIBYTES_MAX' | 'ARCHIVE_MEBIBYTES_MAX'
>;

/** The retention times and size limits that are in effect. */
export interface RetentionBounds {
  readonly ageMaxMs: number;
  readonly criticalAgeMaxMs: number;
  readonly auditAgeMaxMs: number;
  readonly bytesMax: number;
  /** Infinity if only the disk limits the archive. */
  readonly archiveBytesMax: number;
}

const MEBIBYTE = 1 << 20;
const AUDIT_DAYS = 400;

/** Resolves `auto`. Only a limit that the operator has set deletes tickets early. */
export function retentionBounds(settings: RetentionSettings): RetentionBounds {
  const { RETENTION_DAYS: days, LOG_MEBIBYTES_MAX: size, AUDIT_RETENTION_DAYS, ARCHIVE_MEBIBYTES_MAX } = settings;
  return {
    ageMaxMs: days * DAY_MS,
    criticalAgeMaxMs: Math.max(days, settings.CRITICAL_RETENTION_DAYS) * DAY_MS,
    auditAgeMaxMs: Math.max(days, AUDIT_RETENTION_DAYS === 'auto' ? AUDIT_DAYS : AUDIT_RETENTION_DAYS) * DAY_MS,
    bytesMax: size * MEBIBYTE,
    archiveBytesMax: (ARCHIVE_MEBIBYTES_MAX === 'auto' ? Infinity : ARCHIVE_MEBIBYTES_MAX) * MEBIBYTE,
  };
}
