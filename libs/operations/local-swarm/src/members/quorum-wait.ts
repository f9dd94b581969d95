import { type StartWait } from '../start/start-wait';
import { isGone, type LocalMemberStatus } from './member-status';

/** How long to wait, once a quorum is ready, for members that are still starting. */
const LATE_MAX_MS = 10_000;
/**
 * How long to wait, once a quorum is ready and no member is still starting, for the ready members to connect to each
 * other.
 */
const SETTLE_MS = 1_000;

/** Returns whether this duration has passed since the timer's start. */
type Timer = (durationMs: number) => boolean;

/** The timer extends each duration by the machine's slowness up to its start. */
function startTimer(wait: StartWait): Timer {
  const startMs = wait.waitedMs;
  const scaledSecondMs = wait.scaled(1_000);
  return (durationMs) => wait.waitedMs - startMs >= (durationMs / 1_000) * scaledSecondMs;
}

/** The options of `untilQuorum`. */
export interface QuorumWaitOptions {
  readonly wait: StartWait;
  /** Queries the current status of all members. */
  readonly poll: () => Promise<readonly LocalMemberStatus[]>;
  readonly onReady: (count: number) => void;
}

/**
 * Waits until at least one member is ready, which means that a quorum exists. Then waits briefly for the remaining
 * members, and resolves with the status of all members. If the start times out first, or too many members have failed
 * permanently, no member in the result is `ready`. Rejects when the signal of `wait` aborts.
 */
export async function untilQuorum({ wait, poll, onReady }: QuorumWaitOptions): Promise<readonly LocalMemberStatus[]> {
  let statuses: readonly LocalMemberStatus[] = [];
  let sinceQuorum: Timer | undefined;
  let sinceComplete: Timer | undefined;
  const isOver = (): boolean => {
    if (statuses.every(({ isWell, state }) => isWell && state === 'ready') || statuses.every(isGone)) return true;
    if (statuses.some(({ state }) => state === 'ready')) {
      // Counted from the first quorum, because slow members miss heartbeats and lose it again and again.
      sinceQuorum ??= startTimer(wait);
      const isAnyoneComing = statuses.some(({ state }) => state === 'coming');
      return sinceQuorum(isAnyoneComing ? LATE_MAX_MS : SETTLE_MS);
    }
    // If every member either responds or has failed permanently, no further member will start.
    const isComplete = statuses.some(isGone) && statuses.every((status) => status.answers || isGone(status));
    sinceComplete = isComplete ? (sinceComplete ?? startTimer(wait)) : undefined;
    return sinceComplete?.(LATE_MAX_MS) === true;
  };
  await wait.until(async () => {
    statuses = await poll();
    const unready = statuses.filter(({ state }) => state !== 'ready');
    onReady(statuses.length - unready.length);
    return {
      result: () => isOver() || undefined,
      waitingFor: waitingText(unready),
    };
  });
  return statuses;
}

/** Names the members that are not ready, with the reason of one of them. A member that does not respond comes first. */
function waitingText(unready: readonly LocalMemberStatus[]): string {
  const shown = unready.find(({ answers }) => !answers) ?? unready[0];
  if (shown === undefined) return 'the members to connect to each other';
  return `${unready.map(({ member }) => member.nodeId).join(', ')} (${shown.member.nodeId}: ${shown.reason})`;
}
