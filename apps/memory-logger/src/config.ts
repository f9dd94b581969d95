import {
  choiceSetting,
  configureGuard,
  type Environment,
  flagSetting,
  GUARD_SETTINGS,
  integerSetting,
} from '@concordat/service';
import { LOG_LEVELS } from '@concordat/telemetry';
import { z } from 'zod';

/** Every setting by its name in the environment. */
export const SCHEMAS = {
  ...GUARD_SETTINGS,
  /** Folder of the log. */
  DATA_DIR: z.string(),
  /** Secret that authenticates the log's lines; created if missing, safer on another disk. Unset: `DATA_DIR/log-key`. */
  LOG_KEY_FILE: z.string(),
  /** Days for which the logger keeps entries, by the members' time. */
  RETENTION_DAYS: integerSetting(1, 3_650),
  /** The same for critical entries. */
  CRITICAL_RETENTION_DAYS: integerSetting(1, 3_650),
  /** Above this size the logger drops the oldest witnessed entries early. At twice the size it stops logging. */
  LOG_MEBIBYTES_MAX: integerSetting(16, 65_536),
  /** Interval at which the logger asks the members to witness its head. A critical entry does not wait. */
  HEAD_INTERVAL_MS: integerSetting(100, 3_600_000),
  LOG_LEVEL: choiceSetting(...LOG_LEVELS),
  /** Lines for people instead of JSON. */
  LOG_PRETTY: flagSetting,
};

/** Defaults as text, besides those that the schemas have. */
export const DEFAULTS = {
  NATS_URL: 'nats://127.0.0.1:4222',
  HTTP_HOST: '127.0.0.1',
  HTTP_PORT: '8103',
  LOG_KEY_FILE: '',
  RETENTION_DAYS: '7',
  CRITICAL_RETENTION_DAYS: '90',
  LOG_MEBIBYTES_MAX: '256',
  HEAD_INTERVAL_MS: '5000',
  LOG_LEVEL: 'info',
  LOG_PRETTY: 'false',
};

/** Settings of a memory-logger. */
export type LoggerSettings = { readonly [K in keyof typeof SCHEMAS]: z.output<(typeof SCHEMAS)[K]> };

/** Reads settings, genesis, key and appointment. Throws a SettingsError that names everything that is wrong. */
export function configure(env: Environment) {
  const { settings, identity } = configureGuard(SCHEMAS, DEFAULTS, env, 'memory-logger');
  const keyFile = settings.LOG_KEY_FILE || `${settings.DATA_DIR}/log-key`;
  return { settings: { ...settings, LOG_KEY_FILE: keyFile }, identity };
}
