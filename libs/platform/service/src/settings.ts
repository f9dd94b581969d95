import { isIP } from 'node:net';
import { brokerAddresses } from '@concordat/nats';
import { LOG_LEVELS } from '@concordat/telemetry';
import { z } from 'zod';
import { normalizeSetting } from './normalize-input';

/** An invalid setting. */
export interface SettingProblem {
  /** The name of the setting as the user wrote it: upper case in the environment, lower case in a file. */
  readonly key: string;
  readonly message: string;
}

/** Thrown for invalid settings. The message lists all of them. */
export class SettingsError extends Error {
  override readonly name = 'SettingsError';

  constructor(readonly problems: readonly SettingProblem[]) {
    super(`bad settings: ${problems.map(({ key, message }) => `${key} ${message}`).join('; ')}`);
  }
}

/** Environment variables. */
export type Environment = Readonly<Record<string, string | undefined>>;

/** Returns the schema of an integer setting from `min` to `max`. */
export const integerSetting = (min: number, max: number) => {
  const message = `must be an integer from ${min} to ${max}`;
  return z
    .string()
    .regex(/^-?\d{1,16}$/, message)
    .transform(Number)
    .pipe(z.number(message).int(message).min(min, message).max(max, message));
};

/** The schema of a boolean setting. It ignores case, because Python and some Helm charts write `True`. */
export const flagSetting = z
  .string()
  .toLowerCase()
  .pipe(z.enum(['true', 'false'], 'must be true or false'))
  .transform((text) => text === 'true');

/** Returns the schema of a setting that must be one of `values`, ignoring case. */
export const choiceSetting = <const T extends readonly [string, ...string[]]>(...values: T) =>
  z
    .string()
    .toLowerCase()
    .pipe(z.enum(values, `must be one of ${values.join(', ')}`));

const isOrigin = (text: string): boolean =>
  /^https?:/.test(text) && URL.canParse(text) && new URL(text).origin === text;

/** Returns the schema of a comma-separated list. */
const listSetting = (isOne: (text: string) => boolean, message: string) =>
  z
    .string()
    .transform((text) => (text === '' ? [] : text.split(',').map((one) => one.trim())))
    .refine((all) => all.every(isOne), message);

const brokerSetting = z.string().transform((text, context) => {
  const read = brokerAddresses(text);
  if ('url' in read) return read.url;
  context.addIssue({ code: 'custom', message: read.fault });
  return z.NEVER;
});

/** Accepts a host name or an IP address. A port is rejected, because it would be resolved as part of the name. */
const isHost = (text: string): boolean => isIP(text) !== 0 || /^[A-Za-z0-9._-]+$/.test(text);

/** The defaults of COMMON_SETTINGS that their schemas lack, except the port, which differs between services. */
export const COMMON_DEFAULTS = {
  NATS_URL: 'nats://127.0.0.1:4222',
  HTTP_HOST: '127.0.0.1',
  LOG_LEVEL: 'info',
  LOG_PRETTY: 'false',
};

