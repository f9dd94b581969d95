import { type View } from '@concordat/protocol';
import { type MemberPort } from './member-port';

type Member = Pick<MemberPort, 'committee' | 'self' | 'state' | 'swarm'>;

/** Whether the swarm waits for this member: it leads, and has not given itself up. */
export function isAwaited(member: Pick<MemberPort, 'self' | 'state'>): boolean {
  const { leader, view, promisedView } = member.state();
  return leader === member.self && promisedView === view;
}

/**
 * Whether a member leads, and others can go on under the next leader. With HotStuff there is nothing to hand on: each leads for two views
 * in turn.
 */
export function canHandOn(member: Member): boolean {
  const { committee, self } = member;
  if (committee.table.engine !== 'pbft' || !isAwaited(member)) return false;
  const { connectivity } = member.swarm();
  return committee.isQuorum(connectivity.inReach.filter((other) => other !== self));
}

/** How long a member has to have asked for another view, and nothing to have waited. */
const CALM_MS = 2_000;
/**
 * How long a view has lasted at least, where this member saw it begin: else a liar that asks for a distant view would have one leader after the
 * other give itself up, until it leads itself.
 */
const VIEW_MS = 30_000;

/**
 * Brings back the vote of a member that gave a view up alone.
 *
 * Its VIEW-CHANGE is a promise to vote nothing below the view that it asked for (Spec §3.3), and fewer than f + 1 move nobody: it stays
 * there, through restarts too, and the swarm has a vote less until its view ends. So whoever leads gives itself up while that holds
 * nobody up. With HotStuff a view ends by itself.
 */
export class Regroup {
  private calmSinceMs: number | undefined;
  private seen: View | undefined;
  /** When the view began; long ago where that was before this member looked. */
  private beganMs = -Infinity;

  constructor(
    private readonly member: Member,
    /** A clock that never goes back. */
    private readonly monotonicMs: () => number,
  ) {}

  /** Whether to give this member's own view up now; to be asked all the time. */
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
    // Once for a view: then it is promised to nobody any more.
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
