import { PROTECTION_LEVELS } from '@concordat/guards';
import {
  choiceSetting,
  COMMON_DEFAULTS,
  configureGuard,
  type Environment,
  GUARD_SETTINGS,
  guardConfig,
  PAGE_DEFAULTS,
  PAGE_SETTINGS,
} from '@concordat/service';
import { z } from 'zod';

/** The schema of each setting, by the name of its environment variable. */
export const SCHEMAS = {
  ...GUARD_SETTINGS,
  ...PAGE_SETTINGS,
  /** Directory for the state that the orchestrator keeps across restarts. */
  DATA_DIR: z.string(),
  /** Protection level to use until an operator sets one. The operator's choice survives restarts. */
  PROTECTION_LEVEL: choiceSetting(...PROTECTION_LEVELS),
};

/** Default values as strings, in addition to the defaults in the schemas. */
export const DEFAULTS = {
  ...COMMON_DEFAULTS,
  HTTP_PORT: '8100',
  ...PAGE_DEFAULTS,
  PROTECTION_LEVEL: 'standard',
};

/** Loads the settings, key and appointment. Throws a SettingsError that lists every problem. */
export function configure(env: Environment) {
  const { settings, identity } = configureGuard(SCHEMAS, DEFAULTS, env, 'orchestrator');
  return { ...guardConfig('orchestrator', identity, settings), settings, identity };
}

/** The validated configuration of the orchestrator. */
export type OrchestratorConfig = ReturnType<typeof configure>;
