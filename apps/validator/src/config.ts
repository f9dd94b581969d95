import { isId } from '@concordat/protocol';
import {
  ADDRESS_SETTINGS,
  choiceSetting,
  type Environment,
  flagSetting,
  readGenesis,
  readSettings,
  SettingsError,
} from '@concordat/service';
import { LOG_LEVELS } from '@concordat/telemetry';
import { z } from 'zod';

/** Every setting by its name in the environment. */
export const SCHEMAS = {
  /** The swarm that it watches. */
  GENESIS_FILE: z.string(),
  /** The validator's name in subjects and logs. Several validators need different names. */
  NODE_ID: z.string().refine(isId, 'must be [A-Za-z0-9_-]{1,63}'),
  /** Folder with one file for each proof. Members keep the proofs too. */
  DATA_DIR: z.string(),
  ...ADDRESS_SETTINGS,
  LOG_LEVEL: choiceSetting(...LOG_LEVELS),
  /** Lines for people instead of JSON. */
  LOG_PRETTY: flagSetting,
};

/** Defaults as text, besides those that the schemas have. */
export const DEFAULTS = {
  NODE_ID: 'validator',
  NATS_URL: 'nats://127.0.0.1:4222',
  HTTP_HOST: '127.0.0.1',
  HTTP_PORT: '8102',
  LOG_LEVEL: 'info',
  LOG_PRETTY: 'false',
};

/** Settings of a validator. */
export type ValidatorSettings = { readonly [K in keyof typeof SCHEMAS]: z.output<(typeof SCHEMAS)[K]> };

/** Reads settings and genesis. Throws a SettingsError that names everything that is wrong. */
export function configure(env: Environment) {
  const { settings, problems: found } = readSettings(SCHEMAS, DEFAULTS, env);
  const problems = [...found];
  const genesis = settings.GENESIS_FILE === undefined ? undefined : readGenesis(settings.GENESIS_FILE, problems);
  if (genesis === undefined || problems.length > 0) throw new SettingsError(problems);
  return { settings: settings as ValidatorSettings, genesis };
}
