import { PROTECTION_LEVELS } from '@concordat/guards';
import {
  choiceSetting,
  configureGuard,
  type Environment,
  flagSetting,
  GUARD_SETTINGS,
  PAGE_DEFAULTS,
  PAGE_SETTINGS,
} from '@concordat/service';
import { LOG_LEVELS } from '@concordat/telemetry';
import { z } from 'zod';

/** Every setting by its name in the environment. */
export const SCHEMAS = {
  ...GUARD_SETTINGS,
  ...PAGE_SETTINGS,
  /** Folder of the state that the orchestrator keeps across restarts. */
  DATA_DIR: z.string(),
  /** The level until an operator chooses one. The operator's choice survives restarts. */
  PROTECTION_LEVEL: choiceSetting(...PROTECTION_LEVELS),
  LOG_LEVEL: choiceSetting(...LOG_LEVELS),
  /** Lines for people instead of JSON. */
  LOG_PRETTY: flagSetting,
};

/** Defaults as text, besides those that the schemas have. */
export const DEFAULTS = {
  NATS_URL: 'nats://127.0.0.1:4222',
  HTTP_HOST: '127.0.0.1',
  HTTP_PORT: '8100',
  ...PAGE_DEFAULTS,
  PROTECTION_LEVEL: 'standard',
  LOG_LEVEL: 'info',
  LOG_PRETTY: 'false',
};

/** Reads settings, key and appointment. Throws a SettingsError that names everything that is wrong. */
export const configure = (env: Environment) => configureGuard(SCHEMAS, DEFAULTS, env, 'orchestrator');