/** The settings for a service's broker connection, HTTP server and log. */
export const COMMON_SETTINGS = {
  /**
   * Broker address, `nats://[user:password@]host:port`, or a comma-separated list (the first is preferred). `tls://`
   * requires TLS.
   */
  NATS_URL: brokerSetting,
  /** File with the nkey seed, or `.creds` file, with which the process authenticates to the broker. */
  NATS_NKEY_FILE: z.string().default(''),
  /** PEM file of the CAs that may sign the broker's TLS certificate. If unset, the CAs that Node.js trusts are used. */
  NATS_TLS_CA_FILE: z.string().default(''),
  /** PEM file of the client's TLS certificate, for a broker that requires one. */
  NATS_TLS_CERT_FILE: z.string().default(''),
  /** PEM file of the private key for `NATS_TLS_CERT_FILE`. */
  NATS_TLS_KEY_FILE: z.string().default(''),
  /**
   * JetStream domain of the streams, for example behind a leaf node. If unset, the domain of the connected server is
   * used.
   */
  NATS_JETSTREAM_DOMAIN: z
    .string()
    .regex(/^[\w-]*$/, 'must be a JetStream domain: letters, digits, _ and -')
    .default(''),
  /** How long a starting process waits for the broker before it exits. */
  NATS_WAIT_MS: integerSetting(0, 3_600_000).default(10_000),
  /** Address on which the process serves HTTP. */
  HTTP_HOST: z.string().refine(isHost, 'must be an IP address or a host name, without a port'),
  /** Port of the HTTP API and the metrics. 0 selects any free port. */
  HTTP_PORT: integerSetting(0, 65_535),
  /** How long the process keeps serving after SIGTERM while `/readyz` fails, so that load balancers notice. */
  SHUTDOWN_DELAY_MS: integerSetting(0, 600_000).default(0),
  /**
   * Comma-separated names accepted in the `Host` header, besides local ones. If unset, any name is accepted unless
   * `HTTP_HOST` is local.
   */
  HTTP_NAMES: listSetting((name) => /^[\w.-]+$/.test(name), 'must be a comma-separated list of host names').default([]),
  /**
   * PEM file of the TLS certificate chain. If set, the process serves only HTTPS. New connections use renewed files.
   */
  HTTP_TLS_CERT_FILE: z.string().default(''),
  /** PEM file of the private key for `HTTP_TLS_CERT_FILE`. */
  HTTP_TLS_KEY_FILE: z.string().default(''),
  /**
   * JSON file, or comma-separated files, with each caller's name, role and token digest. Changes apply without a
   * restart. Required if `HTTP_HOST` or `HTTP_NAMES` is not local.
   */
  API_TOKENS_FILE: z.string().default(''),
  /** Start without `API_TOKENS_FILE` even then. Any caller may then read and propose. */
  ALLOW_ANONYMOUS: flagSetting.default(false),
  /**
   * HTTP rate limit per client. A client is identified by its key or token, or else by its address. 0 means no limit.
   */
  CLIENT_REQUESTS_PER_SECOND: integerSetting(0, 1_000_000).default(1_000),
  /** Comma-separated origins of other web pages that may call the API, such as `https://example.org`. */
  CORS_ORIGINS: listSetting(isOrigin, 'must be a comma-separated list of origins such as https://example.org').default(
    [],
  ),
  /** Lowest level that the process logs. */
  LOG_LEVEL: choiceSetting(...LOG_LEVELS),
  /** Log human-readable lines instead of JSON. */
  LOG_PRETTY: flagSetting,
};

const HIDDEN = 'the given value (hidden)';

/**
 * Formats a setting's value for an error message, truncated to 80 characters. A value that may be a URL with a password
 * is hidden.
 */
export const shownSetting = (text: string): string => {
  if (text === '') return 'nothing';
  return text.includes('@') ? HIDDEN : JSON.stringify(text.slice(0, 80));
};

/**
 * Formats a setting's value for an error message, like `shownSetting`, but also hides any broker address that contains
 * a colon. An invalid address may contain part of a password even if it has no `@`.
 */
const shownIn = (schema: z.ZodType, text: string): string =>
  schema === brokerSetting && text.includes(':') ? HIDDEN : shownSetting(text);

/** The raw value of a setting, from the user or from a default. */
export interface RawSetting {
  /** The name to use in error messages. */
  readonly key: string;
  readonly text: string | undefined;
  readonly error?: string;
}

/** Parses one setting. If it is invalid, appends to `problems` and returns undefined. */
export function readSetting<T extends z.ZodType>(
  schema: T,
  { key, text, error }: RawSetting,
  problems: SettingProblem[],
): z.output<T> | undefined {
  const result = schema.safeParse(text);
  if (result.success && error === undefined) return result.data;
  const why = error ?? result.error?.issues[0]?.message ?? 'is invalid';
  problems.push({ key, message: text === undefined ? 'is missing' : `${why}, not ${shownIn(schema, text)}` });
  return undefined;
}

/** The parsed settings and any problems with them. */
export interface ReadSettings<S extends Readonly<Record<string, z.ZodType>>> {
  /** The valid settings. All settings are present if `problems` is empty. */
  readonly settings: { readonly [K in keyof S]?: z.output<S[K]> };
  readonly problems: readonly SettingProblem[];
}

/**
 * Reads settings from the environment. An empty value counts as unset, because Compose files pass absent variables that
 * way. A setting is required if neither `defaults` nor its schema has a default. Never throws.
 */
export function readSettings<S extends Readonly<Record<string, z.ZodType>>>(
  schemas: S,
  defaults: Readonly<Partial<Record<keyof S, string>>>,
  env: Environment,
): ReadSettings<S> {
  const problems: SettingProblem[] = [];
  const settings: Record<string, unknown> = {};
  for (const [key, schema] of Object.entries(schemas)) {
    const { text, error } = normalizeSetting(key, env[key]);
    const raw = { key, text: text || defaults[key as keyof S], ...(error === undefined ? {} : { error }) };
    const value = readSetting(schema, raw, problems);
    if (value !== undefined) settings[key] = value;
  }
  return { settings: settings as ReadSettings<S>['settings'], problems };
}
