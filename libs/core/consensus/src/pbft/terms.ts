import type { Sequence, View, ViewChange } from '@concordat/protocol';
import type { Context } from '../member/context';
import type { Connectivity } from '../member/engine';
import type { LeavingReason } from '../replica';
import type { LeaderPace } from './leader-pace';

/**
 * Gives each leader a term of equal length, and after that keeps the leader only while no member requests another one
 * (Spec §3.8, ADR 55). Members therefore need not agree that a leader is slow, nor verify each other's claims: a wrong
 * claim costs one view change per term, and a faulty leader gets no more time than each honest one.
 */
export class Terms {
  private term: { readonly view: View; readonly startedAt: number; readonly stable: Sequence } | undefined;
  private touch: Connectivity | undefined;

  constructor(
    private readonly context: Context,
    private readonly pace: LeaderPace,
  ) {}

  /**
   * The reason to report if this member leaves the view without a timeout. Members begin a term at slightly different
   * times, so a change is planned from the middle of the term, unless the leader is down.
   */
  get reason(): LeavingReason {
    const { active, leader } = this.context;
    return active && this.elapsedShare >= 1 / 2 && this.touch?.isReachable(leader) === true ? 'term' : 'joined';
  }

  /**
   * Returns the next view whose leader is not down, because such a leader would cost a timeout in every rotation. A member
   * that skips a leader alone loses its vote for a term, and after a pause a running leader can seem unreachable. So the
   * leader gets one more progress timeout, and no view in `followed` is skipped.
   */
  viewToRequest(followed: readonly ViewChange[]): View {
    const { touch, context } = this;
    const { committee, view } = context;
    let next = (view + 1) as View;
    // After a pause of this member, all others seem to be down.
    if (touch === undefined || !this.isConnected) return next;
    const isDown = (later: View): boolean => !touch.isReachable(committee.leaderOf(later), context.timeouts.progressMs);
    while (isDown(next) && followed.every((request) => request.view > next)) next++;
    return next;
  }

  /**
   * Runs after every event, with the VIEW-CHANGEs for later views. Returns the view that this member must request now,
   * if any.
   */
  update(touch: Connectivity, requests: readonly ViewChange[]): View | undefined {
    const { pace } = this;
    this.touch = touch;
    this.beginTerm(requests);
    pace.update();
    // Lag does not excuse the leader, because a leader can cause it by sending nothing to this member.
    if (!this.isConnected) pace.reset();
    else if (this.mayLeave) {
      const followed = requests.filter((request) => this.counts(request, touch));
      if (pace.isSlow || followed.length > 0) return this.viewToRequest(followed);
    }
    return undefined;
  }

  /** A term includes the wait for NEW-VIEW, because the new leader can prolong that wait. */
  private beginTerm(requests: readonly ViewChange[]): void {
    const { at, active, committee, promisedView, stable } = this.context;
    if (this.term?.view === promisedView) return;
    const senders = requests.filter(({ view }) => view >= promisedView).map(({ sender }) => sender);
    if (!active && !committee.isQuorum(senders)) return;
    this.term = { view: promisedView, startedAt: at, stable };
    this.pace.reset();
  }

  private get isConnected(): boolean {
    const { committee } = this.context;
    return committee.isQuorum(committee.voters.filter((member) => this.touch?.isReachable(member) === true));
  }

  /**
   * A member that is far behind must not start a rotation, in which it could not lead. The newest stable checkpoint is
   * no measure of that, because a leader can keep it ahead of a member to which it sends no proposals.
   */
  private get mayLeave(): boolean {
    const { active, boundary, ledger } = this.context;
    return active && boundary === 0 && ledger.executed >= (this.term?.stable ?? 0) && this.elapsedShare >= 1;
  }

  private get elapsedShare(): number {
    const { at, timeouts } = this.context;
    return (at - (this.term?.startedAt ?? at)) / timeouts.termMs;
  }

  /** One request for a distant view would otherwise end every later term, even after its sender is repaired. */
  private counts({ sender, view }: ViewChange, touch: Connectivity): boolean {
    const { context } = this;
    const isNear = view <= context.view + context.committee.n;
    return isNear && touch.isReachable(sender) && !context.provenMembers.includes(sender);
  }
}
