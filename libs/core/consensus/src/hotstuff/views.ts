import { signedStatement } from '@concordat/evidence';
import {
  ROOT_VIEW,
  timeoutDigest,
  type BlockReference,
  type MemberIndex,
  type QuorumCertificate,
  type Sequence,
  type TimeoutCertificate,
  type Timeout,
  type Verified,
  type View,
  type ViewProof,
} from '@concordat/protocol';
import { type Context, oldestWaiting } from '../member/context';
import type { Connectivity } from '../member/engine';
import type { LeavingReason, RunningTimer } from '../replica';
import type { Chain } from './chain';
import { Pacemaker } from './pacemaker';
import type { Safety } from './safety';
import { TermLimit } from './term-limit';

/**
 * The fraction of the view timeout that applies when the view's leader, or the next leader (which collects the votes),
 * is unreachable.
 */
const ABSENT_SHARE = 1 / 8;
/**
 * The number of additional views in which a member does not vote after an incomplete write to its vote log. The lost
 * records may have contained votes up to this many views after the highest view that the member still knows. Views that
 * a timeout certificate can skip do not count.
 */
const TORN_VIEWS = 4;

/** Manages views (Spec §4.6): the current view, the certificates that justify it, and its timeout. */
export class Views {
  private readonly pacemaker: Pacemaker;
  /** Undefined in an old epoch with short terms, which members only end. */
  private readonly term: TermLimit | undefined;
  /**
   * The quorum certificate with the highest view (highQC in the HotStuff paper). Undefined while only the epoch's root
   * is certified.
   */
  private certificate: QuorumCertificate | undefined;
  /** The timeout certificate that started the current view, if any. */
  private timeoutCertificate: TimeoutCertificate | undefined;
  private mustPropose = false;
  /** The highest view in which this member has timed out. */
  private timedOutThrough: View = ROOT_VIEW;
  /** The newest TIMEOUT of each member. */
  private readonly timeouts = new Map<MemberIndex, Verified<Timeout>>();
  private timed: RunningTimer | undefined;
  private timedView: View | undefined;
  /** The view's whole timeout, if the timer was set to a shorter time by the end of the term. Otherwise 0. */
  private shortenedFromMs = 0;

  constructor(
    private readonly context: Context,
    private readonly chain: Chain,
    private readonly safety: Safety,
    private readonly root: BlockReference,
  ) {
    this.pacemaker = new Pacemaker(context.committee, {
      baseMs: () => context.timeouts.viewMs,
      maxMs: context.config.viewChangeTimeoutMaxMs,
    });
    if (context.committee.hasLongTerms) this.term = new TermLimit(context);
    this.syncContext();
  }

  /** The certified block with the highest view that this member knows. */
  get newest(): BlockReference & Partial<QuorumCertificate> {
    return this.certificate ?? this.root;
  }

  /**
   * The certificates that started the current view. Every PROPOSAL and TIMEOUT in the view carries them (Spec §4.2).
   */
  get proof(): ViewProof {
    const { certificate, timeoutCertificate, context } = this;
    const follows = this.newest.view + 1 === context.view;
    return { justify: certificate, timeouts: follows ? undefined : timeoutCertificate };
  }

  /**
   * True if the leader must propose even with an empty pool, because other members may not know the latest decision
   * yet.
   */
  get owesProposal(): boolean {
    return this.mustPropose;
  }

  /** The view timer, if it is running. */
  get clock(): RunningTimer | undefined {
    return this.timed;
  }

  /** The members known to have timed out in the current view or a later one, in ascending order. */
  get asking(): MemberIndex[] {
    const { view } = this.context;
    return [...this.timeouts]
      .flatMap(([member, timeout]) => (timeout.view >= view ? [member] : []))
      .sort((a, b) => a - b);
  }

  /** Returns the newest TIMEOUT of a member. */
  timeoutOf(member: MemberIndex): Verified<Timeout> | undefined {
    return this.timeouts.get(member);
  }

  /** Processes verified certificates. A certificate is valid regardless of the member that delivered it. */
  learn({ justify, timeouts }: ViewProof): void {
    const { context } = this;
    const before = context.view;
    if (justify !== undefined) this.onCertificate(justify);
    if (timeouts !== undefined) this.onTimeoutCertificate(timeouts);
    if (context.view > before) this.enforceTerm();
  }

  /** Runs when a view begins, before its block is proposed or gets a vote. Later, the view timer ends the term. */
  private enforceTerm(): void {
    const { context, term } = this;
    if (term === undefined) return;
    if (term.leftMs <= 0) this.giveUp(context.view, 'term');
    else if (term.passesOverOldest()) this.giveUp(context.view, 'slow-leader');
  }

