import type { ProtectionLevel } from '@concordat/guards';

/** The detection thresholds. A measurement that reaches its threshold is a threat. */
export interface DetectionSettings {
  /** The lower bound of the leader timeout, which the monitor derives from the members' traffic. */
  readonly leaderTimeoutMs: number;
  /**
   * The period over which message rates are measured. If a link stalls for less than this period and then delivers the
   * delayed messages in a burst, the burst is not reported as a flood.
   */
  readonly rateWindowMs: number;
  /**
   * The message rate at which a member counts as flooding, as a multiple of the other members' rate. The allowance
   * `floodPerSecond` is added to the result.
   */
  readonly floodTimesPeers: number;
  /** The messages per second that are tolerated in addition to `floodTimesPeers`. */
  readonly floodPerSecond: number;
  /**
   * The number of messages with client requests that a member may relay per second before it counts as flooding. The
   * limit is high, because all clients may use the same member.
   */
  readonly relaysPerSecond: number;
  /** The number of needlessly repeated messages within `rateWindowMs` that counts as a replay attack. */
  readonly replays: number;
  /** The lower bound of the silence after which members are expected to report a peer as unreachable (Spec §10.1). */
  readonly silenceMs: number;
  /** The number of invalid messages within `rateWindowMs` that counts as a threat. */
  readonly malformed: number;
  /** The threshold for the fraction of recent votes that a member missed in one phase under one leader. */
  readonly missedShare: number;
  /** The threshold for the delay of a member's votes relative to the others, as a fraction of the leader timeout. */
  readonly lateShare: number;
  /** The threshold for the time that an idle leader lets requests wait, as a fraction of the leader timeout. */
  readonly idleShare: number;
  /**
   * The threshold for the time that a request waits while later ones are ordered, as a fraction of the leader timeout.
   */
  readonly passedOverShare: number;
  /** How long online members must be unable to reach each other before a network partition is reported. */
  readonly apartMs: number;
}

/** The default thresholds, tuned on simulator traces (see docs/detection.md). */
export const DETECTION_DEFAULTS: DetectionSettings = {
  leaderTimeoutMs: 500,
  silenceMs: 1_000,
  rateWindowMs: 5_000,
  floodTimesPeers: 2.2,
  floodPerSecond: 25,
  relaysPerSecond: 2_000,
  replays: 3,
  malformed: 5,
  missedShare: 0.34,
  lateShare: 0.3,
  idleShare: 0.4,
  passedOverShare: 0.5,
  apartMs: 500,
};

/**
 * The factor by which each protection level multiplies the detectors' measurements. With a higher factor, a smaller
 * anomaly is reported as a threat.
 */
export const SENSITIVITY: Readonly<Record<ProtectionLevel, number>> = {
  minimal: 0.5,
  standard: 1,
  enhanced: 1.25,
  maximum: 1.5,
};
