import type { ReplicaState } from '@concordat/consensus';

/** Load control keeps the waits of an overloaded swarm below this time. */
const LIMIT_MIN_MS = 5_000;
/** The limit leaves time to replace a failed leader, and the next one too. */
const LIMIT_PHASE_TIMEOUTS = 10;
/** At a distance, a phase timeout is six round trips (Spec §3.5). */
const LIMIT_ROUND_TRIPS = 6 * LIMIT_PHASE_TIMEOUTS;

/** How long the oldest request has waited at a member. */
export interface OldestWait {
  /** 0 if no request waits. */
  readonly ageMs: number;
  /** The highest age that is normal for the member's settings and its distance from a quorum. */
  readonly limitMs: number;
}

/** Measures the wait at `atMs` on the monotonic clock. */
export const oldestWait = (
  { waitingSince }: Pick<ReplicaState, 'waitingSince'>,
  atMs: number,
  { phaseTimeoutMs, roundTripMs }: { readonly phaseTimeoutMs: number; readonly roundTripMs: number },
): OldestWait => ({
  ageMs: Math.floor(atMs - (waitingSince ?? atMs)),
  limitMs: Math.ceil(Math.max(LIMIT_MIN_MS, LIMIT_PHASE_TIMEOUTS * phaseTimeoutMs, LIMIT_ROUND_TRIPS * roundTripMs)),
});

export const isOverdue = ({ ageMs, limitMs }: OldestWait): boolean => ageMs > limitMs;