  private onCertificate(certificate: QuorumCertificate): void {
    const { view, digest } = certificate;
    if (view > this.newest.view) this.certificate = certificate;
    const isHere = this.chain.tree.get(digest) !== undefined;
    const mustPropose = !isHere || this.chain.hasUndecided(digest) || this.endsEpoch;
    this.apply(certificate);
    if (!this.pacemaker.onCertified(view)) return;
    this.timeoutCertificate = undefined;
    this.mustPropose = mustPropose;
    this.syncContext();
  }

  private onTimeoutCertificate(timeouts: TimeoutCertificate): void {
    if (!this.pacemaker.onTimeoutCertificate(timeouts.view)) return;
    this.timeoutCertificate = timeouts;
    // The new leader must propose even if its pool is empty. A quorum timed out, which shows that those members were
    // waiting for a proposal.
    this.mustPropose = true;
    this.chain.onFailedView(this.newest.digest, this.safety.state.locked.digest);
    this.syncContext();
    this.context.emit({ kind: 'viewEntered', view: this.context.view, leader: this.context.leader });
  }

  /**
   * Updates the locked block and decides blocks according to a quorum certificate. Does nothing if the certified block
   * is not in the tree.
   */
  apply(certificate: QuorumCertificate): void {
    if (this.chain.tree.get(certificate.digest) === undefined) return;
    this.safety.certified(certificate.digest);
    if (this.chain.decideBy(certificate)) this.pacemaker.onDecided();
  }

  /** Applies the newest certificate if it certifies the block that was just added. */
  onPlaced(block: BlockReference): void {
    if (this.certificate?.digest === block.digest) this.apply(this.certificate);
  }

  /** Handles a TIMEOUT with a verified signature and verified certificates. The TIMEOUT may be this member's own. */
  onTimeout(message: Verified<Timeout>): void {
    const { sender, view } = message;
    const earlier = this.timeouts.get(sender);
    if (earlier?.view === view && earlier.digest !== message.digest)
      this.context.accuseOfEquivocation(signedStatement(earlier), signedStatement(message));
    this.learn(message);
    if (earlier !== undefined && earlier.view >= view) return;
    this.timeouts.set(sender, message);
    // If the view's own leader has timed out, the view cannot succeed, so time out immediately.
    if (view === this.context.view && sender === this.context.leader) this.giveUp(view, this.reasonToJoin);
    const { join, complete } = this.pacemaker.onTimeout(sender, view);
    if (join !== undefined) this.giveUp(join, this.reasonToJoin);
    if (complete !== undefined) this.onTimeoutCertificate(this.certificateOf(complete));
  }

  private get reasonToJoin(): LeavingReason {
    return this.term?.isEndPlanned === true ? 'term' : 'joined';
  }

  private certificateOf(view: View): TimeoutCertificate {
    const timeouts = this.pacemaker.signersOf(view).flatMap((sender) => {
      const timeout = this.timeouts.get(sender);
      return timeout?.view === view ? [{ sender, highest: timeout.highest, signature: timeout.signature }] : [];
    });
    return { view, timeouts };
  }

  /**
   * Times out in `view`: sends TIMEOUT and stops voting in that view (Spec §4.6). Does nothing unless `view` is the
   * current view.
   */
  giveUp(view: View, reason: LeavingReason): void {
    const { context } = this;
    if (!context.votes || view !== context.view || view <= this.timedOutThrough) return;
    // A member that times out alone may do so in every view of a long term. It reports only the first one.
    const isRepeated =
      this.timedOutThrough > ROOT_VIEW && view < context.committee.viewAfterTimeout(this.timedOutThrough);
    this.markTimedOut(view);
    if (!isRepeated) context.emit({ kind: 'viewLeft', view, reason });
    const { view: newest, digest } = this.newest;
    const highest = { view: newest, digest };
    context.vote({
      kind: 'timeout',
      view,
      sequence: 0 as Sequence,
      digest: timeoutDigest(context.hash, highest),
      highest,
      ...this.proof,
    });
  }

  /**
   * Times out immediately in a view in which this member may not propose or vote, so that the other members need not
   * wait for their timers.
   */
  pass(): void {
    if (this.expectsProgress) this.giveUp(this.context.view, 'timeout');
  }

  private markTimedOut(view: View): void {
    this.timedOutThrough = view;
    this.safety.timedOut(view);
    this.pacemaker.timeOut(view);
    this.syncContext();
  }

  /**
   * Stops voting and proposing for several views after an incomplete write to the vote log. The lost records may
   * contain votes or proposals for those views. Returns the last such view.
   *
   * The abstention is persisted, so it survives another restart. This member still sends TIMEOUTs, so that the other
   * members need not wait for it.
   */
  abstain(): View {
    const { context, safety } = this;
    let through = Math.max(context.view, safety.state.votedView) as View;
    for (let step = 0; step < TORN_VIEWS; step++) through = context.committee.viewAfterTimeout(through);
    safety.voted(through);
    context.emit({ kind: 'persist', record: { kind: 'abstention', epoch: context.committee.epoch, through } });
    context.emit({ kind: 'viewLeft', view: context.view, reason: 'torn-log' });
    return through;
  }

