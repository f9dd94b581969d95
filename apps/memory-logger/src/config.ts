import {
  COMMON_DEFAULTS,
  configureGuard,
  type Environment,
  GUARD_SETTINGS,
  guardConfig,
  integerSetting,
} from '@concordat/service';
import { z } from 'zod';

const integerOrAuto = (min: number, max: number) =>
  z
    .string()
    .toLowerCase()
    .refine(
      (text) => text === 'auto' || integerSetting(min, max).safeParse(text).success,
      `must be auto, or an integer from ${min} to ${max}`,
    )
    .transform((text) => (text === 'auto' ? text : Number(text)));

/** The schema of each setting, by the name of its environment variable. */
export const SCHEMAS = {
  ...GUARD_SETTINGS,
  /** Directory in which the audit log is stored. */
  DATA_DIR: z.string(),
  /**
   * File with the secret key that authenticates the log's lines. It is created if missing, and is safer on another
   * disk. A copy with a checksum is stored next to it. If unset, `DATA_DIR/log-key` is used.
   */
  LOG_KEY_FILE: z.string(),
  /** Number of days for which entries are retained, measured by the members' log time. */
  RETENTION_DAYS: integerSetting(1, 3_650),
  /** Number of days for which evidence, operators' changes and critical threats are retained at least. */
  CRITICAL_RETENTION_DAYS: integerSetting(1, 3_650),
  /** Number of days for which finished tickets and changes are retained at least. `auto` is 400. */
  AUDIT_RETENTION_DAYS: integerOrAuto(1, 3_660),
  /** Size limit in MiB of the archive, above which it deletes entries early. `auto` is no limit but the disk. */
  ARCHIVE_MEBIBYTES_MAX: integerOrAuto(4, 1_048_576),
  /**
   * Size limit in MiB of the log files. Above it, the logger prunes the oldest witnessed
   * files, and moves their tickets, changes, evidence and reports to the archive.
   */
  LOG_MEBIBYTES_MAX: integerSetting(4, 65_536),
  /**
   * Interval in milliseconds at which the logger submits the log's size and Merkle root to the members, who record
   * them. After a critical entry, the logger submits them immediately.
   */
  HEAD_INTERVAL_MS: integerSetting(100, 3_600_000),
};

/** Default values as strings, in addition to the defaults in the schemas. */
export const DEFAULTS = {
  ...COMMON_DEFAULTS,
  HTTP_PORT: '8103',
  LOG_KEY_FILE: '',
  RETENTION_DAYS: '7',
  CRITICAL_RETENTION_DAYS: '90',
  AUDIT_RETENTION_DAYS: 'auto',
  ARCHIVE_MEBIBYTES_MAX: 'auto',
  LOG_MEBIBYTES_MAX: '256',
  HEAD_INTERVAL_MS: '5000',
};

/** The parsed settings of the memory logger. */
export type LoggerSettings = { readonly [K in keyof typeof SCHEMAS]: z.output<(typeof SCHEMAS)[K]> };

/** Loads the settings, genesis, key and appointment. Throws a SettingsError that lists every problem. */
export function configure(env: Environment) {
  const { settings, identity } = configureGuard(SCHEMAS, DEFAULTS, env, 'memory-logger');
  const keyFile = settings.LOG_KEY_FILE || `${settings.DATA_DIR}/log-key`;
  return {
    ...guardConfig('memory-logger', identity, settings),
    settings: { ...settings, LOG_KEY_FILE: keyFile },
    identity,
  };
}

/** The validated configuration of the memory logger. */
export type LoggerConfig = ReturnType<typeof configure>;
