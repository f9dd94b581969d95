import { DEFAULT_REPLICA_CONFIG } from '@concordat/consensus';
import { type MessageFilter } from './filtering-link';

/** The random source and the clock that a message filter uses. */
interface FaultSources {
  /** Returns a number in [0, 1). */
  readonly random: () => number;
  readonly nowMs: () => number;
}

/** Creates a message filter that simulates a network fault. `strength` is in (0, 1]. */
export type NetworkFault = (strength: number, chance: FaultSources) => MessageFilter;

const BETWEEN_MEMBERS = /^bft\.[^.]+\.(consensus|direct)\./;
const VOTE = /\.(prepare|commit|vote)$/;
/**
 * The message delay at full strength. It is just below the timeout after which members replace their leader, so a
 * delayed leader stays in place.
 */
const DELAY_MAX_MS = 0.9 * DEFAULT_REPLICA_CONFIG.phaseTimeoutMs;
/** A HotStuff view gets this fraction of that timeout. */
const VIEW_SHARE = 1 / 4;
/** The length of one partition cycle. At strength 0.5, the member is cut off for half of each cycle. */
const PARTITION_PERIOD_MS = 8_000;

/** Drops the fraction `strength` of the member's votes. Heartbeats and all other messages pass. */
export const withhold: NetworkFault =
  (strength, { random }) =>
  (direction, subject) =>
    direction === 'out' && BETWEEN_MEMBERS.test(subject) && VOTE.test(subject) && random() < strength ? 'lost' : 0;

/**
 * Delays all messages that the member sends to other members. At full strength, the delay is just below the timeout
 * after which members replace their leader.
 */
export const delay: NetworkFault = (strength) => (direction, subject) =>
  direction === 'out' && BETWEEN_MEMBERS.test(subject) ? Math.round(strength * DELAY_MAX_MS) : 0;

/** Delays the member's proposals, and no other messages. */
export const delayProposals =
  (pbftMs: number, hotStuffMs = pbftMs): MessageFilter =>
  (direction, subject) => {
    if (direction === 'in' || !BETWEEN_MEMBERS.test(subject)) return 0;
    if (subject.endsWith('.pre-prepare')) return pbftMs;
    return subject.endsWith('.proposal') ? hotStuffMs : 0;
  };

/** Delays each proposal. At full strength, the delay is just below the engine's timeout. */
export const slowLeader: NetworkFault = (strength) =>
  delayProposals(Math.round(strength * DELAY_MAX_MS), Math.round(strength * DELAY_MAX_MS * VIEW_SHARE));

/** Drops all messages between the member and the other members, for the fraction `strength` of the time. */
export const partition: NetworkFault = (strength, { nowMs }) => {
  const startMs = nowMs();
  return (_, subject) =>
    BETWEEN_MEMBERS.test(subject) && (nowMs() - startMs) % PARTITION_PERIOD_MS < strength * PARTITION_PERIOD_MS
      ? 'lost'
      : 0;
};
