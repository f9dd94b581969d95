import { PROTECTION_LEVELS } from '@concordat/guards';
import {
  choiceSetting,
  COMMON_DEFAULTS,
  configureGuard,
  type Environment,
  GUARD_SETTINGS,
  guardConfig,
} from '@concordat/service';
import { DETECTION_DEFAULTS, type DetectionSettings } from '@concordat/threat-detection';
import { z } from 'zod';

const tolerated = z
  .string()
  .regex(/^\d{1,9}(\.\d{1,6})?$/, 'must be a number above 0')
  .transform(Number)
  .pipe(z.number().positive('must be a number above 0'));

/** The detection thresholds. Each is the lowest value that counts as a threat. */
const THRESHOLDS = {
  /**
   * Shortest leader timeout that the monitor assumes, in milliseconds. The monitor raises it by itself if heartbeats or
   * votes take long.
   */
  DETECT_PATIENCE_MS: 'leaderTimeoutMs',
  /**
   * Shortest time in milliseconds for which the monitor waits for reports that a suspected leader is unreachable. It
   * always waits for ten heartbeat intervals.
   */
  DETECT_SILENCE_MS: 'silenceMs',
  /** Length in milliseconds of the window over which the monitor counts messages. */
  DETECT_RATE_WINDOW_MS: 'rateWindowMs',
  /**
   * A member is reported as flooding if its message rate reaches this multiple of its peers' rate, plus
   * `DETECT_FLOOD_PER_SECOND`.
   */
  DETECT_FLOOD_TIMES_PEERS: 'floodTimesPeers',
  /**
   * A member is reported as flooding if its message rate reaches `DETECT_FLOOD_TIMES_PEERS` times its peers' rate, plus
   * this many messages per second.
   */
  DETECT_FLOOD_PER_SECOND: 'floodPerSecond',
  /** Maximum number of messages per second with which a member may relay requests. */
  DETECT_RELAYS_PER_SECOND: 'relaysPerSecond',
  /** Number of replayed messages in one window that counts as a threat. */
  DETECT_REPLAYS: 'replays',
  /** Number of malformed messages in one window that counts as a threat. */
  DETECT_MALFORMED: 'malformed',
  /** A member is reported if it misses this fraction of its last 20 expected votes in one phase. */
  DETECT_MISSED_SHARE: 'missedShare',
  /** Delay of a member's votes that counts as a threat, as a fraction of the leader timeout. */
  DETECT_LATE_SHARE: 'lateShare',
  /**
   * A leader is reported if it proposes nothing for this long while requests are waiting. The time is a fraction of
   * the leader timeout.
   */
  DETECT_IDLE_SHARE: 'idleShare',
  /**
   * A leader is reported if it skips a request for this long while it orders later requests. The time is a fraction of
   * the leader timeout.
   */
  DETECT_PASSED_OVER_SHARE: 'passedOverShare',
  /** Milliseconds for which running members must be unable to reach each other before a partition is reported. */
  DETECT_APART_MS: 'apartMs',
} as const satisfies Readonly<Record<string, keyof DetectionSettings>>;
type Threshold = keyof typeof THRESHOLDS;
const NAMES = Object.keys(THRESHOLDS) as Threshold[];
const eachThreshold = <T>(make: (name: Threshold) => T): Readonly<Record<Threshold, T>> =>
  Object.fromEntries(NAMES.map((name) => [name, make(name)])) as Record<Threshold, T>;

/** The schema of each setting, by the name of its environment variable. */
export const SCHEMAS = {
  ...GUARD_SETTINGS,
  /**
   * Protection level that the monitor uses until the orchestrator announces one. Higher levels use stricter thresholds.
   */
  PROTECTION_LEVEL: choiceSetting(...PROTECTION_LEVELS),
  ...eachThreshold(() => tolerated),
};

/** Default values as strings, in addition to the defaults in the schemas. */
export const DEFAULTS = {
  ...COMMON_DEFAULTS,
  HTTP_PORT: '8101',
  PROTECTION_LEVEL: 'standard',
  ...eachThreshold((name) => String(DETECTION_DEFAULTS[THRESHOLDS[name]])),
};

/** Loads the settings, key and appointment. Throws a SettingsError that lists every problem. */
export function configure(env: Environment) {
  const { settings, identity } = configureGuard(SCHEMAS, DEFAULTS, env, 'security-monitor');
  const detection = Object.fromEntries(NAMES.map((name) => [THRESHOLDS[name], settings[name]]));
  return {
    ...guardConfig('security-monitor', identity, settings),
    settings,
    identity,
    detection: detection as unknown as DetectionSettings,
  };
}

/** The validated configuration of the security monitor. */
export type MonitorConfig = ReturnType<typeof configure>;
