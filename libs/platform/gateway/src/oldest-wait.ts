import type { ReplicaState } from '@concordat/consensus';

const LIMIT_MIN_MS = 5_000;
/** On overloaded machines, requests wait for several seconds under an honest leader. */
const BUSY_LIMIT_MIN_MS = 15_000;
/** The limit leaves time to replace a failed leader, and the next one too. */
const LIMIT_PHASE_TIMEOUTS = 10;
/** At a distance, a phase timeout is six round trips (Spec §3.5). */
const LIMIT_ROUND_TRIPS = 6 * LIMIT_PHASE_TIMEOUTS;

/** How long the oldest request has waited at a member. */
export interface OldestWait {
  /** 0 if no request waits. */
  readonly ageMs: number;
  /** The highest age that is normal for the member's settings, its load and its distance from a quorum. */
  readonly limitMs: number;
}

interface Conditions {
  readonly phaseTimeoutMs: number;
  readonly roundTripMs: number;
  readonly isBusy: boolean;
}

/** Measures the wait at `atMs` on the monotonic clock. */
export const oldestWait = (
  { waitingSince }: Pick<ReplicaState, 'waitingSince'>,
  atMs: number,
  { phaseTimeoutMs, roundTripMs, isBusy }: Conditions,
): OldestWait => ({
  ageMs: Math.floor(atMs - (waitingSince ?? atMs)),
  limitMs: Math.ceil(
    Math.max(
      isBusy ? BUSY_LIMIT_MIN_MS : LIMIT_MIN_MS,
      LIMIT_PHASE_TIMEOUTS * phaseTimeoutMs,
      LIMIT_ROUND_TRIPS * roundTripMs,
    ),
  ),
});

export const isOverdue = ({ ageMs, limitMs }: OldestWait): boolean => ageMs > limitMs;
