import { type View } from '@concordat/protocol';
import { type StatusPort } from './member-port';

/** Returns whether this member is the leader and has not requested a view change. */
function isAwaited(member: StatusPort): boolean {
  const { leader, view, promisedView } = member.state();
  return leader === member.self && promisedView === view;
}

/**
 * Returns whether this member is the leader and the other members can continue under the next leader. HotStuff needs no
 * handover, because its leader rotates every two views.
 */
export function canHandOn(member: StatusPort): boolean {
  const { committee, self } = member;
  if (committee.table.engine !== 'pbft' || !isAwaited(member)) return false;
  const { connectivity } = member.swarm();
  return committee.isQuorum(connectivity.inReach.filter((other) => other !== self));
}

/**
 * How long the leader waits before it steps down for a member that requested a view change alone. No requests may be
 * waiting during this time.
 */
const CALM_MS = 2_000;
/**
 * The minimum age of a view before its leader steps down voluntarily. Without this limit, a Byzantine member could
 * request a much later view, and make one leader after another step down until the Byzantine member leads. The limit
 * does not apply to a view that began before this process started.
 */
const VIEW_MS = 30_000;

/**
 * Lets a member vote again after it requested a view change that no other member joined.
 *
 * By sending VIEW-CHANGE, a member promises not to vote in any view before the requested one (Spec §3.3). Fewer than f
 * + 1 such requests do not cause a view change. The member therefore cannot vote until the current view ends, even if
 * it restarts. To end the view, the leader starts a view change while the swarm is idle. HotStuff does not need this,
 * because its views advance continuously.
 */
export class Regroup {
  private calmSinceMs: number | undefined;
  private seen: View | undefined;
  /** When the current view began. Negative infinity if it began before the first check. */
  private beganMs = -Infinity;

  constructor(
    private readonly member: StatusPort,
    /** The monotonic clock. */
    private readonly monotonicMs: () => number,
  ) {}

  /** Returns whether this member, as the leader, should start a view change now. Call this periodically. */
  isDue(): boolean {
    const nowMs = this.monotonicMs();
    const { view } = this.member.state();
    if (this.seen !== undefined && view !== this.seen) this.beganMs = nowMs;
    this.seen = view;
    if (!this.isWanted()) {
      this.calmSinceMs = undefined;
      return false;
    }
    this.calmSinceMs ??= nowMs;
    if (nowMs - this.calmSinceMs < CALM_MS || nowMs - this.beganMs < VIEW_MS) return false;
    // Reset the view's age, so that the next calls do not request the same view change again.
    this.beganMs = nowMs;
    return true;
  }

  private isWanted(): boolean {
    const { member } = this;
    const { asking, proven, poolEnvelopes, boundary } = member.state();
    return (
      member.committee.table.engine === 'pbft' &&
      isAwaited(member) &&
      poolEnvelopes === 0 &&
      boundary === 0 &&
      asking.some((other) => !proven.includes(other)) &&
      member.swarm().reachesQuorum
    );
  }
}
