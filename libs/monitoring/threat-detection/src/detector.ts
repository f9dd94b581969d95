import type { ThreatKind } from '@concordat/guards';
import type { Observation } from './observation';
import type { ObservedMessage } from './observed-message';
import type { SettledSlot } from './slots';

/** A detector's current measurement of one possible threat. */
export interface Sign {
  readonly kind: ThreatKind;
  /**
   * Distinguishes threats of the same kind, for example by a member's name. Measurements with the same `kind` and the
   * same `about` belong to the same threat.
   */
  readonly about: string;
  /** The measured value divided by the tolerated value. A ratio of 1 or more is a threat. */
  readonly ratio: number;
  /** The accused members: those implicated by their own signatures or by the reports of more than f members. */
  readonly members: readonly string[];
  /**
   * The members that appear responsible, judging by the messages that the monitor received. The broker could cause this
   * appearance by dropping or delaying messages, so the list affects only anomaly scores and is not an accusation.
   */
  readonly seems: readonly string[];
  /** A human-readable description. */
  readonly reason: string;
  /** The ids of the proofs, if the threat is proven. */
  readonly proofs?: readonly string[];
  /** True if the swarm cannot decide while the threat lasts. */
  readonly stopsTheSwarm?: boolean;
  /** True if an ordinary cause, such as distance or a restart, fits the measurement. The level then stays `low`. */
  readonly mayBeBenign?: boolean;
}

/** Detects one kind of threat. A detector uses bounded memory and never reads a clock. */
export interface Detector {
  onMessage?(observed: ObservedMessage): void;
  /** Called when the time for collecting the votes of one phase of a slot has ended. */
  settle?(slot: SettledSlot, atMs: number): void;
  /** Called when an epoch begins or messages were missed. A measurement that is in progress is then invalid. */
  interrupt?(): void;
  refuse?(refused: Extract<Observation, { kind: 'refused' }>): void;
  prove?(proof: Extract<Observation, { kind: 'proof' }>): void;
  /** Returns the detector's measurements at the time `atMs`, which must not be earlier than the last observation. */
  look(atMs: number): readonly Sign[];
}
