import type { MemberIndex, View } from '@concordat/protocol';
import type { Context } from '../member/context';
import { Lateness } from '../member/lateness';
import { RecentDurations } from '../member/recent-durations';

/** A view is on time if it takes at most this multiple of the median. */
const MEDIANS_PER_VIEW = 2;
/** A view is always on time within this fraction of its base timeout. */
const ON_TIME_SHARE = 1 / 4;
/** The fraction of all time that the views of one pair of leaders may lose. Each member belongs to three pairs. */
const FORGIVEN_SHARE = 1 / 50;
/** The median covers two rotations. Faulty members take part in fewer than half of these views. */
const SAMPLES_PER_MEMBER = 4;

/** A pair that reaches the limit twice within this many progress timeouts is treated as absent for half as long. */
const REPEATED_TIMEOUTS = 8;

interface Pair {
  readonly lateness: Lateness;
  /** The last time at which the lateness reached its limit. */
  exhaustedAt: number;
  skippedUntil: number;
}

interface Measured {
  readonly pair: Pair;
  readonly startedAt: number;
  readonly startedIdleMs: number;
  /** The idle time within which the view is on time. */
  readonly onTimeMs: number;
}

/**
 * Limits the time that slow leaders can add to all of their views together (Spec §4.6, ADR 55). A timeout alone lets a
 * faulty member delay three views in every rotation. Epochs with long terms use `TermLimit` instead.
 *
 * A view needs its leader and the next one, and a member cannot tell which of them is late. The lateness therefore
 * belongs to the pair, so that a faulty member cannot shorten the other views of an honest one.
 */
export class ViewPace {
  private readonly pairs = new Map<number, Pair>();
  private readonly durations: RecentDurations;
  private current: Measured | undefined;

  constructor(private readonly context: Context) {
    this.durations = new RecentDurations(SAMPLES_PER_MEMBER * context.committee.n);
  }

  /** The time that remains for the current view. The time in which this member itself works does not count. */
  get leftMs(): number {
    // All members follow a leader that abandons its own view, so a leader leaves this decision to the others.
    if (this.current === undefined || this.context.leader === this.context.self) return Infinity;
    const { at, idleMs, timeouts } = this.context;
    const { pair, startedIdleMs, onTimeMs } = this.current;
    if (at < pair.skippedUntil) return 0;
    return onTimeMs + Math.max(0, timeouts.viewLatenessMaxMs - pair.lateness.msAt(at)) - (idleMs - startedIdleMs);
  }

  /** Starts to measure the current view. */
  start(): void {
    const { at, idleMs, committee, leader, view, timeouts } = this.context;
    const next = committee.leaderOf((view + 1) as View);
    const usualMs = Math.max(MEDIANS_PER_VIEW * this.durations.quantileMs(1 / 2), ON_TIME_SHARE * timeouts.viewMs);
    const onTimeMs = usualMs + Math.max(timeouts.distanceMs(leader), timeouts.distanceMs(next));
    this.current = { pair: this.pairOf(leader, next), startedAt: at, startedIdleMs: idleMs, onTimeMs };
  }

  /** Ends the measurement. A view that has failed early does not make up for a late one. */
  end(hasSucceeded: boolean): void {
    if (this.current === undefined) return;
    const { at, idleMs, timeouts } = this.context;
    const { pair, startedAt, startedIdleMs, onTimeMs } = this.current;
    const { lateness } = pair;
    const delayMs = idleMs - startedIdleMs - onTimeMs;
    if (hasSucceeded || delayMs > 0) lateness.add(delayMs, at, Math.max(lateness.msAt(at), timeouts.viewLatenessMaxMs));
    if (delayMs > 0 && lateness.msAt(at) >= timeouts.viewLatenessMaxMs) this.onExhausted(pair);
    else if (hasSucceeded && delayMs <= 0) pair.skippedUntil = 0;
    this.durations.add(at - startedAt);
    this.current = undefined;
  }

  /** Discards the measurement, because the delay may be this member's own. */
  cancel(): void {
    this.current = undefined;
  }

  /** Without this rule, every view of a slow leader would cost more time than that of a leader that is down. */
  private onExhausted(pair: Pair): void {
    const { at, timeouts } = this.context;
    const repeatedMs = REPEATED_TIMEOUTS * timeouts.progressMs;
    if (at - pair.exhaustedAt < repeatedMs && at >= pair.skippedUntil) pair.skippedUntil = at + repeatedMs / 2;
    pair.exhaustedAt = at;
  }

  private pairOf(leader: MemberIndex, next: MemberIndex): Pair {
    const index = leader * this.context.committee.n + next;
    const pair = this.pairs.get(index) ?? {
      lateness: new Lateness(FORGIVEN_SHARE),
      exhaustedAt: -Infinity,
      skippedUntil: 0,
    };
    this.pairs.set(index, pair);
    return pair;
  }
}
