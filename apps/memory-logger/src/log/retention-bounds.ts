import { DAY_MS } from '@concordat/protocol';
import { DEFAULTS, type LoggerSettings } from '../config';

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
  readonly archiveBytesMax: number;
}

const MEBIBYTE = 1 << 20;
/** The size holds 1,000 tickets a day for that time. */
const NEW_LOG = { days: 400, archiveMebibytes: 3_072 };

/** Resolves `auto`. The disk of an earlier release's log, or of one with a lowered limit, may be too small for more. */
export function retentionBounds(settings: RetentionSettings, isFromEarlierRelease: boolean): RetentionBounds {
  const { RETENTION_DAYS: days, LOG_MEBIBYTES_MAX: size, AUDIT_RETENTION_DAYS, ARCHIVE_MEBIBYTES_MAX } = settings;
  const autoDays = isFromEarlierRelease ? days : NEW_LOG.days;
  const isSmall = isFromEarlierRelease || size < Number(DEFAULTS.LOG_MEBIBYTES_MAX);
  const autoSize = isSmall ? size : Math.max(size, NEW_LOG.archiveMebibytes);
  return {
    ageMaxMs: days * DAY_MS,
    criticalAgeMaxMs: Math.max(days, settings.CRITICAL_RETENTION_DAYS) * DAY_MS,
    auditAgeMaxMs: Math.max(days, AUDIT_RETENTION_DAYS === 'auto' ? autoDays : AUDIT_RETENTION_DAYS) * DAY_MS,
    bytesMax: size * MEBIBYTE,
    archiveBytesMax: (ARCHIVE_MEBIBYTES_MAX === 'auto' ? autoSize : ARCHIVE_MEBIBYTES_MAX) * MEBIBYTE,
  };
}
