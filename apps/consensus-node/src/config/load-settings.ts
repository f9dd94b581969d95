import { fileText, JsonFileError, lineOfField, settingsJson } from '@concordat/crypto';
import {
  type Environment,
  GENESIS_ADVICE,
  type RawSetting,
  normalizeSetting,
  readSetting,
  type SettingProblem,
  shownSetting,
} from '@concordat/service';
import { type z } from 'zod';
import { withFollowingDefaults } from './constraints';
import {
  COMPARED,
  type ComparedSettings,
  DEFAULTS,
  LOCAL,
  type LocalSettings,
  NOT_BUILT,
  PROFILES,
  REQUIRED,
} from './settings';

/** The parsed settings, with the problems that can be found without the genesis. */
export interface LoadedSettings {
  /** The valid settings. All settings are present if `problems` is empty. */
  readonly settings: Partial<LocalSettings>;
  readonly compared: ComparedSettings;
  /** The names of the settings that were set explicitly, not by a profile or a default. */
  readonly explicit: ReadonlySet<string>;
  readonly problems: readonly SettingProblem[];
}

type ExplicitSetting = RawSetting & { readonly text: string };

const KNOWN = new Set([...Object.keys({ ...REQUIRED, ...LOCAL, ...COMPARED }), ...NOT_BUILT, 'PROFILE']);
const isTooNew = (name: string): boolean => NOT_BUILT.includes(name) || name.startsWith('REPUTATION_');

/** Reads a configuration file: a JSON object with the settings' names in lower snake case. */
function fromFile(bytes: Uint8Array, path: string, problems: SettingProblem[]): Map<string, ExplicitSetting> {
  const found = new Map<string, ExplicitSetting>();
  const fields = settingsJson(bytes);
  if (typeof fields !== 'object' || fields === null || Array.isArray(fields)) {
    problems.push({ key: 'CONFIG_FILE', message: `is not a JSON object: ${path}` });
    return found;
  }
  for (const [name, value] of Object.entries(fields) as [string, unknown][]) {
    const upper = name.toUpperCase();
    const key = `${name} (in ${path}, line ${lineOfField(fileText(bytes), [name])})`;
    if (name !== name.toLowerCase() || !(KNOWN.has(upper) || isTooNew(upper)))
      problems.push({ key, message: 'is not known' });
    else if (typeof value === 'string' || typeof value === 'number' || typeof value === 'boolean')
      found.set(upper, { ...normalizeSetting(upper, String(value)), key });
    else problems.push({ key, message: 'must be a string, a number, true or false' });
  }
  return found;
}

function collect(
  env: Environment,
  readFile: (path: string) => Uint8Array,
  problems: SettingProblem[],
): Map<string, ExplicitSetting> {
  const { text: path, error } = normalizeSetting('CONFIG_FILE', env['CONFIG_FILE']);
  let given = new Map<string, ExplicitSetting>();
  if (error !== undefined) problems.push({ key: 'CONFIG_FILE', message: `${error}, not ${shownSetting(path)}` });
  else if (path !== '') {
    try {
      given = fromFile(readFile(path), path, problems);
    } catch (error) {
      const { message } = error as Error;
      const why = error instanceof JsonFileError ? `${message}: ${path}` : `cannot be read: ${message}`;
      problems.push({ key: 'CONFIG_FILE', message: why });
    }
  }
  for (const name of Object.keys(env)) {
    const normalized = KNOWN.has(name) || isTooNew(name) ? normalizeSetting(name, env[name]) : undefined;
    // An empty value counts as unset, because Compose files pass absent variables that way.
    if (normalized !== undefined && normalized.text !== '') given.set(name, { ...normalized, key: name });
  }
  return given;
}

const hasValue = (given: ExplicitSetting | undefined, value: string): boolean => given?.text.toLowerCase() === value;

function profileOf(
  given: ReadonlyMap<string, ExplicitSetting>,
  problems: SettingProblem[],
): Readonly<Record<string, string>> {
  const edge = hasValue(given.get('EDGE_OPTIMIZED'), 'true') ? PROFILES['edge'] : undefined;
  const asked = given.get('PROFILE');
  if (asked === undefined) return edge ?? {};
  const name = asked.text.toLowerCase();
  const profile = Object.hasOwn(PROFILES, name) ? PROFILES[name] : undefined;
  if (profile === undefined) {
    const known = Object.keys(PROFILES).join(', ');
    problems.push({
      key: asked.key,
      message: `${shownSetting(asked.text)} is not a known profile: use one of ${known}`,
    });
  }
  return { ...edge, ...profile };
}

/**
 * Reads the settings from the environment and the configuration file, and validates them without the genesis. The
 * environment takes precedence. Never throws.
 */
export function loadSettings(env: Environment, readFile: (path: string) => Uint8Array): LoadedSettings {
  const problems: SettingProblem[] = [];
  const given = collect(env, readFile, problems);
  const profile = profileOf(given, problems);
  for (const [name, asked] of given) {
    if (isTooNew(name) && !hasValue(asked, 'false'))
      problems.push({ key: asked.key, message: 'requests a feature that is not implemented' });
  }
  const parsed = new Map<string, unknown>();
  const parse = (name: string, schema: z.ZodType, otherwise: string | undefined): void => {
    const setting = given.get(name) ?? { text: profile[name] ?? otherwise, key: name };
    const value = setting.text === undefined ? undefined : readSetting(schema, setting, problems);
    if (value !== undefined) parsed.set(name, value);
  };
  for (const [name, schema] of Object.entries(REQUIRED)) {
    if (given.has(name)) parse(name, schema, undefined);
    else problems.push({ key: name, message: name === 'GENESIS_FILE' ? `is missing${GENESIS_ADVICE}` : 'is missing' });
  }
  for (const [name, schema] of Object.entries(LOCAL)) parse(name, schema, DEFAULTS[name as keyof typeof DEFAULTS]);
  for (const [name, schema] of Object.entries(COMPARED)) parse(name, schema, undefined);
  const explicit = new Set(given.keys());
  const settings = withFollowingDefaults(Object.fromEntries(parsed), explicit, problems);
  const compared = Object.fromEntries([...parsed].filter(([name]) => name in COMPARED)) as ComparedSettings;
  return { settings, compared, explicit, problems };
}
