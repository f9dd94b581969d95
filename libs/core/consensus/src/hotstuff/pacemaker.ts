import { ROOT_VIEW, type Committee, type MemberIndex, type View } from '@concordat/protocol';
import { doubled } from '../member/timeouts';

/** The settings of the view timeout. */
export interface PacemakerConfig {
  /** Returns the view timeout when no view has failed. */
  readonly baseMs: () => number;
  /** The cap on the doubled timeout. The protocol makes progress only if network delays eventually stay below it. */
  readonly maxMs: number;
}

/** The consequences of receiving a TIMEOUT. */
export interface TimeoutOutcome {
  /**
   * A view in which this member must also time out, because more than f members have timed out in that view or a later
   * one.
   */
  readonly join: View | undefined;
  /** A view in which a quorum has timed out, so that a timeout certificate can be built. */
  readonly complete: View | undefined;
}

const NOTHING: TimeoutOutcome = { join: undefined, complete: undefined };

/**
 * Tracks the current view (Spec §4.6). A view ends with a quorum certificate for its block, or with a timeout
 * certificate. The timeout doubles with each failed view. Only a decision resets the timeout, because a Byzantine
 * leader could produce other signs of progress, such as certified blocks, without ever reaching a decision.
 *
 * A TIMEOUT must carry the certificate that started its sender's view, so that lagging members can enter that view.
 * Suppose that one honest member is in view 10 and two are in view 8. Without the certificate, the two would never
 * follow, because a single member that claims to be ahead could be Byzantine.
 */
export class Pacemaker {
  private current = (ROOT_VIEW + 1) as View;
  private failed = 0;
  /** The highest view in which this member has timed out. */
  private own: View = ROOT_VIEW;
  /** The highest view in which each member has timed out. */
  private readonly timeouts = new Map<MemberIndex, View>();

  constructor(
    private readonly committee: Committee,
    private readonly config: PacemakerConfig,
  ) {}

  /** The current view, at least 1. */
  get view(): View {
    return this.current;
  }

  /** The timeout of the current view in milliseconds. */
  get lengthMs(): number {
    return doubled(this.config.baseMs(), this.failed, this.config.maxMs);
  }

  /** Handles a quorum certificate for a block of `view`. Returns true if this member enters a new view. */
  onCertified(view: View): boolean {
    return this.enter((view + 1) as View);
  }

  /** Handles a timeout certificate for `view`. Returns true if this member enters a new view. */
  onTimeoutCertificate(view: View): boolean {
    const { committee, current } = this;
    const next = committee.viewAfterTimeout(view);
    // The skipped views of a long term have not failed.
    const left = committee.hasLongTerms ? committee.termOf(next) - committee.termOf(current) : next - current;
    if (left > 0) this.failed += left;
    return this.enter(next);
  }

  /** Resets the view timeout after a decision. */
  onDecided(): void {
    this.failed = 0;
  }

  /** Records that this member has timed out in `view`, which is the current view or a later one. */
  timeOut(view: View): void {
    if (view > this.own) this.own = view;
  }

  /** Counts a verified TIMEOUT, which may be this member's own. */
  onTimeout(sender: MemberIndex, view: View): TimeoutOutcome {
    const before = this.timeouts.get(sender);
    if (!this.committee.isVoter(sender) || view < this.current || (before !== undefined && view <= before))
      return NOTHING;
    this.timeouts.set(sender, view);
    const complete = this.committee.isQuorum(this.timedOutMembers(view, (theirs) => theirs === view))
      ? view
      : undefined;
    return { join: this.viewToJoin(), complete };
  }

  /**
   * Returns the members that timed out in exactly this view, in ascending order. They are the signers of the view's
   * timeout certificate.
   */
  signersOf(view: View): readonly MemberIndex[] {
    return this.timedOutMembers(view, (theirs) => theirs === view);
  }

  private timedOutMembers(view: View, matches: (theirs: View, view: View) => boolean): MemberIndex[] {
    return [...this.timeouts]
      .flatMap(([member, theirs]) => (matches(theirs, view) ? [member] : []))
      .sort((a, b) => a - b);
  }

  /**
   * Returns the highest view v such that f + 1 members have timed out in v or later. Returns undefined if there is no
   * such view, or if this member has also timed out in v or later. At least one of those f + 1 members is honest, so
   * Byzantine members alone cannot force a view change.
   */
  private viewToJoin(): View | undefined {
    const views = [...new Set(this.timeouts.values())].sort((a, b) => b - a);
    const reached = views.find((view) =>
      this.committee.hasHonest(this.timedOutMembers(view, (theirs) => theirs >= view)),
    );
    return reached !== undefined && reached > this.own ? reached : undefined;
  }

  private enter(view: View): boolean {
    if (view <= this.current) return false;
    this.current = view;
    for (const [member, theirs] of this.timeouts) if (theirs < view) this.timeouts.delete(member);
    return true;
  }
}
