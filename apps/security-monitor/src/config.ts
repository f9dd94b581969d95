import { PROTECTION_LEVELS } from '@concordat/guards';
import { choiceSetting, configureGuard, type Environment, flagSetting, GUARD_SETTINGS } from '@concordat/service';
import { LOG_LEVELS } from '@concordat/telemetry';
import { DETECTION_DEFAULTS, type DetectionSettings } from '@concordat/threat-detection';
import { z } from 'zod';

const tolerated = z
  .string()
  .regex(/^\d{1,9}(\.\d{1,6})?$/, 'must be a number above 0')
  .transform(Number)
  .pipe(z.number().positive('must be a number above 0'));

/** Each is the least that counts as a threat. */
const THRESHOLDS = {
  /** The members' `PHASE_TIMEOUT_MS`: set both together. */
  DETECT_PATIENCE_MS: 'patienceMs',
  /** Silence after which members report a peer: 1 s, or ten of their longest heartbeat intervals. */
  DETECT_SILENCE_MS: 'silenceMs',
  /** Window over which the monitor counts messages. */
  DETECT_RATE_WINDOW_MS: 'rateWindowMs',
  /** A member floods when it signs this many times as much as its peers, plus `DETECT_FLOOD_PER_SECOND`. */
  DETECT_FLOOD_TIMES_PEERS: 'floodTimesPeers',
  /** Messages a second that a member may sign on top of that multiple. */
  DETECT_FLOOD_PER_SECOND: 'floodPerSecond',
  /** Messages a second in which a member may relay requests. */
  DETECT_RELAYS_PER_SECOND: 'relaysPerSecond',
  /** Replayed messages in one window. */
  DETECT_REPLAYS: 'replays',
  /** Malformed messages in one window. */
  DETECT_MALFORMED: 'malformed',
  /** Share of its last 20 votes in a phase that a member did not give. */
  DETECT_MISSED_SHARE: 'missedShare',
  /** Lateness of a member's votes, as a share of `DETECT_PATIENCE_MS`. */
  DETECT_LATE_SHARE: 'lateShare',
  /** Time for which an idle leader lets requests wait, as a share of `DETECT_PATIENCE_MS`. */
  DETECT_IDLE_SHARE: 'idleShare',
  /** Time for which a leader skips a request and orders later ones, as a share of `DETECT_PATIENCE_MS`. */
  DETECT_PASSED_OVER_SHARE: 'passedOverShare',
  /** Time for which running members do not hear each other. */
  DETECT_APART_MS: 'apartMs',
} as const satisfies Readonly<Record<string, keyof DetectionSettings>>;
type Threshold = keyof typeof THRESHOLDS;
const NAMES = Object.keys(THRESHOLDS) as Threshold[];
const eachThreshold = <T>(make: (name: Threshold) => T): Readonly<Record<Threshold, T>> =>
  Object.fromEntries(NAMES.map((name) => [name, make(name)])) as Record<Threshold, T>;

/** Every setting by its name in the environment. */
export const SCHEMAS = {
  ...GUARD_SETTINGS,
  /** How strict the monitor is until the orchestrator announces a level. */
  PROTECTION_LEVEL: choiceSetting(...PROTECTION_LEVELS),
  ...eachThreshold(() => tolerated),
  LOG_LEVEL: choiceSetting(...LOG_LEVELS),
  /** Lines for people instead of JSON. */
  LOG_PRETTY: flagSetting,
};

/** Defaults as text, besides those that the schemas have. */
export const DEFAULTS = {
  NATS_URL: 'nats://127.0.0.1:4222',
  HTTP_HOST: '127.0.0.1',
  HTTP_PORT: '8101',
  PROTECTION_LEVEL: 'standard',
  ...eachThreshold((name) => String(DETECTION_DEFAULTS[THRESHOLDS[name]])),
  LOG_LEVEL: 'info',
  LOG_PRETTY: 'false',
};

/** Reads settings, key and appointment. Throws a SettingsError that names everything that is wrong. */
export function configure(env: Environment) {
  const { settings, identity } = configureGuard(SCHEMAS, DEFAULTS, env, 'security-monitor');
  const detection = Object.fromEntries(NAMES.map((name) => [THRESHOLDS[name], settings[name]]));
  return { settings, identity, detection: detection as unknown as DetectionSettings };
}