  /** Restores a TIMEOUT that this member signed before a restart. */
  restore(own: Verified<Timeout>): void {
    this.markTimedOut(own.view);
    this.onTimeout(own);
  }

  private syncContext(): void {
    const { context, pacemaker } = this;
    context.view = pacemaker.view;
    this.term?.onViewEntered();
    context.promisedView = Math.max(pacemaker.view, this.timedOutThrough + 1) as View;
    for (const [member, { view }] of this.timeouts) if (view < context.view) this.timeouts.delete(member);
  }

  /** True if the epoch's last sequence is known but not yet executed. */
  private get endsEpoch(): boolean {
    const { boundary, ledger } = this.context;
    return boundary > 0 && ledger.executed < boundary;
  }

  /**
   * True while this member expects progress from the leader. Once the epoch's last sequence is known, the member only
   * expects the leader to finish the epoch. Requests in the pool then wait for the next epoch.
   */
  private get expectsProgress(): boolean {
    const { votes, boundary } = this.context;
    return votes && (boundary > 0 ? this.endsEpoch : oldestWaiting(this.context) !== undefined);
  }

  /** Runs after every event. Starts one timer per view while progress is expected, and cancels the timer otherwise. */
  updateTimer(touch: Connectivity): void {
    const { view } = this.context;
    const { expectsProgress } = this;
    this.term?.update(expectsProgress);
    if (!expectsProgress) {
      if (this.timedView !== undefined) this.context.emit({ kind: 'cancelTimer', timer: 'progress' });
      this.timed = undefined;
      this.timedView = undefined;
    } else if (this.timedView !== view) {
      const absentMs = this.pacemaker.lengthMs * ABSENT_SHARE;
      const lengthMs = this.areLeadersReachable(touch) ? this.pacemaker.lengthMs : absentMs;
      this.startTimer(lengthMs, Math.min(lengthMs, Math.max(absentMs, this.allowedMs)));
    }
  }

  /** The time that the term leaves for the current view. */
  private get allowedMs(): number {
    const { context, term } = this;
    // A leader ends its term only between two blocks.
    return term === undefined || context.leader === context.self ? Infinity : term.leftMs;
  }

  /**
   * Handles the expiry of the view timer. A member that is disconnected or far behind does not time out, but checks
   * again after each STATUS interval.
   */
  onTimer(touch: Connectivity): void {
    if (!this.expectsProgress) this.timedView = undefined;
    else if (touch.isOutOfTouch) this.startTimer(this.context.config.statusIntervalMs);
    else this.extendOrGiveUp(touch);
  }

  /** Extends the view in short steps, so that it ends as soon as the reason for the extension no longer holds. */
  private extendOrGiveUp(touch: Connectivity): void {
    const { at, leader, timeouts, transit, view } = this.context;
    const { allowedMs } = this;
    const leastMs = timeouts.leastViewMs(this.areLeadersReachable(touch), transit.msOf(leader));
    const lengthMs = Math.max(this.shortenedFromMs, leastMs);
    const leftMs = (this.timed?.startedAt ?? -Infinity) + lengthMs - at;
    const delayMs = Math.ceil(Math.min(leftMs, allowedMs, timeouts.viewMs * ABSENT_SHARE));
    if (delayMs > 0) this.context.emit({ kind: 'startTimer', timer: 'progress', delayMs });
    else this.giveUp(view, leftMs <= 0 ? 'timeout' : 'term');
  }

  /**
   * Returns true if the leaders of this view and the next are both reachable. The caller shortens the timeout if they
   * are not. Otherwise the swarm would wait a full timeout every time that a crashed member is due to lead.
   */
  private areLeadersReachable(touch: Connectivity): boolean {
    const { committee, view, leader, timeouts, transit } = this.context;
    const leaders = [leader, committee.leaderOf((view + 1) as View)];
    return leaders.every((member) => touch.isReachable(member, timeouts.heartbeatGraceMs + transit.silenceMs(member)));
  }

  private startTimer(lengthMs: number, delayMs = lengthMs): void {
    const { at, pool, view } = this.context;
    this.timedView = view;
    this.shortenedFromMs = delayMs < lengthMs ? lengthMs : 0;
    this.timed = { timer: 'progress', startedAt: at, lengthMs, envelope: pool.oldest() };
    this.context.emit({ kind: 'startTimer', timer: 'progress', delayMs });
  }
}
