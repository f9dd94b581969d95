import type { Envelope, View } from '@concordat/protocol';
import type { Context } from '../member/context';
import type { Connectivity } from '../member/engine';
import { Lateness } from '../member/lateness';
import type { Complaints } from './complaints';
import type { Expectation } from './expectation';
import type { OwedEnvelopes } from './owed-envelopes';
import type { VoteTimes } from './vote-times';

/** On the slow path, a batch takes a proposal and two rounds of votes. */
const ROUNDS_PER_BATCH = 3;
/** The additional time for each batch, as a fraction of the configured progress timeout. */
const MARGIN_SHARE = 1 / 100;
/** The fraction of all time that a leader may lose, for example to garbage collections. */
const FORGIVEN_SHARE = 1 / 10;
/** One delay counts for at most this fraction of the limit. The progress timer handles a leader that stops. */
const ONE_DELAY_SHARE = 1 / 2;
/** The tolerance returns to normal after this time without a replaced leader. */
const BACKOFF_MS = 3_600_000;
const TOLERANCE_MAX = 16;

/**
 * Compares the leader with an honest one, and complains once it is a whole progress timeout behind (Spec §3.8, ADR 55).
 * The progress timer alone accepts a leader that orders one request just before each timeout.
 */
export class LeaderPace {
  private view: View | undefined;
  private expectation: Expectation | undefined;
  private lateness = new Lateness(FORGIVEN_SHARE);
  /** The time lost to batches that overtook the envelopes. Fast batches do not make up for an unfair order. */
  private unfairness = new Lateness(FORGIVEN_SHARE);
  /** The readings of both clocks when the leader was last measured. */
  private measured = { at: 0, idleMs: 0 };
  /** The time that an honest leader needs for the batches since then. Undefined if none was executed. */
  private neededMs: number | undefined;
  private replaced = { at: 0, leaders: 0 };

  constructor(
    private readonly context: Context,
    private readonly complaints: Complaints,
    private readonly owed: OwedEnvelopes,
    private readonly voteTimes: VoteTimes,
  ) {}

  /** Counts an executed batch, whose proposal arrived at `receivedAt`. */
  onExecuted(envelopes: readonly Envelope[], receivedAt = this.context.at): void {
    if (this.expectation === undefined) return;
    const { config, leader, timeouts } = this.context;
    const { roundMs, ownVoteMs } = this.voteTimes;
    const distanceMs = timeouts.distanceMs(leader);
    const batchMs = ROUNDS_PER_BATCH * roundMs + distanceMs + MARGIN_SHARE * config.phaseTimeoutMs;
    // A pipeline overlaps the delays of the network, but not the work. It need only be half full.
    const pipelinedMs = Math.min(batchMs, ROUNDS_PER_BATCH * ownVoteMs + (2 * batchMs) / config.pipelineDepth);
    const neededMs = this.expectation.onBatch(envelopes, receivedAt - roundMs - distanceMs, batchMs, pipelinedMs);
    this.neededMs = (this.neededMs ?? 0) + neededMs * this.tolerance;
  }

  /** Runs after every event. */
  update(touch: Connectivity): void {
    const { view, active, leads, boundary } = this.context;
    if (view !== this.view) this.enter(view);
    const applies = active && !leads && boundary === 0;
    if (applies && this.expectation !== undefined && this.neededMs !== undefined)
      this.measure(this.expectation, this.neededMs, touch);
    this.neededMs = undefined;
    if (!applies || this.expectation?.isMet() === true) this.expectation = undefined;
    if (applies && this.expectation === undefined) this.expect();
  }

  /** Call this when this member leaves a view because of complaints. */
  onReplaced(): void {
    this.replaced = { at: this.context.at, leaders: this.slowLeaders + 1 };
  }

  /**
   * Of f + 1 leaders in a row, one is honest. If all of them were too slow, the members expect too much, for example on
   * a network that loses messages.
   */
  private get tolerance(): number {
    return Math.min(TOLERANCE_MAX, 2 ** Math.floor(this.slowLeaders / (this.context.committee.f + 1)));
  }

  private get slowLeaders(): number {
    return this.context.at - this.replaced.at < BACKOFF_MS ? this.replaced.leaders : 0;
  }

  private enter(view: View): void {
    this.view = view;
    this.expectation = undefined;
    this.lateness = new Lateness(FORGIVEN_SHARE);
    this.unfairness = new Lateness(FORGIVEN_SHARE);
    this.complaints.clear();
  }

  private expect(): void {
    const { context } = this;
    if (context.pool.size === 0) return;
    this.expectation = this.owed.select();
    if (this.expectation !== undefined) this.measured = { at: context.at, idleMs: context.idleMs };
  }

  private measure({ isExceeded }: Expectation, neededMs: number, touch: Connectivity): void {
    const { at, idleMs, timeouts } = this.context;
    // The leader has the same work as this member, so only idle time counts. However, a leader must not excuse its
    // delay with work that it causes by ordering other batches first.
    const delayMs = (isExceeded ? at - this.measured.at : idleMs - this.measured.idleMs) - neededMs;
    this.measured = { at, idleMs };
    if (delayMs > 0 && touch.isOutOfTouch) return;
    const limitMs = timeouts.progressMs * this.tolerance;
    this.lateness.add(Math.min(delayMs, ONE_DELAY_SHARE * limitMs), at, limitMs);
    if (isExceeded && delayMs > 0) this.unfairness.add(Math.min(delayMs, ONE_DELAY_SHARE * limitMs), at, limitMs);
    if (Math.max(this.lateness.msAt(at), this.unfairness.msAt(at)) >= limitMs) this.complaints.complain();
  }
}
