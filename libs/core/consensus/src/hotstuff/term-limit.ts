import type { Digest, MemberIndex, View } from '@concordat/protocol';
import type { Context } from '../member/context';

/** Fewer views say little about a leader. Under overload, ending terms sooner would also waste too many blocks. */
const VIEWS_MIN = 16;
/** The usual time per view, as a fraction of the view timeout, until 2f + 1 leaders have been measured. */
const UNMEASURED_SHARE = 1 / 2;

/** A position in the current term. */
interface Mark {
  readonly view: View;
  readonly waitedMs: number;
}

/**
 * Limits a leader's long term in time (Spec §4.6, ADR 62). Only the time in which this member waits for progress
 * counts. Ending an honest leader's term costs only one view, so the limits allow for neither distance nor pauses.
 */
export class TermLimit {
  /** The time per view in the last term of each leader. */
  private readonly msPerView = new Map<MemberIndex, number>();
  /** The (f + 1)-th longest of those times, which faulty leaders cannot raise above that of an honest one. */
  private measuredMs: number | undefined;
  /** The view in which this member entered the current term. */
  private firstView: View | undefined;
  private waitedMs = 0;
  /** The part of `waitedMs` in which this member did not work itself. */
  private idleMs = 0;
  /** The readings of both clocks after the last event, if this member has been waiting since then. */
  private waitingSince: Pick<Context, 'at' | 'idleMs'> | undefined;
  /** The oldest waiting envelope, and since when it has been the oldest in this term. */
  private oldest: (Mark & { readonly id: Digest }) | undefined;

  constructor(private readonly context: Context) {}

  /** True if this member should end the term by abandoning the view that it has just entered. */
  get isOver(): boolean {
    const { committee, leader, self, timeouts, view } = this.context;
    // All members follow a leader that abandons its own view, so a leader leaves this decision to the others.
    if (leader === self) return false;
    const views = view - (this.firstView ?? view);
    const isSlow = this.idleMs > views * this.usualMs + timeouts.viewMs;
    const isLong = views >= VIEWS_MIN && this.waitedMs > committee.viewsPerTerm * this.usualMs + timeouts.viewMs;
    return isSlow || isLong || this.passesOverOldest;
  }

  /** Runs after every event. */
  update(isWaiting: boolean): void {
    const { at, idleMs, pool, view } = this.context;
    this.addWait();
    this.firstView ??= view;
    this.waitingSince = isWaiting ? { at, idleMs } : undefined;
    const id = isWaiting ? pool.oldest() : undefined;
    if (id !== this.oldest?.id) this.oldest = id === undefined ? undefined : { id, view, waitedMs: this.waitedMs };
  }

  /** Records that this member is about to leave its current view for `next`. */
  onViewEnded(next: View): void {
    const { committee, view } = this.context;
    this.addWait();
    if (this.firstView === undefined) return;
    // The next leader collects the votes of a term's last view, so that view says nothing about this term's leader.
    const isSameTerm = committee.termOf(next) === committee.termOf(view);
    const isLastView = committee.nextTermAfter(view) === view + 1;
    if (!isLastView) this.measure((isSameTerm ? next : view + 1) - this.firstView);
    if (!isSameTerm) this.beginTerm(next);
  }

  private get usualMs(): number {
    return this.measuredMs ?? UNMEASURED_SHARE * this.context.timeouts.viewMs;
  }

  /** The time lets an honest leader fetch an envelope that a faulty member has relayed only to the others. */
  private get passesOverOldest(): boolean {
    const { boundary, view, timeouts } = this.context;
    // While the epoch ends, envelopes wait for the next one.
    if (this.oldest === undefined || boundary > 0) return false;
    return view - this.oldest.view >= VIEWS_MIN && this.waitedMs - this.oldest.waitedMs > timeouts.progressMs;
  }

  /** A short term is filled up with usual views. Otherwise one pause would give the next leader a very long term. */
  private measure(views: number): void {
    const missing = Math.max(0, VIEWS_MIN - views);
    this.msPerView.set(this.context.leader, (this.waitedMs + missing * this.usualMs) / (views + missing));
  }

  private beginTerm(firstView: View): void {
    const { f } = this.context.committee;
    if (this.msPerView.size > 2 * f) this.measuredMs = [...this.msPerView.values()].sort((a, b) => b - a)[f];
    this.firstView = firstView;
    this.waitedMs = 0;
    this.idleMs = 0;
    this.oldest = undefined;
  }

  private addWait(): void {
    if (this.waitingSince === undefined) return;
    const { at, idleMs } = this.context;
    this.waitedMs += at - this.waitingSince.at;
    this.idleMs += idleMs - this.waitingSince.idleMs;
    this.waitingSince = { at, idleMs };
  }
}
