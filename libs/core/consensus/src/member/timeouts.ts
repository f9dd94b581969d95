import type { MemberIndex } from '@concordat/protocol';
import type { ReplicaConfig } from '../replica-config';

/**
 * A PBFT request can take four round trips: its relay, the rest of the batch before it, and its own batch on the slow
 * path. The other two are a margin.
 */
const ROUND_TRIPS_PER_REQUEST = 6;
/** A HotStuff view takes two round trips if the request must first reach the leader. The third is a margin. */
const ROUND_TRIPS_PER_VIEW = 3;
/** A HotStuff view is one round of votes, so its configured timeout is a fraction of that of a whole PBFT request. */
const VIEWS_PER_PHASE_TIMEOUT = 4;
/** Under load, each of a PBFT request's three phases can meet a member that pauses for a garbage collection. */
const TIMEOUTS_WHILE_BUSY = 3;
/** Under load, a heartbeat can wait for the verification of a block both at its sender and at its receiver. */
const GRACE_INTERVALS_WHILE_BUSY = 2;
/** The length of a term in progress timeouts. A view change must cost only a small fraction of it. */
const TIMEOUTS_PER_TERM = 10;
/** A faulty member can imitate distance, so at most this fraction of the progress timeout counts as its round trip. */
const DISTANCE_SHARE_MAX = 2 / 5;

/** The timeouts after which a member gives up on a leader, before any doubling (Spec §3.5, §4.6; ADR 50). */
export class Timeouts {
  constructor(
    private readonly config: ReplicaConfig,
    readonly roundTripMs: () => number = () => 0,
    readonly isBusy: () => boolean = () => false,
    private readonly expectsPause: () => boolean = () => false,
    private readonly shortestRoundTripMs: (member: MemberIndex) => number = () => 0,
    readonly idleMs?: () => number,
  ) {}

  /** Returns the time that a leader may add to each proposal because of its distance from this member. */
  distanceMs(leader: MemberIndex): number {
    return Math.min(this.shortestRoundTripMs(leader), DISTANCE_SHARE_MAX * this.progressMs);
  }

  /** The time that a request may wait for execution. */
  get progressMs(): number {
    const { phaseTimeoutMs, isPhaseTimeoutFixed } = this.config;
    return this.adapted(phaseTimeoutMs, ROUND_TRIPS_PER_REQUEST, isPhaseTimeoutFixed);
  }

  /** The time for which no member can replace a leader that makes progress. */
  get termMs(): number {
    return TIMEOUTS_PER_TERM * this.progressMs;
  }

  /** The least time that a reachable leader gets for a request. It does not double. */
  get leastProgressMs(): number {
    const { phaseTimeoutMs, isPhaseTimeoutFixed, viewChangeTimeoutMaxMs } = this.config;
    if (isPhaseTimeoutFixed === true || !this.isBusy()) return 0;
    return Math.min(TIMEOUTS_WHILE_BUSY * phaseTimeoutMs, viewChangeTimeoutMaxMs);
  }

  /** PBFT: like `leastProgressMs`, but for a request that may need `transitMs` on the links (Spec §3.9). */
  progressInTransitMs(transitMs: number): number {
    const { phaseTimeoutMs, isPhaseTimeoutFixed, viewChangeTimeoutMaxMs } = this.config;
    if (isPhaseTimeoutFixed === true || transitMs === 0) return 0;
    return Math.min(phaseTimeoutMs + transitMs, viewChangeTimeoutMaxMs);
  }

  /** PBFT: the time to wait for NEW-VIEW. */
  get newViewMs(): number {
    const { viewChangeTimeoutMs, isViewChangeTimeoutFixed } = this.config;
    return this.adapted(viewChangeTimeoutMs, ROUND_TRIPS_PER_REQUEST, isViewChangeTimeoutFixed);
  }

  /** HotStuff: the time that a view may take. */
  get viewMs(): number {
    const { phaseTimeoutMs, isPhaseTimeoutFixed } = this.config;
    return this.adapted(phaseTimeoutMs / VIEWS_PER_PHASE_TIMEOUT, ROUND_TRIPS_PER_VIEW, isPhaseTimeoutFixed);
  }

  /** HotStuff: the least time for a view. Under load, both the proposal and the votes can meet a member that pauses. */
  leastViewMs(areLeadersReachable: boolean, transitMs = 0): number {
    const { phaseTimeoutMs, isPhaseTimeoutFixed, viewChangeTimeoutMaxMs } = this.config;
    if (isPhaseTimeoutFixed === true) return 0;
    // A longer time for an expected pause would let a slow leader halve the throughput.
    const mayPause = this.expectsPause() || (areLeadersReachable && this.isBusy());
    const pauseMs = mayPause ? doubled(phaseTimeoutMs, 1, viewChangeTimeoutMaxMs) : 0;
    return Math.max(pauseMs, areLeadersReachable && transitMs > 0 ? this.viewMs + transitMs : 0);
  }

  /** HotStuff: the additional time that a leader's heartbeat may take. */
  get heartbeatGraceMs(): number {
    return this.isBusy() ? GRACE_INTERVALS_WHILE_BUSY * this.config.statusIntervalMs : 0;
  }

  private adapted(configuredMs: number, roundTrips: number, isFixed = false): number {
    if (isFixed) return configuredMs;
    const neededMs = Math.ceil(roundTrips * this.roundTripMs());
    return Math.max(configuredMs, Math.min(neededMs, this.config.viewChangeTimeoutMaxMs));
  }
}

/** Doubles a timeout `times` times, up to `maxMs`. A timeout that is already longer stays unchanged. */
export const doubled = (baseMs: number, times: number, maxMs: number): number =>
  Math.min(baseMs * 2 ** Math.min(times, 30), Math.max(baseMs, maxMs));
