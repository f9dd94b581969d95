import { isId } from '@concordat/protocol';
import {
  COMMON_DEFAULTS,
  COMMON_SETTINGS,
  type Environment,
  guardConfig,
  readGenesis,
  readSettings,
  SettingsError,
} from '@concordat/service';
import { z } from 'zod';

/** The schema of each setting, by the name of its environment variable. */
export const SCHEMAS = {
  /** Genesis file of the swarm that the validator watches. */
  GENESIS_FILE: z.string(),
  /** The validator's name in NATS subjects and logs. Each validator needs a unique name. */
  NODE_ID: z.string().refine(isId, 'must be [A-Za-z0-9_-]{1,63}'),
  /** Directory in which the validator stores one file per proof. Members store the proofs too. */
  DATA_DIR: z.string(),
  ...COMMON_SETTINGS,
};

/** Default values as strings, in addition to the defaults in the schemas. */
export const DEFAULTS = {
  NODE_ID: 'validator',
  ...COMMON_DEFAULTS,
  HTTP_PORT: '8102',
};

/** The parsed settings of the validator. */
type ValidatorSettings = { readonly [K in keyof typeof SCHEMAS]: z.output<(typeof SCHEMAS)[K]> };

/** Loads the settings and the genesis. Throws a SettingsError that lists every problem. */
export function configure(env: Environment) {
  const { settings, problems: found } = readSettings(SCHEMAS, DEFAULTS, env);
  const problems = [...found];
  const genesis = settings.GENESIS_FILE === undefined ? undefined : readGenesis(settings.GENESIS_FILE, problems);
  if (genesis === undefined || problems.length > 0) throw new SettingsError(problems);
  const valid = settings as ValidatorSettings;
  return { ...guardConfig('validator', { genesis, nodeId: valid.NODE_ID }, valid), settings: valid, genesis };
}

/** The validated configuration of the validator. */
export type ValidatorConfig = ReturnType<typeof configure>;
