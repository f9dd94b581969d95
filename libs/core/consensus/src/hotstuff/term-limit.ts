import type { Digest, View } from '@concordat/protocol';
import type { Context } from '../member/context';

/** Every leader gets enough views for a decision, so the limit never prevents progress on a slow network. */
const VIEWS_MIN = 4;
/** An envelope that an honest leader must first fetch is executed within this many views, however long they take. */
const PASSED_OVER_VIEWS_MAX = 16;
/** An honest leader serves the members' backlogs in turn, so a larger swarm needs this many views for each member. */
const VIEWS_PER_BACKLOG = 4;

/**
 * Gives each leader a term of equal length in time (Spec §4.6, ADR 62). The length does not depend on how fast any
 * leader is, so a faulty member can neither prolong its own term nor shorten another one.
 */
export class TermLimit {
  private term = 0;
  /** The time that the term had used at `changedAt`. */
  private usedMs = 0;
  /** When the term began, or this member last started or stopped waiting. Undefined until it first waits. */
  private changedAt: number | undefined;
  private isWaiting = false;
  /** True if this member began to measure the term after its first views, as after a restart. */
  private hasMissedStart = false;
  /** The oldest waiting envelope and this member's own oldest one, and since when each has been that in this term. */
  private watched = new Map<Digest, { readonly view: View; readonly at: number }>();

  constructor(private readonly context: Context) {}

  /**
   * The time until this member ends the term. The backups allow one more view timeout, so that an honest leader ends its
   * own term first, and no block is wasted.
   */
  get leftMs(): number {
    const { leader, self, timeouts } = this.context;
    if (this.isInFirstViews) return Infinity;
    return timeouts.termMs + (leader === self ? 0 : timeouts.viewMs) - this.elapsedMs;
  }

  /**
   * Members begin a term at slightly different times, so its end is planned from the middle of the term. A member that
   * has missed the start does not know the middle.
   */
  get isEndPlanned(): boolean {
    return this.hasMissedStart || this.elapsedMs >= this.context.timeouts.termMs / 2;
  }

  /**
   * Call this when a view begins. Returns true if the leader keeps proposing blocks without the oldest envelope, which the
   * view timeout does not detect. This member's own oldest one counts too, because a leader can supply older ones.
   */
  passesOverOldest(): boolean {
    const { at, boundary, committee, leader, pool, self, timeouts, transit, view } = this.context;
    const ids = [pool.oldest(), pool.oldestFrom(self)].filter((id) => id !== undefined);
    this.watched = new Map(ids.map((id) => [id, this.watched.get(id) ?? { view, at }]));
    // While the epoch ends, envelopes wait for the next one.
    if (boundary > 0 || leader === self) return false;
    // If the leader must fetch the envelope, this member answers only after the allowance for its size (Spec §3.9).
    const allowedMs = Math.max(timeouts.progressMs + transit.ms, timeouts.leastProgressMs);
    const allowedViews = Math.max(PASSED_OVER_VIEWS_MAX, VIEWS_PER_BACKLOG * committee.n);
    return this.watched.values().some((since) => view - since.view >= allowedViews && at - since.at > allowedMs);
  }

  /** Runs after every event. */
  update(isWaiting: boolean): void {
    const { at } = this.context;
    if (isWaiting !== this.isWaiting) {
      if (this.changedAt === undefined) this.hasMissedStart = !this.isInFirstViews;
      this.usedMs = this.elapsedMs;
      this.changedAt = at;
      this.isWaiting = isWaiting;
    }
  }

  onViewEntered(): void {
    const { at, committee, view } = this.context;
    if (committee.termOf(view) === this.term) return;
    this.term = committee.termOf(view);
    this.usedMs = 0;
    this.hasMissedStart = !this.isInFirstViews;
    if (this.changedAt !== undefined) this.changedAt = at;
    this.watched.clear();
  }

  private get isInFirstViews(): boolean {
    const { committee, view } = this.context;
    return view % committee.viewsPerTerm < VIEWS_MIN;
  }

  /**
   * A pause without requests counts for at most one progress timeout, so that rare requests do not each change the
   * leader. Short pauses must count: a leader can cause them by withholding its decisions from the clients' member.
   */
  private get elapsedMs(): number {
    const { at, timeouts } = this.context;
    const sinceMs = at - (this.changedAt ?? at);
    return this.usedMs + (this.isWaiting ? sinceMs : Math.min(sinceMs, timeouts.progressMs));
  }
}
